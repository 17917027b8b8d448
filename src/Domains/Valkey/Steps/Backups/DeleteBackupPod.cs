using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record DeleteBackupPod(string Uid) : BackupStep
{
    public override StepDescription Describe(ValkeyLive before) =>
        DescribeHarmless(before, index: null, $"delete pod {before.Names.BackupPod}", isMinor: true);
}
