using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Computes the quorum-related numbers that a plan shows for the cluster before and after each step.</summary>
internal static class QuorumFigures
{
    public static ImmutableArray<PlanFigure> Compare(EtcdLive before, EtcdLive after)
    {
        var was = Count(before);
        var becomes = Count(after);
        return
        [
            new("voters", was.Voters, becomes.Voters),
            new("healthy", was.Healthy, becomes.Healthy),
            new("quorum", was.Quorum, becomes.Quorum),
            new("tolerates", was.Tolerates, becomes.Tolerates),
        ];
    }

    private static (int Voters, int Healthy, int Quorum, int Tolerates) Count(EtcdLive live)
    {
        var voters = live.Voters.Count() + live.ForeignVoters.Length;
        var healthy = live.Members.Count(MemberHealth.IsHealthyVoter) + live.ForeignVoters.Count(m => m.IsHealthy);
        return voters == 0 ? default : (voters, healthy, Quorum.Majority(voters), Math.Max(0, Quorum.Tolerates(voters, healthy)));
    }
}
