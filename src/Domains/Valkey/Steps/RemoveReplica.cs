namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record RemoveReplica(int Index) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore) =>
        DescribeHarmless(liveBefore, Index, $"remove replica {liveBefore.Names.GetMember(Index)}") with
        {
            Symbol = StepSymbol.Remove,
            Risk = RiskClass.Availability,
            ClientImpact = liveBefore.IsLastSynchronizedReplica(liveBefore.Slots[Index]) ? "writes fail briefly" : ClientImpact.None,
            IsDisruptive = !liveBefore.Slots[Index].IsOutOfService,
        };

    public override ImmutableArray<Write> ListWrites(ValkeyLive live)
    {
        // A replica that the failover rules no longer know must not keep the primary writable.
        var member = live.Slots[Index];
        var isReplicating = member.Server is { IsLinked: true } or { IsCopying: true };
        ImmutableArray<Write> detachment =
            isReplicating && !member.IsUnfitForPromotion ? [new ValkeyWrite.SetRole(Index, Follows: Index)] : [];
        return [.. detachment, new Write.Store(live.Record! with { Size = Index })];
    }
}
