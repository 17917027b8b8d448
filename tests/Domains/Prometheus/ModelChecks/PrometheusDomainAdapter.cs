using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text.Json.Nodes;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.Steps.Comparison;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Specs.Findings;
using GitOpsOperator.TestKit.Manifests;
using GitOpsOperator.TestKit.Servers.ModelChecks;

namespace GitOpsOperator.Domains.Prometheus.Tests.ModelChecks;

/// <summary>Connects the simulation of servers with the Prometheus domain.</summary>
internal sealed class PrometheusDomainAdapter(bool isAgent = false) : ServerDomainAdapter
{
    private const int Targets = 10;

    private const string Monitor = """
        apiVersion: monitoring.coreos.com/v1
        kind: ServiceMonitor
        metadata: {name: api, namespace: monitoring}
        spec: {selector: {}, endpoints: [{port: web}]}
        """;

    /// <summary>The real hashes, cached because rendering the objects would otherwise dominate the run time.</summary>
    private static readonly PrometheusHashes Hashes = new()
    {
        Service = Cache(PrometheusHashes.Rendered.Service),
        StatefulSet = Cache(PrometheusHashes.Rendered.StatefulSet),
        Template = Cache(PrometheusHashes.Rendered.Template),
        DisruptionBudget = Cache(PrometheusHashes.Rendered.DisruptionBudget),
    };

    public override string Manifest =>
        isAgent
            ? """
                apiVersion: monitoring.coreos.com/v1alpha1
                kind: PrometheusAgent
                metadata: {name: main, namespace: monitoring}
                spec: {version: v3.5.3, replicas: 2, serviceMonitorSelector: {}, remoteWrite: [{url: "https://store.example/write"}]}
                """
            : """
                apiVersion: monitoring.coreos.com/v1
                kind: Prometheus
                metadata: {name: main, namespace: monitoring}
                spec: {version: v3.5.3, replicas: 2, retention: 15d, serviceMonitorSelector: {}}
                """;

    public override IEnumerable<FieldPath> Fields { get; } =
    [.. FieldPath.Of(MonitoringFieldTable.Table, isAgent ? "PrometheusAgentSpec" : "PrometheusSpec")];

    public override ServersDesired? Read(JsonObject manifest)
    {
        var text = Encoding.UTF8.GetBytes($"{manifest.ToJsonString()}\n---\n{Monitor}");
        var state = new ManifestReader(MonitoringKind.All).Read([new SourceFile("clusters/main.yaml", "blob", text)]);
        return state.Manifests is [PrometheusManifest document] && !state.Findings.Any(finding => finding.Severity == FindingSeverity.Error)
            ? new PrometheusDesired(document.Key, new OwnerId("default"), "https://git.example", "c0ffee05", document, DriftMode.Correct)
            {
                Nodes = 2,
            }
            : null;
    }

    public override ServersLive CreateEmpty(ServersDesired desired) => PrometheusTestStates.Nothing((PrometheusDesired)desired);

    public override async Task<ServersLive> RenderAsync(ServersDesired desired, ServersLive live) =>
        await ((PrometheusLive)live).SeenByAsync(For(desired, live));

    public override ServerModel CreateModel(ServersDesired desired, ServersLive live) => new PrometheusModel(For(desired, live), Hashes);

    public override Decision<ServerStep> Decide(ServersDesired desired, ServersLive live) =>
        PrometheusPlanner.Decide(For(desired, live), (PrometheusLive)live, Hashes).Decision;

    public override Decision<ServerStep>? DecideInstead(ServerComparison context, ServerStep postponed, Func<ServerStep, bool> mayRun) =>
        PrometheusPlanner.DecideInstead((PrometheusComparison)context, postponed, mayRun);

    public override PlanForecast Plan(ServersDesired desired, ServersLive live) =>
        PrometheusForecast.ComputeForecast(For(desired, live), (PrometheusLive)live, Hashes);

    /// <summary>The observer counts targets only while the versions differ. A server that has just started has scraped no target.</summary>
    public override ReplicaLive Interact(ReplicaLive replica, ImmutableArray<ReplicaLive> all)
    {
        if (replica.GetProcess() is not { } server)
        {
            return replica;
        }

        var areMixed = all.Any(other => other.Server is { } its && its.Version != server.Version);
        var scraped = server.HasSettled ? Targets : 0;
        return replica with { Server = server with { Targets = areMixed && !server.IsAssumed ? new(scraped, scraped) : null } };
    }

    private static PrometheusDesired For(ServersDesired desired, ServersLive live) =>
        ((PrometheusDesired)desired).AdjustTo((PrometheusLive)live);

    private static Func<ServersDesired, T, string> Cache<T>(Func<ServersDesired, T, string> hash)
    {
        var known = new ConditionalWeakTable<PrometheusManifest, ConcurrentDictionary<(FileLayout, PrometheusVersion?, T), string>>();
        return (desired, argument) =>
        {
            var prometheus = (PrometheusDesired)desired;
            return known
                .GetOrCreateValue(prometheus.Manifest)
                .GetOrAdd((desired.Layout, prometheus.RunningVersion, argument), _ => hash(desired, argument));
        };
    }
}
