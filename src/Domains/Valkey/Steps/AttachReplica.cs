namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record AttachReplica(int Index) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore) =>
        DescribeHarmless(liveBefore, Index, $"attach {liveBefore.Names.GetMember(Index)} to the primary", isMinor: true);

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) =>
        [
            new Write.SetRole(Index, live.Primary.Index),
            new Write.Disconnect(Index, KeepsReaders: live.Slots[Index].Pod is { ServesReads: true }),
        ];
}
