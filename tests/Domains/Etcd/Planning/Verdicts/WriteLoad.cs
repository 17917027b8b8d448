namespace GitOpsOperator.Domains.Etcd.Tests.Planning.Verdicts;

/// <summary>
/// Converts an observation into the observation of a busy cluster. Such a cluster has a long Raft log, and its members report slightly
/// different indexes, because the operator queries them at slightly different times.
/// </summary>
internal static class WriteLoad
{
    private const long EarlierWrites = 1_000_000;

    /// <param name="offset">The difference between each follower's Raft index and the leader's Raft index.</param>
    public static EtcdLive Apply(EtcdLive live, int offset)
    {
        var maxIndex = live.Voters.Max(voter => MemberHealth.GetStatus(voter)?.RaftIndex) ?? 0;
        return live with
        {
            Record = live.Record is { LastLogPosition: { } reached } record
                ? record with
                {
                    LastLogPosition = reached with { Index = reached.Index + EarlierWrites },
                }
                : live.Record,
            Members = [.. live.Members.Select(member => member with { Endpoint = Shift(member.Endpoint) })],
            Import = live.Import is { } import
                ? import with
                {
                    Members = [.. import.Members.Select(member => member with { Endpoint = Shift(member.Endpoint) })],
                }
                : null,
        };

        EndpointLive Shift(EndpointLive endpoint)
        {
            if (endpoint is not EndpointLive.Reachable { Status: var status })
            {
                return endpoint;
            }

            var own = (long)(status.IsLearner ? status.RaftIndex : Math.Max(maxIndex, status.RaftIndex));
            var index = (ulong)(own + EarlierWrites + (status.LeaderId == status.MemberId ? 0 : offset));
            return new EndpointLive.Reachable(status with { RaftIndex = index, AppliedIndex = index });
        }
    }

    /// <summary>Describes how write load changes the verdict or the major steps of a plan. Returns null if the plan is the same.</summary>
    public static string? FindDifference(EtcdFacts facts)
    {
        var plan = EtcdForecast.ComputePlan(facts.Desired, facts.Live);
        var loaded = Describe(EtcdForecast.ComputePlan(facts.Desired, Apply(facts.Live, offset: -2)));
        return loaded == Describe(plan) ? null : $"{Describe(plan)} becomes {loaded}";
    }

    private static string Describe(PlanForecast plan) =>
        $"{plan.Verdict} [{plan.Stop?.Rule}] after ({string.Join("; ", plan.MajorSteps.Select(step => step.Sentence))})";
}
