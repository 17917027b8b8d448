using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Monitoring.References;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Monitoring.Live;

/// <summary>
/// A snapshot of the servers that one manifest defines. The snapshot is plain data and has no access to clients or a clock. A null value
/// means "not observed" and must not be treated as healthy or absent. Prometheus and Alertmanager each add their own properties in a
/// subtype.
/// </summary>
public abstract record ServersLive : LiveState
{
    public required ClusterKey Cluster { get; init; }

    public abstract ServerNames Names { get; }

    public abstract RenderingOutcome Outcome { get; }

    /// <summary>The proposed objects that <see cref="Outcome"/> depends on.</summary>
    public ImmutableArray<AssumedObject> AssumedObjects { get; init; } = [];

    /// <summary>The objects that use this cluster's names but have another owner, formatted as <c>Kind/name</c>.</summary>
    public ImmutableArray<string> ForeignObjects { get; init; } = [];

    /// <summary>
    /// Whether prometheus-operator still manages the StatefulSets or DaemonSets that it created for this cluster. Null if no such workloads
    /// exist.
    /// </summary>
    public OtherOperatorState? OtherOperator { get; init; }

    /// <summary>The StatefulSets or DaemonSets that are left over from a previous <c>spec.mode</c>.</summary>
    public ImmutableArray<OtherModeLive> OtherMode { get; init; } = [];

    /// <inheritdoc cref="ServerNames.UsesSeparateFileNames"/>
    public bool UsesSeparateFileNames { get; init; }

    /// <summary>Hash of the governing Service. Null if it does not exist.</summary>
    public string? ServiceHash { get; init; }

    /// <summary>
    /// True if prometheus-operator owns the governing Service. That Service is equivalent to the Service that this operator would create.
    /// Kubernetes garbage-collects the Service after all prometheus-operator resources that own it have been deleted.
    /// </summary>
    public bool IsServiceUpstream { get; init; }

    /// <summary>
    /// True if a PodDisruptionBudget that this operator does not own selects the cluster's pods, or has a name that the operator needs.
    /// </summary>
    public bool HasOtherBudget { get; init; }

    /// <summary>Whether the API server serves policy/v1 PodDisruptionBudgets, which require Kubernetes 1.21 or later.</summary>
    public bool ServesDisruptionBudgets { get; init; } = true;

    /// <summary>Observed only while the manifest changes the StorageClass.</summary>
    public string? DefaultStorageClass { get; init; }

    /// <summary>The shards that have at least one Kubernetes object, ordered by index.</summary>
    public ImmutableArray<ShardLive> Shards { get; init; } = [];

    /// <summary>
    /// The last known good configuration. A configuration becomes last known good after every responsive replica has loaded it. Null until
    /// the replicas have loaded their first configuration.
    /// </summary>
    public ServerFiles? Confirmed { get; init; }

    /// <summary>
    /// The configuration that a running server rejected. Null if there was no rejection, or if the replicas have successfully loaded a
    /// newer configuration from Git.
    /// </summary>
    public RejectedFiles? Rejected { get; init; }

    /// <summary>
    /// The selected resources, such as monitors, that may have caused a server to reject its configuration. The operator keeps the last
    /// known good version of these resources.
    /// </summary>
    public SuspectResources Suspects { get; init; } = SuspectResources.None;

    public ApprovalLive Approval { get; init; } = ApprovalLive.None;

    /// <summary>
    /// The hash of the last manifest that was fully applied. Null until the first rollout completes, and while any later rollout is in
    /// progress.
    /// </summary>
    public string? ReachedHash { get; init; }

    /// <summary>The change that is on hold because its plan is worse than the reviewed plan. Null if no change is on hold.</summary>
    public HeldChange? HeldChange { get; init; }

    /// <summary>Identifies this incarnation of the cluster. Null if the cluster does not exist.</summary>
    public string? Uid { get; init; }

    /// <summary>The cluster's objects in the order of their deletion. Empty unless the manifest has a tombstone.</summary>
    public ImmutableArray<ServerObject> DeletableObjects { get; init; } = [];

    /// <summary>True if the manifest in Git has a tombstone, and its stored copy still describes a running cluster.</summary>
    public bool HasUnrecordedDeletion { get; init; }

    /// <summary>True if a user has requested a restart, and at least one pod is older than the request.</summary>
    public bool IsRestartRequested { get; init; }

    /// <summary>Marks the pods to restart. In <c>report</c> mode, a request must not also restart newer pods to undo their edits.</summary>
    public static T MarkDueRestarts<T>(T live, ServersDesired desired, RestartRequests requests)
        where T : ServersLive
    {
        bool IsRequested(ReplicaLive replica) => requests.IsRestartDue(live.Cluster, desired.Source.RestartBefore, replica.CreatedAt);

        var isRequested = live.Shards.Where(shard => !desired.IsBeingRemoved(shard)).SelectMany(shard => shard.Replicas).Any(IsRequested);
        var keepsEditedPods = isRequested && desired.RepositoryMode == DriftMode.Report;
        return live with
        {
            IsRestartRequested = isRequested,
            Shards = live.ListShardsWithRestartMarks(drift => !drift.AwaitsRevert && !keepsEditedPods, IsRequested),
        };
    }

    internal ImmutableArray<ShardLive> ListShardsWithRestartMarks(
        Func<DriftFact, bool> causesRestart,
        Func<ReplicaLive, bool> isRestartRequested
    )
    {
        ReplicaLive MarkReplica(ShardLive shard, ReplicaLive replica) =>
            replica with
            {
                IsRestartDue = isRestartRequested(replica) || HasDriftToRestart(shard, replica, causesRestart),
            };

        ShardLive MarkShard(ShardLive shard) =>
            shard with
            {
                Replicas = [.. shard.Replicas.Select(replica => MarkReplica(shard, replica))],
            };

        return [.. Shards.Select(MarkShard)];
    }

    private bool HasDriftToRestart(ShardLive shard, ReplicaLive replica, Func<DriftFact, bool> causesRestart) =>
        Drifts.Any(fact => fact.PodToRestart is { } podName && causesRestart(fact) && podName == GetPodName(shard.Index, replica.Ordinal));

    public bool HasRefusal =>
        Rejected is not null
        || Shards.SelectMany(shard => shard.Replicas).Any(replica => replica.Refusal is not null || replica.StartError is not null);

    /// <summary>
    /// The digest of the configuration that is stored in Kubernetes, or null if no configuration is stored. The pods may not have received
    /// this configuration yet.
    /// </summary>
    public abstract string? PublishedDigest { get; }

    public override IEnumerable<string> ListDownMembers() =>
        from shard in Shards
        from ordinal in Enumerable.Range(0, shard.Set?.Replicas ?? 0)
        where !shard.Replicas.Any(replica => replica.Ordinal == ordinal && replica is { Terminating: false, Server.Ready: true })
        select GetPodName(shard.Index, ordinal);

    public override IEnumerable<string> ListUnresponsiveMembers() =>
        from shard in Shards
        from replica in shard.Replicas
        where replica is { Running: true, Terminating: false, Server: null, Address: not null }
        select replica.PodName ?? Names.GetPodName(shard.Index, replica.Ordinal);

    public ShardLive? FindShard(int index) => Shards.FirstOrDefault(shard => shard.Index == index);

    /// <summary>Returns the text of every rendered or last known good configuration that a shard's servers may have read.</summary>
    public abstract IEnumerable<string> ListKnownConfigurationTexts(int shard);

    /// <summary>Returns the names of the workloads that prometheus-operator created.</summary>
    public IEnumerable<string> ListUpstreamSets() =>
        Shards
            .Where(shard => shard.Set is { IsUpstream: true })
            .Select(shard => Names.GetShardName(shard.Index))
            .Concat(OtherMode.Where(set => set.IsUpstream).Select(set => $"{set.Kind} {set.Name}"));

    /// <summary>
    /// Returns the reason why a selected resource keeps its last known good version, or null if the resource is not held back.
    /// </summary>
    /// <param name="digest">The digest of the resource as rendered from Git.</param>
    public string? FindHoldBackReason(string resource, string digest)
    {
        var suspect = Suspects.ByName.GetValueOrDefault(resource);
        if (suspect is null || suspect.IsReleased || !suspect.MatchesDigest(digest))
        {
            return null;
        }

        return IsNewTemplateServing(suspect.Template) ? null : suspect.Reason;
    }

    /// <summary>
    /// Returns true if a serving pod uses a newer pod template than the given one. Such a pod may accept a resource, such as a monitor,
    /// that the old pods rejected. The operator waits until the new pod is serving before it retries the resource, so that the resource
    /// cannot break the pod's startup.
    /// </summary>
    private bool IsNewTemplateServing(string? oldTemplateHash)
    {
        var firstShard = FindShard(0);
        var currentHash = firstShard?.Set?.TemplateHash;
        if (firstShard is null || currentHash is null || currentHash == oldTemplateHash)
        {
            return false;
        }

        return firstShard.Replicas.Any(replica =>
            replica.TemplateHash == currentHash && replica is { Terminating: false, Server.Ready: true }
        );
    }

    /// <summary>Returns the name of a replica's pod, even if the pod does not exist.</summary>
    public string GetPodName(int shard, int ordinal) =>
        FindShard(shard)?.Replicas.FirstOrDefault(replica => replica.Ordinal == ordinal)?.PodName ?? Names.GetPodName(shard, ordinal);
}

public sealed record OtherModeLive(string Kind, string Name, string Uid)
{
    /// <summary>True if prometheus-operator created the workload.</summary>
    public bool IsUpstream { get; init; }
}
