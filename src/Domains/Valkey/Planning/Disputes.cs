using GitOpsOperator.Domains.Valkey.Live;

namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>Detects that a second primary may have served, so that only a user can choose which data to keep.</summary>
internal static class Disputes
{
    /// <summary>The record keeps a dispute whose evidence has disappeared, such as the Service or a replica's link.</summary>
    public static bool IsDisputed(ValkeyLive live) =>
        FindManualPrimary(live) is { Server.IsPrimary: true }
        || (live.IsSettled && (FindManualPrimary(live) is not null || live.HasTwoPrimaryProcesses))
        || (live.Record is { IsDisputed: true } && !(live.HasPrimary && live.Replicas.All(member => HasNoOtherData(live, member))));

    /// <summary>
    /// Finds a member that a user may have promoted while the operator was down. Even if it has failed since, the recorded primary may lack
    /// writes that other members have.
    /// </summary>
    public static MemberLive? FindManualPrimary(ValkeyLive live) =>
        live.Record?.Operation is Operation.Promotion promotion && promotion.Routed == live.Routed && !MayHaveServedSince(live, promotion)
            ? null
            : live.Replicas.FirstOrDefault(member => member.Index == live.Routed && member.Server?.Follows != live.Primary.Index);

    /// <summary>A returning replica would make the primary writable, although a detached one has other data.</summary>
    public static bool HasRejoinedDisputedPrimary(ValkeyLive live) =>
        HasDetachedData(live)
        && live.Replicas.Any(member => member.Server is { IsLoading: false } server && server.Follows == live.Primary.Index);

    private static bool HasDetachedData(ValkeyLive live) =>
        live is { Record.IsDisputed: true, Primary.Server: { IsPrimary: true } primary }
        && live.Replicas.Any(member =>
            member.Server is { } server
            && server.Follows == member.Index
            && server.History != primary.History
            && !HasNoOtherData(live, member)
        );

    private static bool HasNoOtherData(ValkeyLive live, MemberLive member) =>
        live.IsSynchronized(member) || member.Server is { IsLoading: false, IsPrimary: false, Keys: 0, Offset: null };

    /// <summary>The previous primary can return during an interrupted promotion. Only a fence without a replica stops it.</summary>
    private static bool MayHaveServedSince(ValkeyLive live, Operation.Promotion promotion)
    {
        if (promotion.Routed is not { } previous)
        {
            return false;
        }

        var former = live.Slots[previous];
        var mayHaveFollower = live.Members.Any(member => member != former && (member.Server is null || member.Server.Follows == previous));
        return former.Server is { IsPrimary: true } and ({ IsFenced: false } or { LacksReplica: false })
            || (promotion.IsFailover && (mayHaveFollower || !(live.Record!.IsFenced || HasNoOtherData(live, former))));
    }
}
