using GitOpsOperator.Drift.Comparison;

namespace GitOpsOperator.Monitoring.Live.Observing;

/// <summary>Compares the published configuration of a Prometheus or Alertmanager with the status of each process.</summary>
public abstract class ServerStateDrift(ServerComparison context)
{
    /// <summary>The target of the drift entries that describe a process, such as <c>prometheus/replicas</c>.</summary>
    protected abstract string ProcessTarget { get; }

    private bool IsRollingOut => context.Live.PublishedDigest != context.Live.Confirmed!.Digest;

    /// <summary>Returns all differences of the cluster.</summary>
    /// <param name="objectDrifts">The differences in the cluster's <see cref="ServerExpectedObjects"/>.</param>
    public ImmutableArray<DriftFact> Detect(ImmutableArray<DriftFact> objectDrifts)
    {
        if (ServerExpectedObjects.FindSkipReason(context) is { } reason)
        {
            return [DriftFact.CreateNotChecked(DriftFact.AllTargets, path: "", reason)];
        }

        return [.. ListPendingGitChanges(), .. objectDrifts, .. context.Pods.ShardsWithWorkload.SelectMany(ListReplicaDrifts)];
    }

    private IEnumerable<DriftFact> ListReplicaDrifts(ShardLive shard) =>
        shard.Replicas.SelectMany(replica => CompareReplica(shard, replica));

    private IEnumerable<DriftFact> CompareReplica(ShardLive shard, ReplicaLive replica) =>
        replica.Server is null or { IsAssumed: true }
            ? [CreateNotCheckedFact(shard, replica, "cannot query the replica")]
            : CompareProcess(shard, replica);

    /// <summary>Returns the identifiers of the published configuration and of the configuration that a replica runs instead.</summary>
    protected abstract (string? Published, string Loaded) GetConfigurationIds(ShardLive shard, ReplicaLive replica);

    /// <summary>
    /// Reports a replica that does not run the published configuration. The check is skipped during a configuration rollout, because the
    /// plan already shows those replicas.
    /// </summary>
    protected virtual IEnumerable<DriftFact> CompareProcess(ShardLive shard, ReplicaLive replica)
    {
        if (IsRollingOut || !replica.Server!.Ready)
        {
            var reason = IsRollingOut ? "a new configuration is being loaded" : "the replica is not ready";
            return [CreateNotCheckedFact(shard, replica, reason)];
        }

        if (context.Processes.RunsPublishedFiles(shard, replica))
        {
            return [];
        }

        if (context.Live.Rejected is not null)
        {
            return [CreateNotCheckedFact(shard, replica, "a rejected configuration is being rolled back")];
        }

        var (publishedId, loadedId) = GetConfigurationIds(shard, replica);
        var path = $"{context.GetPodName(shard, replica)}.configuration";
        return [CreateProcessFact(path, publishedId, loadedId, "reloaded with the published configuration")];
    }

    protected DriftFact CreateProcessFact(string path, string? desired, string actual, string action) =>
        new(ProcessTarget, path, DriftClass.Domain, desired, actual, Actor: null, Reverts: false, action);

    private DriftFact CreateNotCheckedFact(ShardLive shard, ReplicaLive replica, string reason) =>
        DriftFact.CreateNotChecked(ProcessTarget, context.GetPodName(shard, replica), reason);

    private IEnumerable<DriftFact> ListPendingGitChanges()
    {
        var confirmedDigest = context.Live.Confirmed!.Digest;
        var desiredDigest = context.FilePlan.DesiredFiles!.Digest;
        if (confirmedDigest != desiredDigest)
        {
            return [CreateIntentFact("configuration", desiredDigest, confirmedDigest)];
        }

        return context.Pods.IsRolledOut ? [] : [CreateIntentFact("spec", context.Pods.DesiredHash, context.Live.ReachedHash)];
    }

    private DriftFact CreateIntentFact(string path, string desiredValue, string? actualValue)
    {
        var target = $"{context.Desired.Kind}/{context.Desired.Cluster.Name}";
        return new(
            target,
            path,
            DriftClass.Intent,
            desiredValue,
            actualValue,
            Actor: null,
            Reverts: false,
            "applied according to the plan"
        );
    }
}
