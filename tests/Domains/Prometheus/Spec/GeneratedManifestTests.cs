using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.TestKit.Manifests;
using k8s;

namespace GitOpsOperator.Domains.Prometheus.Tests.Spec;

/// <summary>Uses randomly generated manifests to check properties that must hold for every valid manifest.</summary>
public sealed class GeneratedManifestTests
{
    private const int Few = 30;
    private const int Many = 600;

    private const string Server = """
        apiVersion: monitoring.coreos.com/v1
        kind: Prometheus
        metadata: {name: main, namespace: monitoring}
        spec: {version: v3.5.3, serviceMonitorSelector: {}, ruleSelector: {}}
        """;

    private const string Agent = """
        apiVersion: monitoring.coreos.com/v1alpha1
        kind: PrometheusAgent
        metadata: {name: edge, namespace: monitoring}
        spec: {version: v3.5.3, remoteWrite: [{url: "https://store.example/api/v1/write"}]}
        """;

    public static IEnumerable<TheoryDataRow<string, int>> KindsAndCounts =>
        new MatrixTheoryData<string, int>(["Prometheus", "PrometheusAgent"], [Few, Many]).LongUnless(row => row.Data is (_, Few));

    [Theory]
    [MemberData(nameof(KindsAndCounts))]
    public void Generated_manifest_renders_objects_within_Kubernetes_limits(string kind, int count) =>
        Property.Holds(
            Generator(kind),
            count,
            // A name that is too long for the last shard's pods is only a warning, because earlier releases accepted it.
            document =>
                document.State.Findings.Any(finding => finding.Rule == ManifestRules.Name.Id)
                    ? null
                    : Objects(Desired(document)).Select(FindError).FirstOrDefault(error => error is not null)
        );

    [Theory]
    [MemberData(nameof(KindsAndCounts))]
    public void Field_order_does_not_affect_rendering(string kind, int count)
    {
        var generator = Generator(kind);
        Property.Holds(generator, count, document =>
        {
            var turned = generator.Accept(Turned(document.Root ?? ManifestText.Parse(document.Yaml)).AsObject());
            var first = Text(Desired(document));
            var second = Text(Desired(document));
            var other = turned is null ? "a refused document" : Text(Desired(turned));
            if (first != second)
            {
                return "Rendered twice it differs";
            }

            return first != other ? $"{first}\nbecomes\n{other}" : null;
        });
    }

    /// <summary>
    /// If Git is unavailable when the operator starts, the operator uses the copy of the manifest that is stored in Kubernetes.
    /// </summary>
    [Theory]
    [MemberData(nameof(KindsAndCounts))]
    public void Manifest_stored_in_Kubernetes_renders_the_same_as_the_manifest_in_Git(string kind, int count) =>
        Property.Holds(Generator(kind), count / 3, document =>
        {
            var desired = Desired(document);
            var secret = PrometheusRendering.RenderConfirmedFilesSecret(desired, new() { Cluster = desired.Cluster });
            var followed = StoredManifest.Read(secret, desired.Cluster, desired.Owner)!;
            var read = Desired(PrometheusDomain.RestorePrometheusManifest(desired.Cluster, followed));
            var fromGit = Text(desired);
            var fromKubernetes = Text(read);
            return FindError(secret) ?? (fromGit == fromKubernetes ? null : $"{fromGit}\nbecomes\n{fromKubernetes}");
        });

    private static ManifestGenerator Generator(string kind) =>
        new(
            MonitoringKind.All,
            ManifestFields.FromTable(MonitoringFieldTable.Table, $"{kind}Spec"),
            kind == MonitoringKind.Prometheus.Name ? Server : Agent
        );

    /// <summary>
    /// Returns the hashes that identify outdated objects, and the digest of the files. These values do not depend on the order of map keys.
    /// </summary>
    private static string Text(PrometheusDesired desired) =>
        $"{PrometheusHashes.Rendered.StatefulSet(desired, 0)} {PrometheusHashes.Rendered.Template(desired, 0)} {GetFiles(desired)}";

    private static IEnumerable<IKubernetesObject> Objects(PrometheusDesired desired)
    {
        yield return PrometheusRendering.RenderGoverningService(desired, liveHash: null);
        foreach (var shard in new[] { 0, desired.Shards - 1 }.Distinct())
        {
            var set = PrometheusRendering.RenderStatefulSet(desired, shard, desired.Replicas);
            if (desired.OnEachNode)
            {
                // A DaemonSet is derived from this StatefulSet and has no governing Service, so any serviceName is accepted.
                set.Spec.ServiceName = "unused";
            }

            yield return set;
        }

        if (GetFiles(desired) is not { } files)
        {
            yield break;
        }

        yield return PrometheusRendering.RenderConfiguration(desired, files, 0);
        for (var index = 0; index < files.Rules.Length; index++)
        {
            yield return PrometheusRendering.RenderRules(desired, files, index);
        }
    }

    /// <summary>
    /// Renders the files of at most two shards, because further shards differ only in their index. Returns null if the operator rejects the
    /// configuration.
    /// </summary>
    private static PrometheusFiles? GetFiles(PrometheusDesired desired)
    {
        using var promtool = new PromtoolCheck("/there/is/none");
        var rendering = new PrometheusAssembly(promtool, null).RenderAsync(
            desired.Manifest,
            Math.Min(2, desired.Shards),
            CancellationToken.None
        );
        Assert.True(rendering.IsCompletedSuccessfully, "Nothing is waited for: no promtool, no cluster");
        return rendering.Result.Files;
    }

    private static string? FindError(IKubernetesObject item) =>
        item switch
        {
            k8s.Models.V1StatefulSet set => KubernetesLimits.FindError(set),
            k8s.Models.V1Secret secret => KubernetesLimits.FindError(secret),
            k8s.Models.V1ConfigMap map => KubernetesLimits.FindError(map),
            _ => null,
        };

    private static JsonNode Turned(JsonNode node) =>
        node switch
        {
            JsonObject fields => new JsonObject(
                fields.Reverse().Select(field => KeyValuePair.Create(field.Key, field.Value is null ? null : Turned(field.Value)))
            ),
            JsonArray items => new JsonArray([.. items.Select(item => item is null ? null : Turned(item))]),
            _ => node.DeepClone(),
        };

    private static PrometheusDesired Desired(AcceptedManifest document) => Desired((PrometheusManifest)document.Cluster);

    private static PrometheusDesired Desired(PrometheusManifest document) =>
        new(document.Key, new OwnerId("default"), "https://git.example/clusters.git", "c0ffee05", document, DriftMode.Correct);
}
