using GitOpsOperator.Reconcile.Backups.Scheduling;

namespace GitOpsOperator.Domains.Valkey.Steps.Backups;

/// <param name="RestoredName">The file or the object that the manifest restores, which the pod has spared.</param>
internal sealed record RecordBackup(BackupHistory History, string? RestoredName = null) : BackupStep
{
    public override StepDescription Describe(ValkeyLive liveBefore)
    {
        var retry = liveBefore.Record!.Spec.Backup is null
            ? ""
            : $". The operator retries within {Duration.Format(BackupSchedule.RetryDelay)}";
        return DescribeHarmless(liveBefore, memberIndex: null, "record the outcome of the backup", isMinor: true) with
        {
            Warning =
                History.Error is { } error && !EndsDeletion(liveBefore) ? new("BackupFailed", $"the backup failed: {error}{retry}") : null,
        };
    }

    public override ImmutableArray<Write> ListWrites(ValkeyLive live)
    {
        var record = live.Record!;
        if (EndsDeletion(live))
        {
            var deletion = History.RequestError is null ? History.Request : null;
            record = record with { Catalog = record.ReadCatalog().WithoutDeletionTarget(deletion).Backups };
        }
        else if (History is { Error: null, LastSuccess: { } backup })
        {
            var catalog = record
                .ReadCatalog()
                .OnClaim(backup.ClaimUid)
                .Sparing(RestoredName)
                .Add(backup, record.CountKeptBackups(), record.Spec.Backup?.Retain);
            record = record with { Catalog = catalog.Backups };
        }

        return [new Write.Store(record with { Backups = History })];
    }

    private bool EndsDeletion(ValkeyLive live) =>
        SnapshotRequest.IsDeletion(History.Request) && History.Request != live.Record!.Backups?.Request;
}
