using GitOpsOperator.Domains.Etcd.Spec;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>Determines whether a member can keep its volume when the storage settings change.</summary>
public static class EtcdVolume
{
    /// <summary>
    /// Returns true if the member can keep its volume under the wanted storage settings. A volume cannot shrink or change its storage
    /// class, so those changes require replacing the member.
    /// </summary>
    /// <param name="claim">The member's PVC, or null if the member has no PVC.</param>
    /// <param name="asked">The storage settings with which the PVC was created.</param>
    public static bool Keeps(ClaimLive? claim, EtcdStorage asked, EtcdStorage wanted) =>
        (asked, wanted) switch
        {
            (EtcdStorage.Persistent before, EtcdStorage.Persistent now) => HasStorageClass(claim, before, now)
                && (before.Size <= now.Size || (claim?.Capacity ?? claim?.Size) <= now.Size),
            _ => asked == wanted,
        };

    /// <summary>
    /// Returns true if a PVC has the desired storage class. A PVC can have a class that the manifest never specified, because Kubernetes
    /// assigns the default class at creation time.
    /// </summary>
    private static bool HasStorageClass(ClaimLive? claim, EtcdStorage.Persistent before, EtcdStorage.Persistent now) =>
        now.StorageClassName is { } wanted && claim?.StorageClass is { } has
            ? has == wanted
            : before.StorageClassName == now.StorageClassName;
}
