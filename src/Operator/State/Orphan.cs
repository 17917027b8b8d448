using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.State;

/// <summary>A cluster that a repository created but no longer defines.</summary>
internal sealed record Orphan(string Repository, ClusterKey Cluster);
