namespace GitOpsOperator.Domains.Valkey.Steps;

/// <summary>Adds a member to the Service for the replicas, or removes it.</summary>
internal sealed record RouteReads(int Index, bool IsIncluded) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore) =>
        DescribeHarmless(
            liveBefore,
            Index,
            $"{(IsIncluded ? "route" : "stop routing")} reads to {liveBefore.Names.GetMember(Index)}",
            isMinor: true
        );

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new Write.RouteReads(Index, IsIncluded)];

    /// <summary>Lists the writes that move the readers away from a member before it becomes the primary.</summary>
    /// <param name="isUrgent">True if writes are failing, so that neither a rejected label nor slow nodes may delay the promotion.</param>
    public static ImmutableArray<Write> ListWritesBeforePromotion(MemberLive member, bool isUrgent) =>
        member is { Pod.ServesReads: true, Server.IsPrimary: false }
            ?
            [
                new Write.RouteReads(member.Index, IsIncluded: false, AwaitsNodes: !isUrgent) { IsOptional = isUrgent },
                new Write.Disconnect(member.Index) { IsOptional = true },
            ]
            : [];
}
