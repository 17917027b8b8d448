using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record AddReplica(int Index) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore) =>
        DescribeHarmless(liveBefore, Index, $"add replica {liveBefore.Names.GetMember(Index)}") with
        {
            Symbol = StepSymbol.Add,
        };

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new Write.Apply(ObjectId.ForMember(Index))];
}
