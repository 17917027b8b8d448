using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Reconcile.Writing;
using GitOpsOperator.Servers.Live;
using GitOpsOperator.Servers.Steps;

namespace GitOpsOperator.Servers.Planning;

/// <summary>Computes a plan by applying the planner's decisions to a simulated Prometheus or Alertmanager until no steps remain.</summary>
/// <param name="start">The observed state.</param>
public sealed class ServerForecast<TLive>(ServerModel<TLive> model, TLive start, Func<TLive, Decision<ServerStep>> decide)
    where TLive : ServersLive
{
    /// <summary>
    /// The maximum number of DaemonSet agents that a plan simulates. All agents are handled identically, so any further agents are counted
    /// but not simulated.
    /// </summary>
    private const int MaxNodes = 50;

    private readonly ServerComparison _context = model.Compare(start);

    private ServersDesired Desired => _context.Desired;

    /// <summary>The blocker that applies until prometheus-operator has released the workloads, otherwise null.</summary>
    private Blocker? AwaitedRelease => start.Foreign.IsEmpty ? _context.OtherOperatorBlocker : null;

    /// <param name="kind">The kind of the manifest.</param>
    /// <param name="listChanges">Lists the differences between the last known good files and the desired files.</param>
    /// <param name="listWarnings">Returns the domain's warnings about the planned steps.</param>
    public PlanForecast Unfold(
        string kind,
        Func<ImmutableArray<string>> listChanges,
        Func<ImmutableArray<ServerStep>, IEnumerable<string>> listWarnings
    )
    {
        var (first, omitted) = LimitNodes();
        var forecast = Simulate(first, CountReplicas(start) - CountReplicas(first), omitted.Count(ProcessComparison.Serves));
        var added = CountReplicas(forecast.End) - CountReplicas(first);
        var others = omitted.Count(replica => replica.TemplateHash != forecast.End.Shard(0)?.Set?.TemplateHash);
        return new(
            start.Cluster,
            $"{Desired.Source.Entry.Path}:{Desired.Source.Entry.Line}",
            Desired.Commit,
            [.. ListChanges(kind, listChanges), .. _context.Takeover.Changes],
            forecast.Steps,
            new(Math.Max(0, added), Math.Max(0, -added), 0, forecast.Actions.Count(step => step is ServerStep.Restart) + others),
            [.. ValidationAdvice.ListAssumptions(_context, forecast.Actions)],
            forecast.Verdict,
            forecast.Stop
        )
        {
            Noun = "replica",
            FollowsNodes = Desired.OnEachNode,
            LeftOut = start.Outcome.LeftOut,
            Warnings =
            [
                .. AwaitedRelease is { } release ? new[] { $"the plan cannot start yet: {release.Reason}. {release.Remediation}" } : [],
                .. _context.Takeover.Warnings,
                .. PodCheck.ListWarnings(start.PodCheck),
                .. WarnAboutRecovery(forecast),
                .. WarnAboutRefusedPods(forecast),
                .. listWarnings(forecast.Actions),
                .. WebAdvice.List(_context),
                .. others > 0 ? new[] { $"the operator also restarts {others} more {(others == 1 ? "agent" : "agents")} in sequence" } : [],
                .. Desired.SpecOrigin?.Warnings ?? [],
                .. start.Outcome.Warnings,
            ],
        };
    }

    /// <summary>Captures the observed state and the plan of a reconcile pass for recording.</summary>
    /// <param name="describeLoaded">Identifies the configuration that a responsive replica has loaded.</param>
    /// <param name="describeRules">Identifies the published rule files, or returns null if there are none.</param>
    public ServerFacts Capture(
        Decision<ServerStep> decision,
        Func<ReplicaLive, string?> describeLoaded,
        Func<TLive, string?>? describeRules = null
    )
    {
        var plan = Simulate(start, moreReplicas: 0, moreServing: 0);
        return ServerFacts.Capture(
            model,
            start,
            decision,
            live => ServerFacts.ListParts(live, describeLoaded, describeRules?.Invoke(live)),
            new(
                $"{Desired.Commit} {_context.Pods.DesiredHash} {_context.FilePlan.Desired?.Digest}",
                [.. plan.Steps.Select(step => step.Sentence)]
            )
        ) with
        {
            PlanStop = plan.Stop,
        };
    }

    /// <summary>The simulation assumes that prometheus-operator has released the workloads, so that users can preview a takeover.</summary>
    private Forecast<TLive, ServerStep> Simulate(TLive first, int moreReplicas, int moreServing)
    {
        var broken = ListBrokenReplicas().Select(entry => entry.Replica.PodUid).ToHashSet();
        return Forecast.Unfold<TLive, ServerStep>(
            start.Cluster,
            AwaitedRelease is null ? first : first with { OtherOperator = OtherOperatorState.Released },
            decide,
            model.Apply,
            model.Advance,
            (before, after) =>
                [
                    .. Desired.SupportsShards ? new PlanFigure[] { new("shards", CountShards(before), CountShards(after)) } : [],
                    new("replicas", CountReplicas(before) + moreReplicas, CountReplicas(after) + moreReplicas),
                    new("serving", CountServing(before) + moreServing, CountServing(after) + moreServing),
                ],
            size: Math.Max(CountReplicas(first), Desired.Shards * Desired.Replicas),
            isSuspended: Desired.Paused
        );

        int CountServing(TLive live) =>
            live.Shards.Sum(shard =>
                shard.Staying.Count(replica =>
                    ProcessComparison.Serves(replica) && !broken.Contains(replica.PodUid) && !IsRefused(shard, replica)
                )
            );
    }

    /// <summary>Returns true for a simulated pod that Kubernetes currently refuses to create, for example because of a quota.</summary>
    private bool IsRefused(ShardLive shard, ReplicaLive simulated) =>
        start.Shard(shard.Index) is { Set: { PodRefusal: not null } set } observed
        && simulated.TemplateHash == set.TemplateHash
        && !observed.Replicas.Any(replica => replica.PodUid == simulated.PodUid);

    /// <summary>
    /// Returns the replicas that crash, cannot start or are on an unresponsive node. The model lets such a pod recover so that the plan can
    /// show the remaining steps, but the pod counts as serving only after the plan has replaced it.
    /// </summary>
    private IEnumerable<(ShardLive Shard, ReplicaLive Replica)> ListBrokenReplicas() =>
        from shard in start.Shards
        from replica in shard.Replicas
        where
            !replica.Terminating && !ProcessComparison.Serves(replica) && (replica.IsFailing || replica.CannotStart || replica.IsNodeSilent)
        select (shard, replica);

    private IEnumerable<string> WarnAboutRecovery(Forecast<TLive, ServerStep> forecast)
    {
        var serving = forecast.End.Shards.SelectMany(shard => shard.Replicas).Where(ProcessComparison.Serves);
        return forecast.Steps.IsEmpty
            ? []
            : from entry in ListBrokenReplicas().IntersectBy(serving.Select(replica => replica.PodUid), entry => entry.Replica.PodUid)
            select $"{_context.Replica(entry.Shard, entry.Replica)} is not serving, and this plan does not replace its pod. The "
                + "change cannot finish until the replica recovers";
    }

    private IEnumerable<string> WarnAboutRefusedPods(Forecast<TLive, ServerStep> forecast) =>
        from shard in forecast.End.Shards
        where !forecast.Steps.IsEmpty && shard.Replicas.Any(replica => IsRefused(shard, replica))
        select $"Kubernetes cannot create the missing pods of {start.Names.Shard(shard.Index)}, and this plan does not change their "
            + $"template: {start.Shard(shard.Index)!.Set!.PodRefusal}";

    private ImmutableArray<string> ListChanges(string kind, Func<ImmutableArray<string>> listChanges)
    {
        if (start.OtherOperator is not null)
        {
            return [$"{_context.DescribeDesired()}, taken over from prometheus-operator"];
        }

        if (start.Confirmed is not { } confirmed)
        {
            return [$"new {kind}: {_context.DescribeDesired()}"];
        }

        return _context.FilePlan.Desired is { } files && files.Digest != confirmed.Digest ? listChanges() : [];
    }

    private (TLive First, ImmutableArray<ReplicaLive> Omitted) LimitNodes()
    {
        if (!Desired.OnEachNode || start.Shard(0) is not { Set: { Replicas: > MaxNodes } set } all)
        {
            return (start, []);
        }

        var limited = all with { Set = set with { Replicas = MaxNodes }, Replicas = [.. all.Replicas.Take(MaxNodes)] };
        return (ServerModel.With(start, 0, _ => limited), [.. all.Replicas.Skip(MaxNodes)]);
    }

    private static int CountShards(TLive live) => live.Shards.Count(shard => shard.Set is not null);

    private static int CountReplicas(TLive live) => live.Shards.Sum(shard => shard.Set?.Replicas ?? 0);
}
