using System.Globalization;
using GitOpsOperator.TestKit.Manifests;
using static GitOpsOperator.EndToEnd.Tests.Prometheus.AgentRunHelpers;
using static GitOpsOperator.EndToEnd.Tests.Prometheus.PrometheusManifests;

namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

/// <summary>Migrates a PrometheusAgent from prometheus-operator and back, following docs/monitoring/migration.md.</summary>
public sealed class PrometheusAgentTakeoverTests
{
    private const string Selector = "operator.prometheus.io/name=edge";
    private const string Claims = "jsonpath={range .items[*]}{.metadata.uid} {end}";
    private const string Storage = "  replicas: 2\n  storage: {volumeClaimTemplate: {spec: {resources: {requests: {storage: 1Gi}}}}}";

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 3)]
    public async Task Agent_takeover_and_handback_roll_one_pod_at_a_time_and_lose_no_samples(bool onEachNode, int count)
    {
        var upstream = new UpstreamAgent(onEachNode);
        var kind = onEachNode ? "daemonset" : "statefulset";
        await using var run = await PrometheusRun.StartAsync(Token);
        await MakeAsync(run, upstream, count);
        var since = TimeProvider.System.GetUtcNow();
        var claims = await run.KubectlAsync(["get", "pvc", "-o", Claims], Token);
        var pods = await PodsAsync(run);

        // The operator must not change the agents while prometheus-operator manages them.
        await run.CommitAsync("itself.yaml", onEachNode ? AgentMonitor : OwnMonitor, Token);
        await run.CommitAsync("edge.yaml", onEachNode ? OnEachNode() : Agent(Storage), Token);
        Assert.Contains("kubectl -n default patch prometheusagent edge", await BlockedAsync(run), StringComparison.Ordinal);
        var account = await run.Outside.PlanAccountAsync(Token, "rbac.yaml", "secrets.yaml");
        var plan = await run.Outside.RunOnRepositoryAsync(account, ["explain", "prometheusagent/edge"], Token);
        Assert.Contains(
            $"take over prom-agent-edge's pods{(onEachNode ? "" : " and volumes")} from",
            plan.Output,
            StringComparison.Ordinal
        );
        Assert.Contains($"{count} replicas to restart", plan.Output, StringComparison.Ordinal);
        Assert.Equal(pods, await PodsAsync(run));

        using (var over = CancellationTokenSource.CreateLinkedTokenSource(Token))
        {
            var serving = ServingReplicas.LeastAsync(run, Selector, over.Token);
            await run.ApplyAsync(upstream.Custom(paused: true), Token);
            await ConvergedAsync(run, count, Token);
            await over.CancelAsync();
            Assert.Equal(count - 1, await serving);
        }

        // After the takeover, the PrometheusAgent object can be deleted safely.
        await run.KubectlAsync(["delete", "prometheusagent", "edge"], Token);
        await run.UntilAsync(
            "a Service of ours",
            async token =>
                (
                    await run.KubectlAsync(["get", "service", "prometheus-agent-operated", "--ignore-not-found", "-o", "yaml"], token)
                ).Contains("gitops-operator.dev/owner", StringComparison.Ordinal),
            Token
        );
        await ConvergedAsync(run, count, Token);
        Assert.Equal(count, (await PodsAsync(run)).Split("operator.prometheus.io/name").Length - 1);
        await HasAllSinceAsync(run, since);

        // Roll back as described in docs/monitoring/migration.md. ApplyAsync simulates the response of prometheus-operator to an unpaused
        // object.
        await run.CommitAsync("edge.yaml", null, Token);
        await run.UntilFileAsync(Status, "no document", status => status.Contains("phase: Orphaned", StringComparison.Ordinal), Token);
        using (var over = CancellationTokenSource.CreateLinkedTokenSource(Token))
        {
            var serving = ServingReplicas.LeastAsync(run, Selector, over.Token);
            await run.KubectlAsync(["delete", kind, "prom-agent-edge", "--cascade=orphan"], Token);
            await ApplyAsync(run, upstream);
            await run.UntilAsync(
                "agents of prometheus-operator alone",
                async token =>
                    (await run.KubectlAsync(["get", "pods", "-l", Selector, "-o", "jsonpath={.items[*].spec.containers[*].name}"], token))
                        .Split("config-reloader")
                        .Length
                        == count + 1
                    && await ServingReplicas.CountAsync(run, Selector, token) == count,
                Token
            );
            await over.CancelAsync();
            Assert.InRange(await serving, count - 1, count);
        }

        Assert.Equal(claims, await run.KubectlAsync(["get", "pvc", "-o", Claims], Token));
        await HasAllSinceAsync(run, since);

        // Adding the manifest to Git again must not make the two operators compete for the pods.
        pods = await PodsAsync(run);
        await run.CommitAsync("edge.yaml", onEachNode ? OnEachNode() : Agent(Storage), Token);
        await BlockedAsync(run);
        Assert.Equal(pods, await PodsAsync(run));
    }

    /// <summary>
    /// The old configuration Secret remains without an owner, and it has the name that the operator needs for its own Secret.
    /// </summary>
    [Fact]
    public async Task Agents_are_recreated_on_orphaned_upstream_volumes()
    {
        await using var run = await PrometheusRun.StartAsync(Token);
        await MakeAsync(run, new UpstreamAgent(onEachNode: false), 2);
        var claims = await run.KubectlAsync(["get", "pvc", "-o", Claims], Token);
        await run.KubectlAsync(["delete", "prometheusagent", "edge", "--cascade=orphan"], Token);
        await run.KubectlAsync(["delete", "statefulset", "prom-agent-edge"], Token);
        await run.UntilAsync("no pod", async _ => await PodsAsync(run) == "", Token);

        await run.CommitAsync("edge.yaml", Agent(Storage), Token);
        await ConvergedAsync(run, 2, Token);

        Assert.Equal(claims, await run.KubectlAsync(["get", "pvc", "-o", Claims], Token));
    }

    /// <summary>Starts agents as prometheus-operator would, and a Prometheus from Git that stores their samples.</summary>
    private static async Task MakeAsync(PrometheusRun run, UpstreamAgent upstream, int count)
    {
        await run.CommitAsync("main.yaml", Store, Token);
        await run.ApplyAsync(MonitoringCrds.Of("PrometheusAgent", version: "v1alpha1"), Token);
        await ApplyAsync(run, upstream);
        await run.ConvergedAsync(1, Token);
        await run.UntilAsync(
            "every agent",
            async token => await ServingReplicas.CountAsync(run, Selector, token) == count && await HasSentAsync(run, token),
            Token
        );
    }

    /// <summary>Creates or updates the objects that prometheus-operator would create.</summary>
    private static async Task ApplyAsync(PrometheusRun run, UpstreamAgent upstream)
    {
        await run.ApplyAsync(upstream.Custom(paused: false), Token);
        var uid = await run.KubectlAsync(["get", "prometheusagent", "edge", "-o", "jsonpath={.metadata.uid}"], Token);
        await run.ApplyAsync(upstream.Files(uid), Token);
        await run.ApplyAsync(upstream.Set(uid, Newest), Token);
    }

    private static Task<string> BlockedAsync(PrometheusRun run) =>
        run.UntilFileAsync(
            Status,
            "the other operator",
            status => status.Contains("other-operator-active", StringComparison.Ordinal),
            Token
        );

    private static Task<string> PodsAsync(PrometheusRun run) =>
        run.KubectlAsync(
            ["get", "pods", "-l", Selector, "-o", "jsonpath={range .items[*]}{.metadata.uid} {.metadata.labels} {end}"],
            Token
        );

    /// <summary>
    /// Waits until Prometheus has the agents' samples for the whole period since <paramref name="since"/>, with no gap over ten seconds.
    /// </summary>
    private static async Task HasAllSinceAsync(PrometheusRun run, DateTimeOffset since)
    {
        var start = since.ToUnixTimeSeconds();
        var end = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds();
        var query = Uri.EscapeDataString("count(last_over_time(up{prometheus=\"default/edge\"}[10s]))");
        await run.UntilAsync(
            "samples of every moment",
            async token =>
                (
                    await run.QueryAsync(
                        "prometheus-main-0",
                        string.Create(CultureInfo.InvariantCulture, $"/api/v1/query_range?query={query}&start={start}&end={end}&step=1"),
                        token
                    )
                )
                    .GetProperty("result")
                    .EnumerateArray()
                    .Sum(series => series.GetProperty("values").GetArrayLength())
                == end - start + 1,
            Token
        );
    }
}
