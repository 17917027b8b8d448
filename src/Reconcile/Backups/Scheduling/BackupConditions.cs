using GitOpsOperator.Reconcile.Backups.Catalog;
using GitOpsOperator.Reconcile.Status;

namespace GitOpsOperator.Reconcile.Backups.Scheduling;

/// <summary>Creates the conditions <c>SnapshotKept</c> and <c>BackedUp</c> of a cluster.</summary>
/// <param name="Recorded">The backups in the cluster's record, including those on a PVC that is gone.</param>
/// <param name="ClaimUid">The UID of the PVC, or null if it is missing or unusable.</param>
public sealed record BackupConditions(ClusterKey Cluster, BackupCatalog Recorded, string ClaimName, string? ClaimUid)
{
    public BackupCatalog Available => Recorded.OnClaim(ClaimUid);

    /// <summary>Explains why the PVC does not have the recorded files.</summary>
    public ClaimProblem Problem { get; init; } = new("Lost", "is gone");

    /// <summary>Returns the domain's facts about a backup, such as the server's version.</summary>
    public Func<StoredBackup, string?> DescribeOrigin { get; init; } = _ => null;

    /// <summary>Returns a sentence about the verification of a backup, without a period.</summary>
    public Func<StoredBackup, string?> DescribeVerification { get; init; } = _ => null;

    private string ProblemText => $"PVC {ClaimName} {Problem.Description}";

    public ImmutableArray<Condition> ReportKeptSnapshots()
    {
        if (Available.Backups is not [var newest, ..])
        {
            return Recorded.Backups.Count == 0 ? [] : [ReportLoss("SnapshotKept")];
        }

        var location = newest.File is null ? $"only in the object store, because {ProblemText}" : $"on PVC {ClaimName}";
        var olderFiles = Available.Backups.Skip(1).Where(backup => backup.File is not null).Select(Describe).ToList();
        string?[] sentences =
        [
            $"{Describe(newest)} is stored {location}",
            DescribeVerification(newest),
            olderFiles.Count == 0 ? null : $"Older snapshots: {string.Join(", ", olderFiles)}",
        ];
        return [new("SnapshotKept", true, "Verified", string.Join(". ", sentences.OfType<string>()))];
    }

    /// <param name="isOverdue">True if <see cref="BackupSchedule.IsOverdue"/> holds and no attempt is running.</param>
    public Condition ReportSchedule(BackupSchedule schedule, bool isOverdue) =>
        schedule is { AttemptedAt: not null, Error: null } && Recorded.Backups.Count > 0 && Available.Backups.Count == 0
            ? ReportLoss(BackupSchedule.ConditionType)
            : schedule.CreateCondition(Available, ClaimName, isOverdue);

    private Condition ReportLoss(string type) =>
        new(
            type,
            false,
            Problem.Reason,
            $"No snapshot is available, because {ProblemText}. The last snapshot was {Describe(Recorded.Backups[0])}. "
                + (Problem.BlocksNewClaim ? "Delete the PVC. " : "")
                + $"To take a new snapshot, run gitops-operator snapshot {Cluster}"
        );

    private string Describe(StoredBackup backup)
    {
        string?[] details =
        [
            DescribeOrigin(backup),
            backup is { File: not null, Object: { } key } ? $"object {key}" : null,
            backup.TakenAt == default ? null : StoredBackup.FormatTime(backup.TakenAt),
        ];
        return $"{backup.File ?? backup.Object} ({string.Join(", ", details.OfType<string>())})";
    }

    /// <param name="Reason">The reason of the conditions.</param>
    /// <param name="Description">A predicate, such as "is gone".</param>
    /// <param name="BlocksNewClaim">True if the user must delete the PVC before the next backup.</param>
    public sealed record ClaimProblem(string Reason, string Description, bool BlocksNewClaim = false);
}
