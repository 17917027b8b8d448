using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Domains.Prometheus.Tests.Planning;

/// <summary>
/// Builds states for planner tests. Each state is created by applying the planner's own steps to an empty cluster, and tests then modify
/// it.
/// </summary>
internal static class PrometheusTestStates
{
    public static readonly PrometheusHashes Hashes = PrometheusHashes.Rendered;

    /// <summary>A monitor that every Prometheus with a <c>serviceMonitorSelector</c> selects.</summary>
    private const string Monitor = """
        apiVersion: monitoring.coreos.com/v1
        kind: ServiceMonitor
        metadata: {name: api, namespace: monitoring}
        spec: {selector: {}, endpoints: [{port: web}]}

        """;

    public static PrometheusDesired Desired(string spec = "", params string[] approvals)
    {
        var annotations =
            approvals.Length == 0 ? "" : $"\n  annotations: {{gitops-operator.dev/approve: \"{string.Join(", ", approvals)}\"}}";
        var text = $"""
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata:
              name: main
              namespace: monitoring{annotations.Replace("\n  ", "\n              ", StringComparison.Ordinal)}
            spec:
              version: v3.5.3
              replicas: 2
              retention: 15d
              storage: {"{volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}"}
            """.Replace("            ", "", StringComparison.Ordinal);
        foreach (var line in spec.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
        {
            var field = line.Split(':')[0];
            text =
                string.Join('\n', text.Split('\n').Where(entry => !entry.StartsWith($"  {field}:", StringComparison.Ordinal)))
                + $"\n  {line}";
        }

        return Of(("clusters/main.yaml", text + "\n---\n" + Monitor));
    }

    /// <summary>
    /// Returns a PrometheusAgent that has two replicas by default and selects the ServiceMonitor. In DaemonSet mode, the agent selects no
    /// monitor.
    /// </summary>
    public static PrometheusDesired Agents(string spec)
    {
        var onEachNode = spec.Contains("DaemonSet", StringComparison.Ordinal);
        string[] fields =
        [
            onEachNode ? "podMonitorSelector: {}" : "serviceMonitorSelector: {}",
            .. onEachNode || spec.Contains("replicas", StringComparison.Ordinal) ? Array.Empty<string>() : ["replicas: 2"],
            .. spec.Split('\n'),
        ];
        var text = $$"""
            apiVersion: monitoring.coreos.com/v1alpha1
            kind: PrometheusAgent
            metadata: {name: edge, namespace: monitoring}
            spec:
              serviceAccountName: prometheus
              remoteWrite: [{url: "https://store.example/api/v1/write"}]

            """;
        return Of(("clusters/edge.yaml", text + string.Concat(fields.Select(field => $"  {field}\n")) + "---\n" + Monitor));
    }

    /// <summary>Returns the single Prometheus that the files define.</summary>
    public static PrometheusDesired Of(params (string Path, string Text)[] files)
    {
        var state = new ManifestReader(MonitoringKind.All).Read([
            .. files.Select(file => new SourceFile(file.Path, "blob", Encoding.UTF8.GetBytes(file.Text))),
        ]);
        Assert.DoesNotContain(state.Findings, finding => finding.Severity == FindingSeverity.Error);
        var document = Assert.IsType<PrometheusManifest>(Assert.Single(state.Manifests));
        return new(document.Key, new OwnerId("default"), "https://git.example/clusters.git", "c0ffee05", document, DriftMode.Correct);
    }

    public static PrometheusLive Nothing(PrometheusDesired desired) =>
        new() { Cluster = desired.Cluster, RuleDigests = [null, null, null] };

    /// <summary>Returns the same live state with the files rendered for the given desired state.</summary>
    public static async Task<PrometheusLive> SeenByAsync(this PrometheusLive live, PrometheusDesired desired)
    {
        using var promtool = new PromtoolCheck("/there/is/none");
        var shards = Math.Max(desired.Shards, live.Shards.Select(shard => shard.Index + 1).DefaultIfEmpty(0).Max());
        return live with
        {
            Rendered = await new PrometheusAssembly(promtool, null).RenderAsync(
                desired.Manifest,
                shards,
                live,
                TestContext.Current.CancellationToken
            ),
        };
    }

    public static async Task<PrometheusLive> RunningAsync(PrometheusDesired desired)
    {
        var (end, _) = Walk(desired, await Nothing(desired).SeenByAsync(desired));
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(desired, end));
        return end;
    }

    /// <summary>Applies the planner's steps until the planner converges or cannot make progress.</summary>
    public static (PrometheusLive End, ImmutableArray<ServerStep> Steps) Walk(
        PrometheusDesired desired,
        PrometheusLive live,
        int maxSteps = 200,
        PrometheusHashes? hashes = null
    )
    {
        hashes ??= Hashes;
        var model = new PrometheusModel(desired, hashes);
        var steps = ImmutableArray.CreateBuilder<ServerStep>();
        for (var turn = 0; turn < maxSteps; turn++)
        {
            switch (PrometheusPlanner.Decide(desired, live, hashes).Decision)
            {
                case Decision<ServerStep>.Act act:
                    steps.Add(act.Step);
                    live = model.Apply(live, act.Step);
                    break;
                case Decision<ServerStep>.Progress when model.Advance(live) is var later && !ReferenceEquals(later, live):
                    live = later;
                    break;
                default:
                    return (live, steps.ToImmutable());
            }
        }

        Assert.Fail($"no end after {maxSteps} turns; the last steps were {string.Join("; ", steps.TakeLast(5))}");
        throw new InvalidOperationException();
    }

    public static PrometheusLive With(this PrometheusLive live, int shard, int ordinal, Func<ReplicaLive, ReplicaLive> change) =>
        live with
        {
            Shards =
            [
                .. live.Shards.Select(entry =>
                    entry.Index != shard
                        ? entry
                        : entry with
                        {
                            Replicas = [.. entry.Replicas.Select(replica => replica.Ordinal == ordinal ? change(replica) : replica)],
                        }
                ),
            ],
        };

    public static ReplicaLive AsUnresponsive(this ReplicaLive replica) => replica with { Ready = false, Server = null };

    /// <summary>Returns the state that an operator leaves behind if it mounts no spare Secrets for jobs.</summary>
    public static PrometheusLive WithoutJobMounts(this PrometheusLive live, bool hasVolumes = true) =>
        ServerModel.WithShard(live, 0, shard =>
            shard with
            {
                Set = shard.Set! with { Layout = PrometheusLayout.Smallest, TemplateHash = "older" },
                Replicas = [.. shard.Replicas.Select(replica => replica with { TemplateHash = "older", DataInPod = !hasVolumes })],
            }
        );
}
