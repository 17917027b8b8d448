using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Etcd.Faults;

/// <summary>
/// Forecasts the effect of losing members in the cluster's current state. Each forecast shows the recovery plan and whether clients could
/// still write.
/// </summary>
internal static class LossForecast
{
    /// <param name="places">
    /// The location of each member by index, such as <c>node worker-1</c>. Members in the same location are lost together. If null, each
    /// member is lost separately, along with its data.
    /// </param>
    public static ImmutableArray<PlanForecast> Unfold(
        EtcdDesired desired,
        EtcdLive live,
        IReadOnlyDictionary<int, string>? places,
        EtcdHashes hashes
    )
    {
        var names = new EtcdNames(live.Cluster);
        var there = live.Members.Where(member => member is { Pod: not null, Entry: not null });
        return places is null
            ? [.. there.Select(member => After(names.Member(member.Index), [member.Index], MemberFaults.WithoutData))]
            :
            [
                .. there
                    .Where(member => places.ContainsKey(member.Index))
                    .GroupBy(member => places[member.Index])
                    .OrderBy(place => place.Key, StringComparer.Ordinal)
                    .Select(place =>
                        After(
                            $"{place.Key} with {string.Join(", ", place.Select(member => names.Member(member.Index)))}",
                            [.. place.Select(member => member.Index)],
                            member => UnresponsiveMember.ForLong(MemberFaults.WithoutNode(member))
                        )
                    ),
            ];

        PlanForecast After(string what, ImmutableArray<int> lost, Func<MemberLive, MemberLive> fault)
        {
            var after = EtcdModel.Elect(lost.Aggregate(live, (before, index) => EtcdModel.Change(before, index, fault)));
            var writes = EtcdModel.HasQuorum(after) ? "writes would continue" : "writes would stop until quorum is restored";
            var plan = EtcdForecast.Unfold(desired, EtcdModel.Observed(after), hashes);
            return plan with { Change = [$"if {what} were lost now, {writes}", .. plan.Change] };
        }
    }
}
