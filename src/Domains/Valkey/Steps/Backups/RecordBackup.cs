using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Reconcile.Backups;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record RecordBackup(BackupHistory History) : BackupStep
{
    public override StepDescription Describe(ValkeyLive liveBefore) =>
        DescribeHarmless(liveBefore, memberIndex: null, "record the outcome of the backup", isMinor: true) with
        {
            Warning = History.Error is { } error
                ? new(
                    "BackupFailed",
                    $"the backup failed: {error}. The operator retries within {Duration.Format(ScheduledBackups.RetryDelay)}"
                )
                : null,
        };

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new Write.Store(live.Record! with { Backups = History })];
}
