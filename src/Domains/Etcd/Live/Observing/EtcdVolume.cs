using GitOpsOperator.Reconcile.Members;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>Determines whether a member can keep its volume when the storage settings change.</summary>
public static class EtcdVolume
{
    /// <summary>
    /// Returns true if the member can keep its volume under the wanted storage settings. A volume cannot shrink or change its storage
    /// class, so those changes require replacing the member.
    /// </summary>
    /// <param name="claim">The member's PVC, or null if the member has no PVC.</param>
    /// <param name="original">The storage settings with which the PVC was created.</param>
    public static bool CanKeep(ClaimLive? claim, MemberStorage original, MemberStorage desired)
    {
        if (original is not MemberStorage.Persistent before || desired is not MemberStorage.Persistent after)
        {
            return original == desired;
        }

        var actualSize = claim?.Capacity ?? claim?.Size;
        var fitsNewSize = before.Size <= after.Size || actualSize <= after.Size;
        return HasStorageClass(claim, before, after) && fitsNewSize;
    }

    /// <summary>
    /// Returns true if a PVC has the desired storage class. A PVC can have a class that the manifest never specified, because Kubernetes
    /// assigns the default class at creation time.
    /// </summary>
    private static bool HasStorageClass(ClaimLive? claim, MemberStorage.Persistent before, MemberStorage.Persistent after) =>
        after.StorageClassName is { } desiredClass && claim?.StorageClass is { } liveClass
            ? liveClass == desiredClass
            : before.StorageClassName == after.StorageClassName;
}
