using GitOpsOperator.Reconcile.Members.Objects;
using static GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Domains.Valkey.Steps.ValkeyStep>;

namespace GitOpsOperator.Domains.Valkey.Planning;

/// <summary>
/// Chooses the pods that the Service for the replicas selects. The readiness probe excludes such a pod within seconds if it loads data or
/// loses its primary, even without the operator.
/// </summary>
internal static class ReadRules
{
    public static Decision<ValkeyStep>? Decide(PlanningContext context)
    {
        var live = context.Live;
        if (live.Members.FirstOrDefault(member => member.Pod is { ServesReads: true } && MustExclude(live, member)) is { } unfitMember)
        {
            return new Act(new RouteReads(unfitMember.Index, context.GetName(unfitMember), IsIncluded: false));
        }

        var replica = live.Replicas.FirstOrDefault(member =>
            member is { Pod.ServesReads: false, Server.HasStrandedClients: false } && live.IsHealthy(member) && !MustExclude(live, member)
        );
        if (replica is null || !FailoverRules.HasUndisputedPrimary(context))
        {
            return null;
        }

        // Until every node has seen the change of the client Service, writers can reconnect to the previous primary. The operator
        // disconnects all clients from a replica only while it serves no reads.
        return live.IsSettled
            ? new Act(new RouteReads(replica.Index, context.GetName(replica), IsIncluded: true))
            : new Progress(WaitKind.Stability, "the cluster to stabilize");
    }

    /// <summary>Readiness closes no connection, so the readers of a replica that stays behind would keep getting outdated values.</summary>
    private static bool MustExclude(ValkeyLive live, MemberLive member)
    {
        var mayReceiveWrites = member.Index == live.Primary.Index || member.Index == live.Routed || member.Index == live.AdditionalRouted;
        var staysBehind = live is { HasPrimary: true, IsSettled: true } && !live.IsSynchronized(member);
        return live.Names.ReplicaService is null || mayReceiveWrites || member.Server is { IsPrimary: true } || staysBehind;
    }
}
