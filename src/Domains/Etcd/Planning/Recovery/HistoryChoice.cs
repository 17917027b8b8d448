using GitOpsOperator.Domains.Etcd.Live.Observing;

namespace GitOpsOperator.Domains.Etcd.Planning.Recovery;

/// <summary>
/// Evaluates a user's choice between two diverged Raft histories of a cluster. The choice is an approval in Git that identifies the members
/// to keep and the volumes to delete. The cluster record stores the details, and the choice applies until the approval is removed from the
/// manifest. All methods are pure.
/// </summary>
internal static class HistoryChoice
{
    /// <summary>One of the diverged Raft histories that a user can choose to keep.</summary>
    /// <param name="KeptMembers">The members that share this history.</param>
    /// <param name="DiscardedHistory">
    /// The members to discard if this history is kept. Also holds the IDs from this history's etcd member list.
    /// </param>
    internal sealed record Side(ImmutableArray<MemberLive> KeptMembers, DiscardedHistory DiscardedHistory);

    /// <summary>Groups the members by the Raft history that they share, largest group first.</summary>
    public static ImmutableArray<Side> ListSidesOfSplit(EtcdLive live)
    {
        var groups = live
            .Members.Where(member => GetMemberList(live, member) is not null)
            .GroupBy(member => MemberListComparison.ComputeComparisonKey(GetMemberList(live, member)!), StringComparer.Ordinal);
        return [.. groups.Select(keptMembers => CreateSide(live, [.. keptMembers])).OrderByDescending(side => side.KeptMembers.Length)];
    }

    /// <summary>
    /// Returns the option to keep the data of the unresponsive members and discard the responding members. This option is needed if the
    /// responding members were started with <c>--force-new-cluster</c>. The option contains no member IDs, because the unresponsive members
    /// cannot report their etcd member list.
    /// </summary>
    public static Side CreateSideOfUnlistedMembers(EtcdLive live)
    {
        var unlistedMembers = live.Members.Where(MemberHealth.IsUnlisted).ToImmutableArray();
        var respondingMembers = live.Members.Where(member => GetMemberList(live, member) is not null);
        return new(unlistedMembers, new([], [.. respondingMembers.Select(GetVolume)]));
    }

    /// <summary>
    /// Returns the Raft history that a user chose to discard. Returns null if no history was chosen or the approval has been removed from
    /// Git. If the manifest is unusable, the choice still applies and the discarded members remain stopped.
    /// </summary>
    public static DiscardedHistory? FindHistoryApprovedForDiscard(EtcdDesired desired, EtcdRecord? record)
    {
        if (record?.Discarded is not { } discardedHistory)
        {
            return null;
        }

        if (!desired.IsFromGit)
        {
            return discardedHistory;
        }

        var digest = new EtcdApprovals(desired.Cluster).HashHistoryDiscard(record.Incarnation, discardedHistory);
        return desired.Approvals.Contains(digest) ? discardedHistory : null;
    }

    public static bool IsDiscarded(EtcdDesired desired, EtcdRecord? record, MemberLive member) =>
        FindHistoryApprovedForDiscard(desired, record) is { } discardedHistory
        && discardedHistory.Members.Any(volume => volume.BelongsTo(member));

    public static EtcdLive MaskDiscardedMembers(EtcdDesired desired, EtcdLive live)
    {
        var discardedIndexes = live
            .Members.Where(member => IsDiscarded(desired, live.Record, member))
            .Select(member => member.Index)
            .ToHashSet();
        if (discardedIndexes.Count == 0)
        {
            return live;
        }

        var memberLists = live
            .Members.Where(member =>
                !discardedIndexes.Contains(member.Index) && MemberHealth.GetStatus(member) is { ServesLinearizableReads: true }
            )
            .OrderByDescending(ReportsItselfAsLeader)
            .ThenBy(member => member.Index)
            .Select(member => (member.Index, GetMemberList(live, member)));
        var (membership, otherLists) = MemberListComparison.ChooseAuthoritativeList([.. memberLists]);
        var unreachableEndpoint = new EndpointLive.Unreachable(IsBeyondGrace: false);
        var members = live.Members.Select(member =>
            discardedIndexes.Contains(member.Index) ? member with { Endpoint = unreachableEndpoint } : member
        );
        var maskedLive = live with { Members = [.. members] };
        return MemberListComparison.WithAuthoritativeList(maskedLive, membership) with { DivergentMemberLists = otherLists };
    }

    private static bool ReportsItselfAsLeader(MemberLive member) =>
        MemberHealth.GetStatus(member) is { } status && status.LeaderId == status.MemberId;

    private static Side CreateSide(EtcdLive live, ImmutableArray<MemberLive> keptMembers)
    {
        var membership = GetMemberList(live, keptMembers[0])!;
        var keptIds = membership.Entries.Select(memberEntry => memberEntry.Id).Order();
        var divergedMembers = live.Members.Where(member => !keptMembers.Contains(member) && HasDivergedFrom(live, member, membership));
        return new(keptMembers, new DiscardedHistory([.. keptIds], [.. divergedMembers.Select(GetVolume)]));
    }

    private static bool HasDivergedFrom(EtcdLive live, MemberLive outsider, MembershipLive membership)
    {
        if (MemberHealth.GetStatus(outsider) is not { } status)
        {
            return false;
        }

        var reportsOwnList = GetMemberList(live, outsider) is not null;
        return reportsOwnList || membership.Entries.All(memberEntry => memberEntry.Id != status.MemberId);
    }

    /// <summary>
    /// Returns the etcd member list that a member reports. Returns null if the member serves no linearizable reads or returned no list.
    /// </summary>
    private static MembershipLive? GetMemberList(EtcdLive live, MemberLive member)
    {
        if (MemberHealth.GetStatus(member) is not { ServesLinearizableReads: true })
        {
            return null;
        }

        var dissentingReport = live.DivergentMemberLists.FirstOrDefault(report => report.Index == member.Index);
        return dissentingReport is null ? live.Membership : dissentingReport.List;
    }

    private static MemberVolume GetVolume(MemberLive member) => new(member.Index, member.Claim?.Uid);
}
