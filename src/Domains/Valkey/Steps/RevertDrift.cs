namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record RevertDrift(string Target) : ValkeyStep, IRevertStep
{
    public override StepDescription Describe(ValkeyLive liveBefore) => CommonSteps.DescribeRevert(Target);

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new Write.Revert(Target)];

    public override string FindTarget(ValkeyLive live) => Target;
}
