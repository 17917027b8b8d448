using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Reconcile.Backups;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

/// <param name="Index">The member whose data the pod copies.</param>
internal sealed record StartBackup(int Index, BackupAction.Start Attempt) : BackupStep
{
    public override StepDescription Describe(ValkeyLive before) =>
        DescribeHarmless(before, Index, $"start a backup of {before.Names.GetMember(Index)}", isMinor: true);
}
