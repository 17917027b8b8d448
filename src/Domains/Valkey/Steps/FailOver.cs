using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

/// <summary>A repair, so it waits for no maintenance window.</summary>
internal sealed record FailOver(int Index) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive before)
    {
        var change = $"from {before.Names.GetMember(before.Primary.Index)} to {before.Names.GetMember(Index)}";
        return DescribeHarmless(before, Index, $"fail over {change}") with
        {
            Risk = RiskClass.Data,
            Undo = null,
            ClientImpact = "writes that did not reach the new primary are lost",
            Warning = new("FailedOver", $"failed over {change}. Writes that did not reach the new primary are lost"),
        };
    }

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => new Promote(Index, IsFailover: true).ListWrites(live);
}
