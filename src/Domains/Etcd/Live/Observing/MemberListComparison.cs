namespace GitOpsOperator.Domains.Etcd.Live.Observing;

/// <summary>
/// Compares the etcd member lists that individual members return. A linearizable read normally guarantees a correct list. However, a member
/// that was forced to form a new single-member cluster has its own quorum and returns a different list.
/// </summary>
internal static class MemberListComparison
{
    /// <param name="responses">
    /// The etcd member lists from the members that serve linearizable reads. The most trusted list comes first. A list is null if the
    /// member did not return one.
    /// </param>
    /// <returns>The first list that is not null, and the members that returned a different list or no list.</returns>
    public static (MembershipLive? List, ImmutableArray<OtherListLive> DivergentLists) ChooseAuthoritativeList(
        IReadOnlyList<(int Index, MembershipLive? List)> responses
    )
    {
        var authoritativeList = responses.Select(response => response.List).FirstOrDefault(list => list is not null);
        var mismatches = responses.Where(response => !AreListsEqual(response.List, authoritativeList)).OrderBy(response => response.Index);
        return (authoritativeList, [.. mismatches.Select(response => new OtherListLive(response.Index, response.List))]);
    }

    public static EtcdLive WithAuthoritativeList(EtcdLive live, MembershipLive? list)
    {
        var indexesWithObjects = live.Members.Where(MemberHealth.HasObjects).Select(member => member.Index).ToHashSet();
        var entryByIndex = new Dictionary<int, MemberEntry>();
        var unknownEntries = new List<MemberEntry>();
        foreach (var memberEntry in list?.Entries ?? [])
        {
            if (FindAssignedIndex(live, memberEntry, indexesWithObjects) is { } index)
            {
                entryByIndex.TryAdd(index, memberEntry);
            }
            else if (!live.ForeignVoters.Any(voter => voter.Id == memberEntry.Id))
            {
                unknownEntries.Add(memberEntry);
            }
        }

        var members = new List<MemberLive>();
        foreach (var index in indexesWithObjects.Union(entryByIndex.Keys).Order())
        {
            var member = live.Members.FirstOrDefault(candidate => candidate.Index == index) ?? new MemberLive(index);
            members.Add(member with { Entry = entryByIndex.GetValueOrDefault(index) });
        }

        return live with
        {
            Membership = list,
            Members = [.. members],
            UnknownEntries = [.. unknownEntries],
            Import = list is null || live.Import is null ? live.Import : WithoutUnlistedMembers(live.Import, list),
        };
    }

    private static int? FindAssignedIndex(EtcdLive live, MemberEntry memberEntry, HashSet<int> indexesWithObjects)
    {
        if (new EtcdNames(live.Cluster).ParsePeerIndex(memberEntry.PeerUrl) is not { } index)
        {
            return null;
        }

        // If a peer URL has an index that the operator has not assigned yet, the member was added externally and is treated as unknown.
        var nextFreeIndex = live.Record?.NextIndex ?? int.MaxValue;
        var isAssigned = indexesWithObjects.Contains(index) || index < nextFreeIndex;
        return isAssigned ? index : null;
    }

    private static ImportLive WithoutUnlistedMembers(ImportLive import, MembershipLive list)
    {
        var listedIds = list.Entries.Select(memberEntry => memberEntry.Id).ToHashSet();
        return import with { Members = import.Members.RemoveAll(member => !listedIds.Contains(member.Id)) };
    }

    public static string ComputeComparisonKey(MembershipLive membership)
    {
        var sortedMemberKeys = membership.Entries.Select(FormatIdAndRole).Order(StringComparer.Ordinal);
        return string.Create(CultureInfo.InvariantCulture, $"{membership.ClusterId:x}: {string.Join(' ', sortedMemberKeys)}");
    }

    private static string FormatIdAndRole(MemberEntry memberEntry)
    {
        var learnerSuffix = memberEntry.IsLearner ? "L" : "";
        return string.Create(CultureInfo.InvariantCulture, $"{memberEntry.Id:x}{learnerSuffix}");
    }

    /// <summary>
    /// Returns whether two etcd member lists match. Member names are ignored, because etcd lists a name only after the member's first
    /// start.
    /// </summary>
    private static bool AreListsEqual(MembershipLive? first, MembershipLive? second) =>
        first is not null && second is not null && ComputeComparisonKey(first) == ComputeComparisonKey(second);
}
