using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Computes the quorum-related numbers that a plan shows for the cluster before and after each step.</summary>
internal static class QuorumFigures
{
    public static ImmutableArray<PlanFigure> Compare(EtcdLive before, EtcdLive after)
    {
        var oldCounts = CountVoters(before);
        var newCounts = CountVoters(after);
        return
        [
            new("voters", oldCounts.Voters, newCounts.Voters),
            new("healthy", oldCounts.Healthy, newCounts.Healthy),
            new("quorum", oldCounts.Quorum, newCounts.Quorum),
            new("tolerates", oldCounts.Tolerates, newCounts.Tolerates),
        ];
    }

    private static (int Voters, int Healthy, int Quorum, int Tolerates) CountVoters(EtcdLive live)
    {
        var voters = live.Voters.Count() + live.ForeignVoters.Length;
        var healthy = live.Members.Count(MemberHealth.IsHealthyVoter) + live.ForeignVoters.Count(member => member.IsHealthy);
        return voters == 0
            ? default
            : (voters, healthy, Quorum.GetMajority(voters), Math.Max(0, Quorum.GetFaultTolerance(voters, healthy)));
    }
}
