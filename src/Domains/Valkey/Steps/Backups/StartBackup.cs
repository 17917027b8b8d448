using GitOpsOperator.Reconcile.Backups.Scheduling;

namespace GitOpsOperator.Domains.Valkey.Steps.Backups;

/// <param name="Index">The member whose data the pod copies.</param>
internal sealed record StartBackup(int Index, BackupAction.Start Attempt) : BackupStep
{
    public override StepDescription Describe(ValkeyLive liveBefore) =>
        SnapshotRequest.IsDeletion(Attempt.Request)
            ? DescribeHarmless(liveBefore, memberIndex: null, "delete a manual snapshot, as requested", isMinor: true)
            : DescribeHarmless(liveBefore, Index, $"start a backup of {liveBefore.Names.GetMember(Index)}", isMinor: true);

    /// <summary>A rejected backup is recorded as a failed attempt, so it must not be refused. Plans check backups separately.</summary>
    public override ImmutableArray<Write> ListWrites(ValkeyLive live) =>
        [new Write.ProvideClaim(new Claim()) { SkipsDryRun = true }, new Write.Apply(new Pod()) { SkipsDryRun = true }];

    public sealed record Claim : IObjectId;

    public sealed record Pod : IObjectId;
}
