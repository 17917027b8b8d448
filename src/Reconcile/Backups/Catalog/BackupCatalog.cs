namespace GitOpsOperator.Reconcile.Backups;

/// <summary>
/// Lists a cluster's backups, and decides which of them survive the next one. The pod that takes a backup spares those, so the list stays
/// true although the operator reads neither the PVC nor the bucket.
/// </summary>
public sealed class BackupCatalog(IEnumerable<StoredBackup> newestFirst)
{
    /// <summary>Exceeds the most that one cluster can retain, and limits the entries of its predecessors.</summary>
    private const int MaxEntries = 400;

    private static readonly TimeSpan ProtectionPeriod = TimeSpan.FromDays(14);

    public ValueList<StoredBackup> Backups { get; } =
    [.. newestFirst.Where(backup => backup is { File: not null } or { Object: not null }).Take(MaxEntries)];

    public IEnumerable<StoredBackup> Protected => Backups.Where(backup => backup.ProtectedUntil is not null);

    /// <summary>True while the newest backup still has far fewer keys than a protected one.</summary>
    public bool HaveKeysDropped => Protected.Any(backup => backup.HasFarMoreKeysThan(Backups[0]));

    /// <summary>The file or the object that a manifest restores, or null. It is kept, because a restore can wait for days.</summary>
    private string? RestoredName { get; init; }

    public BackupCatalog Sparing(string? restoredName) => new(Backups) { RestoredName = restoredName };

    public BackupCatalog WithFiles(Func<StoredBackup, bool> isFileAvailable) =>
        new(Backups.Select(backup => isFileAvailable(backup) ? backup : backup with { File = null }));

    /// <param name="claimUid">The UID of the PVC, or null if it is missing.</param>
    public BackupCatalog OnClaim(string? claimUid) =>
        WithFiles(backup => claimUid is not null && (backup.ClaimUid ?? claimUid) == claimUid);

    /// <summary>Returns the room for the protected files and for other files, if all are as large as the largest backup.</summary>
    public long EstimateBytes(int otherFileCount) => (otherFileCount + Protected.Count()) * (Backups.Max(backup => backup.Bytes) ?? 0);

    /// <summary>Returns the backups that survive a new one. The newest is always among them, so that the two can be compared.</summary>
    public BackupCatalog SelectSurvivors(int keep, SnapshotRetention? retention, DateTimeOffset now) =>
        new(ApplyRetention(keep, retention, now));

    public BackupCatalog Add(StoredBackup newBackup, int keep, SnapshotRetention? retention)
    {
        var remainingBackups = Backups.Zip(
            ApplyRetention(keep, retention, newBackup.TakenAt),
            (backup, survivor) => ForgetPrunedLocations(backup, survivor, newBackup)
        );
        return new([newBackup, .. UpdateProtection([.. remainingBackups], newBackup)]);
    }

    public IEnumerable<string> ListNotes()
    {
        foreach (var backup in Protected)
        {
            yield return $"Retention keeps {backup.Describe()} until {StoredBackup.FormatTime(backup.ProtectedUntil!.Value)}, "
                + "because the next backup had far fewer keys";
        }

        if (Backups is [{ PruningError: { } error }, ..])
        {
            yield return $"Cannot delete the expired backups in the bucket: {error}";
        }
    }

    /// <summary>Returns one entry for each backup, without the locations that expire.</summary>
    internal IEnumerable<StoredBackup> ApplyRetention(int keep, SnapshotRetention? retention, DateTimeOffset now)
    {
        var uploadTimes = Backups.Where(backup => backup.Object is not null).Select(backup => backup.TakenAt.UtcDateTime);
        var periodicTimes = retention?.SelectRetainedTimestamps(uploadTimes.Append(now.UtcDateTime), recentCount: 0);
        foreach (var (index, backup) in Backups.Index())
        {
            var isRestored = RestoredName is not null && (backup.File == RestoredName || backup.Object == RestoredName);
            var isKept = index < keep - 1 || backup.ProtectedUntil is not null || isRestored;
            var isPeriodic = periodicTimes?.Contains(backup.TakenAt.UtcDateTime) == true;
            yield return backup with
            {
                File = isKept ? backup.File : null,
                Object = isKept || isPeriodic ? backup.Object : null,
            };
        }
    }

    /// <summary>A pod prunes only the folders of its own backup, so the files of a previous cluster or bucket remain.</summary>
    private static StoredBackup ForgetPrunedLocations(StoredBackup backup, StoredBackup survivor, StoredBackup newBackup)
    {
        var isSameBucket = backup.Store is null || backup.Store.Bucket == newBackup.Store?.Bucket;
        var wasBucketPruned = isSameBucket && newBackup.PruningError is null && ShareFolder(backup.Object, newBackup.Object);
        return backup with
        {
            File = ShareFolder(backup.File, newBackup.File) ? survivor.File : backup.File,
            Object = wasBucketPruned ? survivor.Object : backup.Object,
            PruningError = null,
        };
    }

    /// <summary>
    /// Protects at most three backups, so that a queue that drains every day cannot fill the volume. The two largest stay next to the
    /// latest, because the few keys that follow a loss can drop again.
    /// </summary>
    private static IEnumerable<StoredBackup> UpdateProtection(List<StoredBackup> olderBackups, StoredBackup newBackup)
    {
        if (olderBackups is [var predecessor, ..] && predecessor.HasFarMoreKeysThan(newBackup))
        {
            olderBackups[0] = predecessor with { ProtectedUntil = newBackup.TakenAt + ProtectionPeriod };
        }

        var candidates = olderBackups.FindAll(backup => backup.ProtectedUntil > newBackup.TakenAt);
        var chosen = candidates.OrderByDescending(backup => backup.Keys ?? long.MaxValue).Take(2).Concat(candidates.Take(1)).ToList();
        return olderBackups.Select(backup => chosen.Contains(backup) ? backup : backup with { ProtectedUntil = null });
    }

    private static bool ShareFolder(string? path, string? otherPath) => Path.GetDirectoryName(path) == Path.GetDirectoryName(otherPath);
}
