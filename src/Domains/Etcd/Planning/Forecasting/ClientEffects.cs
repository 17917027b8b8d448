using GitOpsOperator.Domains.Etcd.Planning.Security;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Etcd.Planning.Forecasting;

/// <summary>
/// Determines how a manifest change affects clients. A step contains only the new settings, so the previous manifest is needed to find the
/// clients that lose access.
/// </summary>
internal static class ClientEffects
{
    /// <summary>
    /// Annotates each step with the clients that lose access because of that step. Such a step is never classified as safe.
    /// </summary>
    /// <param name="actions">The executable step for each planned step, in the same order.</param>
    public static ImmutableArray<PlannedStep> AnnotateSteps(
        ImmutableArray<PlannedStep> steps,
        ImmutableArray<EtcdStep> actions,
        EtcdLive start,
        EtcdSpec desiredSpec
    )
    {
        if (start.Record?.Accepted?.Spec is not { } previousSpec)
        {
            return steps;
        }

        previousSpec = previousSpec with { Clients = ExposureRules.GetProtections(previousSpec, start).Clients };
        desiredSpec = desiredSpec with { Clients = ExposureRules.GetProtections(desiredSpec, start).Clients };
        var annotatedSteps = steps.Zip(actions, (step, action) => AnnotateStep(step, action, previousSpec, desiredSpec)).ToArray();
        if (annotatedSteps.Length > 0 && DescribeRefusedConnections(previousSpec.Tls, desiredSpec.Tls) is { Length: > 0 } impact)
        {
            // Members are updated one at a time, so the affected clients can still reach some members until the last step.
            var lastMajorIndex = Array.FindLastIndex(annotatedSteps, step => !step.Minor);
            var lastIndex = lastMajorIndex >= 0 ? lastMajorIndex : annotatedSteps.Length - 1;
            annotatedSteps[lastIndex] = MarkDisruptive(annotatedSteps[lastIndex], impact);
        }

        return [.. annotatedSteps];
    }

    private static PlannedStep AnnotateStep(PlannedStep step, EtcdStep action, EtcdSpec previousSpec, EtcdSpec desiredSpec)
    {
        if (action is EtcdStep.ApplyNetworkPolicy && previousSpec.Clients != desiredSpec.Clients)
        {
            return AnnotatePolicyStep(step, previousSpec.Clients, desiredSpec.Clients);
        }

        if (action is EtcdStep.ApplyShared { ClientServiceType: not null })
        {
            var previousService = previousSpec.ClientService ?? ClientServiceSettings.Default;
            var desiredService = desiredSpec.ClientService ?? ClientServiceSettings.Default;
            return AnnotateServiceStep(step, previousService, desiredService);
        }

        var changesPermissions =
            action
            is EtcdStep.ApplyRole
                or EtcdStep.ApplyUser
                or EtcdStep.RemoveUser
                or EtcdStep.RemoveRole
                or EtcdStep.SwitchAuthentication { IsEnabled: true };
        return changesPermissions && step.ClientImpact.Length > 0 ? step with { Risk = RiskClass.Outage } : step;
    }

    private static PlannedStep AnnotatePolicyStep(PlannedStep step, string? previousPeers, string? desiredPeers)
    {
        var refusedClients = AllowedClients.ListRefusedClients(previousPeers, desiredPeers);
        return refusedClients.IsEmpty
            ? step with
            {
                ClientImpact = "none: all existing clients can still connect",
                ImpactLevel = ImpactLevel.None,
            }
            : MarkDisruptive(
                step with
                {
                    ImpactLevel = ImpactLevel.None,
                },
                $"these clients lose access: {string.Join("; ", refusedClients)}"
            );
    }

    private static PlannedStep AnnotateServiceStep(PlannedStep step, ClientServiceSettings previous, ClientServiceSettings desired)
    {
        if (desired.DescribeLostAccess(previous) is { } lostAccess)
        {
            return MarkDisruptive(step, lostAccess);
        }

        var gainsNodePorts = !previous.HasNodePorts && desired.HasNodePorts;
        return gainsNodePorts ? step with { ClientImpact = "none: clients outside Kubernetes can now also connect" } : step;
    }

    /// <summary>Describes the connections that the members reject with the new TLS mode.</summary>
    private static string DescribeRefusedConnections(EtcdTls? previous, EtcdTls? desired)
    {
        var previousMode = previous?.Clients ?? TlsMode.Disabled;
        var desiredMode = desired?.Clients ?? TlsMode.Disabled;
        if (previousMode != TlsMode.Required && desiredMode == TlsMode.Required)
        {
            return "after this step, clients must use TLS and present a certificate";
        }

        var disablesTls = previousMode != TlsMode.Disabled && desiredMode == TlsMode.Disabled;
        return disablesTls ? "after this step, clients can no longer connect with TLS" : "";
    }

    /// <summary>The operator issues certificates before it restarts any member, so this outage belongs to no listed step.</summary>
    public static IEnumerable<PlanEffect> ListFailedVerifications(EtcdTls? previous, EtcdTls? desired)
    {
        if (previous is not { Clients: not TlsMode.Disabled } || desired is not { Clients: not TlsMode.Disabled })
        {
            return [];
        }

        var previousNames = previous.SubjectAltNames?.Split(',') ?? [];
        var lostNames = previousNames.Where(name => !LeafRequest.CoversName(desired.SubjectAltNames ?? "", name)).ToList();
        if (previous.ClusterDomain != desired.ClusterDomain)
        {
            lostNames.Add($"names that end in {previous.ClusterDomain}");
        }

        var text =
            $"certificate verification fails for clients that connect to {string.Join(", ", lostNames)}, from the start of the change";
        return lostNames.Count > 0 ? [PlanEffect.Outage(text)] : [];
    }

    private static PlannedStep MarkDisruptive(PlannedStep step, string impact) =>
        step with
        {
            ClientImpact = step.ImpactLevel == ImpactLevel.Disruptive ? $"{step.ClientImpact}; {impact}" : impact,
            ImpactLevel = ImpactLevel.Disruptive,
            Risk = step.Risk == RiskClass.Data ? RiskClass.Data : RiskClass.Outage,
        };
}
