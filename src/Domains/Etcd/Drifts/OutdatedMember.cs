using GitOpsOperator.Domains.Etcd.Live.Observing;

namespace GitOpsOperator.Domains.Etcd.Drifts;

/// <summary>Decides whether a member needs a restart to match the desired state.</summary>
internal static class OutdatedMember
{
    /// <summary>
    /// Returns true if the member needs a restart. This applies if a user requested a restart, or if the member's StatefulSet or pod was
    /// created from a different desired state. A new operator version or configuration may render the same manifest differently. That
    /// difference requires a restart only if <see cref="EtcdSpec.RolloutPolicy"/> is <c>Always</c>, or if Kubernetes refuses to create the
    /// pod. A manifest edit that does not change the rendered objects never requires a restart.
    /// </summary>
    public static bool NeedsRestart(EtcdTarget effectiveTarget, MemberLive member, EtcdHashes hashes)
    {
        if (member.StatefulSet is not { Terminating: false } statefulSet)
        {
            return false;
        }

        if (effectiveTarget.Transport.IndexesToSwitch.Contains(member.Index) || member.Pod is { Terminating: false, IsRestartDue: true })
        {
            return true;
        }

        // Ignore the new volume size if Kubernetes rejected the expansion, because a restart would not expand the volume either.
        var isSizeRefused =
            IsExpansionRefused(effectiveTarget, member)
            && EtcdVolume.CanKeepVolume(member.Claim, statefulSet.Storage, effectiveTarget.Spec.Storage);
        var achievableTarget = isSizeRefused ? effectiveTarget.WithStorageFrom(statefulSet) : effectiveTarget;
        if (IsObjectOutdated(achievableTarget, member, hashes, statefulSet.SpecHash, statefulSet.DesiredHash))
        {
            return true;
        }

        return member.Pod is { Terminating: false, SpecHash: not null } pod
            && IsObjectOutdated(achievableTarget, member, hashes, pod.SpecHash, pod.DesiredHash);
    }

    private static bool IsExpansionRefused(EtcdTarget target, MemberLive member) =>
        member.Claim is { } claim && target.Spec.Storage is MemberStorage.Persistent storage && claim.IsExpansionRefused(storage.Size);

    /// <summary>
    /// Compares the hash of the manifest settings first, because a match makes rendering unnecessary. If the object lacks that hash,
    /// compares only the hash of the rendered spec.
    /// </summary>
    private static bool IsObjectOutdated(
        EtcdTarget target,
        MemberLive member,
        EtcdHashes hashes,
        string? liveSpecHash,
        string? liveSettingsHash
    )
    {
        // A member without a pod has no process to restart, and the new defaults may be what Kubernetes requires.
        var isPodRefused = member.Pod is null && member.StatefulSet?.PodRefusal is not null;
        var shouldAdoptNewDefaults = target.Spec.RolloutPolicy == RolloutPolicy.Always || isPodRefused;
        if (liveSettingsHash is null || shouldAdoptNewDefaults)
        {
            return liveSpecHash != hashes.StatefulSet(target, member.Index);
        }

        var haveSettingsChanged = liveSettingsHash != hashes.MemberSettings(target, member.Index);
        return haveSettingsChanged && !MemberDefaults.MatchesHashWithAcceptableDefaults(target, member.Index, liveSpecHash, hashes);
    }
}
