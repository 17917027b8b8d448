namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record AddReplica(int Index) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore)
    {
        var name = liveBefore.Names.GetMember(Index);
        var sentence = liveBefore.Record!.FindRestore(Index) is { } source ? $"add {name}, which loads {source}" : $"add replica {name}";
        return DescribeHarmless(liveBefore, Index, sentence) with { Symbol = StepSymbol.Add };
    }

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new Write.Apply(ObjectId.ForMember(Index))];
}
