namespace GitOpsOperator.Domains.Valkey.Steps;

/// <summary>Replaces a failed primary. This step is a repair, so it waits for no maintenance window.</summary>
internal sealed record FailOver(int Index) : ValkeyStep
{
    private Promote Promotion => new(Index, IsFailover: true);

    public override StepDescription Describe(ValkeyLive liveBefore) =>
        Index == liveBefore.Primary.Index
            ? Promotion.Describe(liveBefore)
            : Promotion.Describe(liveBefore) with
            {
                Sentence = $"fail over from {liveBefore.Names.GetMember(liveBefore.Primary.Index)} to {liveBefore.Names.GetMember(Index)}",
            };

    /// <summary>The first writes change nothing. They fail early if the member or the Service cannot be updated.</summary>
    public override ImmutableArray<Write> ListWrites(ValkeyLive live)
    {
        Write[] serviceWriteCheck = live.Routed == live.Primary.Index ? [new Write.Apply(new(ObjectType.ClientService))] : [];

        // Afterwards, a process that has outlived the primary's pod reaches at most the new primary, which gets its last writes.
        var detachments = live
            .Replicas.Where(member => member.Index != Index && member.Server is { HasContact: true })
            .Where(member => member.Server!.Follows != Index || live.FollowsOrphanedPrimary(member))
            .Select(member => new Write.SetRole(member.Index, Follows: member.Index));
        return [new Write.SetFence(Index, live.Record!.IsFenced), .. serviceWriteCheck, .. detachments, .. Promotion.ListWrites(live)];
    }
}
