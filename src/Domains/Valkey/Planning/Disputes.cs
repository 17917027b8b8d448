namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>Detects that a second primary may have served, so that only a user can choose which data to keep.</summary>
internal static class Disputes
{
    /// <summary>The record keeps a dispute whose evidence has disappeared, such as the Service or a replica's link.</summary>
    public static bool IsDisputed(ValkeyLive live)
    {
        var manualPrimary = FindManualPrimary(live);
        if (manualPrimary is { Server.IsPrimary: true })
        {
            return true;
        }

        var mayHaveSecondPrimary = manualPrimary is not null || live.HasTwoPrimaryProcesses;
        if (live.IsSettled && mayHaveSecondPrimary)
        {
            return true;
        }

        bool AllMembersAgree() => live.HasPrimary && live.Replicas.All(member => HasNoOtherData(live, member));
        return live.Record is { IsDisputed: true } && !AllMembersAgree();
    }

    /// <summary>
    /// Finds a member that a user may have promoted while the operator was down. Even if it has failed since, the recorded primary may lack
    /// writes that other members have.
    /// </summary>
    public static MemberLive? FindManualPrimary(ValkeyLive live)
    {
        var isRouteExplainedByPromotion =
            live.Record?.Operation is Operation.Promotion promotion
            && promotion.Routed == live.Routed
            && !MayOldPrimaryHaveServedDuringPromotion(live, promotion);
        if (isRouteExplainedByPromotion)
        {
            return null;
        }

        return live.Replicas.FirstOrDefault(member => member.Index == live.Routed && member.Server?.Follows != live.Primary.Index);
    }

    /// <summary>A returning replica would make the primary writable, although a detached one has other data.</summary>
    public static bool HasRejoinedDisputedPrimary(ValkeyLive live) =>
        HasDetachedReplicaWithOtherData(live)
        && live.Replicas.Any(member => member.Server is { IsLoading: false } server && server.Follows == live.Primary.Index);

    private static bool HasDetachedReplicaWithOtherData(ValkeyLive live)
    {
        if (live is not { Record.IsDisputed: true, Primary.Server: { IsPrimary: true } primary })
        {
            return false;
        }

        var detachedReplicas = live.Replicas.Where(member => member.Server?.Follows == member.Index);
        return detachedReplicas.Any(member => member.Server!.History != primary.History && !HasNoOtherData(live, member));
    }

    private static bool HasNoOtherData(ValkeyLive live, MemberLive member) =>
        live.IsSynchronized(member) || member.Server is { IsLoading: false, IsPrimary: false, Keys: 0, Offset: null };

    /// <summary>The previous primary can return during an interrupted promotion. Only a fence without a replica stops it.</summary>
    private static bool MayOldPrimaryHaveServedDuringPromotion(ValkeyLive live, Operation.Promotion promotion)
    {
        if (promotion.Routed is not { } oldPrimaryIndex)
        {
            return false;
        }

        var oldPrimary = live.Slots[oldPrimaryIndex];
        var acceptsWrites = oldPrimary.Server is { IsPrimary: true } and ({ IsFenced: false } or { LacksReplica: false });
        if (acceptsWrites)
        {
            return true;
        }

        var otherMembers = live.Members.Where(member => member != oldPrimary);
        var mayHaveFollower = otherMembers.Any(member => member.Server is null || member.Server.Follows == oldPrimaryIndex);
        var mayHaveUnfencedWrites = !live.Record!.IsFenced && !HasNoOtherData(live, oldPrimary);
        return promotion.IsFailover && (mayHaveFollower || mayHaveUnfencedWrites);
    }
}
