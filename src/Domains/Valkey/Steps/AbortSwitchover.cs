namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record AbortSwitchover(int Index) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore) =>
        DescribeHarmless(liveBefore, Index, $"abort the unfinished switchover of {liveBefore.Names.GetMember(Index)}");

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new ValkeyWrite.AbortHandover(Index)];
}
