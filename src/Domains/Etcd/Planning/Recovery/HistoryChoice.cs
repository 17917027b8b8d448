using GitOpsOperator.Domains.Etcd.Live;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Evaluates a user's choice between two diverged Raft histories of a cluster. The choice is an approval in Git that identifies the members
/// to keep and the volumes to delete. The cluster record stores the details, and the choice applies until the approval is removed from the
/// manifest. All methods are pure.
/// </summary>
internal static class HistoryChoice
{
    /// <summary>One of the diverged Raft histories that a user can choose to keep.</summary>
    /// <param name="Followers">The members that share this history.</param>
    /// <param name="Others">
    /// The members to discard if this history is kept. Also holds the IDs from this history's etcd member list.
    /// </param>
    internal sealed record Side(ImmutableArray<MemberLive> Followers, DiscardedHistory Others);

    /// <summary>Groups the members by the Raft history that they share, largest group first.</summary>
    public static ImmutableArray<Side> ListSides(EtcdLive live)
    {
        var groups = live
            .Members.Where(member => GetMemberList(live, member) is not null)
            .GroupBy(member => MemberListComparison.ComputeKey(GetMemberList(live, member)!), StringComparer.Ordinal);
        return [.. groups.Select(followers => CreateSide(live, [.. followers])).OrderByDescending(side => side.Followers.Length)];
    }

    /// <summary>
    /// Returns the option to keep the data of the unresponsive members and discard the responding members. This option is needed if the
    /// responding members were started with <c>--force-new-cluster</c>. The option contains no member IDs, because the unresponsive members
    /// cannot report their etcd member list.
    /// </summary>
    public static Side CreateUnresponsiveSide(EtcdLive live)
    {
        var unresponsive = live.Members.Where(MemberHealth.IsUnlisted).ToImmutableArray();
        var responding = live.Members.Where(member => GetMemberList(live, member) is not null);
        return new(unresponsive, new([], [.. responding.Select(GetVolume)]));
    }

    /// <summary>
    /// Returns the Raft history that a user chose to discard. Returns null if no history was chosen or the approval has been removed from
    /// Git. If the manifest is unusable, the choice still applies and the discarded members remain stopped.
    /// </summary>
    public static DiscardedHistory? FindDiscardedHistory(EtcdDesired desired, EtcdRecord? record)
    {
        bool IsStillChosen(string incarnation, DiscardedHistory history) =>
            !desired.IsFromGit || desired.Approvals.Contains(new EtcdApprovals(desired.Cluster).HashHistoryDiscard(incarnation, history));
        return record?.Discarded is { } discarded && IsStillChosen(record.Incarnation, discarded) ? discarded : null;
    }

    public static bool IsDiscarded(EtcdDesired desired, EtcdRecord? record, MemberLive member) =>
        FindDiscardedHistory(desired, record) is { } discarded && discarded.Members.Any(volume => volume.BelongsTo(member));

    public static EtcdLive MaskDiscarded(EtcdDesired desired, EtcdLive live)
    {
        var discarded = live.Members.Where(member => IsDiscarded(desired, live.Record, member)).Select(member => member.Index).ToHashSet();
        if (discarded.Count == 0)
        {
            return live;
        }

        var memberLists = live
            .Members.Where(member => !discarded.Contains(member.Index) && MemberHealth.GetStatus(member) is { LinearizableRead: true })
            .OrderByDescending(member => MemberHealth.GetStatus(member) is { } status && status.LeaderId == status.MemberId)
            .ThenBy(member => member.Index)
            .Select(member => (member.Index, GetMemberList(live, member)));
        var (membership, otherLists) = MemberListComparison.Compare([.. memberLists]);
        var unreachable = new EndpointLive.Unreachable(false);
        var members = live.Members.Select(member => discarded.Contains(member.Index) ? member with { Endpoint = unreachable } : member);
        var maskedLive = live with { Members = [.. members] };
        return MemberListComparison.WithAuthoritativeList(maskedLive, membership) with { OtherLists = otherLists };
    }

    private static Side CreateSide(EtcdLive live, ImmutableArray<MemberLive> followers)
    {
        var membership = GetMemberList(live, followers[0])!;
        bool HasDiverged(MemberLive member, ulong id) =>
            GetMemberList(live, member) is not null || membership.Entries.All(entry => entry.Id != id);
        var others = live.Members.Where(member =>
            MemberHealth.GetStatus(member) is { MemberId: var id } && !followers.Contains(member) && HasDiverged(member, id)
        );
        return new(followers, new([.. membership.Entries.Select(entry => entry.Id).Order()], [.. others.Select(GetVolume)]));
    }

    /// <summary>
    /// Returns the etcd member list that a member reports. Returns null if the member serves no linearizable reads or returned no list.
    /// </summary>
    private static MembershipLive? GetMemberList(EtcdLive live, MemberLive member)
    {
        if (MemberHealth.GetStatus(member) is not { LinearizableRead: true })
        {
            return null;
        }

        return live.OtherLists.FirstOrDefault(other => other.Index == member.Index) is { } other ? other.List : live.Membership;
    }

    private static MemberVolume GetVolume(MemberLive member) => new(member.Index, member.Claim?.Uid);
}
