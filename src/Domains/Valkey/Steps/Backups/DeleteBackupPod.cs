namespace GitOpsOperator.Domains.Valkey.Steps.Backups;

internal sealed record DeleteBackupPod(string Uid) : BackupStep
{
    public override StepDescription Describe(ValkeyLive liveBefore) =>
        DescribeHarmless(liveBefore, memberIndex: null, $"delete pod {liveBefore.Names.BackupPod}", isMinor: true);
}
