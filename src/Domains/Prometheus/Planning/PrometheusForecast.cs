using System.Collections.Immutable;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Domains.Prometheus.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Prometheus.Planning;

/// <summary>Computes a plan by applying the planner's decisions to a simulated Prometheus until no steps remain.</summary>
public static class PrometheusForecast
{
    /// <summary>
    /// The maximum number of DaemonSet agents that a plan simulates. All agents are handled identically, so any further agents are counted
    /// but not simulated.
    /// </summary>
    private const int MostNodes = 50;

    public static PlanForecast Unfold(PrometheusDesired desired, PrometheusLive live) => Unfold(desired, live, PrometheusHashes.Rendered);

    /// <summary>Summarizes the desired state, for example as <c>2 shards of 2 replicas, version 3.5.0</c>.</summary>
    internal static string DescribeDesired(PrometheusDesired desired)
    {
        if (desired.OnEachNode)
        {
            return $"one agent per node, version {PrometheusRendering.VersionOf(desired)}";
        }

        var replicas = desired.Replicas == 1 ? "1 replica" : $"{desired.Replicas} replicas";
        var size = desired.Shards == 1 ? replicas : $"{desired.Shards} shards with {replicas} each";
        return $"{size}, version {PrometheusRendering.VersionOf(desired)}";
    }

    internal static PlanForecast Unfold(PrometheusDesired desired, PrometheusLive start, PrometheusHashes hashes)
    {
        var release = Release(start);
        var first = FirstNodes(desired, start);
        var forecast = Follow(desired, first, hashes, more: Replicas(start) - Replicas(first));
        var others = OthersToRestart(start, first, forecast.End);
        return new(
            start.Cluster,
            $"{desired.Document.Entry.Path}:{desired.Document.Entry.Line}",
            desired.Commit,
            Changes(desired, start),
            forecast.Steps,
            Summary(first, forecast, others),
            Assumptions(forecast.Actions),
            forecast.Verdict,
            forecast.Stop
        )
        {
            Noun = "replica",
            FollowsNodes = desired.OnEachNode,
            LeftOut = [.. start.Rendered.Selection.Select(item => item.LeftOut).OfType<SkippedResource>()],
            Warnings =
            [
                .. release is null ? [] : new[] { $"the plan cannot start yet: {release.Reason}. {release.Remediation}" },
                .. UpgradeAdvice.List(desired, start),
                .. ThanosAdvice.List(desired, start),
                .. ShardingAdvice.ListZoneChangeWarnings(desired, start),
                .. WebAdvice.List(desired, start),
                .. others > 0 ? new[] { $"the operator also restarts {others} more {(others == 1 ? "agent" : "agents")} in sequence" } : [],
                .. start.Rendered.Notes,
            ],
            Diffs = start is { Confirmed: { } confirmed, Rendered.Files: { } files } ? ConfigurationDiff.Between(confirmed, files) : [],
        };
    }

    /// <summary>
    /// Returns a blocker if prometheus-operator must release the workloads before this operator can adopt them, otherwise null.
    /// </summary>
    private static Blocker? Release(PrometheusLive start) => start.Foreign.IsEmpty ? UpstreamSets.Blocks(start) : null;

    /// <summary>Computes the steps of a plan, without the summary and warnings.</summary>
    /// <param name="more">The number of replicas that are not simulated.</param>
    internal static Forecast<PrometheusLive, ServerStep> Follow(
        PrometheusDesired desired,
        PrometheusLive start,
        PrometheusHashes hashes,
        int more = 0
    )
    {
        // Assume that prometheus-operator has released the workloads, because users want to see the plan before they start the handover.
        start = Release(start) is null ? start : start with { OtherOperator = OtherOperatorState.Released };
        var model = new PrometheusModel(desired, hashes);
        return Forecast.Unfold<PrometheusLive, ServerStep>(
            start.Cluster,
            start,
            live => PrometheusPlanner.Decide(desired, live, hashes).Decision,
            model.Apply,
            model.Advance,
            (before, after) => Figures(before, after, more),
            size: Math.Max(Replicas(start), desired.Shards * desired.Replicas),
            isSuspended: desired.Paused
        );
    }

    /// <param name="more">The number of replicas that are not simulated.</param>
    private static ImmutableArray<PlanFigure> Figures(PrometheusLive before, PrometheusLive after, int more) =>
        [
            new("shards", Shards(before), Shards(after)),
            new("replicas", Replicas(before) + more, Replicas(after) + more),
            new("serving", Serving(before) + more, Serving(after) + more),
        ];

    private static int Shards(PrometheusLive live) => live.Shards.Count(shard => shard.Set is not null);

    private static int Replicas(PrometheusLive live) => live.Shards.Sum(shard => shard.Set?.Replicas ?? 0);

    private static int Serving(PrometheusLive live) => live.Shards.Sum(shard => shard.Replicas.Count(ServerComparison.Serves));

    private static ImmutableArray<string> Changes(PrometheusDesired desired, PrometheusLive start)
    {
        var files = start.Rendered.Files;
        if (start.OtherOperator is not null)
        {
            return [$"{DescribeDesired(desired)}, taken over from prometheus-operator"];
        }

        if (start.Confirmed is not { } confirmed)
        {
            return [$"new {desired.Kind}: {DescribeDesired(desired)}"];
        }

        return files is null || confirmed.Digest == files.Digest ? [] : ConfigurationChanges.Between(confirmed, files);
    }

    /// <summary>Counts the replicas that the plan adds, removes and restarts.</summary>
    private static PlanSummary Summary(PrometheusLive start, Forecast<PrometheusLive, ServerStep> forecast, int others)
    {
        var before = Replicas(start);
        var after = Replicas(forecast.End);
        return new(
            Math.Max(0, after - before),
            Math.Max(0, before - after),
            0,
            forecast.Actions.Count(step => step is PrometheusStep.RestartReplica) + others
        );
    }

    private static PrometheusLive FirstNodes(PrometheusDesired desired, PrometheusLive start) =>
        desired.OnEachNode && start.Shard(0) is { Set: { Replicas: > MostNodes } set }
            ? PrometheusModel.With(
                start,
                0,
                shard => shard with { Set = set with { Replicas = MostNodes }, Replicas = [.. shard.Replicas.Take(MostNodes)] }
            )
            : start;

    private static int OthersToRestart(PrometheusLive start, PrometheusLive first, PrometheusLive end) =>
        ReferenceEquals(start, first)
            ? 0
            : start.Shard(0)!.Replicas.Skip(MostNodes).Count(replica => replica.TemplateHash != end.Shard(0)?.Set?.TemplateHash);

    private static ImmutableArray<string> Assumptions(ImmutableArray<ServerStep> steps) =>
        steps.Any(step => step is PrometheusStep.ApplyShard)
            ?
            [
                "the nodes have enough capacity for every new pod and its volume",
                "every replica accepts the configuration, which promtool has validated (otherwise the operator rolls it back)",
            ]
            : ["every replica accepts the configuration, which promtool has validated (otherwise the operator rolls it back)"];
}
