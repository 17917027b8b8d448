using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Reconcile.Restarts;

namespace GitOpsOperator.Monitoring.Planning;

/// <summary>Computes a plan by applying the planner's decisions to a simulated Prometheus or Alertmanager until no steps remain.</summary>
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
    private Blocker? ReleaseBlocker => start.ForeignObjects.IsEmpty ? _context.OtherOperatorBlocker : null;

    /// <param name="listChanges">Lists the differences between the last known good files and the desired files.</param>
    public PlanForecast ComputePlan(
        string kind,
        Func<ImmutableArray<string>> listChanges,
        Func<ImmutableArray<ServerStep>, IEnumerable<string>> listWarnings
    )
    {
        var (initialState, omitted) = LimitNodes();
        var forecast = Simulate(
            initialState,
            CountReplicas(start) - CountReplicas(initialState),
            omitted.Count(ProcessComparison.IsServing)
        );
        var addedReplicas = CountReplicas(forecast.End) - CountReplicas(initialState);
        var extraRestarts = omitted.Count(replica => replica.TemplateHash != forecast.End.FindShard(0)?.Set?.TemplateHash);
        return new(
            start.Cluster,
            $"{Desired.Source.Entry.Path}:{Desired.Source.Entry.Line}",
            Desired.Commit,
            [.. ListChanges(kind, listChanges), .. _context.Takeover.Changes],
            forecast.Steps,
            new(
                Math.Max(0, addedReplicas),
                Math.Max(0, -addedReplicas),
                0,
                forecast.Actions.Count(step => step is ServerStep.Restart) + extraRestarts
            ),
            [.. ValidationAdvice.ListAssumptions(_context, forecast.Actions)],
            forecast.Verdict,
            forecast.Stop
        )
        {
            Noun = "replica",
            Trace = forecast.Trace,
            FollowsNodes = Desired.OnEachNode,
            Skipped = start.Outcome.SkippedResources,
            Warnings =
            [
                .. ReleaseBlocker is { } blocker ? new[] { $"the plan cannot start yet: {blocker.Reason}. {blocker.Remediation}" } : [],
                .. _context.Takeover.Warnings,
                .. PodCheck.ListWarnings(start.PodCheck),
                .. WarnAboutRecovery(forecast),
                .. WarnAboutRefusedPods(forecast),
                .. listWarnings(forecast.Actions),
                .. WebAdvice.ListWarnings(_context),
                .. extraRestarts > 0
                    ? new[] { $"the operator also restarts {Plural.Format(extraRestarts, "more agent")} in sequence" }
                    : [],
                .. Desired.SpecOrigin?.Warnings ?? [],
                .. start.Outcome.Warnings,
            ],
        };
    }

    /// <param name="describeLoaded">Identifies the configuration that a responsive replica has loaded.</param>
    /// <param name="describeRules">Identifies the published rule files, or returns null if there are none.</param>
    public ServerFacts CaptureFacts(
        Decision<ServerStep> decision,
        Func<ReplicaLive, string?> describeLoaded,
        Func<TLive, string?>? describeRules = null
    )
    {
        var plan = Simulate(start, omittedReplicas: 0, omittedServing: 0);
        return ServerFacts.Capture(
            model,
            start,
            decision,
            live => ServerFacts.ListItemStates(live, describeLoaded, describeRules?.Invoke(live)),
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
    private Forecast<TLive, ServerStep> Simulate(TLive initialState, int omittedReplicas, int omittedServing)
    {
        var brokenUids = ListBrokenReplicas().Select(entry => entry.Replica.PodUid).ToHashSet();
        return Forecast.Simulate<TLive, ServerStep>(
            start.Cluster,
            ReleaseBlocker is null ? initialState : initialState with { OtherOperator = OtherOperatorState.Released },
            decide,
            model.Apply,
            model.Advance,
            (before, after) =>
                [
                    .. Desired.SupportsShards ? new PlanFigure[] { new("shards", CountShards(before), CountShards(after)) } : [],
                    new("replicas", CountReplicas(before) + omittedReplicas, CountReplicas(after) + omittedReplicas),
                    new("serving", CountServing(before) + omittedServing, CountServing(after) + omittedServing),
                ],
            size: Math.Max(CountReplicas(initialState), Desired.Shards * Desired.Replicas),
            isSuspended: Desired.Paused
        );

        int CountServing(TLive live) =>
            live.Shards.Sum(shard =>
                shard.RetainedReplicas.Count(replica =>
                    ProcessComparison.IsServing(replica) && !brokenUids.Contains(replica.PodUid) && !IsRefused(shard, replica)
                )
            );
    }

    /// <summary>Returns true for a simulated pod that Kubernetes currently refuses to create, for example because of a quota.</summary>
    private bool IsRefused(ShardLive shard, ReplicaLive simulated) =>
        start.FindShard(shard.Index) is { Set: { PodRefusal: not null } set } observed
        && simulated.TemplateHash == set.TemplateHash
        && !observed.Replicas.Any(replica => replica.PodUid == simulated.PodUid);

    /// <summary>
    /// Returns the replicas that crash, cannot start or are on an unresponsive node. The model lets such a pod recover so that the plan can
    /// show the remaining steps, but the pod counts as serving only after the plan has replaced it.
    /// </summary>
    private IEnumerable<(ShardLive Shard, ReplicaLive Replica)> ListBrokenReplicas() =>
        from shard in start.Shards
        from replica in shard.Replicas
        let hasFailure = replica.IsFailing || replica.CannotStart || replica.IsNodeUnresponsive
        where !replica.Terminating && !ProcessComparison.IsServing(replica) && hasFailure
        select (shard, replica);

    private IEnumerable<string> WarnAboutRecovery(Forecast<TLive, ServerStep> forecast)
    {
        var serving = forecast.End.Shards.SelectMany(shard => shard.Replicas).Where(ProcessComparison.IsServing);
        return forecast.Steps.IsEmpty
            ? []
            : from entry in ListBrokenReplicas().IntersectBy(serving.Select(replica => replica.PodUid), entry => entry.Replica.PodUid)
            select $"{_context.GetPodName(entry.Shard, entry.Replica)} is not serving, and this plan does not replace its pod. The "
                + "change cannot finish until the replica recovers";
    }

    private IEnumerable<string> WarnAboutRefusedPods(Forecast<TLive, ServerStep> forecast) =>
        from shard in forecast.End.Shards
        where !forecast.Steps.IsEmpty && shard.Replicas.Any(replica => IsRefused(shard, replica))
        select $"Kubernetes cannot create the missing pods of {start.Names.GetShardName(shard.Index)}, and this plan does not change their "
            + $"template: {start.FindShard(shard.Index)!.Set!.PodRefusal}";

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
        if (!Desired.OnEachNode || start.FindShard(0) is not { Set: { Replicas: > MaxNodes } set } shard)
        {
            return (start, []);
        }

        var limitedShard = shard with { Set = set with { Replicas = MaxNodes }, Replicas = [.. shard.Replicas.Take(MaxNodes)] };
        return (ServerModel.WithShard(start, 0, _ => limitedShard), [.. shard.Replicas.Skip(MaxNodes)]);
    }

    private static int CountShards(TLive live) => live.Shards.Count(shard => shard.Set is not null);

    private static int CountReplicas(TLive live) => live.Shards.Sum(shard => shard.Set?.Replicas ?? 0);
}
