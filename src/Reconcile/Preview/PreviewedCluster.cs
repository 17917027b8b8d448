namespace GitOpsOperator.Reconcile.Preview;

/// <summary>A cluster that takes part in a preview, with the baseline that its manifest is compared with.</summary>
/// <param name="Document">The manifest after the change.</param>
/// <param name="Former">
/// The manifest before the change. This is the same object as <c>Document</c> if the change does not affect the cluster. If it is null, the
/// baseline is the cluster's last known good configuration.
/// </param>
public sealed record PreviewedCluster(ClusterDocument Document, ClusterDocument? Former)
{
    public ClusterKey Key => Document.Key;

    public bool MayChange => !ReferenceEquals(Document, Former);
}
