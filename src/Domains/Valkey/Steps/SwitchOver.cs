namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record SwitchOver(int Index) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore)
    {
        var description = DescribeHarmless(
            liveBefore,
            Index,
            $"hand over the primary role from {liveBefore.Names.GetMember(liveBefore.Primary.Index)} to {liveBefore.Names.GetMember(Index)}"
        ) with
        {
            Risk = RiskClass.Availability,
            IsDisruptive = !liveBefore.Primary.IsOutOfService,

            ClientImpact = "writes fail briefly and clients reconnect. No acknowledged write is lost",
        };
        var successor = liveBefore.Slots[Index].Server!;
        return AddPrimaryRisks(description, liveBefore, successor.Version, successor.Settings!);
    }

    public override ImmutableArray<Write> ListWrites(ValkeyLive live)
    {
        var (record, oldPrimaryIndex) = (live.Record!, live.Primary.Index);
        var nextRecord = record.WithPrimary(live.Slots[Index]);
        return
        [
            // These writes change nothing. They fail before the handover if a member or the Service cannot be updated.
            .. RoutedService.ListWrites(live),
            new ValkeyWrite.SetFence(oldPrimaryIndex, record.IsFenced),
            new ValkeyWrite.SetFence(Index, record.IsFenced),
            .. PromotedReplica.MoveReaders(live, Index, isUrgent: !live.IsHealthy(live.Primary)),
            new Write.Store(record with { Operation = new Operation.Switchover(live.Primary.Server!.RunId) }),
            new ValkeyWrite.HandOver(oldPrimaryIndex, Index),
            new ValkeyWrite.SetRole(Index, Follows: null),
            new ValkeyWrite.SetRole(oldPrimaryIndex, Follows: Index),
            // From here on, the previous primary cannot restart as a primary.
            new Write.Store(
                nextRecord with
                {
                    Operation = new Operation.Promotion(live.Slots[Index].Server!.RunId) { Routed = oldPrimaryIndex },
                }
            ),
            .. RoutedService.ListWrites(live),
            new ValkeyWrite.Disconnect(oldPrimaryIndex),
            new Write.Store(nextRecord),
        ];
    }
}
