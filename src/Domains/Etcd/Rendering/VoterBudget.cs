using GitOpsOperator.Domains.Etcd.Live;

namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <summary>Calculates the minAvailable of the voters' PodDisruptionBudget.</summary>
internal static class VoterBudget
{
    /// <summary>
    /// Returns the quorum of the current or the desired voter count, whichever is larger. The current count is the larger of the listed
    /// voters and the labeled voters, because either set can lag. The desired count is ignored while members need a restart or a scale-up
    /// is stalled, because it could block every restart and node drain. Returns null if the API server does not support
    /// PodDisruptionBudgets.
    /// </summary>
    public static int? MinAvailable(EtcdDesired inForce, EtcdLive live, EtcdHashes hashes)
    {
        if (!live.ServesDisruptionBudgets)
        {
            return null;
        }

        return Quorum.Majority(
            new[]
            {
                IsGrowthStalled(live)
                || live.Record?.Intent is EtcdIntent.Update { Pod: not null }
                || live.Members.Any(m => m.StatefulSet is { VoterRole: true } && OutdatedMember.Is(inForce, m, hashes))
                    ? 1
                    : inForce.Spec.Size,
                live.Members.Count(m => m.StatefulSet is { VoterRole: true }),
                live.Voters.Count(),
            }.Max()
        );
    }

    /// <summary>
    /// Returns whether a scale-up may take a long time, because Kubernetes cannot run the new member or several joins have failed in a row.
    /// </summary>
    private static bool IsGrowthStalled(EtcdLive live) =>
        live.Record?.Intent is EtcdIntent.Add { Index: var index }
            ? live.Members.Any(m => m.Index == index && MemberHealth.Hindrance(m) is not null)
            : live.Record is { FailedJoins: >= EtcdRecord.JoinsBeforePause };
}
