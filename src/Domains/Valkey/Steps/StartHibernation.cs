using GitOpsOperator.Reconcile.Members.Hibernation;

namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record StartHibernation : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore) => HibernationReport.DescribeStart(liveBefore.Cluster);

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) =>
        [new Write.Store(live.Record! with { Hibernates = true, SafetyBackupDueAt = null })];
}
