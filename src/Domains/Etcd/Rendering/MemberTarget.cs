using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Reconcile.Members;

namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <summary>
/// Determines which manifest applies to one member. During a rollout, a member keeps the previous manifest until the rollout restarts it.
/// Neither reverting drift, recreating a StatefulSet nor repairing the member may apply the accepted manifest early.
/// </summary>
internal readonly record struct MemberTarget(EtcdTarget Accepted, EtcdLive Live, int Index, EtcdHashes Hashes)
{
    private MemberLive Member { get; } = Live.Members.FirstOrDefault(member => member.Index == Index) ?? new MemberLive(Index);

    /// <summary>
    /// The manifest and the defaults from which the member's StatefulSet was rendered. The accepted manifest and the current defaults take
    /// their place if they are unknown.
    /// </summary>
    public EtcdTarget Current
    {
        get
        {
            if (Member.StatefulSet is not { } set)
            {
                return Accepted;
            }

            // Volume claim templates are immutable, so a difference in them is never drift.
            var knownManifest = Waiting is null ? null : FindSetManifest(set, trust: null);
            var manifest = knownManifest ?? Accepted.WithStorageFrom(set);
            return MemberDefaults.Find(manifest, Index, set.SpecHash, Hashes) ?? manifest;
        }
    }

    /// <summary>
    /// The manifest from which the member's StatefulSet was rendered, or its pod if the StatefulSet is missing. Null if that is unknown.
    /// The trusted CAs change without a commit, so they may differ from the current ones.
    /// </summary>
    public AcceptedSpec? KnownManifest => Member.StatefulSet is { } set ? FindSetManifest(set, set.Trust)?.Source : FindPodManifest();

    /// <summary>The spec that the member's pod runs, or that its next pod will run if it has none. Null if that is unknown.</summary>
    public EtcdSpec? RunningSpec =>
        (Member.Pod is { } pod && pod.DesiredHash != Member.StatefulSet?.DesiredHash ? FindPodManifest() : KnownManifest)?.Spec;

    /// <summary>The manifest from which the operator creates the member's StatefulSet if the StatefulSet is missing.</summary>
    public EtcdTarget OnCreation => WithoutDowngrade(Intent is { IsRepair: true } ? Repaired : Planned);

    /// <summary>The manifest with which the operator restarts the member at its turn.</summary>
    public EtcdTarget OnRestart => Intent is { IsRepair: true } ? Repaired : Accepted;

    /// <summary>
    /// The manifest for a repair while the rollout is postponed. It consists of the member's manifest and those pending settings that may
    /// cure the member. A repair changes neither the member's version nor its peer URL.
    /// </summary>
    public EtcdTarget Repaired
    {
        get
        {
            var repaired = Waiting is { } waiting ? GetRepairedTarget(waiting) : Accepted;
            return repaired with { Transport = repaired.Transport with { Moving = [] } };
        }
    }

    /// <summary>
    /// True if a restart with <see cref="Repaired"/> would change the member's settings and keep its version. After an interrupted restart,
    /// the StatefulSet can have a version that the pod has never run.
    /// </summary>
    public bool IsRepairable =>
        Member.StatefulSet is { } set
        && OutdatedMember.NeedsRestart(Accepted, Member, Hashes)
        && PodRunsLastVersion(set)
        && Repaired is var repaired
        && repaired.Spec.Version == LastVersion
        && OutdatedMember.NeedsRestart(repaired.WithStorageFrom(set), Member, Hashes);

    private bool PodRunsLastVersion(StatefulSetLive set) =>
        Member.Pod?.Image is not { } image || image == set.Image || GetImageVersion(image) == LastVersion;

    /// <summary>The etcd version that the member reports, or else the version of its image. Null if both are unknown.</summary>
    public EtcdVersion? LastVersion =>
        MemberHealth.GetVersion(Member) ?? (Member.StatefulSet?.Image is { } image ? GetImageVersion(image) : null);

    /// <summary>
    /// The etcd version that last wrote the member's data, or null if it is unknown. For a member that is restarting and does not respond
    /// yet, this is normally the version from before the restart. If any member's storage version is newer than that, every member must
    /// already have run the accepted version.
    /// </summary>
    public EtcdVersion? DataVersion
    {
        get
        {
            if (MemberHealth.GetVersion(Member) is { } version)
            {
                return version;
            }

            // Hibernation begins only when all members run the accepted version, and no commit is accepted until it ends.
            if (Live.Record is { Hibernates: true })
            {
                return Accepted.Spec.Version;
            }

            if (Intent is not EtcdIntent.Update { From: { } oldVersion })
            {
                return null;
            }

            var hasRestarted = Live.Members.Any(member =>
                MemberHealth.GetStatus(member)?.StorageVersion?.HasNewerMinorThan(oldVersion) == true
            );
            return hasRestarted ? Accepted.Spec.Version : oldVersion;
        }
    }

    private WaitingMembers? Waiting => Live.Record?.Waiting;

    private EtcdIntent? Intent => Live.Record?.Intent is { } intent && intent.Index == Index ? intent : null;

    /// <summary>
    /// A member that waits for its restart keeps the previous manifest. A new member uses the accepted manifest, but runs the release of
    /// the other members until the rollout of the new release has started.
    /// </summary>
    private EtcdTarget Planned
    {
        get
        {
            if (Waiting is not { } waiting)
            {
                return Accepted;
            }

            if (IsNewMember(waiting))
            {
                return IsUpgradePending() ? WithPreviousRelease() : Accepted;
            }

            if (Intent is EtcdIntent.Update { Pod: null })
            {
                return Accepted;
            }

            var source = FindPodManifest() ?? ChoosePreviousManifest(waiting);
            var previous = WithRepairs(source, GetQuotaRepair(source));

            // If Kubernetes rejects the previous manifest, use the accepted settings, because only a newer commit can fix the error.
            return Member.IsSetRefused ? WithPreviousRelease().WithStorage(previous.Spec.Storage) : previous;
        }
    }

    private bool IsNewMember(WaitingMembers waiting) => Intent is EtcdIntent.Add || !waiting.Indexes.Contains(Index);

    /// <param name="trust">The CA certificates with which to compare the hashes, or null for the current certificates.</param>
    private EtcdTarget? FindSetManifest(StatefulSetLive set, string? trust)
    {
        foreach (var candidate in ListEarlierTargets().Prepend(Accepted).Select(desired => desired.WithStorageFrom(set)))
        {
            var isOtherTrust = trust is not null && candidate.Transport.Trust is not null;
            var compared = isOtherTrust ? candidate with { Transport = candidate.Transport with { Trust = trust } } : candidate;
            if (Hashes.Desired(compared, Index) == set.DesiredHash)
            {
                return candidate;
            }
        }

        return null;
    }

    /// <summary>
    /// Returns the manifest from which the member's pod was rendered, or null if that is unknown. A volume expansion recreates the
    /// StatefulSet and keeps the pod, so the pod can have the storage settings of any earlier manifest.
    /// </summary>
    private AcceptedSpec? FindPodManifest()
    {
        if (Waiting is not { } waiting || Member.Pod?.DesiredHash is not { } hash)
        {
            return null;
        }

        var storages = ListEarlierManifests(waiting).Select(source => source.Spec.Storage).Distinct().ToArray();
        foreach (var candidate in ListEarlierTargets().Append(Accepted).SelectMany(desired => storages.Select(desired.WithStorage)))
        {
            if (Hashes.Desired(candidate, Index) == hash)
            {
                return candidate.Source;
            }
        }

        return null;
    }

    /// <summary>Lists every earlier manifest with every combination of repairs that a member may have received.</summary>
    private IEnumerable<EtcdTarget> ListEarlierTargets()
    {
        foreach (var earlier in Waiting is { } waiting ? ListEarlierManifests(waiting) : [])
        {
            foreach (var repairs in PendingRepairs.Combinations)
            {
                yield return WithRepairs(earlier, repairs);
            }
        }
    }

    /// <summary>
    /// Returns an earlier manifest with the given repairs. New storage settings apply immediately if they do not require a new volume, so
    /// that the volume can be expanded before the restart.
    /// </summary>
    private EtcdTarget WithRepairs(AcceptedSpec earlier, RepairSettings repairs)
    {
        var spec = PendingRepairs.Apply(earlier.Spec, Accepted.Spec, repairs);
        var storage = EtcdVolume.CanKeep(Member.Claim, spec.Storage, Accepted.Spec.Storage) ? Accepted.Spec.Storage : spec.Storage;
        return Accepted.WithManifest(earlier with { Spec = spec with { Storage = storage } }, Live);
    }

    private EtcdTarget GetRepairedTarget(WaitingMembers waiting)
    {
        var knownManifest = KnownManifest is { } manifest && manifest.Spec.Version == LastVersion ? manifest : null;
        var source = knownManifest ?? ChoosePreviousManifest(waiting);
        if (LastVersion is { } version && version != source.Spec.Version)
        {
            return Accepted;
        }

        // A member with unknown settings may depend on the pod settings of an intermediate commit, such as a node selector.
        var isUnknown = knownManifest is null && Member.StatefulSet is not null;
        var isJoining = IsNewMember(waiting) && Member.Entry is not { IsLearner: false };
        var isRetryingJoin = isJoining && Live.Record!.FailedJoins > 0;
        var podRepair = isUnknown || isRetryingJoin ? RepairSettings.Pod : RepairSettings.None;
        var repairs = podRepair | PendingRepairs.FindNeeded(Member) | GetQuotaRepair(source);
        var repaired = WithRepairs(source, repairs);
        return isJoining && repairs.HasFlag(RepairSettings.Pod) ? repaired.WithStorage(Accepted.Spec.Storage) : repaired;
    }

    private RepairSettings GetQuotaRepair(AcceptedSpec earlier) => PendingRepairs.FindNeeded(Live, earlier.Spec, Accepted);

    /// <summary>Returns the previous manifest. If the data has outgrown its quota, prefers a quota that other members use.</summary>
    private AcceptedSpec ChoosePreviousManifest(WaitingMembers waiting)
    {
        var previous = ListPreviousQuotaVariants(waiting);
        foreach (var source in previous)
        {
            if (GetQuotaRepair(source) == RepairSettings.None)
            {
                return source;
            }
        }

        return previous[0];
    }

    /// <summary>Lists the previous manifest, first with its own quota and then with the quota of each intermediate manifest.</summary>
    private List<AcceptedSpec> ListPreviousQuotaVariants(WaitingMembers waiting)
    {
        var accepted = Accepted;
        var previousSpec = Accepted.PreviousSpec;
        var quotaVariants = (waiting.Intermediate ?? [])
            .Select(other => PendingRepairs.Apply(previousSpec, other.Spec, RepairSettings.Quota))
            .Where(spec => accepted.ComputeQuota(spec) <= accepted.Quota);
        return [.. quotaVariants.Prepend(previousSpec).Select(spec => waiting.Previous with { Spec = spec })];
    }

    /// <summary>Lists every manifest other than the accepted one that a member may have been created from, without later repairs.</summary>
    private List<AcceptedSpec> ListEarlierManifests(WaitingMembers waiting) =>
        [.. ListPreviousQuotaVariants(waiting), .. waiting.Intermediate ?? [], WithPreviousRelease().Source];

    /// <summary>
    /// Returns true if the rollout of the new release has not started, because the release is untested or restarts are postponed. Members
    /// with ephemeral storage are upgraded by replacing them, so their replacements use the new release. A member with the previous release
    /// may also be unable to join once a voter runs a newer minor release.
    /// </summary>
    private bool IsUpgradePending()
    {
        var spec = Accepted.Spec;
        var previous = Accepted.PreviousSpec.Version;
        var versions = Live.Voters.Select(MemberHealth.GetVersion).ToArray();
        var isGrowing = spec.Storage is MemberStorage.Persistent && versions.Length < spec.Size && !versions.Contains(spec.Version);
        var isAnyUpgraded = versions.Any(version => version?.HasNewerMinorThan(previous) == true);
        return (Live.Record!.SnapshotDue || isGrowing) && !isAnyUpgraded;
    }

    private EtcdTarget WithPreviousRelease() =>
        Accepted.PreviousSpec is var previousSpec && previousSpec.Version == Accepted.Spec.Version
            ? Accepted
            : WithRelease(Accepted, FormerRelease.FromSpec(previousSpec));

    /// <summary>
    /// Keeps the newer release if a downgrade is pending and no voter has been downgraded yet. At that stage, the older release could
    /// neither open a member's data nor join the cluster.
    /// </summary>
    private EtcdTarget WithoutDowngrade(EtcdTarget desired) =>
        Live.Record?.DowngradedFrom is { } release
        && !Live.Voters.Any(voter => MemberHealth.GetVersion(voter) is { } version && release.Version.HasNewerMinorThan(version))
            ? WithRelease(desired, release)
            : desired;

    private static EtcdTarget WithRelease(EtcdTarget desired, FormerRelease release) =>
        desired with
        {
            Source = desired.Source with { Spec = release.ApplyTo(desired.Spec) },
        };

    private EtcdVersion? GetImageVersion(string image) => EtcdImage.ParseImageVersion(image) ?? FindVersionInManifest(image);

    /// <summary>Returns the version of an image whose tag contains no version, or null if no known manifest uses the image.</summary>
    private EtcdVersion? FindVersionInManifest(string image)
    {
        // The tag may have been reassigned to another version, so prefer the manifest that the member runs.
        var (accepted, previousSpec) = (Accepted.Spec, Accepted.PreviousSpec);
        EtcdSpec[] manifests = Waiting?.Indexes.Contains(Index) == true ? [previousSpec, accepted] : [accepted, previousSpec];
        return manifests.FirstOrDefault(manifest => manifest.Image == image)?.Version;
    }
}
