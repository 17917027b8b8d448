using GitOpsOperator.Monitoring.Spec.Pods;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Monitoring.Live;

/// <summary>A group of replicas that load the same configuration. An Alertmanager cluster has one shard.</summary>
public sealed record ShardLive(int Index)
{
    /// <summary>The shard's StatefulSet or DaemonSet, or null if it does not exist.</summary>
    public ShardSetLive? Set { get; init; }

    /// <summary>
    /// True if the retention period of a removed shard has expired. Until the period expires, the shard's pods keep serving queries.
    /// </summary>
    public bool IsRetentionOver { get; init; }

    /// <summary>The digest that the operator recorded when it wrote the configuration Secret. Null if the Secret does not exist.</summary>
    public string? ConfigurationDigest { get; init; }

    /// <summary>An identifier of the operator's last write to the configuration Secret. Null for the initial configuration.</summary>
    public string? ConfigurationGeneration { get; init; }

    /// <summary>The additional configuration Secrets, ordered by number.</summary>
    public ImmutableArray<AdditionalFilesLive> AdditionalFiles { get; init; } = [];

    public ImmutableArray<ReplicaLive> Replicas { get; init; } = [];

    /// <summary>
    /// The replicas whose ordinals are below the StatefulSet's replica count. After a scale-down, the other replicas keep serving until
    /// they terminate, but the planner must not rely on them.
    /// </summary>
    public IEnumerable<ReplicaLive> RetainedReplicas => Replicas.Where(replica => Set is null || replica.Ordinal < Set.Replicas);

    /// <summary>The shard's PVCs, including the PVCs of replicas that no longer exist.</summary>
    public ImmutableArray<ReplicaClaimLive> Claims { get; init; } = [];

    public bool UsesOnlyClass(string? storageClass) =>
        Claims.Select(claim => claim.StorageClass).OfType<string>().Distinct().SequenceEqual([storageClass]);

    /// <summary>The hash of the shard's PodDisruptionBudget, or null if the shard has no budget.</summary>
    public string? DisruptionBudgetHash { get; init; }

    /// <summary>Returns true if a replica's PVC exists and has never had a volume.</summary>
    public bool HasUnboundClaim(int ordinal) => Claims.Any(claim => claim.Ordinal == ordinal && claim.Capacity is null);
}

/// <param name="Digest">The digest that the operator recorded when it wrote the Secret.</param>
/// <param name="Generation">An identifier of the operator's last write to the Secret. Null for the initial configuration.</param>
public sealed record AdditionalFilesLive(string Digest, string? Generation);

/// <param name="Size">The requested size.</param>
public sealed record ReplicaClaimLive(int Ordinal, string Uid, Quantity Size)
{
    /// <summary>Empty if the PVC has no class, and null if a plan has only simulated the PVC.</summary>
    public string? StorageClass { get; init; }

    /// <summary>The actual size of the volume, or null if Kubernetes does not report it.</summary>
    public Quantity? Capacity { get; init; }

    /// <summary>The reason why the volume expansion failed, or null if Kubernetes reports no reason.</summary>
    public string? ExpansionError { get; init; }
}

/// <summary>The StatefulSet of a shard, or a DaemonSet that is represented as a StatefulSet.</summary>
/// <param name="Hash">The hash of the rendered object that the operator last applied.</param>
public sealed record ShardSetLive(string Uid, string? Hash, int Replicas, bool Terminating)
{
    /// <summary>
    /// The hash of the pod template. New pods carry a copy of this hash. The hash covers every setting that can be changed only by
    /// restarting the pods.
    /// </summary>
    public string? TemplateHash { get; init; }

    /// <summary>
    /// The hash of the manifest that the operator used when it last applied this workload. Null if the hash was not recorded.
    /// </summary>
    public string? DesiredHash { get; init; }

    /// <summary>Whether prometheus-operator created this workload and this operator has not taken it over yet.</summary>
    public bool IsUpstream { get; init; }

    public FileLayout Layout { get; init; } = new(0, 0);

    public string? ServiceName { get; init; }

    /// <summary>The pod management policy. With <c>OrderedReady</c>, Kubernetes creates one pod at a time.</summary>
    public string? PodManagement { get; init; }

    /// <summary>The controller's error message if it cannot create a pod, or null if the controller reports no error.</summary>
    public string? PodRefusal { get; init; }

    /// <summary>The server version from the template's label, or null if the label is missing.</summary>
    public string? Version { get; init; }

    /// <summary>The PVC template, or null if the replicas have no PVCs.</summary>
    public ClaimTemplate? Claim { get; init; }

    /// <summary>The arguments of the server container in the template.</summary>
    public ImmutableArray<string> Arguments { get; init; } = [];

    /// <summary>
    /// Returns true if the replica's pod lacks the PVC that the pod template requires. Kubernetes cannot add a volume to an existing pod,
    /// so the StatefulSet controller stops at this pod and creates no pods with higher ordinals.
    /// </summary>
    public bool RequiresClaimMissingFrom(ReplicaLive replica) => Claim is not null && replica is { DataInPod: true, Terminating: false };
}
