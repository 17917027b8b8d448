using GitOpsOperator.Specs;

namespace GitOpsOperator.Reconcile.Deciding;

/// <summary>The desired state of one etcd, Prometheus or Alertmanager cluster.</summary>
public interface IDesired
{
    ClusterKey Cluster { get; }

    /// <summary>The last commit that changed the manifest.</summary>
    string Commit { get; }
}
