using static GitOpsOperator.EndToEnd.Tests.Prometheus.AgentRunHelpers;
using static GitOpsOperator.EndToEnd.Tests.Prometheus.PrometheusManifests;

namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

/// <summary>Tests agents that remote-write their samples to a Prometheus. Both are declared in Git.</summary>
public sealed class PrometheusAgentTests
{
    /// <summary>Prometheus rejects any configuration that contains this monitor's regular expression.</summary>
    private const string BadMonitor = """
        apiVersion: monitoring.coreos.com/v1
        kind: ServiceMonitor
        metadata:
          name: bad
        spec:
          selector: {}
          endpoints:
          - port: web
            relabelings:
            - {sourceLabels: [job], targetLabel: a, regex: "(?!b)"}
        """;

    [Fact]
    public async Task Agent_loads_a_new_monitor_without_a_restart_and_remote_writes_its_samples()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await PrometheusRun.StartAsync(cancellationToken);
        await run.CommitAsync("main.yaml", Store, cancellationToken);
        await run.CommitAsync("edge.yaml", Agent(), cancellationToken);
        await ConvergedAsync(run, 1, cancellationToken);
        var uid = await UidAsync(run, cancellationToken);

        await run.CommitAsync("itself.yaml", OwnMonitor, cancellationToken);
        await run.UntilAsync("samples of the agent at the Prometheus", token => HasSentAsync(run, token), cancellationToken);
        await ConvergedAsync(run, 1, cancellationToken);
        Assert.Equal(uid, await UidAsync(run, cancellationToken));
        await run.AgreesWithTheModelAsync(cancellationToken);
    }

    [Fact]
    public async Task Agents_handle_rolling_restarts_shard_removal_and_configuration_drift()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await PrometheusRun.StartAsync(cancellationToken);
        await run.CommitAsync("main.yaml", Store, cancellationToken);
        await run.CommitAsync("itself.yaml", OwnMonitor, cancellationToken);
        await run.CommitAsync("bad.yaml", BadMonitor, cancellationToken);
        await run.CommitAsync("edge.yaml", Agent("  replicas: 2\n  shards: 2", Binaries.Prometheus(Binaries.Newer)), cancellationToken);
        var status = await ConvergedAsync(run, 4, cancellationToken);
        Assert.Contains("ServiceMonitor default/bad is skipped", status, StringComparison.Ordinal);

        await run.CommitAsync("edge.yaml", Agent("  replicas: 2"), cancellationToken);
        await run.UntilFileAsync(
            Status,
            $"two agents of {Newest}",
            text => text.Contains("phase: Converged", StringComparison.Ordinal) && text.Split($"version: {Newest}").Length == 3,
            cancellationToken
        );
        Assert.Equal(
            "prom-agent-edge-0 prom-agent-edge-1",
            await run.KubectlAsync(
                ["get", "pods", "-l", "operator.prometheus.io/name=edge", "-o", "jsonpath={.items[*].metadata.name}"],
                cancellationToken
            )
        );
        Assert.Contains(run.Heard, line =>
            line.Contains(
                "waiting for the other replicas in prom-agent-edge to start serving before restarting prom-agent-edge-0",
                StringComparison.Ordinal
            )
        );
        await run.AgreesWithTheModelAsync(cancellationToken);

        await run.KubectlAsync(
            ["patch", "secret", "prom-agent-edge", "--type=merge", "--patch", """{"stringData":{"prometheus.yaml":"# edited"}}"""],
            cancellationToken
        );
        await run.UntilAsync(
            "the configuration as git says",
            async token =>
                (await run.QueryAsync("prom-agent-edge-0", "/api/v1/status/config", token))
                    .GetProperty("yaml")
                    .GetString()!
                    .Contains("gitops-operator-generation-", StringComparison.Ordinal),
            cancellationToken
        );
        await ConvergedAsync(run, 2, cancellationToken);
        await run.UntilAsync("samples of the agents", token => HasSentAsync(run, token), cancellationToken);
    }

    [Fact]
    public async Task DaemonSet_agents_scrape_only_their_own_node_and_are_removed_on_a_mode_change()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await PrometheusRun.StartOnRealServerAsync(cancellationToken);
        await run.CommitAsync("main.yaml", Store, cancellationToken);
        await run.CommitAsync("agents.yaml", AgentMonitor, cancellationToken);
        await run.CommitAsync("edge.yaml", OnEachNode(), cancellationToken);
        await ConvergedAsync(run, 3, cancellationToken);

        // The monitor selects all three agents, but each agent must scrape only the pod on its own node.
        var pods = await PodsAsync();
        Assert.Equal(3, pods.Select(pod => pod.Node).Distinct().Count());
        foreach (var (pod, _, address) in pods)
        {
            await run.UntilAsync(
                $"{pod} scraped by itself",
                async token => (await run.UpAsync(pod, "podMonitor/default/agents/0", token)) is [var url] && url.Contains(address),
                cancellationToken
            );
        }

        await run.CommitAsync("edge.yaml", OnEachNode("  externalLabels: {site: north}"), cancellationToken);
        await run.UntilAsync(
            "samples with a label that was loaded",
            token => HasSentAsync(run, token, "site%3D%22north%22"),
            cancellationToken
        );
        await ConvergedAsync(run, 3, cancellationToken);
        Assert.Equal(pods, await PodsAsync());

        await run.CommitAsync("edge.yaml", OnEachNode("  externalLabels: {site: north}\n  logLevel: warn"), cancellationToken);
        await run.UntilAsync("all pods replaced", async _ => !(await PodsAsync()).Intersect(pods).Any(), cancellationToken);
        await ConvergedAsync(run, 3, cancellationToken);
        await run.KubectlAsync(["label", "daemonset", "prom-agent-edge", "app.kubernetes.io/instance-"], cancellationToken);
        await run.UntilAsync(
            "the label as it was",
            async token =>
                await run.KubectlAsync(
                    ["get", "daemonset", "prom-agent-edge", "-o", @"jsonpath={.metadata.labels.app\.kubernetes\.io/instance}"],
                    token
                ) == "edge",
            cancellationToken
        );

        await run.CommitAsync("edge.yaml", Agent(), cancellationToken);
        await ConvergedAsync(run, 1, cancellationToken);
        Assert.Equal("", await run.KubectlAsync(["get", "daemonsets", "-o", "name"], cancellationToken));
        Assert.Equal("prom-agent-edge-0", Assert.Single(await PodsAsync()).Name);

        await run.CommitAsync("edge.yaml", OnEachNode(), cancellationToken);
        await ConvergedAsync(run, 3, cancellationToken);
        Assert.DoesNotContain(
            "prom-agent",
            await run.KubectlAsync(["get", "statefulsets", "-o", "name"], cancellationToken),
            StringComparison.Ordinal
        );

        var removedNode = (await PodsAsync())[0].Node;
        await run.FaultAsync("node-down", removedNode, cancellationToken);
        await run.CommitAsync("edge.yaml", OnEachNode("  externalLabels: {site: south}"), cancellationToken);
        var status = await run.UntilFileAsync(
            Status,
            "the others at work as git says",
            text => text.Contains("phase: Converged", StringComparison.Ordinal) && text.Contains("2/3 ready", StringComparison.Ordinal),
            cancellationToken
        );
        Assert.Contains("node does not respond", status, StringComparison.Ordinal);
        await run.FaultAsync("node-up", removedNode, cancellationToken);
        await ConvergedAsync(run, 3, cancellationToken);

        async Task<(string Name, string Node, string Address)[]> PodsAsync() =>
            [
                .. (
                    await run.KubectlAsync(
                        [
                            "get",
                            "pods",
                            "-l",
                            "operator.prometheus.io/name=edge",
                            "-o",
                            "jsonpath={range .items[*]}{.metadata.name} {.spec.nodeName} {.status.podIP}{\"\\n\"}{end}",
                        ],
                        cancellationToken
                    )
                )
                    .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                    .Select(line => line.Split(' '))
                    .Select(parts => (parts[0], parts[1], parts[2])),
            ];
    }

    private static Task<string> UidAsync(PrometheusRun run, CancellationToken cancellationToken) =>
        run.KubectlAsync(["get", "pod", "prom-agent-edge-0", "-o", "jsonpath={.metadata.uid}"], cancellationToken);
}
