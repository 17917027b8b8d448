namespace GitOpsOperator.Domains.Etcd.Planning.Membership;

/// <summary>Keeps the voters spread across nodes and zones when members leave.</summary>
internal static class MemberPlacement
{
    /// <summary>Chooses the candidate in the most crowded zone and node. Among equals, the first candidate leaves.</summary>
    public static MemberLive? ChooseMemberToRemove(EtcdPlanningContext context, IEnumerable<MemberLive> candidates) =>
        candidates
            .OrderByDescending(candidate => CountNeighbors(context, candidate, GetZone))
            .ThenByDescending(candidate => CountNeighbors(context, candidate, GetNode))
            .FirstOrDefault();

    private static int CountNeighbors(EtcdPlanningContext context, MemberLive member, Func<MemberLive, string?> getLocation)
    {
        if (getLocation(member) is not { } location)
        {
            return 0;
        }

        return context.Voters.Count(voter => voter.Index != member.Index && getLocation(voter) == location);
    }

    private static string? GetZone(MemberLive member) => member.Location.Zone;

    private static string? GetNode(MemberLive member) => member.Location.Node;

    /// <summary>Chooses the next member that needs a successor, or null if none does. Among equals, the leader is last.</summary>
    public static MemberLive? ChooseMemberToReplace(EtcdPlanningContext context, IEnumerable<MemberLive>? candidates = null)
    {
        candidates ??= context.Record.Rescue is null
            ? context.Voters.Where(context.IsOutdated).Reverse()
            : context.Voters.Where(VolumeHealth.WouldLoseDataWithPod);
        return ChooseMemberToRemove(context, candidates.OrderBy(member => member.Index == context.Leader?.Index));
    }

    /// <summary>Returns a node or zone whose failure would end the quorum, or null if none is known.</summary>
    public static CrowdedLocation? FindCrowdedLocation(ImmutableArray<MemberLive> voters) =>
        FindCrowdedLocationOfKind(voters, "node", GetNode) ?? FindCrowdedLocationOfKind(voters, "zone", GetZone);

    private static CrowdedLocation? FindCrowdedLocationOfKind(
        ImmutableArray<MemberLive> voters,
        string kind,
        Func<MemberLive, string?> getLocation
    )
    {
        foreach (var votersAtLocation in voters.GroupBy(getLocation))
        {
            var survivorCount = voters.Length - votersAtLocation.Count();
            if (votersAtLocation.Key is { } locationName && survivorCount < Quorum.GetMajority(voters.Length))
            {
                return new(kind, locationName, [.. votersAtLocation]);
            }
        }

        return null;
    }

    /// <param name="Kind">Either "node" or "zone".</param>
    internal readonly record struct CrowdedLocation(string Kind, string Name, MemberLive[] Members);
}
