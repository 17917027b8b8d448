using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Servers.Live;

/// <summary>The desired state of one document's servers.</summary>
/// <param name="Commit">The last commit that changed the document.</param>
/// <param name="RepositoryMode">What is done about drift.</param>
public abstract record ServersDesired(ClusterKey Cluster, OwnerId Owner, string Repository, string Commit, DriftMode RepositoryMode)
    : IDesired
{
    /// <summary>The document in git.</summary>
    public abstract ClusterDocument Source { get; }

    public abstract SpecNode Spec { get; }

    /// <summary>The plan that a reviewer saw before the merge. Null if the change was not reviewed.</summary>
    public ReviewedPlan? Reviewed { get; init; }

    /// <summary>What pods mount. It follows from the files that exist.</summary>
    public abstract FileLayout Layout { get; init; }

    /// <summary>At least 1.</summary>
    public virtual int Shards => 1;

    /// <summary>The number of replicas of each shard.</summary>
    public abstract int Replicas { get; }

    /// <summary>One replica runs on each node, as a DaemonSet.</summary>
    public virtual bool OnEachNode => false;

    /// <summary>Returns whether the replicas of a shard end once others do their work.</summary>
    public virtual bool IsLeaving(ShardLive shard) => shard.Index >= Shards;

    /// <summary>
    /// Returns the number of replicas that a shard is to have. How many are left of one that is leaving is for the planner.
    /// </summary>
    public int ReplicasOf(ShardLive shard) => IsLeaving(shard) ? shard.Set?.Replicas ?? 0 : Replicas;

    /// <summary>
    /// Pods are also restarted if this version of the operator renders the same document differently. An annotation, since the document's
    /// fields are prometheus-operator's.
    /// </summary>
    public bool RollsForRendering =>
        Source.Annotations.GetValueOrDefault(ClusterDocument.RolloutPolicyAnnotation) == nameof(RolloutPolicy.Always);

    /// <summary>Servers answer inside their pods alone.</summary>
    public bool ListensLocally => Spec["listenLocal"].Boolean == true;

    /// <summary>The document is recalled from the cluster, and a later one had paused it.</summary>
    public bool WasPaused { get; init; }

    public bool Paused => WasPaused || Spec["paused"].Boolean == true;

    /// <summary>What servers put before every path, without slashes at its ends.</summary>
    public string RoutePrefix => (Spec["routePrefix"].NonEmptyText ?? "/").Trim('/');
}
