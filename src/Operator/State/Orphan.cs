using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.State;

/// <summary>A cluster that a repository has made and does not define any more.</summary>
internal sealed record Orphan(string Repository, ClusterKey Cluster);
