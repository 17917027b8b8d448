using GitOpsOperator.Domains.Etcd.Spec.Options;
using GitOpsOperator.Reconcile.Objects.Pods;

namespace GitOpsOperator.Domains.Etcd.Drifts;

/// <summary>The groups of pending settings that a repair may apply outside the maintenance window.</summary>
[Flags]
internal enum RepairSettings
{
    None = 0,

    /// <summary>The pod settings, the resources and the source of the image. These settings decide whether Kubernetes runs a pod.</summary>
    Pod = 1,

    /// <summary>The database quota.</summary>
    Quota = 2,

    /// <summary>All etcd options.</summary>
    Options = 4,
}

/// <summary>Selects the settings of a postponed rollout that may cure a current outage. The etcd version is never such a setting.</summary>
internal static class PendingRepairs
{
    /// <summary>Every distinct combination that successive repairs of one member can produce.</summary>
    public static readonly ImmutableArray<RepairSettings> Combinations =
    [
        RepairSettings.None,
        RepairSettings.Pod,
        RepairSettings.Quota,
        RepairSettings.Pod | RepairSettings.Quota,
        RepairSettings.Pod | RepairSettings.Options,
    ];

    /// <summary>Returns the repairs for a member that has been stopped for a long time. Options matter only if etcd itself exits.</summary>
    public static RepairSettings FindRequiredRepairs(MemberLive member)
    {
        if (!MemberHealth.IsStopped(member))
        {
            return RepairSettings.None;
        }

        var hasEtcdExited = member.Pod is { Problem: not null, WaitingReason: null };
        if (!hasEtcdExited)
        {
            return RepairSettings.Pod;
        }

        // A container also shows an exit after a node outage, and a slow kubelet may not have started it since.
        var keepsCrashing = MemberHealth.IsUnresponsiveBeyondGrace(member) && member.Pod?.RestartCount >= PodMessages.CrashLoopRestarts;
        return keepsCrashing ? RepairSettings.Pod | RepairSettings.Options : RepairSettings.None;
    }

    /// <summary>
    /// Returns the repair for a full database, if the accepted manifest raises the quota. It is still needed after the alarm has been
    /// disarmed, because a member that starts with the previous quota would stop all writes again.
    /// </summary>
    public static RepairSettings FindRequiredQuotaRepair(EtcdLive live, EtcdSpec earlierSpec, EtcdTarget accepted)
    {
        var earlierQuota = accepted.ComputeQuota(earlierSpec);
        var isFull = IsOutOfSpace(live) || live.Members.Any(member => MemberHealth.GetStatus(member)?.DbSizeBytes >= earlierQuota);
        return isFull && accepted.Quota > earlierQuota ? RepairSettings.Quota : RepairSettings.None;
    }

    /// <summary>Returns whether a NOSPACE alarm is active and the accepted quota is larger than that of a waiting member.</summary>
    public static bool CanRaisedQuotaClearNoSpaceAlarm(EtcdLive live, EtcdTarget accepted)
    {
        var waitingMembers = live.Record?.Waiting;
        if (!IsOutOfSpace(live) || waitingMembers is null)
        {
            return false;
        }

        var intermediateSpecs = (waitingMembers.Intermediate ?? []).Select(manifest => manifest.Spec);
        var earlierSpecs = intermediateSpecs.Prepend(accepted.PreviousSpec);
        return earlierSpecs.Any(earlierSpec => FindRequiredQuotaRepair(live, earlierSpec, accepted) == RepairSettings.Quota);
    }

    private static bool IsOutOfSpace(EtcdLive live) => live.Alarms.Any(alarm => alarm.Name == MemberAlarm.NoSpace);

    public static EtcdSpec CopyRepairSettings(EtcdSpec previousSpec, EtcdSpec acceptedSpec, RepairSettings repairs)
    {
        var spec = repairs.HasFlag(RepairSettings.Pod) ? CopyPodSettings(previousSpec, acceptedSpec) : previousSpec;
        if (repairs.HasFlag(RepairSettings.Options))
        {
            return CopySupportedOptions(spec, acceptedSpec);
        }

        return repairs.HasFlag(RepairSettings.Quota) ? CopyQuota(spec, acceptedSpec) : spec;
    }

    private static EtcdSpec CopyPodSettings(EtcdSpec previousSpec, EtcdSpec acceptedSpec)
    {
        // An image that is pinned by tag or digest contains the accepted version.
        var isPinned = acceptedSpec.ImageDetails is { Tag: not null } or { Digest: not null };
        var wouldImageChangeVersion = isPinned && acceptedSpec.Version != previousSpec.Version;
        var imageSource = wouldImageChangeVersion ? previousSpec : acceptedSpec;
        return previousSpec with
        {
            Pods = acceptedSpec.Pods,
            Resources = acceptedSpec.Resources,
            ImageRepository = imageSource.ImageRepository,
            ImageDetails = imageSource.ImageDetails,
        };
    }

    private static EtcdSpec CopySupportedOptions(EtcdSpec previousSpec, EtcdSpec acceptedSpec)
    {
        var supportedFlags = EtcdFlags.RemoveInvalidAndConflictingFlags(previousSpec.Version, acceptedSpec.Options.ExtraFlags);
        return previousSpec with { Options = acceptedSpec.Options with { ExtraFlags = supportedFlags } };
    }

    private static EtcdSpec CopyQuota(EtcdSpec previousSpec, EtcdSpec acceptedSpec) =>
        previousSpec with
        {
            Options = previousSpec.Options with { QuotaBackendBytes = acceptedSpec.Options.QuotaBackendBytes },
        };
}
