using GitOpsOperator.Drift.Owners;

namespace GitOpsOperator.Domains.Alertmanager.Live;

/// <param name="Commit">The last commit that changed the manifest.</param>
public sealed record AlertmanagerDesired(
    ClusterKey Cluster,
    OwnerId Owner,
    string Repository,
    string Commit,
    AlertmanagerManifest Manifest,
    DriftMode RepositoryMode
) : ServersDesired(Cluster, Owner, Repository, Commit, RepositoryMode)
{
    public override FileLayout Layout { get; init; } = new(0, 0);

    public override AlertmanagerNames Names => new(Cluster) { UsesSeparateFileNames = Layout.UsesSeparateFileNames };

    /// <summary>
    /// Returns a copy of the desired state that uses the names of the existing objects. If the manifest specifies no version, the copy uses
    /// the last known good Alertmanager version. The StatefulSet's version is only a fallback, because that version may come from a commit
    /// that was later reverted.
    /// </summary>
    public AlertmanagerDesired WithLiveState(AlertmanagerLive live) =>
        this with
        {
            Layout = Layout with { UsesSeparateFileNames = live.UsesSeparateFileNames },
            Manifest = Manifest with { RunningVersion = live.KeptVersion ?? live.Version },
            OmitsStorageClass = MayOmitStorageClass(live),
        };

    public override ClusterManifest Source => Manifest;

    public override ServersDesired WithManifest(ClusterManifest manifest) => this with { Manifest = (AlertmanagerManifest)manifest };

    public override string Kind => AlertmanagerKind.Instance.Name;

    public override SpecNode Spec => Manifest.Spec;

    public override int Replicas => (int)Math.Clamp(Spec["replicas"].WholeNumber ?? 1, 0, 100);

    public AlertmanagerVersion Version => Manifest.Version;
}
