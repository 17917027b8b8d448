namespace GitOpsOperator.Reconcile.Deciding;

/// <summary>The desired state of one etcd, Prometheus or Alertmanager cluster.</summary>
public interface IDesired
{
    ClusterKey Cluster { get; }

    /// <summary>The last commit that changed the manifest.</summary>
    string Commit { get; }

    /// <summary>The reason why the newest spec from Kubernetes is not used. Null if it is used, or if the spec comes from Git.</summary>
    Blocker? SpecRejection => null;
}
