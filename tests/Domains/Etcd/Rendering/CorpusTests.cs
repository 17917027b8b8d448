using System.Text.Json;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;

namespace GitOpsOperator.Domains.Etcd.Tests.Rendering;

/// <summary>
/// Tests operator upgrades with the objects that each release created for a real cluster. The objects were exported to
/// corpus/RELEASE/objects.json with <c>kubectl get -o json</c>. The current release must read the record and render the same objects, apart
/// from the listed fields. An upgrade then causes no writes and no restarts.
/// </summary>
public sealed class CorpusTests
{
    /// <summary>
    /// The fields that the current release renders differently. Members receive the new values with the next change that restarts them.
    /// </summary>
    private static readonly string[] RenderedOtherwise =
    [
        "spec.template.spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution",
        "spec.template.spec.containers[etcd].readinessProbe.failureThreshold",
        "spec.template.spec.containers[etcd].readinessProbe.periodSeconds",
    ];

    public static IEnumerable<TheoryDataRow<string>> Releases =>
        Directory
            .EnumerateDirectories(GoldenFolder.At("Domains/Etcd/corpus"))
            .Select(folder => new TheoryDataRow<string>(Path.GetFileName(folder)));

    [Theory, MemberData(nameof(Releases))]
    public void Objects_from_earlier_operator_releases_are_adopted_without_writes(string release)
    {
        using var list = JsonDocument.Parse(
            File.ReadAllText(Path.Combine(GoldenFolder.At("Domains/Etcd/corpus"), release, "objects.json"))
        );
        var items = list
            .RootElement.GetProperty("items")
            .EnumerateArray()
            .Select(item => (Kind: item.GetProperty("kind").GetString()!, Text: item.GetRawText()))
            .ToList();
        var maps = Of<V1ConfigMap>("ConfigMap");
        var kept = Assert.Single(maps, map => map.Data.ContainsKey(EtcdRecordJson.Key));
        var (record, error) = EtcdRecordJson.Read(kept);
        Assert.Null(error);
        Assert.Null(record!.Intent);
        var cluster = new ClusterKey("etcd", kept.Metadata.NamespaceProperty, kept.GetLabel(ObjectLabels.Cluster));
        var names = new EtcdNames(cluster);
        var sets = Of<V1StatefulSet>("StatefulSet");
        var desired = new EtcdDesired(
            cluster,
            new("default"),
            sets[0].GetAnnotation(ObjectLabels.RepositoryAnnotation),
            record.Accepted!,
            record.Incarnation
        ).GetEffectiveTarget(
            new()
            {
                Cluster = cluster,
                Record = record,
                IsSettled = true,
            }
        );

        var compared = 1;
        for (var index = 0; index < desired.Spec.Size; index++)
        {
            var rendered = EtcdRendering.RenderStatefulSet(desired, index, isVoter: true);
            var (live, differences) = Compared(rendered, sets);
            Assert.Equal(
                rendered.GetAnnotation(ObjectLabels.DesiredHashAnnotation),
                live.GetAnnotation(ObjectLabels.DesiredHashAnnotation)
            );
            Assert.Equal(RenderedOtherwise, differences.Select(fact => fact.Path).Order(StringComparer.Ordinal));
            Assert.All(differences, fact => Assert.False(fact.Reverts));
            Unchanged(EtcdRendering.RenderSealedBoot(desired, index, record.Incarnation), maps);
        }

        var services = Of<V1Service>("Service");
        Unchanged(EtcdRendering.RenderPeerService(desired), services);
        Unchanged(EtcdRendering.RenderClientService(desired), services);
        var budgets = Of<V1PodDisruptionBudget>("PodDisruptionBudget");
        Unchanged(
            EtcdRendering.RenderDisruptionBudget(
                desired,
                int.Parse(budgets.Single().Spec.MinAvailable.Value, System.Globalization.CultureInfo.InvariantCulture)
            ),
            budgets
        );
        Assert.Equal(items.Count, compared);

        List<T> Of<T>(string kind) => [.. items.Where(item => item.Kind == kind).Select(item => KubernetesJson.Deserialize<T>(item.Text))];

        void Unchanged<T>(T rendered, List<T> live)
            where T : IKubernetesObject<V1ObjectMeta>
        {
            var (existing, differences) = Compared(rendered, live);
            Assert.Equal(rendered.GetAnnotation(ObjectLabels.SpecHashAnnotation), existing.GetAnnotation(ObjectLabels.SpecHashAnnotation));
            Assert.Empty(differences);
        }

        (T Live, List<DriftFact> Differences) Compared<T>(T rendered, List<T> live)
            where T : IKubernetesObject<V1ObjectMeta>
        {
            compared++;
            var existing = Assert.Single(live, item => item.Metadata.Name == rendered.Metadata.Name);
            var facts = ObjectDrift.Compare(rendered, existing).Where(fact => fact.Class != DriftClass.Foreign);
            return (existing, [.. facts.Where(fact => !PruneProtection.IsProtectionPath(fact.Path))]);
        }
    }
}
