using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Alertmanager.Live;

/// <summary>The desired state of one Alertmanager.</summary>
/// <param name="Commit">The last commit that changed its document.</param>
/// <param name="RepositoryMode">What is done about drift.</param>
public sealed record AlertmanagerDesired(
    ClusterKey Cluster,
    OwnerId Owner,
    string Repository,
    string Commit,
    AlertmanagerDocument Document,
    DriftMode RepositoryMode
) : ServersDesired(Cluster, Owner, Repository, Commit, RepositoryMode)
{
    /// <inheritdoc/>
    public override FileLayout Layout { get; init; } = new(0, 0);

    public AlertmanagerNames Names => new(Cluster) { FilesApart = Layout.FilesApart };

    /// <summary>
    /// Returns the same with the names that its objects have, and for the release that was last at work. The set may be of a release that a
    /// reverted commit asked for.
    /// </summary>
    public AlertmanagerDesired For(AlertmanagerLive live) =>
        this with
        {
            Layout = Layout with { FilesApart = live.FilesApart },
            Document = Document with { Running = live.KeptVersion ?? live.Version },
        };

    /// <inheritdoc/>
    public override ClusterDocument Source => Document;

    public override SpecNode Spec => Document.Spec;

    /// <inheritdoc/>
    public override int Replicas => (int)Math.Clamp(Spec["replicas"].WholeNumber ?? 1, 0, 100);

    public AlertmanagerVersion Version => Document.Version;
}
