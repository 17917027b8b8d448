using GitOpsOperator.Reconcile.Backups.Scheduling;

namespace GitOpsOperator.Domains.Valkey.Steps.Backups;

/// <param name="Index">The member whose data the pod copies.</param>
internal sealed record StartBackup(int Index, BackupAction.Start Attempt) : BackupStep
{
    public override StepDescription Describe(ValkeyLive liveBefore) =>
        SnapshotRequest.IsDeletion(Attempt.Request)
            ? DescribeHarmless(liveBefore, memberIndex: null, "delete a manual snapshot, as requested", isMinor: true)
            : DescribeHarmless(liveBefore, Index, $"start a backup of {liveBefore.Names.GetMember(Index)}", isMinor: true);
}
