using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.TestKit.Manifests;
using k8s.Models;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Spec;

/// <summary>Uses randomly generated manifests to check properties that must hold for every valid manifest.</summary>
public sealed class GeneratedManifestTests
{
    private const int Few = 50;
    private const int Many = 1_000;

    private readonly ManifestGenerator _generator = new(
        [AlertmanagerKind.Instance, .. AlertmanagerConfigKind.All],
        ManifestFields.FromTable(AlertmanagerFieldTable.Table, "AlertmanagerSpec"),
        """
        apiVersion: monitoring.coreos.com/v1
        kind: Alertmanager
        metadata: {name: main, namespace: monitoring}
        spec: {version: v0.33.1, replicas: 2}
        """
    );

    /// <summary>Manifests that get a warning for a long name are exempt.</summary>
    [Theory]
    [InlineData(Few)]
    [InlineData(Many, Traits = [Tier.Trait, Tier.Long])]
    public void Generated_manifest_renders_a_StatefulSet_within_Kubernetes_limits(int count) =>
        Property.Holds(_generator, count, document =>
            document.State.Findings.Any(finding => finding.Rule == ManifestRules.Name.Id)
                ? null
                : KubernetesLimits.FindError(RenderStatefulSet(document))
        );

    [Theory]
    [InlineData(Few)]
    [InlineData(Many, Traits = [Tier.Trait, Tier.Long])]
    public void Field_order_does_not_affect_rendering(int count) => Property.Holds(_generator, count, document =>
        {
            var turned = _generator.Accept(Turned(document.Root ?? ManifestText.Parse(document.Yaml)).AsObject());
            var first = Text(document);
            var second = Text(document);
            var other = turned is null ? "a refused document" : Text(turned);
            if (first != second)
            {
                return "Rendered twice it differs";
            }

            return first != other ? $"{first}\nbecomes\n{other}" : null;
        });

    /// <summary>
    /// If Git is unavailable when the operator starts, the operator uses the copy of the manifest that is stored in Kubernetes.
    /// </summary>
    [Theory]
    [InlineData(Few)]
    [InlineData(Many, Traits = [Tier.Trait, Tier.Long])]
    public void Manifest_stored_in_Kubernetes_renders_the_same_as_the_manifest_in_Git(int count) =>
        Property.Holds(_generator, count, document =>
        {
            var desired = Desired((AlertmanagerManifest)document.Cluster);
            var secret = AlertmanagerRendering.RenderConfirmedSecret(desired, new() { Cluster = desired.Cluster });
            var followed = StoredManifest.Read(secret, desired.Cluster, desired.Owner)!;
            var read = Desired(AlertmanagerDomain.RestoreAlertmanagerManifest(desired.Cluster, followed));
            var fromGit = Text(desired);
            var fromKubernetes = Text(read);
            return fromGit == fromKubernetes ? null : $"{fromGit}\nbecomes\n{fromKubernetes}";
        });

    /// <summary>
    /// Returns the hashes that identify an outdated StatefulSet and outdated pods. The hashes do not depend on the order of map keys.
    /// </summary>
    private static string Text(AcceptedManifest document) => Text(Desired((AlertmanagerManifest)document.Cluster));

    private static string Text(AlertmanagerDesired desired)
    {
        var set = AlertmanagerRendering.RenderStatefulSet(desired, desired.Replicas);
        return $"{set.Metadata.Annotations[ObjectLabels.SpecHashAnnotation]} "
            + set.Spec.Template.Metadata.Annotations[ObjectLabels.SpecHashAnnotation];
    }

    private static V1StatefulSet RenderStatefulSet(AcceptedManifest document)
    {
        var desired = Desired((AlertmanagerManifest)document.Cluster);
        return AlertmanagerRendering.RenderStatefulSet(desired, desired.Replicas);
    }

    private static AlertmanagerDesired Desired(AlertmanagerManifest document) =>
        new(document.Key, new OwnerId("default"), "https://git.example/clusters.git", "c0ffee05", document, DriftMode.Correct);

    private static JsonNode Turned(JsonNode node) =>
        node switch
        {
            JsonObject fields => new JsonObject(
                fields.Reverse().Select(field => KeyValuePair.Create(field.Key, field.Value is null ? null : Turned(field.Value)))
            ),
            JsonArray items => new JsonArray([.. items.Select(item => item is null ? null : Turned(item))]),
            _ => node.DeepClone(),
        };
}
