using GitOpsOperator.Domains.Alertmanager.Spec;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Specs.Kubernetes;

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
    /// <summary>Delays a new process's notifications for as long as <see cref="AlertmanagerProcess.HasStartedRecently"/> is true.</summary>
    public const string StartDelayFlag = "--dispatch.start-delay=2m0s";

    public override FileLayout Layout { get; init; } = new(0, 0);

    /// <summary>
    /// True if the pods get <see cref="StartDelayFlag"/>, so that a new replica receives the inhibiting alerts before it notifies. A single
    /// replica has no peer that could notify in the meantime.
    /// </summary>
    public bool DelaysNotifications =>
        MayInhibit && Replicas > 1 && Version.Minor >= 30 && !SetsStartDelayFlag && Spec["minReadySeconds"].WholeNumber is null;

    public bool SetsStartDelayFlag => Spec["additionalArgs"].Items.Any(argument => argument["name"].Text == "dispatch.start-delay");

    /// <summary>Remains true after the last inhibit rule is removed, so that the removal causes no restart.</summary>
    private bool MayInhibit { get; init; }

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
            MayInhibit = live.HasStartDelay || (live.Rendered.Files ?? live.Confirmed) is { HasInhibitRules: true },
        };

    public override ClusterManifest Source => Manifest;

    public override ServersDesired WithManifest(ClusterManifest manifest) => this with { Manifest = (AlertmanagerManifest)manifest };

    public override string Kind => AlertmanagerKind.Instance.Name;

    public override SpecNode Spec => Manifest.Spec;

    public override int Replicas => (int)Math.Clamp(Spec["replicas"].WholeNumber ?? 1, 0, 100);

    public AlertmanagerVersion Version => Manifest.Version;
}
