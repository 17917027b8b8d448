namespace GitOpsOperator.Reconcile.Reporting;

/// <param name="Kept">When the newest verified backup began. Null if there is none.</param>
/// <param name="Due">When the next backup is due. Null if it is unknown, since there is none yet.</param>
public sealed record BackupReport(DateTimeOffset? Kept, DateTimeOffset? Due)
{
    /// <summary>Describes the backups without a full stop.</summary>
    public string Text(DateTimeOffset now)
    {
        if (Kept is not { } kept)
        {
            return "none is kept yet";
        }

        var last = $"kept {AgeText.Format(now - kept)} ago";
        if (Due is not { } due)
        {
            return last;
        }

        return due > now ? $"{last}, the next in {AgeText.Format(due - now)}" : $"{last}, the next is due for {AgeText.Format(now - due)}";
    }
}
