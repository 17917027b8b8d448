using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Rendering;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Servers.Live;

/// <summary>One shard: a set of replicas that load the same files. Alertmanager has one.</summary>
public sealed record ShardLive(int Index)
{
    /// <summary>Null if it does not exist.</summary>
    public ShardSetLive? Set { get; init; }

    /// <summary>It was removed, and its pods have been kept for queries as long as the document asks for.</summary>
    public bool IsRetentionOver { get; init; }

    /// <summary>Digest that the configuration's Secret was written with. Null if it does not exist.</summary>
    public string? ConfigurationDigest { get; init; }

    /// <summary>The generation in which the configuration was written. Null for the first.</summary>
    public string? ConfigurationGeneration { get; init; }

    /// <summary>Secrets beside the configuration's, by their number.</summary>
    public ImmutableArray<FurtherFilesLive> FurtherFiles { get; init; } = [];

    public ImmutableArray<ReplicaLive> Replicas { get; init; } = [];

    /// <summary>Without replicas that their set takes away: these serve until they are gone, and are nobody to count on.</summary>
    public IEnumerable<ReplicaLive> Staying => Replicas.Where(replica => Set is not { Replicas: var count } || replica.Ordinal < count);

    /// <summary>Volume claims of its replicas, also of those that no longer exist.</summary>
    public ImmutableArray<ReplicaClaimLive> Claims { get; init; } = [];

    /// <summary>Hash of its disruption budget. Null if it has none.</summary>
    public string? DisruptionBudgetHash { get; init; }
}

/// <summary>A Secret with files beside the configuration's.</summary>
/// <param name="Digest">Digest that it was written with.</param>
/// <param name="Generation">In which it was written. Null for the first.</param>
public sealed record FurtherFilesLive(string Digest, string? Generation);

/// <param name="Size">The requested size.</param>
public sealed record ReplicaClaimLive(int Ordinal, string Uid, Quantity Size)
{
    /// <summary>The size that its volume has. Null if Kubernetes does not report it.</summary>
    public Quantity? Capacity { get; init; }

    /// <summary>Why the volume does not become as large as requested. Null if Kubernetes reports no reason.</summary>
    public string? GrowthFault { get; init; }
}

/// <summary>The StatefulSet of a shard, or a DaemonSet represented as one.</summary>
/// <param name="Hash">Hash of the rendering that it was last applied with.</param>
/// <param name="Replicas">The number in its spec.</param>
public sealed record ShardSetLive(string Uid, string? Hash, int Replicas, bool Terminating)
{
    /// <summary>Hash that its template gives to pods. It covers everything that a pod has to be restarted for.</summary>
    public string? TemplateHash { get; init; }

    /// <summary>Hash of the document that it was last applied for. Null if that was not written down.</summary>
    public string? DesiredHash { get; init; }

    /// <summary>Made by prometheus-operator, and not taken over yet.</summary>
    public bool IsOthers { get; init; }

    /// <summary>What its pods mount.</summary>
    public FileLayout Layout { get; init; } = new(0, 0);

    public string? ServiceName { get; init; }

    /// <summary><c>OrderedReady</c> if pods are made one after the other.</summary>
    public string? PodManagement { get; init; }

    /// <summary>Why Kubernetes makes no pod of it, in the words of its controller. Null if it does, or has not said why not.</summary>
    public string? PodRefusal { get; init; }

    /// <summary>The servers' version by the template's label. Null if it has none.</summary>
    public string? Version { get; init; }

    /// <summary>Null if its replicas have no claims.</summary>
    public ClaimTemplate? Claim { get; init; }

    /// <summary>Arguments of the server's container in the template.</summary>
    public ImmutableArray<string> Arguments { get; init; } = [];

    /// <summary>
    /// Returns whether Kubernetes makes no replica beyond this one. Its pod has no volume yet, and cannot be changed into one that has.
    /// </summary>
    public bool StopsAt(ReplicaLive replica) => Claim is not null && replica is { DataInPod: true, Terminating: false };
}
