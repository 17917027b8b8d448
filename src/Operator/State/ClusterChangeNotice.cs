namespace GitOpsOperator.Operator.State;

/// <summary>Signals that a cluster's state may have changed. Subscribers read the new state from the store.</summary>
/// <param name="Repository">The name of the repository that the cluster is listed under.</param>
internal readonly record struct ClusterChangeNotice(string Repository, ClusterKey Cluster);
