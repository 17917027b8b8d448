using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record ApplySettings(int Index, bool IsOnlyFixed = false) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive before)
    {
        var description = DescribeHarmless(before, Index, $"apply the settings to {before.Names.GetMember(Index)}");
        var timeout = GetTarget(before).FindValue("timeout");
        if (Index == before.Primary.Index && timeout != "0" && timeout != before.Primary.Server!.Settings!.FindValue("timeout"))
        {
            description = description with { ClientImpact = $"connections are closed after {timeout} idle seconds" };
        }

        return Index == before.Primary.Index
            ? AddPrimaryRisks(description, before, before.Primary.Server!.Version, GetTarget(before))
            : description;
    }

    public override ImmutableArray<Write> ListWrites(ValkeyLive live)
    {
        var record = live.Record!;
        var change = new Write.SetSettings(Index, GetTarget(live));
        var usesApproval = record.IsApplied && Index == record.Primary && live.WouldLackMemory(change.Settings);
        return usesApproval ? [change, new Write.Store(record with { AppliedCount = record.AppliedCount + 1 })] : [change];
    }

    private ServerSettings GetTarget(ValkeyLive live) =>
        IsOnlyFixed ? live.Slots[Index].Server!.Settings!.RestoreFixed() : live.Record!.Settings;
}
