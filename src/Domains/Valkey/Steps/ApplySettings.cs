using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record ApplySettings(int Index) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive before)
    {
        var description = DescribeHarmless(before, Index, $"apply spec.config to {before.Names.GetMember(Index)}");
        return Index == before.Primary.Index
            ? AddPrimaryRisks(description, before, before.Primary.Server!.Version, before.Primary.GetTargetSettings(before.Record!.Spec))
            : description;
    }

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) =>
        [new Write.SetSettings(Index, live.Slots[Index].GetTargetSettings(live.Record!.Spec))];
}
