using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Domains.Etcd.Planning.Membership;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Reconcile.Status;

namespace GitOpsOperator.Domains.Etcd.Reporting;

/// <summary>Reports whether an etcd cluster keeps its quorum if one node or one zone fails. No decision depends on the result.</summary>
internal static class PlacementConditions
{
    private const string Type = "Spread";

    /// <summary>
    /// Returns no condition for fewer than three voters, or while the membership changes. An extra voter always crowds one of three zones.
    /// </summary>
    public static ImmutableArray<Condition> ReportSpread(EtcdPlanningContext context)
    {
        var canTolerateFailure =
            context is { Voters.Length: >= 3, ForeignVoters.IsEmpty: true, Live.Record: { Hibernates: false, Deleted: null } };
        if (!canTolerateFailure)
        {
            return [];
        }

        var isMembershipStable = context.Voters.Length == context.Size && !RescueRules.IsInProgress(context);
        if (!isMembershipStable)
        {
            return [];
        }

        return [ReportCrowding(context) ?? ReportSpreadOrUnknownPlacement(context)];
    }

    private static Condition? ReportCrowding(EtcdPlanningContext context)
    {
        var voterCount = context.Voters.Length;
        if (MemberPlacement.FindCrowdedLocation(context.Voters) is not { } location)
        {
            return null;
        }

        var (kind, name, colocatedVoters) = location;

        return new(
            Type,
            false,
            kind == "node" ? "MajorityOnOneNode" : "MajorityInOneZone",
            $"The cluster loses quorum if {kind} {name} fails, because that {kind} holds {colocatedVoters.Length} of {voterCount} voting "
                + $"members ({context.JoinNames(colocatedVoters)}). Provide capacity in at least three {kind}s, "
                + "and check that nodeSelector and affinity allow them. "
                + "Then follow \"Move a member to another node or zone\" in docs/etcd/scaling-and-storage.md"
        );
    }

    private static Condition ReportSpreadOrUnknownPlacement(EtcdPlanningContext context)
    {
        var unscheduledVoters = context.Voters.Where(voter => voter.Pod?.Node is null).ToArray();
        if (unscheduledVoters.Length > 0)
        {
            return new(
                Type,
                null,
                "NodesUnknown",
                $"Cannot check the placement, because no node runs {context.JoinNames(unscheduledVoters)}"
            );
        }

        var nodesWithoutZone = context.Voters.Where(voter => voter.Pod!.Zone is null).Select(voter => voter.Pod!.Node).Distinct().ToArray();
        return nodesWithoutZone.Length == 0
            ? new(Type, true, "AcrossZones", "The cluster keeps its quorum if any one node or zone fails")
            : new(
                Type,
                null,
                "ZonesUnknown",
                "The cluster keeps its quorum if any one node fails, but the zones of these nodes are unknown: "
                    + $"{string.Join(", ", nodesWithoutZone)}. The nodes need the label {NodeStates.ZoneLabel}, "
                    + "and the operator needs permission to get nodes"
            );
    }
}
