using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Steps;
using GitOpsOperator.Reconcile.Backups;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Backups;

/// <summary>A step of a scheduled backup. It is not part of a change, so plans omit it and the status ignores it.</summary>
internal abstract record BackupStep : ValkeyStep
{
    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [];
}

/// <param name="Index">The member whose data the pod copies.</param>
internal sealed record StartBackup(int Index, BackupAction.Start Attempt) : BackupStep
{
    public override StepDescription Describe(ValkeyLive before) =>
        DescribeHarmless(before, Index, $"start a backup of {before.Names.GetMember(Index)}", isMinor: true);
}

internal sealed record RecordBackup(BackupHistory History) : BackupStep
{
    public override StepDescription Describe(ValkeyLive before) =>
        DescribeHarmless(before, null, "record the outcome of the backup", isMinor: true) with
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

internal sealed record DeleteBackupPod(string Uid) : BackupStep
{
    public override StepDescription Describe(ValkeyLive before) =>
        DescribeHarmless(before, null, $"delete pod {before.Names.BackupPod}", isMinor: true);
}
