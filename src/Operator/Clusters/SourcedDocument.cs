using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Clusters;

/// <summary>A cluster's manifest at a specific revision.</summary>
/// <param name="Source">The origin of the manifest and the information that was known about the cluster at that revision.</param>
internal sealed record SourcedDocument(ClusterDocument Document, DocumentSource Source)
{
    public ClusterKey Cluster => Document.Key;
}
