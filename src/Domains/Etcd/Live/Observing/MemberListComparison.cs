namespace GitOpsOperator.Domains.Etcd.Live;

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
    public static (MembershipLive? List, ImmutableArray<OtherListLive> Others) Compare(
        IReadOnlyList<(int Index, MembershipLive? List)> responses
    )
    {
        var list = responses.Select(response => response.List).FirstOrDefault(candidate => candidate is not null);
        var mismatches = responses.Where(response => !IsSame(response.List, list)).OrderBy(response => response.Index);
        return (list, [.. mismatches.Select(response => new OtherListLive(response.Index, response.List))]);
    }

    public static EtcdLive WithAuthoritativeList(EtcdLive live, MembershipLive? list)
    {
        var names = new EtcdNames(live.Cluster);
        var knownIndexes = live.Members.Where(MemberHealth.HasObjects).Select(member => member.Index).ToHashSet();

        // If a peer URL has an index that the operator has not assigned yet, the member was added externally and is treated as unknown.
        bool IsAssigned(int index) => knownIndexes.Contains(index) || index < (live.Record?.NextIndex ?? int.MaxValue);
        int? FindAssignedIndex(MemberEntry entry) => names.ParsePeerIndex(entry.PeerUrl) is { } index && IsAssigned(index) ? index : null;
        var entries = (list?.Entries ?? []).ToLookup(FindAssignedIndex);
        var indexes = knownIndexes.Union(entries.Select(group => group.Key).OfType<int>()).Order();
        var members = indexes.Select(index => live.Members.FirstOrDefault(member => member.Index == index) ?? new MemberLive(index));
        return live with
        {
            Membership = list,
            Members = [.. members.Select(member => member with { Entry = entries[member.Index].FirstOrDefault() })],
            UnknownEntries = [.. entries[null].Where(entry => live.ForeignVoters.All(foreign => foreign.Id != entry.Id))],
            Import = list is null || live.Import is null ? live.Import : WithoutUnlistedMembers(live.Import, list),
        };
    }

    private static ImportLive WithoutUnlistedMembers(ImportLive import, MembershipLive list) =>
        import with
        {
            Members = import.Members.RemoveAll(foreign => list.Entries.All(entry => entry.Id != foreign.Id)),
        };

    public static string ComputeKey(MembershipLive list)
    {
        var ids = list.Entries.Select(entry => string.Create(CultureInfo.InvariantCulture, $"{entry.Id:x}{(entry.IsLearner ? "L" : "")}"));
        return string.Create(CultureInfo.InvariantCulture, $"{list.ClusterId:x}: ") + string.Join(' ', ids.Order(StringComparer.Ordinal));
    }

    /// <summary>
    /// Returns whether two etcd member lists match. Member names are ignored, because etcd lists a name only after the member's first
    /// start.
    /// </summary>
    private static bool IsSame(MembershipLive? first, MembershipLive? second) =>
        first is not null && second is not null && ComputeKey(first) == ComputeKey(second);
}
