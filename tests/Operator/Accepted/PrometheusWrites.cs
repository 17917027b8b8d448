using GitOpsOperator.Domains.Prometheus.Assembling;
using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Servers.Live;
using GitOpsOperator.Specs;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Operator.Tests.Accepted;

/// <summary>Every object that the operator writes for a Prometheus or its agents, at rest and in any of its steps.</summary>
internal static class PrometheusWrites
{
    /// <returns>Without the files where the assembly refuses them: then the operator writes none.</returns>
    public static async Task<IReadOnlyList<IKubernetesObject<V1ObjectMeta>>> OfAsync(
        PrometheusDocument document,
        CancellationToken cancellationToken
    )
    {
        var asked = new PrometheusDesired(
            document.Key,
            new OwnerId("default"),
            "https://git.example/platform.git",
            "0123abc",
            document,
            DriftMode.Correct
        );
        using var promtool = new PromtoolCheck("/there/is/none");
        var rendered = await new PrometheusAssembly(promtool, referenced: null).RenderAsync(document, asked.Shards, cancellationToken);
        if (rendered.Files is not { } files)
        {
            return [];
        }

        var live = new PrometheusLive
        {
            Cluster = document.Key,
            Rendered = rendered,
            Confirmed = files,
        };
        var desired = asked.For(live);

        // Shards are alike but for their number, and the last has the longest.
        int[] shards = [.. new[] { 0, desired.Shards - 1 }.Distinct()];
        return
        [
            PrometheusRendering.GoverningService(desired, there: null),
            PrometheusRendering.Confirmed(desired, live),
            .. files.Rules.Select((_, index) => PrometheusRendering.Rules(desired, files, index, "generation")),
            .. shards.Select(shard => PrometheusRendering.Configuration(desired, files, shard, "generation")),
            .. shards.SelectMany(shard => files.JobsOf(shard).Select((_, index) => PrometheusRendering.Jobs(desired, files, shard, index))),
            .. shards.Select(shard => PrometheusRendering.DisruptionBudget(desired, shard)),
            .. shards.Select(shard => Set(desired, shard)),
        ];
    }

    private static IKubernetesObject<V1ObjectMeta> Set(PrometheusDesired desired, int shard)
    {
        var set = PrometheusRendering.StatefulSet(desired, shard, desired.Replicas);
        return desired.OnEachNode ? NodeSet.ToDaemonSet(set) : set;
    }
}
