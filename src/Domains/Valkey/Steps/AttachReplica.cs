namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record AttachReplica(int Index) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore)
    {
        var loss = FormerPrimary.DescribeUnreplicatedWrites(liveBefore, liveBefore.Slots[Index], liveBefore.Primary.Server!);
        var sentence = $"attach {liveBefore.Names.GetMember(Index)} to the primary";
        return DescribeHarmless(liveBefore, Index, sentence, isMinor: loss is null) with
        {
            Warning = loss is null ? null : new("UnreplicatedWrites", loss),
        };
    }

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) =>
        [
            new ValkeyWrite.SetRole(Index, live.Primary.Index),
            new ValkeyWrite.Disconnect(Index, KeepsReaders: live.Slots[Index].Pod is { ServesReads: true }),
        ];
}
