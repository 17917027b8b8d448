using GitOpsOperator.Reconcile.Objects.Pods;

namespace GitOpsOperator.Reconcile.Backups.Scheduling;

/// <summary>One observation of a cluster's backup pod and PVC.</summary>
/// <param name="Now">The time of the observation, so that decisions need no clock.</param>
public sealed record BackupLive(DateTimeOffset Now)
{
    /// <summary>Null if the pod is missing or is being deleted.</summary>
    public BackupPod? Pod { get; init; }

    /// <summary>Null if the PVC is missing, lost or being deleted.</summary>
    public string? ClaimUid { get; init; }

    /// <summary>True while the next attempt must wait for the deletion of the pod or the PVC.</summary>
    public bool AwaitsDeletion { get; init; }

    /// <summary>The reason why an attempt cannot start, or null if no reason is known.</summary>
    public string? StartError { get; init; }

    /// <summary>The name in the current <see cref="SnapshotRequest"/>, or null if there is none.</summary>
    public string? Request { get; init; }

    public static BackupLive Read(V1Pod? pod, V1PersistentVolumeClaim? claim, DateTimeOffset now, BackupLimits limits)
    {
        var terminatingObject = FindTerminatingObject(pod, claim);
        var startError = FindStuckDeletionError(terminatingObject, now, limits);
        var backupPod = pod is { Metadata.DeletionTimestamp: null } ? BackupPod.Read(pod, now, limits) : null;
        var usableClaimUid = claim is { Metadata.DeletionTimestamp: null, Status: not { Phase: "Lost" } } ? claim.Uid() : null;
        return new(now)
        {
            Pod = backupPod,
            ClaimUid = usableClaimUid,
            AwaitsDeletion = terminatingObject is not null,
            StartError = startError,
        };
    }

    private static string? FindStuckDeletionError(V1ObjectMeta? terminatingObject, DateTimeOffset now, BackupLimits limits)
    {
        if (terminatingObject is not { DeletionTimestamp: { } deletedAt })
        {
            return null;
        }

        var isStuck = deletedAt < now.UtcDateTime - limits.Grace;
        return isStuck ? $"the deletion of {terminatingObject.Name} does not finish. Check its finalizers and its node" : null;
    }

    private static V1ObjectMeta? FindTerminatingObject(V1Pod? pod, V1PersistentVolumeClaim? claim)
    {
        if (pod?.DeletionTimestamp() is not null)
        {
            return pod.Metadata;
        }

        return claim?.Metadata?.DeletionTimestamp is null ? null : claim.Metadata;
    }
}

/// <param name="Grace">How long an error, such as a failed image pull, may persist.</param>
/// <param name="DataBytes">An upper bound of the size of a backup.</param>
public sealed record BackupLimits(TimeSpan Grace, long DataBytes)
{
    private const long AssumedBytesPerSecond = 1024 * 1024;

    /// <summary>The limit for a whole attempt, which assumes 1 MiB per second.</summary>
    public TimeSpan Total => PodLimits.Provisioning + TimeSpan.FromSeconds(DataBytes / AssumedBytesPerSecond);
}
