using GitOpsOperator.Domains.Etcd.Live;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Keeps the voters spread across nodes and zones when members leave.</summary>
internal static class MemberPlacement
{
    /// <summary>Chooses the candidate in the most crowded zone and node. Among equals, the first candidate leaves.</summary>
    public static MemberLive? ChooseDeparting(EtcdPlanningContext context, IEnumerable<MemberLive> candidates)
    {
        return candidates.MaxBy(candidate =>
            (CountNeighbors(candidate, member => member.Location.Zone), CountNeighbors(candidate, member => member.Location.Node))
        );

        int CountNeighbors(MemberLive member, Func<MemberLive, string?> locate) =>
            locate(member) is { } location ? context.Voters.Count(voter => voter.Index != member.Index && locate(voter) == location) : 0;
    }

    /// <summary>Chooses the next member that needs a successor, or null if none does. Among equals, the leader is last.</summary>
    public static MemberLive? ChooseReplaced(EtcdPlanningContext context, IEnumerable<MemberLive>? candidates = null)
    {
        candidates ??= context.Record.Rescue is null
            ? context.Voters.Where(context.IsOutdated).Reverse()
            : context.Voters.Where(VolumeHealth.IsEndangered);
        return ChooseDeparting(context, candidates.OrderBy(member => member.Index == context.Leader?.Index));
    }

    /// <summary>Returns a node or zone whose failure would end the quorum, or null if none is known.</summary>
    public static (string Kind, string Name, MemberLive[] Members)? FindCrowded(ImmutableArray<MemberLive> voters)
    {
        return FindCrowdedBy("node", member => member.Location.Node) ?? FindCrowdedBy("zone", member => member.Location.Zone);

        (string, string, MemberLive[])? FindCrowdedBy(string kind, Func<MemberLive, string?> locate) =>
            voters.GroupBy(locate).FirstOrDefault(group => group.Key is not null && LosesQuorumWithout(group.Count())) is { } crowded
                ? (kind, crowded.Key!, [.. crowded])
                : null;
        bool LosesQuorumWithout(int count) => voters.Length - count < Quorum.GetMajority(voters.Length);
    }
}
