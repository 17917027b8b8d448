using GitOpsOperator.Domains.Etcd.Drifts;

namespace GitOpsOperator.Domains.Etcd.Rendering;

internal static class VoterBudget
{
    /// <summary>
    /// Returns the quorum size for the current or the desired number of voters, whichever is larger. The current voters are counted twice:
    /// in the etcd member list and by the voter label. Either count can be outdated, so the larger count is used. The desired number of
    /// voters is ignored while members need a restart or a scale-up is stalled. In those states, a higher minAvailable could block every
    /// restart and node drain. Returns null if the API server does not support PodDisruptionBudgets.
    /// </summary>
    public static int? ComputeMinAvailable(EtcdTarget effectiveTarget, EtcdLive live, EtcdHashes hashes)
    {
        if (!live.ServesDisruptionBudgets)
        {
            return null;
        }

        // An eviction would destroy the data of a member whose PVC was deleted, so allow no eviction until that member is replaced.
        var isVoterDataAtRisk = live.Members.Any(member =>
            member.Entry is not { IsLearner: true } && VolumeHealth.WouldLoseDataWithPod(member)
        );
        if (isVoterDataAtRisk)
        {
            var voterCount = Math.Max(live.Voters.Count(), live.Members.Count(HasVoterLabel));
            return Math.Max(1, voterCount);
        }

        return ComputeQuorumSize(effectiveTarget, live, hashes);
    }

    private static int ComputeQuorumSize(EtcdTarget effectiveTarget, EtcdLive live, EtcdHashes hashes)
    {
        var labeledVoters = live.Members.Where(member => member.StatefulSet is { HasVoterRole: true }).ToArray();
        var isRestartingOrStalled =
            IsGrowthStalled(live)
            || live.Record?.Intent is EtcdIntent.Update { Pod: not null }
            || labeledVoters.Any(member => OutdatedMember.NeedsRestart(effectiveTarget, member, hashes));
        var currentVoterCount = Math.Max(labeledVoters.Length, live.Voters.Count());
        var minVoterCount = isRestartingOrStalled ? 1 : effectiveTarget.Spec.Size;
        return Quorum.GetMajority(Math.Max(minVoterCount, currentVoterCount));
    }

    /// <summary>Checks both the pod template and the pod, because the label may have been removed from one of them.</summary>
    public static bool HasVoterLabel(MemberLive member) =>
        member.StatefulSet is { HasVoterRole: true } || member.Pod is { HasVoterRole: true };

    private static bool IsGrowthStalled(EtcdLive live)
    {
        if (live.Record?.Intent is EtcdIntent.Add { Index: var joiningIndex })
        {
            return live.Members.Any(member => member.Index == joiningIndex && MemberHealth.GetNotRunningReason(member) is not null);
        }

        return live.Record is { FailedJoins: >= EtcdRecord.JoinsBeforePause };
    }
}
