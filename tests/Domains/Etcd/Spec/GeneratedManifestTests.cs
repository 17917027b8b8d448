using System.Collections.Immutable;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Members.Certificates;

namespace GitOpsOperator.Domains.Etcd.Tests.Spec;

/// <summary>Uses randomly generated manifests to test properties that must hold for every valid manifest.</summary>
public sealed partial class GeneratedManifestTests
{
    private const int Few = 50;
    private const int Many = 800;

    /// <summary>The tests share one generator, because generating a manifest is slower than checking any of the properties.</summary>
    private static readonly ManifestGenerator Generator = EtcdManifests.Generator();

    private static readonly KeyPair Authority = CertificateAuthority.Create("etcd", "orders", DateTimeOffset.UnixEpoch);

    [Theory]
    [InlineData(Few)]
    [InlineData(Many, Traits = [Tier.Trait, Tier.Long])]
    public void Accepted_spec_round_trips_through_the_record(int count) => Property.Holds(Generator, count, document =>
        {
            var accepted = Desired(document).Source;
            return Restored(accepted) is var back && back == accepted ? null : $"{accepted}\nis read back as\n{back}";
        });

    /// <summary>Any difference would make the operator restart members or rewrite objects endlessly.</summary>
    [Theory]
    [InlineData(Few)]
    [InlineData(Many, Traits = [Tier.Trait, Tier.Long])]
    public void Record_and_Git_manifest_render_the_same_objects(int count) => Property.Holds(Generator, count, document =>
        {
            var desired = Desired(document);
            return Difference(Objects(desired), Objects(desired with { Source = Restored(desired.Source) }));
        });

    /// <summary>Reordering fields may change only the spec hash annotation, and must not restart any member.</summary>
    [Theory]
    [InlineData(Few)]
    [InlineData(Many, Traits = [Tier.Trait, Tier.Long])]
    public void Field_order_does_not_affect_the_rendered_objects(int count) => Property.Holds(Generator, count, document =>
        {
            if (document.Root is not { } root)
            {
                return null;
            }

            var desired = Desired(document);
            var reordered = Desired(Generator.Accept(Reversed(root).AsObject())!);
            if (EtcdRendering.HashMemberSettings(desired, 0) != EtcdRendering.HashMemberSettings(reordered, 0))
            {
                return "members would be restarted";
            }

            if (Objects(desired).Zip(Objects(reordered)).All(pair => JsonNode.DeepEquals(Meaning(pair.First), Meaning(pair.Second))))
            {
                return null;
            }

            return "other objects are rendered";
        });

    /// <summary>If the names differed, the operator would reissue the certificate in every reconcile pass.</summary>
    [Theory]
    [InlineData(Few)]
    [InlineData(Many, Traits = [Tier.Trait, Tier.Long])]
    public void Issued_certificate_contains_exactly_the_requested_names(int count) => Property.Holds(Generator, count, document =>
        {
            var request = EtcdRendering.CreateMemberCertificateRequest(Desired(document), EtcdRecordJson.MaxIndex);
            using var certificate = X509Certificate2.CreateFromPem(
                CertificateAuthority.Issue(Authority, request, TimeSpan.FromDays(1), DateTimeOffset.UnixEpoch).Certificate
            );
            return StoredCertificate.FormatAlternativeNames(certificate) == request.AllNames
                ? null
                : $"{request.AllNames}\nbecomes\n{StoredCertificate.FormatAlternativeNames(certificate)}";
        });

    [Theory]
    [InlineData(Few)]
    [InlineData(Many, Traits = [Tier.Trait, Tier.Long])]
    public void Valid_manifest_is_planned_without_an_exception(int count) => Property.Holds(Generator, count / 4, document =>
        {
            var target = Desired(document);
            var desired = new EtcdDesired(target.Cluster, target.Owner, target.Repository, target.Source, "incarnation-1");
            _ = EtcdForecast.ComputePlan(desired, EtcdTestStates.Nothing with { Cluster = desired.Cluster, Certificates = new() });
            return null;
        });

    [Theory]
    [InlineData(Few)]
    [InlineData(Many, Traits = [Tier.Trait, Tier.Long])]
    public void Object_names_and_label_values_are_valid_in_Kubernetes(int count) =>
        Property.Holds(Generator, count, document =>
            Objects(Desired(document))
                .SelectMany(item =>
                    Labels(item).Where(label => !LabelValue().IsMatch(label.Value)).Select(label => $"{item.Kind}: {label}")
                )
                .Concat(
                    Objects(Desired(document)).Where(item => !DnsLabel().IsMatch(item.Metadata.Name)).Select(item => item.Metadata.Name)
                )
                .FirstOrDefault()
        );

    /// <summary>This must hold even if one cluster has the same name as an object of another cluster.</summary>
    [Theory]
    [InlineData(Few)]
    [InlineData(Many, Traits = [Tier.Trait, Tier.Long])]
    public void Different_clusters_never_share_an_object_name(int count)
    {
        var owners = new Dictionary<string, string>(StringComparer.Ordinal);
        Property.Holds(Generator, count / 4, document =>
        {
            var desired = Desired(document);
            return Objects(desired)
                .Select(item => item.Metadata.Name)
                .Prepend(desired.Cluster.Name)
                .Where(name => new EtcdClusterKind().MetadataStyle.IsValidName(name))
                .Select(name => desired with { Cluster = desired.Cluster with { Name = name } })
                .SelectMany(cluster => Objects(cluster).Select(item => (Name: Full(item), cluster.Cluster)))
                .Where(item => owners.TryAdd(item.Name, item.Cluster.ToString()) is false && owners[item.Name] != item.Cluster.ToString())
                .Select(item => $"{item.Name} is of {owners[item.Name]} and of {item.Cluster}")
                .FirstOrDefault();
        });
    }

    private static JsonNode? Meaning(IKubernetesObject<V1ObjectMeta> item) =>
        JsonNode.Parse(SpecHash().Replace(KubernetesJson.Serialize(item), ""));

    private static string Full(IKubernetesObject<V1ObjectMeta> item) =>
        $"{item.Kind} {item.Metadata.NamespaceProperty}/{item.Metadata.Name}";

    private static IEnumerable<KeyValuePair<string, string>> Labels(IKubernetesObject<V1ObjectMeta> item) =>
        item is V1StatefulSet set ? item.Metadata.Labels.Concat(set.Spec.Template.Metadata.Labels) : item.Metadata.Labels;

    private static string? Difference(
        IEnumerable<IKubernetesObject<V1ObjectMeta>> some,
        IEnumerable<IKubernetesObject<V1ObjectMeta>> others
    ) =>
        some.Zip(others)
            .Select(pair => (First: KubernetesJson.Serialize(pair.First), Second: KubernetesJson.Serialize(pair.Second)))
            .Where(pair => pair.First != pair.Second)
            .Select(pair => $"{pair.First}\nis rendered, and then\n{pair.Second}")
            .FirstOrDefault();

    private static ImmutableArray<IKubernetesObject<V1ObjectMeta>> Objects(EtcdTarget desired) =>
        [
            EtcdRendering.RenderPeerService(desired),
            EtcdRendering.RenderClientService(desired),
            EtcdRendering.RenderDisruptionBudget(desired, 2),
            EtcdRendering.RenderNetworkPolicy(desired),
            EtcdRendering.RenderNewClusterBoot(desired, 0, "incarnation"),
            EtcdRendering.RenderStatefulSet(desired, 0, isVoter: true),
            EtcdRendering.RenderStatefulSet(desired, 12, isVoter: false),
            .. EtcdRendering.RenderSnapshotClaim(desired) is { } claim ? [claim] : Array.Empty<IKubernetesObject<V1ObjectMeta>>(),
        ];

    private static AcceptedSpec Restored(AcceptedSpec accepted)
    {
        var record = new EtcdRecord
        {
            OwnerId = "default",
            Incarnation = "incarnation-1",
            NextIndex = 3,
            Accepted = accepted,
        };
        var (back, error) = EtcdRecordJson.Read(
            new V1ConfigMap { Data = new Dictionary<string, string> { [EtcdRecordJson.Key] = EtcdRecordJson.Serialize(record) } }
        );
        return back?.Accepted ?? throw new InvalidOperationException(error);
    }

    private static EtcdTarget Desired(AcceptedManifest document)
    {
        var cluster = (EtcdClusterManifest)document.Cluster;
        return new(
            cluster.Key,
            new OwnerId("default"),
            "https://git.example/desired.git",
            new("c0ffee", cluster.Location.Path, cluster.Location.Line, "b10b", cluster.Spec)
        );
    }

    private static JsonNode Reversed(JsonNode node) =>
        node is JsonObject map
            ? new JsonObject(
                map.Reverse().Select(field => KeyValuePair.Create(field.Key, field.Value is { } value ? Reversed(value) : null))
            )
            : node.DeepClone();

    [GeneratedRegex("(?<=spec-hash\":\")[0-9a-f]+")]
    private static partial Regex SpecHash();

    [GeneratedRegex(@"\A[a-z]([-a-z0-9]{0,61}[a-z0-9])?\z")]
    private static partial Regex DnsLabel();

    [GeneratedRegex(@"\A([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?\z")]
    private static partial Regex LabelValue();
}
