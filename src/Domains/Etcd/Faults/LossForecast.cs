using GitOpsOperator.Domains.Etcd.Planning.Forecasting;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Etcd.Faults;

/// <summary>
/// Forecasts the effect of losing members in the cluster's current state. Each forecast shows the recovery plan and whether clients could
/// still write.
/// </summary>
internal static class LossForecast
{
    /// <param name="locationByIndex">
    /// The location of each member by index, such as <c>node worker-1</c>. Members in the same location are lost together. If null, each
    /// member is lost separately, along with its data.
    /// </param>
    public static ImmutableArray<PlanForecast> ForecastLosses(
        EtcdDesired desired,
        EtcdLive live,
        IReadOnlyDictionary<int, string>? locationByIndex,
        EtcdHashes hashes
    )
    {
        var names = new EtcdNames(live.Cluster);
        var memberIndexes = live.Members.Where(member => member is { Pod: not null, Entry: not null }).Select(member => member.Index);
        var losses = locationByIndex is null
            ? ListMemberLosses(names, memberIndexes)
            : ListLocationLosses(names, memberIndexes, locationByIndex);
        return [.. losses.Select(loss => ForecastLoss(desired, live, loss, hashes))];
    }

    private static IEnumerable<SimulatedLoss> ListMemberLosses(EtcdNames names, IEnumerable<int> memberIndexes) =>
        memberIndexes.Select(index => new SimulatedLoss(names.GetMemberName(index), [index], MemberFaults.WithoutData));

    private static IEnumerable<SimulatedLoss> ListLocationLosses(
        EtcdNames names,
        IEnumerable<int> memberIndexes,
        IReadOnlyDictionary<int, string> locationByIndex
    )
    {
        var indexesByLocation = memberIndexes.Where(locationByIndex.ContainsKey).ToLookup(index => locationByIndex[index]);
        foreach (var location in indexesByLocation.Select(group => group.Key).Order(StringComparer.Ordinal))
        {
            var lostIndexes = indexesByLocation[location];
            var memberNames = string.Join(", ", lostIndexes.Select(names.GetMemberName));
            yield return new($"{location} with {memberNames}", [.. lostIndexes], LoseNodeForLong);
        }
    }

    private static MemberLive LoseNodeForLong(MemberLive member) =>
        UnresponsiveMember.MakeUnresponsiveForLong(MemberFaults.WithoutNode(member));

    private static PlanForecast ForecastLoss(EtcdDesired desired, EtcdLive live, SimulatedLoss loss, EtcdHashes hashes)
    {
        var faultyState = live;
        foreach (var index in loss.MemberIndexes)
        {
            faultyState = EtcdModel.ChangeMember(faultyState, index, loss.InjectFault);
        }

        var stateAfterElection = EtcdModel.ElectLeader(faultyState);
        var writeImpact = EtcdModel.HasQuorum(stateAfterElection) ? "writes would continue" : "writes would stop until quorum is restored";
        var recoveryForecast = EtcdForecast.ComputePlan(desired, EtcdModel.SimulateObservation(stateAfterElection), hashes);
        return recoveryForecast with { Change = [$"if {loss.Description} were lost now, {writeImpact}", .. recoveryForecast.Change] };
    }

    private sealed record SimulatedLoss(string Description, ImmutableArray<int> MemberIndexes, Func<MemberLive, MemberLive> InjectFault);
}
