using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Servers.Live;

/// <summary>The desired state of the servers that one manifest defines.</summary>
/// <param name="Commit">The last commit that changed the manifest.</param>
/// <param name="RepositoryMode">The repository's policy for handling drift.</param>
public abstract record ServersDesired(ClusterKey Cluster, OwnerId Owner, string Repository, string Commit, DriftMode RepositoryMode)
    : IDesired
{
    /// <summary>The manifest in Git.</summary>
    public abstract ClusterDocument Source { get; }

    public abstract SpecNode Spec { get; }

    /// <summary>The plan that a reviewer saw before the merge. Null if the change was not reviewed.</summary>
    public ReviewedPlan? Reviewed { get; init; }

    /// <summary>The ConfigMaps and Secrets that the pods mount. The layout depends on the existing configuration files.</summary>
    public abstract FileLayout Layout { get; init; }

    /// <summary>The number of shards, which is at least 1.</summary>
    public virtual int Shards => 1;

    /// <summary>The number of replicas of each shard.</summary>
    public abstract int Replicas { get; }

    /// <summary>Whether the servers run as a DaemonSet, with one replica on each node.</summary>
    public virtual bool OnEachNode => false;

    /// <summary>
    /// Returns true if a shard is being removed. The shard's replicas terminate after other shards have taken over its targets.
    /// </summary>
    public virtual bool IsLeaving(ShardLive shard) => shard.Index >= Shards;

    /// <summary>
    /// Returns the desired replica count of a shard. A shard that is being removed keeps its current count, because the planner decides
    /// when to scale it down.
    /// </summary>
    public int ReplicasOf(ShardLive shard) => IsLeaving(shard) ? shard.Set?.Replicas ?? 0 : Replicas;

    /// <summary>
    /// True if pods also restart when a new operator version renders an unchanged manifest differently. Users set this option with an
    /// annotation, because the manifest's spec fields are defined by prometheus-operator.
    /// </summary>
    public bool RollsForRendering =>
        Source.Annotations.GetValueOrDefault(ClusterDocument.RolloutPolicyAnnotation) == nameof(RolloutPolicy.Always);

    /// <summary>Whether the servers listen only on localhost.</summary>
    public bool ListensLocally => Spec["listenLocal"].Boolean == true;

    /// <summary>
    /// True if the operator read this manifest from its stored copy in Kubernetes, and a later Git revision had paused the cluster.
    /// </summary>
    public bool WasPaused { get; init; }

    public bool Paused => WasPaused || Spec["paused"].Boolean == true;

    /// <summary>The prefix of all HTTP paths, without leading or trailing slashes.</summary>
    public string RoutePrefix => (Spec["routePrefix"].NonEmptyText ?? "/").Trim('/');
}
