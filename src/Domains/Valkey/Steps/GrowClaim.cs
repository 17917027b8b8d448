using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record GrowClaim(int Index, Quantity Size) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive before) =>
        DescribeHarmless(before, Index, $"expand PVC {before.Names.GetClaim(Index)} to {Size}") with
        {
            Undo = null,
        };

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new Write.ExpandClaim(Index, Size)];
}
