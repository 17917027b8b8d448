using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Etcd.Planning.Membership;

/// <summary>Computes the quorum-related numbers that a plan shows for the cluster before and after each step.</summary>
internal static class QuorumFigures
{
    public static ImmutableArray<PlanFigure> ListFiguresAroundStep(EtcdLive liveBefore, EtcdLive liveAfter)
    {
        var oldCounts = CountVoters(liveBefore);
        var newCounts = CountVoters(liveAfter);
        return
        [
            new("voters", oldCounts.Voters, newCounts.Voters),
            new("healthy", oldCounts.Healthy, newCounts.Healthy),
            new("quorum", oldCounts.Quorum, newCounts.Quorum),
            new("tolerates", oldCounts.Tolerates, newCounts.Tolerates),
        ];
    }

    public static IEnumerable<string> ListServices(EtcdLive live) =>
        CountVoters(live) is { Voters: > 0 } counts && counts.Healthy >= counts.Quorum ? ["reads and writes fail without a quorum"] : [];

    private static VoterCounts CountVoters(EtcdLive live)
    {
        var voterCount = live.Voters.Count() + live.ForeignVoters.Length;
        if (voterCount == 0)
        {
            return default;
        }

        var healthyCount = live.Members.Count(MemberHealth.IsHealthyVoter) + live.ForeignVoters.Count(member => member.IsHealthy);
        var toleratedFailureCount = Math.Max(0, Quorum.GetFaultTolerance(voterCount, healthyCount));
        return new(voterCount, healthyCount, Quorum.GetMajority(voterCount), toleratedFailureCount);
    }

    private readonly record struct VoterCounts(int Voters, int Healthy, int Quorum, int Tolerates);
}
