using GitOpsOperator.Monitoring.Rendering;
using GitOpsOperator.Monitoring.Spec.Pods;

namespace GitOpsOperator.Monitoring.Steps.Comparison;

/// <summary>Compares the workloads and pods of a cluster, and their Service and disruption budgets, with the manifest.</summary>
public abstract class PodComparison(ServersDesired desired, ServersLive live, ServerHashes hashes)
{
    /// <summary>The hash of the manifest's spec. The hash does not change when the operator is upgraded.</summary>
    public string DesiredHash => field ??= hashes.Desired(desired);

    /// <summary>Returns the hash of a shard's rendered workload, excluding the replica count.</summary>
    public string GetSetHash(int shard) => hashes.StatefulSet(desired, shard);

    /// <summary>
    /// Returns the hash of the shard's pod template. The hash covers every setting that can be changed only by restarting the pods.
    /// </summary>
    public string GetTemplateHash(int shard) => hashes.Template(desired, shard);

    /// <summary>The version that the manifest requires, in the format of <see cref="ShardSetLive.Version"/>.</summary>
    public abstract string DesiredVersion { get; }

    /// <summary>The last version that was fully rolled out, or null if no rollout has finished yet.</summary>
    public abstract string? ConfirmedVersion { get; }

    public string GetBudgetHash(int shard) => hashes.DisruptionBudget(desired, shard);

    public string ServiceHash => hashes.Service(desired, live.ServiceHash);

    /// <summary>
    /// True if this operator created the live governing Service. The Service may come from an older operator version or from another
    /// cluster's manifest.
    /// </summary>
    public virtual bool IsServiceOwned => false;

    /// <summary>The PVC template for the replicas, or null if they use ephemeral storage.</summary>
    public ClaimTemplate? DesiredClaim => ServerObjects.GetClaimTemplate(desired);

    public string ServiceName => ServerObjects.GetServiceName(desired);

    public virtual string PodManagement => "Parallel";

    /// <summary>True if users must delete outdated pods manually, as with the <c>OnDelete</c> update strategy.</summary>
    public virtual bool IsRestartManual => false;

    /// <summary>True if the current rollout uses a temporary second replica, which must not be reported as drift.</summary>
    public virtual bool IsSecondReplicaDue => false;

    /// <summary>Returns the number of replicas that a shard should have now.</summary>
    public virtual int GetReplicaCount(ShardLive shard) => desired.GetReplicaCount(shard);

    public abstract ServerStep.Restart CreateRestartStep(ShardLive shard, ReplicaLive replica);

    public abstract ServerStep.ApplySet CreateApplyStep(int shard, int replicas, bool isNew);

    public virtual ShardSetLive PredictSet(int shard, int replicas, string uid) =>
        new(uid, GetSetHash(shard), replicas, Terminating: false)
        {
            TemplateHash = GetTemplateHash(shard),
            Version = DesiredVersion,
            ServiceName = ServiceName,
            PodManagement = PodManagement,
            Claim = DesiredClaim,
            Layout = desired.Layout,
        };

    /// <summary>
    /// Returns true if the replica is a DaemonSet agent on an unresponsive node. The planner ignores such an agent, because agents on other
    /// nodes do not share its work.
    /// </summary>
    public bool IsIgnoredAgent(ReplicaLive replica) => desired.OnEachNode && replica.IsNodeUnresponsive;

    /// <summary>
    /// Returns true if a shard needs a PodDisruptionBudget. A shard with one replica gets no budget, so that the replica can be evicted. A
    /// shard also gets no budget if a third-party budget selects its pods, because Kubernetes refuses to evict a pod that has two budgets.
    /// A shard that is waiting to be scaled down to one replica keeps its budget, because the scale-down may wait days for an approval.
    /// </summary>
    public bool NeedsDisruptionBudget(ShardLive shard)
    {
        var liveCount = shard.Set?.Replicas ?? shard.Replicas.Length;
        var keepsBudget = shard.DisruptionBudgetHash is not null && liveCount > 1;
        var isReplicated = desired.Replicas > 1 || keepsBudget;
        var canHaveBudget = !desired.OnEachNode && live is { ServesDisruptionBudgets: true, HasOtherBudget: false };
        return isReplicated && canHaveBudget && !desired.IsBeingRemoved(shard);
    }

    /// <summary>
    /// The pod template hash of the first shard. This hash represents all shards, because their templates differ only in the shard number.
    /// </summary>
    public string LiveTemplateHash => live.FindShard(0)?.Set?.TemplateHash ?? GetTemplateHash(0);

    /// <summary>The indexes of the desired shards.</summary>
    public IEnumerable<int> DesiredShardIndexes => Enumerable.Range(0, desired.Shards);

    /// <summary>The shards that have a workload, including removed shards that are retained for queries.</summary>
    public IEnumerable<ShardLive> ShardsWithWorkload => live.Shards.Where(shard => shard.Set is not null);

    /// <summary>The desired shards that have a workload.</summary>
    public IEnumerable<ShardLive> DesiredShardsWithWorkload => ShardsWithWorkload.Where(shard => shard.Index < desired.Shards);

    /// <summary>
    /// The shards that have a workload and are not being removed. The operator does not change a shard that is being removed until other
    /// shards have taken over its scrape targets.
    /// </summary>
    public IEnumerable<ShardLive> RetainedShards => ShardsWithWorkload.Where(shard => !desired.IsBeingRemoved(shard));

    /// <summary>
    /// The replicas that match their shard's current pod template and are not terminating. The result includes replicas with a pending
    /// restart request.
    /// </summary>
    public IEnumerable<(ShardLive Shard, ReplicaLive Replica)> UpToDateReplicas =>
        FilterReplicas(RetainedShards, (shard, replica) =>
            !replica.Terminating && !IsIgnoredAgent(replica) && replica.TemplateHash == shard.Set!.TemplateHash
        );

    /// <summary>
    /// The replicas that read the configuration that this operator publishes. Pods created by another operator are excluded, because they
    /// read that operator's files. The result can include a shard that has no StatefulSet, for example if the API server rejected the
    /// replacement StatefulSet.
    /// </summary>
    public IEnumerable<(ShardLive Shard, ReplicaLive Replica)> ManagedReplicas =>
        FilterReplicas(live.Shards.Where(shard => !desired.IsBeingRemoved(shard) && shard.Set is not { IsUpstream: true }), (_, replica) =>
            replica is { Terminating: false, IsNodeUnresponsive: false, TemplateHash: not null }
        );

    /// <summary>The replicas that are due for a restart.</summary>
    public IEnumerable<(ShardLive Shard, ReplicaLive Replica)> OutdatedReplicas =>
        FilterReplicas(RetainedShards, (shard, replica) =>
            !replica.Terminating && !IsIgnoredAgent(replica) && replica.Ordinal < shard.Set!.Replicas && IsOutdated(shard, replica)
        );

    /// <summary>
    /// True if the operator has completed the rollout of the current manifest. The result remains true if the cluster drifts afterward.
    /// </summary>
    public bool IsRolledOut => live.ReachedHash is { } hash && hash == DesiredHash;

    /// <summary>
    /// Returns true if a shard's StatefulSet or DaemonSet matches the desired state. Differences that result only from an operator upgrade
    /// are ignored, unless the manifest sets the rollout policy to <c>Always</c>. The operator applies such differences with the next
    /// change to the manifest. Always returns true for a shard that is being removed.
    /// </summary>
    public bool IsWorkloadAsDesired(ShardLive shard) => desired.IsBeingRemoved(shard) || HasDesiredSet(shard);

    /// <summary>
    /// Returns true if a shard's pod template matches the desired state. Differences that result only from an operator upgrade are treated
    /// as in <see cref="IsWorkloadAsDesired"/>.
    /// </summary>
    public bool IsTemplateAsDesired(ShardLive shard)
    {
        if (shard.Set is not { } set)
        {
            return false;
        }

        return IsManifestUnchanged(set) || set.TemplateHash == GetTemplateHash(shard.Index);
    }

    /// <summary>Returns true if the operator used the current manifest when it last applied the StatefulSet or DaemonSet.</summary>
    protected virtual bool IsAppliedAsDesired(ShardSetLive set) => IsRolledOut;

    private bool HasDesiredSet(ShardLive shard)
    {
        var set = shard.Set;
        if (set is null || set.Replicas != GetReplicaCount(shard))
        {
            return false;
        }

        return IsManifestUnchanged(set) || HasDesiredHashes(set, shard.Index);
    }

    private bool HasDesiredHashes(ShardSetLive set, int shard) =>
        set.Hash == GetSetHash(shard) && set.TemplateHash == GetTemplateHash(shard);

    private bool IsManifestUnchanged(ShardSetLive set) =>
        IsAppliedAsDesired(set) && !desired.RollsForRendering && set.Layout.Covers(desired.Layout);

    private static bool IsOutdated(ShardLive shard, ReplicaLive replica) =>
        replica.IsRestartDue || replica.TemplateHash != shard.Set!.TemplateHash;

    private static IEnumerable<(ShardLive Shard, ReplicaLive Replica)> FilterReplicas(
        IEnumerable<ShardLive> shards,
        Func<ShardLive, ReplicaLive, bool> predicate
    ) => from shard in shards from replica in shard.Replicas where predicate(shard, replica) select (shard, replica);
}
