using GitOpsOperator.Reconcile.Members.Objects;
using static GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Domains.Postgres.Steps.PostgresStep>;

namespace GitOpsOperator.Domains.Postgres.Planning;

/// <summary>Points the client Service at the primary, and the optional Service at the standbys.</summary>
internal static class RoutingRules
{
    public static Act? DecideClientRoute(PlanningContext context)
    {
        var live = context.Live;
        if (!live.HasPrimary || live.Routed == live.Primary!.Index || !context.Replication.HasConfiguredPrimary)
        {
            return null;
        }

        var acknowledgesAlone = live.Primary.Server!.StandbyNames is { Indexes.Count: 0 };
        return acknowledgesAlone || live.Standbys.Any(member => member.Server?.Upstream == live.Topology!.Attachment)
            ? new(new RouteClients(live.Primary.Index))
            : null;
    }

    /// <summary>Readiness removes a standby that stops receiving WAL, so the label changes only with the role.</summary>
    public static Act? DecideReadRoute(PlanningContext context) =>
        context.Choose(
            from member in context.Live.Members
            let mayServe = context.AcceptedSpec.HasReplicaService && member != context.Live.Primary
            where member.Pod is { IsTerminating: false } pod && pod.ServesReads != mayServe && (!mayServe || context.Live.IsHealthy(member))
            select (PostgresStep)new RouteReads(member.Index, context.Live.GetName(member.Index), mayServe)
        );
}
