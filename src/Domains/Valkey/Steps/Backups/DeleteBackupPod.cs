namespace GitOpsOperator.Domains.Valkey.Steps.Backups;

internal sealed record DeleteBackupPod(string Uid) : BackupStep
{
    public override StepDescription Describe(ValkeyLive liveBefore) =>
        DescribeHarmless(liveBefore, memberIndex: null, $"delete pod {liveBefore.Names.BackupPod}", isMinor: true);

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new Write.Delete(V1Pod.KubeKind, live.Names.BackupPod, Uid)];
}
