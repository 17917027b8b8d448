namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record GrowClaim(int Index, Quantity Size) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore) =>
        CommonSteps.DescribeExpansion(liveBefore.Names.GetMember(Index), liveBefore.Slots[Index].Claim!.Capacity!.Value, Size);

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) =>
        [new Write.ExpandClaim(Index, live.Names.GetClaim(Index), live.Slots[Index].Claim!.Uid, Size)];
}
