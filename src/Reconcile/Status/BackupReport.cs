using GitOpsOperator.Reconcile.Status.Text;

namespace GitOpsOperator.Reconcile.Status;

/// <param name="LastBackupAt">The start time of the newest verified backup, or null if no verified backup exists.</param>
/// <param name="NextBackupAt">When the next backup is due. Until a backup succeeds, this is the time of the first attempt, if any.</param>
public sealed record BackupReport(DateTimeOffset? LastBackupAt, DateTimeOffset? NextBackupAt)
{
    /// <summary>True while the newest backup has far fewer keys than an earlier one that retention keeps.</summary>
    public bool HaveKeysDropped { get; init; }

    /// <summary>Describes the state of the backups. The text has no trailing period.</summary>
    public string Describe(DateTimeOffset now)
    {
        if (LastBackupAt is not { } takenAt)
        {
            return "no backup yet";
        }

        var lastBackup = $"last taken {AgeText.Format(now - takenAt)} ago";
        if (NextBackupAt is not { } dueAt)
        {
            return lastBackup;
        }

        return dueAt > now
            ? $"{lastBackup}, next in {AgeText.Format(dueAt - now)}"
            : $"{lastBackup}, next backup overdue by {AgeText.Format(now - dueAt)}";
    }
}
