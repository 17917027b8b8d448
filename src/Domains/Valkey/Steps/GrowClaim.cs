using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record GrowClaim(int Index, Quantity Size) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive before) =>
        CommonSteps.DescribeExpansion(before.Names.GetMember(Index), before.Slots[Index].Claim!.Capacity!.Value, Size);

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new Write.ExpandClaim(Index, Size)];
}
