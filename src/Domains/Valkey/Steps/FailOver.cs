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

    /// <summary>Returns true if the candidate still serves or replicates, or a process of the primary has outlived its pod.</summary>
    public bool HasLiveLinks(ValkeyLive live) =>
        live.Replicas.Any(live.FollowsOrphanedPrimary) || live.Slots[Index].Server is { IsPrimary: true } or { HasContact: true };

    /// <summary>The first writes change nothing. They fail early if the member or the Service cannot be updated.</summary>
    public override ImmutableArray<Write> ListWrites(ValkeyLive live)
    {
        Write[] serviceWriteCheck = live.Routed == live.Primary.Index ? [new Write.Apply(new ObjectId(ObjectType.ClientService))] : [];
        var detachments = HasLiveLinks(live) ? ListRivalDetachments(live) : ListConfirmedDetachments(live);
        return
        [
            new ValkeyWrite.SetFence(Index, live.Record!.IsFenced),
            .. serviceWriteCheck,
            .. detachments,
            .. Promotion.ListWrites(live),
        ];
    }

    /// <summary>Afterwards, a process that has outlived its pod reaches at most the new primary, which gets its last writes.</summary>
    private IEnumerable<Write> ListRivalDetachments(ValkeyLive live) =>
        live
            .Replicas.Where(member => member.Index != Index && member.Server is { HasContact: true })
            .Where(member => member.Server!.Follows != Index || live.FollowsOrphanedPrimary(member))
            .Select(member => new ValkeyWrite.SetRole(member.Index, Follows: member.Index));

    /// <summary>
    /// Detached replicas depend on the operator, so the promotion follows without another observation. If a replica has received writes in
    /// the meantime, the step fails, and the next pass chooses from offsets that can no longer change.
    /// </summary>
    private IEnumerable<Write> ListConfirmedDetachments(ValkeyLive live)
    {
        var detachments = new DetachReplicas(Index).ListWrites(live);
        return [.. detachments, .. detachments.OfType<ValkeyWrite.SetRole>().Select(write => new ValkeyWrite.ConfirmOffset(write.Index))];
    }
}
