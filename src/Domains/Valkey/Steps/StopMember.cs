namespace GitOpsOperator.Domains.Valkey.Steps;

/// <summary>Stops a member of a hibernating cluster.</summary>
internal sealed record StopMember(int Index) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore) =>
        DescribeHarmless(liveBefore, Index, $"stop {liveBefore.Names.GetMember(Index)} and keep its volume", isMinor: true) with
        {
            Symbol = StepSymbol.Remove,
        };

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) =>
        [new Write.Delete(V1StatefulSet.KubeKind, live.Names.GetMember(Index))];
}
