using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Reconcile.Members;

namespace GitOpsOperator.Domains.Etcd.Rendering;

internal static class OutdatedMember
{
    /// <summary>
    /// Returns true if the member needs a restart. This applies if a user requested a restart, or if the member's StatefulSet or pod was
    /// created from a different desired state. A new operator version or configuration may render the same manifest differently. That
    /// difference requires a restart only if <see cref="EtcdSpec.RolloutPolicy"/> is <c>Always</c>, or if Kubernetes refuses to create the
    /// pod. A manifest edit that does not change the rendered objects never requires a restart.
    /// </summary>
    public static bool NeedsRestart(EtcdTarget effective, MemberLive member, EtcdHashes hashes)
    {
        if (member.StatefulSet is not { Terminating: false } set)
        {
            return false;
        }

        if (effective.Transport.Moving.Contains(member.Index) || member.Pod is { Terminating: false, IsRestartDue: true })
        {
            return true;
        }

        if (
            member.Claim is { } claim
            && effective.Spec.Storage is MemberStorage.Persistent { Size: var size }
            && claim.IsExpansionRefused(size)
        )
        {
            // Ignore the new volume size. Kubernetes rejected the expansion, and a restart would not expand the volume either.
            effective = effective.WithStorageFrom(set);
        }

        // A member without a pod has no process to restart, and the new defaults may be what Kubernetes requires.
        var isPodRefused = member.Pod is null && set.PodRefusal is not null;
        var takesNewDefaults = effective.Spec.RolloutPolicy == RolloutPolicy.Always || isPodRefused;
        return HashesDiffer(set.SpecHash, set.DesiredHash) || IsPodOutdated();

        bool IsPodOutdated() => member.Pod is { Terminating: false, SpecHash: not null } pod && HashesDiffer(pod.SpecHash, pod.DesiredHash);

        // Compare the hash of the manifest settings first, because a match makes rendering unnecessary. If the object lacks that hash,
        // compare only the hash of the rendered spec.
        bool HashesDiffer(string? specHash, string? desiredHash) =>
            desiredHash is null || takesNewDefaults
                ? specHash != hashes.StatefulSet(effective, member.Index)
                : desiredHash != hashes.Desired(effective, member.Index)
                    && !MemberDefaults.IsSameManifest(effective, member.Index, specHash, hashes);
    }
}
