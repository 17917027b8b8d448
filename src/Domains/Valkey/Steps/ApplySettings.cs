using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record ApplySettings(int Index) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive before)
    {
        var description = DescribeHarmless(before, Index, $"apply the settings to {before.Names.GetMember(Index)}");
        return Index == before.Primary.Index
            ? AddPrimaryRisks(description, before, before.Primary.Server!.Version, before.Primary.GetTargetSettings(before.Record!.Spec))
            : description;
    }

    public override ImmutableArray<Write> ListWrites(ValkeyLive live)
    {
        var record = live.Record!;
        var change = new Write.SetSettings(Index, live.Slots[Index].GetTargetSettings(record.Spec));
        var usesApproval = record.IsApplied && Index == record.Primary && live.WouldLackMemory(change.Settings);
        return usesApproval ? [change, new Write.Store(record with { AppliedCount = record.AppliedCount + 1 })] : [change];
    }
}
