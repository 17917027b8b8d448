using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.Steps.Comparison;
using GitOpsOperator.TestKit.Manifests;

namespace GitOpsOperator.Domains.Alertmanager.Tests.ModelChecks;

/// <summary>Connects the simulation of servers with the Alertmanager domain.</summary>
internal sealed class AlertmanagerDomainAdapter : ServerDomainAdapter
{
    public override string Manifest =>
        """
            apiVersion: monitoring.coreos.com/v1
            kind: Alertmanager
            metadata: {name: main, namespace: monitoring}
            spec: {version: v0.32.0, replicas: 2}
            """;

    public override IEnumerable<FieldPath> Fields { get; } = [.. FieldPath.Of(AlertmanagerFieldTable.Table, "AlertmanagerSpec")];

    public override ServersDesired? Read(JsonObject manifest)
    {
        var state = AlertmanagerTestStates.Read(manifest.ToJsonString());
        return
            state.Manifests is [AlertmanagerManifest document] && !state.Findings.Any(finding => finding.Severity == FindingSeverity.Error)
            ? new AlertmanagerDesired(document.Key, new OwnerId("default"), "https://git.example", "c0ffee05", document, DriftMode.Correct)
            : null;
    }

    public override ServersLive CreateEmpty(ServersDesired desired) => new AlertmanagerLive { Cluster = desired.Cluster };

    public override async Task<ServersLive> RenderAsync(ServersDesired desired, ServersLive live) =>
        await ((AlertmanagerLive)live).SeenByAsync(For(desired, live));

    public override ServerModel CreateModel(ServersDesired desired, ServersLive live) =>
        new AlertmanagerModel(For(desired, live), AlertmanagerHashes.Rendered);

    public override Decision<ServerStep> Decide(ServersDesired desired, ServersLive live) =>
        AlertmanagerPlanner.Decide(For(desired, live), (AlertmanagerLive)live).Decision;

    public override Decision<ServerStep>? DecideInstead(ServerComparison context, ServerStep postponed, Func<ServerStep, bool> mayRun) =>
        AlertmanagerPlanner.DecideInstead((AlertmanagerComparison)context, postponed, mayRun);

    public override PlanForecast Plan(ServersDesired desired, ServersLive live) =>
        AlertmanagerForecast.ForecastPlan(For(desired, live), (AlertmanagerLive)live);

    /// <summary>A server gossips with the running replicas that have the same cluster label and TLS settings.</summary>
    public override ReplicaLive Interact(ReplicaLive replica, ImmutableArray<ReplicaLive> all)
    {
        var peers = all.Where(other => other.Server is not null && other.GetGossipGroup() == replica.GetGossipGroup())
            .Select(other => other.PodIp!);
        return replica.GetProcess() is { } server ? replica with { Server = server with { Peers = [.. peers] } } : replica;
    }

    private static AlertmanagerDesired For(ServersDesired desired, ServersLive live) =>
        ((AlertmanagerDesired)desired).WithLiveState((AlertmanagerLive)live);
}
