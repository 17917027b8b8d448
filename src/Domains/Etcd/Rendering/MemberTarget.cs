using GitOpsOperator.Domains.Etcd.Drifts;
using GitOpsOperator.Domains.Etcd.Live.Observing;
using GitOpsOperator.Domains.Etcd.Spec.Pods;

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
            if (Member.StatefulSet is not { } statefulSet)
            {
                return Accepted;
            }

            // Volume claim templates are immutable, so a difference in them is never drift.
            var knownManifest = Waiting is null ? null : FindTargetMatchingStatefulSet(statefulSet, trustBundleOverride: null);
            var manifest = knownManifest ?? Accepted.WithStorageFrom(statefulSet);
            return MemberDefaults.FindTargetMatchingHash(manifest, Index, statefulSet.SpecHash, Hashes) ?? manifest;
        }
    }

    /// <summary>
    /// The manifest from which the member's StatefulSet was rendered, or its pod if the StatefulSet is missing. Null if that is unknown.
    /// The trusted CAs change without a commit, so they may differ from the current ones.
    /// </summary>
    public AcceptedSpec? KnownManifest =>
        Member.StatefulSet is { } statefulSet
            ? FindTargetMatchingStatefulSet(statefulSet, statefulSet.TrustBundle)?.Source
            : FindPodManifest();

    /// <summary>The spec that the member's pod runs, or that its next pod will run if it has none. Null if that is unknown.</summary>
    public EtcdSpec? RunningSpec
    {
        get
        {
            var differsFromStatefulSet = Member.Pod is { } pod && pod.DesiredHash != Member.StatefulSet?.DesiredHash;
            var runningManifest = differsFromStatefulSet ? FindPodManifest() : KnownManifest;
            return runningManifest?.Spec;
        }
    }

    /// <summary>The manifest from which the operator creates the member's StatefulSet if the StatefulSet is missing.</summary>
    public EtcdTarget OnCreation => KeepNewerReleaseUntilDowngradeStarts(Intent is { IsRepair: true } ? Repaired : PlannedTarget);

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
            var repairedTarget = Waiting is { } waitingMembers ? GetRepairedTarget(waitingMembers) : Accepted;
            return repairedTarget with { Transport = repairedTarget.Transport with { IndexesToSwitch = [] } };
        }
    }

    /// <summary>
    /// True if a restart with <see cref="Repaired"/> would change the member's settings and keep its version. After an interrupted restart,
    /// the StatefulSet can have a version that the pod has never run.
    /// </summary>
    public bool IsRepairable
    {
        get
        {
            if (Member.StatefulSet is not { } statefulSet)
            {
                return false;
            }

            if (!OutdatedMember.NeedsRestart(Accepted, Member, Hashes) || !PodRunsLastVersion(statefulSet))
            {
                return false;
            }

            var repairedTarget = Repaired;
            var keepsVersion = repairedTarget.Spec.Version == LastVersion;
            return keepsVersion && OutdatedMember.NeedsRestart(repairedTarget.WithStorageFrom(statefulSet), Member, Hashes);
        }
    }

    private bool PodRunsLastVersion(StatefulSetLive statefulSet)
    {
        var podImage = Member.Pod?.Image;
        return podImage is null || podImage == statefulSet.Image || GetImageVersion(podImage) == LastVersion;
    }

    /// <summary>The etcd version that the member reports, or else the version of its image. Null if both are unknown.</summary>
    public EtcdVersion? LastVersion
    {
        get
        {
            if (MemberHealth.GetVersion(Member) is { } reportedVersion)
            {
                return reportedVersion;
            }

            return Member.StatefulSet?.Image is { } image ? GetImageVersion(image) : null;
        }
    }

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

            var hasRestarted = Live.Members.Any(member => MemberExpectation.HasNewerStorageVersionThan(member, oldVersion));
            return hasRestarted ? Accepted.Spec.Version : oldVersion;
        }
    }

    private WaitingMembers? Waiting => Live.Record?.Waiting;

    private EtcdIntent? Intent => Live.Record?.Intent is { } intent && intent.Index == Index ? intent : null;

    /// <summary>
    /// A member that waits for its restart keeps the previous manifest. A new member uses the accepted manifest, but runs the release of
    /// the other members until the rollout of the new release has started.
    /// </summary>
    private EtcdTarget PlannedTarget
    {
        get
        {
            if (Waiting is not { } waitingMembers)
            {
                return Accepted;
            }

            if (IsNewMember(waitingMembers))
            {
                return IsUpgradePending() ? WithPreviousRelease() : Accepted;
            }

            if (Intent is EtcdIntent.Update { Pod: null })
            {
                return Accepted;
            }

            var baseManifest = FindPodManifest() ?? ChoosePreviousManifest(waitingMembers);
            var previousTarget = WithRepairs(baseManifest, FindRequiredQuotaRepair(baseManifest));

            // If Kubernetes rejects the previous manifest, use the accepted settings, because only a newer commit can fix the error.
            return Member.IsSetRefused ? WithPreviousRelease().WithStorage(previousTarget.Spec.Storage) : previousTarget;
        }
    }

    private bool IsNewMember(WaitingMembers waitingMembers) => Intent is EtcdIntent.Add || !waitingMembers.Indexes.Contains(Index);

    /// <param name="trustBundleOverride">The CA certificates with which to compare the hashes, or null for the current ones.</param>
    private EtcdTarget? FindTargetMatchingStatefulSet(StatefulSetLive statefulSet, string? trustBundleOverride)
    {
        foreach (var knownTarget in ListEarlierTargets().Prepend(Accepted))
        {
            var candidate = knownTarget.WithStorageFrom(statefulSet);
            var targetToHash = trustBundleOverride is null ? candidate : ReplaceTrustBundleIfPresent(candidate, trustBundleOverride);
            if (Hashes.MemberSettings(targetToHash, Index) == statefulSet.DesiredHash)
            {
                return candidate;
            }
        }

        return null;
    }

    private static EtcdTarget ReplaceTrustBundleIfPresent(EtcdTarget target, string trustBundle) =>
        target.Transport.TrustBundle is null ? target : target with { Transport = target.Transport with { TrustBundle = trustBundle } };

    /// <summary>
    /// Returns the manifest from which the member's pod was rendered, or null if that is unknown. A volume expansion recreates the
    /// StatefulSet and keeps the pod, so the pod can have the storage settings of any earlier manifest.
    /// </summary>
    private AcceptedSpec? FindPodManifest()
    {
        var podHash = Member.Pod?.DesiredHash;
        if (Waiting is not { } waitingMembers || podHash is null)
        {
            return null;
        }

        var earlierStorages = ListEarlierManifests(waitingMembers).Select(manifest => manifest.Spec.Storage).Distinct().ToArray();
        foreach (var knownTarget in ListEarlierTargets().Append(Accepted))
        {
            foreach (var storage in earlierStorages)
            {
                var candidate = knownTarget.WithStorage(storage);
                if (Hashes.MemberSettings(candidate, Index) == podHash)
                {
                    return candidate.Source;
                }
            }
        }

        return null;
    }

    /// <summary>Lists every earlier manifest with every combination of repairs that a member may have received.</summary>
    private IEnumerable<EtcdTarget> ListEarlierTargets()
    {
        if (Waiting is not { } waitingMembers)
        {
            yield break;
        }

        foreach (var earlierManifest in ListEarlierManifests(waitingMembers))
        {
            foreach (var repairs in PendingRepairs.Combinations)
            {
                yield return WithRepairs(earlierManifest, repairs);
            }
        }
    }

    /// <summary>
    /// Returns an earlier manifest with the given repairs. New storage settings apply immediately if they do not require a new volume, so
    /// that the volume can be expanded before the restart.
    /// </summary>
    private EtcdTarget WithRepairs(AcceptedSpec earlierManifest, RepairSettings repairs)
    {
        var spec = PendingRepairs.CopyRepairSettings(earlierManifest.Spec, Accepted.Spec, repairs);
        var canKeepVolume = EtcdVolume.CanKeepVolume(Member.Claim, spec.Storage, Accepted.Spec.Storage);
        var storage = canKeepVolume ? Accepted.Spec.Storage : spec.Storage;
        return Accepted.WithManifest(earlierManifest with { Spec = spec with { Storage = storage } }, Live);
    }

    private EtcdTarget GetRepairedTarget(WaitingMembers waitingMembers)
    {
        var knownManifest = KnownManifest is { } manifest && manifest.Spec.Version == LastVersion ? manifest : null;
        var baseManifest = knownManifest ?? ChoosePreviousManifest(waitingMembers);
        var hasChangedVersion = LastVersion is { } version && version != baseManifest.Spec.Version;
        if (hasChangedVersion)
        {
            return Accepted;
        }

        var isVoter = Member.Entry is { IsLearner: false };
        var isJoining = IsNewMember(waitingMembers) && !isVoter;
        var repairs = SelectRepairs(baseManifest, isManifestKnown: knownManifest is not null, isJoining);
        var repairedTarget = WithRepairs(baseManifest, repairs);
        var shouldUseAcceptedStorage = isJoining && repairs.HasFlag(RepairSettings.Pod);
        return shouldUseAcceptedStorage ? repairedTarget.WithStorage(Accepted.Spec.Storage) : repairedTarget;
    }

    private RepairSettings SelectRepairs(AcceptedSpec baseManifest, bool isManifestKnown, bool isJoining)
    {
        // A member with unknown settings may depend on the pod settings of an intermediate commit, such as a node selector.
        var hasUnknownSettings = !isManifestKnown && Member.StatefulSet is not null;
        var isRetryingJoin = isJoining && Live.Record!.FailedJoins > 0;
        var podRepair = hasUnknownSettings || isRetryingJoin ? RepairSettings.Pod : RepairSettings.None;
        return podRepair | PendingRepairs.FindRequiredRepairs(Member) | FindRequiredQuotaRepair(baseManifest);
    }

    private RepairSettings FindRequiredQuotaRepair(AcceptedSpec earlierManifest) =>
        PendingRepairs.FindRequiredQuotaRepair(Live, earlierManifest.Spec, Accepted);

    /// <summary>Returns the previous manifest. If the data has outgrown its quota, prefers a quota that other members use.</summary>
    private AcceptedSpec ChoosePreviousManifest(WaitingMembers waitingMembers)
    {
        var quotaVariants = ListPreviousQuotaVariants(waitingMembers);
        foreach (var variant in quotaVariants)
        {
            var needsQuotaRepair = FindRequiredQuotaRepair(variant) != RepairSettings.None;
            if (!needsQuotaRepair)
            {
                return variant;
            }
        }

        return quotaVariants[0];
    }

    /// <summary>Lists the previous manifest, first with its own quota and then with the quota of each intermediate manifest.</summary>
    private List<AcceptedSpec> ListPreviousQuotaVariants(WaitingMembers waitingMembers)
    {
        var previousSpec = Accepted.PreviousSpec;
        List<AcceptedSpec> variants = [waitingMembers.Previous with { Spec = previousSpec }];
        foreach (var intermediateManifest in waitingMembers.Intermediate ?? [])
        {
            var specWithIntermediateQuota = PendingRepairs.CopyRepairSettings(
                previousSpec,
                intermediateManifest.Spec,
                RepairSettings.Quota
            );
            if (Accepted.ComputeQuota(specWithIntermediateQuota) <= Accepted.Quota)
            {
                variants.Add(waitingMembers.Previous with { Spec = specWithIntermediateQuota });
            }
        }

        return variants;
    }

    /// <summary>Lists every manifest other than the accepted one that a member may have been created from, without later repairs.</summary>
    private List<AcceptedSpec> ListEarlierManifests(WaitingMembers waitingMembers) =>
        [.. ListPreviousQuotaVariants(waitingMembers), .. waitingMembers.Intermediate ?? [], WithPreviousRelease().Source];

    /// <summary>
    /// Returns true if the rollout of the new release has not started, because the release is untested or restarts are postponed. Members
    /// with ephemeral storage are upgraded by replacing them, so their replacements use the new release. A member with the previous release
    /// may also be unable to join once a voter runs a newer minor release.
    /// </summary>
    private bool IsUpgradePending()
    {
        var spec = Accepted.Spec;
        var previousVersion = Accepted.PreviousSpec.Version;
        var voterVersions = Live.Voters.Select(MemberHealth.GetVersion).ToArray();
        var isGrowingBeforeUpgrade =
            spec.Storage is MemberStorage.Persistent && voterVersions.Length < spec.Size && !voterVersions.Contains(spec.Version);
        var isRolloutHeldBack = Live.Record!.SnapshotDue || isGrowingBeforeUpgrade;
        var isAnyVoterUpgraded = voterVersions.OfType<EtcdVersion>().Any(version => version.HasNewerMinorThan(previousVersion));
        return isRolloutHeldBack && !isAnyVoterUpgraded;
    }

    private EtcdTarget WithPreviousRelease()
    {
        var previousSpec = Accepted.PreviousSpec;
        return previousSpec.Version == Accepted.Spec.Version ? Accepted : WithRelease(Accepted, FormerRelease.FromSpec(previousSpec));
    }

    /// <summary>
    /// Keeps the newer release if a downgrade is pending and no voter has been downgraded yet. At that stage, the older release could
    /// neither open a member's data nor join the cluster.
    /// </summary>
    private EtcdTarget KeepNewerReleaseUntilDowngradeStarts(EtcdTarget desired)
    {
        if (Live.Record?.DowngradedFrom is not { } newerRelease)
        {
            return desired;
        }

        var voterVersions = Live.Voters.Select(MemberHealth.GetVersion).OfType<EtcdVersion>();
        var isAnyVoterDowngraded = voterVersions.Any(version => newerRelease.Version.HasNewerMinorThan(version));
        return isAnyVoterDowngraded ? desired : WithRelease(desired, newerRelease);
    }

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
        var isWaitingForRestart = Waiting is { } waitingMembers && waitingMembers.Indexes.Contains(Index);
        EtcdSpec[] specsByPreference = isWaitingForRestart
            ? [Accepted.PreviousSpec, Accepted.Spec]
            : [Accepted.Spec, Accepted.PreviousSpec];
        return specsByPreference.FirstOrDefault(spec => spec.Image == image)?.Version;
    }
}
