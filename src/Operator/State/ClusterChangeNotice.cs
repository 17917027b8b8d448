using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.State;

/// <summary>Signals that a cluster's state may have changed. Receivers read the state for what it is.</summary>
/// <param name="Repository">Name of the repository that it is known by.</param>
internal readonly record struct ClusterChangeNotice(string Repository, ClusterKey Cluster);
