namespace GitOpsOperator.Domains.Etcd.Drifts;

/// <summary>Decides which members should have their Kubernetes objects, for both the planner and the drift detector.</summary>
internal static class MemberExpectation
{
    /// <summary>Returns whether the operator has stopped the member on purpose, or has yet to start it after a restore.</summary>
    public static bool IsStopped(EtcdRecord record, MemberLive member) =>
        record is { Hibernates: true } or { Successor.IsRestored: true } || record.Successor?.Seed == member.Index;

    /// <summary>
    /// Returns whether the member has started at least once and should keep running. If the etcd member list is unavailable, leaving and
    /// joining members are kept, because they may be voters that quorum depends on. However, a joining member counts as never started if
    /// its boot ConfigMap is not written or not sealed yet.
    /// </summary>
    public static bool ShouldRun(MemberTarget target, MemberLive member)
    {
        var record = target.Live.Record!;
        var memberIntent = record.Intent?.Index == member.Index ? record.Intent : null;
        if (IsStopped(record, member))
        {
            return false;
        }

        var hasMemberList = target.Live.Membership is not null;
        if (hasMemberList)
        {
            return member.Entry is { Started: true } && memberIntent is not EtcdIntent.Remove;
        }

        return memberIntent switch
        {
            EtcdIntent.Add => MayHaveJoined(member),
            EtcdIntent.Remove => !IsRemovalProvenByStorageVersion(target),
            _ => true,
        };
    }

    private static bool MayHaveJoined(MemberLive member)
    {
        var isBeforeFirstStart = member.Boot is { IsSealed: false } || IsAwaitingFirstBootConfigMap(member);
        return !isBeforeFirstStart;
    }

    public static bool CanHoldData(MemberLive member)
    {
        if (member.StatefulSet is { Terminating: true })
        {
            return false;
        }

        return member.Claim is { Terminating: false } || member.Pod is { Terminating: false, Phase: PodPhase.Running };
    }

    /// <summary>
    /// Returns whether a joining member may be waiting for its DNS name. Such a member has no boot
    /// ConfigMap yet. Recreating the ConfigMap in its sealed form would prevent the member from joining. After the grace period, the result
    /// is false, so the operator treats the ConfigMap as deleted and recreates it.
    /// </summary>
    private static bool IsAwaitingFirstBootConfigMap(MemberLive member) =>
        member is { Boot: null, StatefulSet.HasPeerCertificates: true, Pod: null or { Phase: PodPhase.Pending } }
        && !MemberHealth.IsUnresponsiveForLong(member);

    /// <summary>
    /// Returns true if the storage version proves that a member's removal from etcd is complete. This check does not need the etcd member
    /// list. etcd cannot raise the storage version while any member runs an older minor release. If another member's storage version is
    /// newer than this member's release, this member must have left.
    /// </summary>
    private static bool IsRemovalProvenByStorageVersion(MemberTarget target)
    {
        var version = target.OnCreation.Spec.Version;
        return target.Live.Members.Any(member => HasNewerStorageVersionThan(member, version));
    }

    public static bool HasNewerStorageVersionThan(MemberLive member, EtcdVersion version) =>
        MemberHealth.GetStatus(member)?.StorageVersion is { } storageVersion && storageVersion.HasNewerMinorThan(version);
}
