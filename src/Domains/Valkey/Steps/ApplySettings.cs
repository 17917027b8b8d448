using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record ApplySettings(int Index) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive before) =>
        DescribeHarmless(before, Index, $"apply spec.config to {before.Names.GetMember(Index)}");

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new Write.SetSettings(Index)];
}
