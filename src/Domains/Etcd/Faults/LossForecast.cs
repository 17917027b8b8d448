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
    /// <param name="locations">
    /// The location of each member by index, such as <c>node worker-1</c>. Members in the same location are lost together. If null, each
    /// member is lost separately, along with its data.
    /// </param>
    public static ImmutableArray<PlanForecast> ForecastLosses(
        EtcdDesired desired,
        EtcdLive live,
        IReadOnlyDictionary<int, string>? locations,
        EtcdHashes hashes
    )
    {
        var names = new EtcdNames(live.Cluster);
        var liveMembers = live.Members.Where(member => member is { Pod: not null, Entry: not null });
        if (locations is null)
        {
            return
            [
                .. liveMembers.Select(member => ForecastLoss(names.GetMemberName(member.Index), [member.Index], MemberFaults.WithoutData)),
            ];
        }

        var indexesByLocation = liveMembers.Select(member => member.Index).Where(locations.ContainsKey).GroupBy(index => locations[index]);
        return [.. indexesByLocation.OrderBy(location => location.Key, StringComparer.Ordinal).Select(ForecastLocationLoss)];

        PlanForecast ForecastLocationLoss(IGrouping<string, int> location) =>
            ForecastLoss(
                $"{location.Key} with {string.Join(", ", location.Select(names.GetMemberName))}",
                [.. location],
                member => UnresponsiveMember.MakeUnresponsiveForLong(MemberFaults.WithoutNode(member))
            );

        PlanForecast ForecastLoss(string description, ImmutableArray<int> lostIndexes, Func<MemberLive, MemberLive> injectedFault)
        {
            var faultyState = lostIndexes.Aggregate(live, (before, index) => EtcdModel.ChangeMember(before, index, injectedFault));
            var after = EtcdModel.ElectLeader(faultyState);
            var writeImpact = EtcdModel.HasQuorum(after) ? "writes would continue" : "writes would stop until quorum is restored";
            var plan = EtcdForecast.ComputePlan(desired, EtcdModel.SimulateObservation(after), hashes);
            return plan with { Change = [$"if {description} were lost now, {writeImpact}", .. plan.Change] };
        }
    }
}
