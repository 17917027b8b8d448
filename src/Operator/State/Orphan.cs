namespace GitOpsOperator.Operator.State;

/// <summary>A running cluster whose manifest was removed from its repository.</summary>
internal sealed record Orphan(string Repository, ClusterKey Cluster);
