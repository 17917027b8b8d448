using System.Globalization;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Tests.Planning;
using GitOpsOperator.Drift.Comparison;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Bench;

/// <summary>
/// Measures the comparison of rendered objects with live objects. The operator compares only a cluster whose objects have changed, and a
/// test verifies that an idle operator makes no comparisons. The baseline compares all clusters, as a periodic scan would. The text
/// comparison represents a simpler tool. It reports every object as different, because the API server adds fields.
/// </summary>
/// <remarks>
/// An object that matches its rendering is compared directly. If a field differs or has another manager, both objects are serialized to
/// JSON and compared field by field, which takes about six times longer.
/// </remarks>
internal static class DriftBench
{
    private const int Clusters = 1000;
    private const int Members = 3;

    public static void Run()
    {
        var desired = Enumerable.Range(0, Clusters).Select(Desired).ToList();
        var live = desired.Select(cluster => Render(cluster).Select(AsRead).ToList()).ToList();

        // Warm up first. Otherwise, the first measurement would include several seconds of JIT compilation.
        for (var round = 0; round < 10; round++)
        {
            _ = Differing(desired, live, Facts) + Differing(desired, live, AsText);
        }

        Measure.Head($"Detecting drift in {Clusters} clusters with {Members} members each ({Clusters * Members} StatefulSets)");
        var all = Measure.Print("all clusters, compared by field", () => Differing(desired, live, Facts));
        Measure.Print("all clusters, compared as text", () => Differing(desired, live, AsText), all, "all");
        live[500][1].Spec.Replicas = 0;
        Measure.Print("one cluster, after a watch event", () => Differing(desired[500..501], live[500..501], Facts), all, "all");
    }

    private static EtcdDesired Desired(int number) =>
        Scene.Desired(Members) with
        {
            Cluster = new("etcd", "default", string.Create(CultureInfo.InvariantCulture, $"orders-{number}")),
        };

    private static IEnumerable<V1StatefulSet> Render(EtcdDesired desired) =>
        Enumerable.Range(0, Members).Select(index => EtcdRendering.StatefulSet(desired.ToTarget(), index, voter: true));

    /// <summary>Adds the fields that the API server would set.</summary>
    private static V1StatefulSet AsRead(V1StatefulSet rendered)
    {
        var read = KubernetesJson.Deserialize<V1StatefulSet>(KubernetesJson.Serialize(rendered));
        read.Metadata.ResourceVersion = "1";
        read.Metadata.Uid = "11111111-1111-4111-8111-111111111111";
        read.Status = new V1StatefulSetStatus { Replicas = 1, ReadyReplicas = 1 };
        return read;
    }

    private static int AsText(V1StatefulSet rendered, V1StatefulSet read) =>
        KubernetesJson.Serialize(rendered) == KubernetesJson.Serialize(read) ? 0 : 1;

    private static int Facts(V1StatefulSet rendered, V1StatefulSet read) => ObjectDrift.Compare(rendered, read).Count(fact => fact.IsDrift);

    private static string Differing(
        List<EtcdDesired> desired,
        List<List<V1StatefulSet>> live,
        Func<V1StatefulSet, V1StatefulSet, int> compare
    ) =>
        desired.Zip(live).Sum(cluster => Render(cluster.First).Zip(cluster.Second).Sum(pair => compare(pair.First, pair.Second))) switch
        {
            1 => "1 difference",
            var count => $"{count} differences",
        };
}
