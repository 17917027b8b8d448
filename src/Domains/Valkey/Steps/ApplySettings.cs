namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record ApplySettings(int Index, bool IsOnlyFixed = false) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore)
    {
        var description = DescribeHarmless(liveBefore, Index, $"apply the settings to {liveBefore.Names.GetMember(Index)}");
        if (Index != liveBefore.Primary.Index)
        {
            return description;
        }

        var newSettings = GetNewSettings(liveBefore);
        var timeout = newSettings.FindValue("timeout");
        if (timeout != "0" && timeout != liveBefore.Primary.Server!.Settings!.FindValue("timeout"))
        {
            description = description with { ClientImpact = $"connections are closed after {timeout} idle seconds" };
        }

        return AddPrimaryRisks(description, liveBefore, liveBefore.Primary.Server!.Version, newSettings);
    }

    public override ImmutableArray<Write> ListWrites(ValkeyLive live)
    {
        var record = live.Record!;
        var settingsWrite = new ValkeyWrite.SetSettings(Index, GetNewSettings(live));
        var usesApproval = record.IsApplied && Index == record.Primary && live.WouldLackMemory(settingsWrite.Settings);
        return usesApproval ? [settingsWrite, new Write.Store(record with { AppliedCount = record.AppliedCount + 1 })] : [settingsWrite];
    }

    private ServerSettings GetNewSettings(ValkeyLive live) =>
        IsOnlyFixed ? live.Slots[Index].Server!.Settings!.CopyFixedSettingsFrom(live.Record!.Settings) : live.Record!.Settings;
}
