using GitOpsOperator.Reconcile.Members.Drifts;

namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record Common(MemberStep Step) : ValkeyStep, IWrappedStep
{
    object IWrappedStep.Step => Step;

    public override StepDescription Describe(ValkeyLive liveBefore) => Step.Describe();

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => Step.ListWrites();

    public override string? FindTarget(ValkeyLive live) => (Step as RevertDrift)?.Target;
}
