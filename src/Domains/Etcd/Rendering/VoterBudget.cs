using GitOpsOperator.Domains.Etcd.Live;

namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <summary>What the disruption budget of the voters is to say.</summary>
internal static class VoterBudget
{
    /// <summary>
    /// How many voters the disruption budget keeps: never fewer than a quorum of what is, nor of what is being built. What is are those
    /// listed and those that serve clients, since either may be unknown to the other. Members are restarted before others are added, so
    /// while some are outdated a quorum of those that are to come would forbid every restart; so it would that of one that is to connect
    /// anew, and while no newcomer comes up: it would forbid every drain. Null where the API server has no budgets.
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

    /// <summary>No node takes the newcomer, or none of the last ones came up: what is being built may be long in coming.</summary>
    private static bool IsGrowthStalled(EtcdLive live) =>
        live.Record?.Intent is EtcdIntent.Add { Index: var index }
            ? live.Members.Any(m => m.Index == index && MemberHealth.Hindrance(m) is not null)
            : live.Record is { FailedJoins: >= EtcdRecord.JoinsBeforePause };
}
