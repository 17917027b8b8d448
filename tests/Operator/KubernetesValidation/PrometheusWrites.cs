using GitOpsOperator.Domains.Prometheus.Assembling;
using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.Live;

namespace GitOpsOperator.Operator.Tests.KubernetesValidation;

/// <summary>
/// Renders every object that the operator writes for a Prometheus or PrometheusAgent, both in the steady state and during a change.
/// </summary>
internal static class PrometheusWrites
{
    /// <returns>The rendered objects, or an empty list if the configuration cannot be assembled.</returns>
    public static async Task<IReadOnlyList<IKubernetesObject<V1ObjectMeta>>> OfAsync(
        PrometheusManifest document,
        CancellationToken cancellationToken
    )
    {
        var requested = new PrometheusDesired(
            document.Key,
            new OwnerId("default"),
            "https://git.example/platform.git",
            "0123abc",
            document,
            DriftMode.Correct
        );
        using var promtool = new PromtoolCheck("/there/is/none");
        var rendered = await new PrometheusAssembly(promtool, referenced: null).RenderAsync(document, requested.Shards, cancellationToken);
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
        var desired = requested.AdjustTo(live);

        // Shards differ only in their number, and the last shard has the longest name.
        int[] shards = [.. new[] { 0, desired.Shards - 1 }.Distinct()];
        return
        [
            PrometheusRendering.RenderGoverningService(desired, liveHash: null),
            PrometheusRendering.RenderConfirmedFilesSecret(desired, live),
            .. files.Rules.Select((_, index) => PrometheusRendering.RenderRules(desired, files, index, "generation")),
            .. shards.Select(shard => PrometheusRendering.RenderConfiguration(desired, files, shard, "generation")),
            .. shards.SelectMany(shard =>
                files.GetJobs(shard).Select((_, index) => PrometheusRendering.RenderJobSecret(desired, files, shard, index))
            ),
            .. shards.Select(shard => PrometheusRendering.RenderDisruptionBudget(desired, shard)),
            .. shards.Select(shard => Set(desired, shard)),
        ];
    }

    private static IKubernetesObject<V1ObjectMeta> Set(PrometheusDesired desired, int shard)
    {
        var set = PrometheusRendering.RenderStatefulSet(desired, shard, desired.Replicas);
        return desired.OnEachNode ? NodeSet.ToDaemonSet(set) : set;
    }
}
