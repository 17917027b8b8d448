using System.Globalization;
using GitOpsOperator.TestKit.Manifests;
using static GitOpsOperator.EndToEnd.Tests.Prometheus.PrometheusManifests;

namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

/// <summary>Migrates a Prometheus from prometheus-operator and back, following docs/monitoring/migration.md.</summary>
public sealed class PrometheusTakeoverTests
{
    private const string Selector = "prometheus=main";
    private const string Claims = "jsonpath={range .items[*]}{.metadata.uid} {end}";

    [Fact]
    public async Task Takeover_keeps_history_while_at_least_one_replica_serves()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await PrometheusRun.StartAsync(cancellationToken);
        var version = Binaries.Prometheus(Binaries.Newest);
        await MakeAsync(run, version, cancellationToken);
        await run.UntilAsync("history", token => HasAsync(run, "test:upstream", TimeProvider.System.GetUtcNow(), token), cancellationToken);
        var then = TimeProvider.System.GetUtcNow();
        var claims = await run.KubectlAsync(["get", "pvc", "-o", Claims], cancellationToken);
        var pods = await PodsAsync(run, cancellationToken);

        // The operator must not change the pods while prometheus-operator manages them.
        await run.CommitAsync("main.yaml", WritePrometheus(version, replicas: 2), cancellationToken);
        var blocked = await run.UntilStatusAsync(
            "the other operator",
            status => status.Contains("other-operator-active", StringComparison.Ordinal),
            cancellationToken
        );
        Assert.Contains("kubectl -n default patch prometheus main", blocked, StringComparison.Ordinal);
        var plan = await run.ExplainAsync("prometheus/main", cancellationToken);
        Assert.Contains("job removed: \"serviceMonitor/default/itself/0\"", plan, StringComparison.Ordinal);
        Assert.Contains("rule group removed: \"upstream\" in default-upstream", plan, StringComparison.Ordinal);
        Assert.Contains("needs-approval", plan, StringComparison.Ordinal);

        // With the monitor and the rule in Git, the takeover loses nothing and needs no approval.
        await CommitSelectedAsync(run, cancellationToken);
        await run.UntilAsync(
            "a plan without an approval",
            async token => !(plan = await run.ExplainAsync("prometheus/main", token)).Contains("needs-approval", StringComparison.Ordinal),
            cancellationToken
        );
        Assert.Contains("take over prometheus-main's pods and volumes", plan, StringComparison.Ordinal);
        Assert.Contains("2 replicas to restart", plan, StringComparison.Ordinal);
        Assert.Equal(pods, await PodsAsync(run, cancellationToken));

        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var serving = ServingReplicas.LeastAsync(run, Selector, over.Token);
        await run.ApplyAsync(UpstreamPrometheus.Custom(paused: true), cancellationToken);
        await run.ConvergedAsync(2, cancellationToken);
        await over.CancelAsync();
        Assert.Equal(1, await serving);

        await run.AgreesWithTheModelAsync(cancellationToken);

        // After the takeover, the Prometheus object can be deleted safely.
        await run.KubectlAsync(["delete", "prometheus", "main"], cancellationToken);
        await run.UntilAsync(
            "a Service of ours",
            async token =>
                (await run.KubectlAsync(["get", "service", "prometheus-operated", "--ignore-not-found", "-o", "yaml"], token)).Contains(
                    "gitops-operator.dev/owner",
                    StringComparison.Ordinal
                ),
            cancellationToken
        );
        await run.ConvergedAsync(2, cancellationToken);
        Assert.Equal(claims, await run.KubectlAsync(["get", "pvc", "-o", Claims], cancellationToken));
        Assert.True(await HasAsync(run, "test:upstream", then, cancellationToken), "the history from before is gone");
        await run.UntilAsync(
            "its targets",
            async token => (await run.UpAsync("prometheus-main-0", "serviceMonitor/default/itself/0", token)).Count == 2,
            cancellationToken
        );
    }

    /// <summary>
    /// Simulates a user who deletes the Prometheus object and its StatefulSet before the migration. The volumes and configuration objects
    /// remain without an owner.
    /// </summary>
    [Fact]
    public async Task Prometheus_is_recreated_on_orphaned_volumes_with_its_history()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await PrometheusRun.StartAsync(cancellationToken);
        var version = Binaries.Prometheus(Binaries.Newest);
        await MakeAsync(run, version, cancellationToken);
        await run.UntilAsync("history", token => HasAsync(run, "test:upstream", TimeProvider.System.GetUtcNow(), token), cancellationToken);
        var then = TimeProvider.System.GetUtcNow();
        await run.KubectlAsync(["delete", "prometheus", "main", "--cascade=orphan"], cancellationToken);
        await run.KubectlAsync(["delete", "statefulset", "prometheus-main"], cancellationToken);
        await run.UntilAsync("no pod", async token => await PodsAsync(run, token) == "", cancellationToken);

        await run.CommitAsync("main.yaml", WritePrometheus(version, replicas: 2), cancellationToken);
        await run.ConvergedAsync(2, cancellationToken);

        Assert.True(await HasAsync(run, "test:upstream", then, cancellationToken), "the history from before is gone");
    }

    [Fact]
    public async Task Handback_to_prometheus_operator_keeps_volumes_and_new_samples()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        await using var run = await PrometheusRun.StartAsync(cancellationToken);
        var version = Binaries.Prometheus(Binaries.Newest);
        var uid = await MakeAsync(run, version, cancellationToken);
        await run.ApplyAsync(UpstreamPrometheus.Custom(paused: true), cancellationToken);
        await CommitSelectedAsync(run, cancellationToken);
        await run.CommitAsync("main.yaml", WritePrometheus(version, replicas: 2), cancellationToken);
        await run.CommitAsync("rule.yaml", Rule("ours", "vector(1)"), cancellationToken);
        await run.ConvergedAsync(2, cancellationToken);
        await run.UntilAsync(
            "a value of ours",
            token => HasAsync(run, "test:ours", TimeProvider.System.GetUtcNow(), token),
            cancellationToken
        );
        var then = TimeProvider.System.GetUtcNow();
        var claims = await run.KubectlAsync(["get", "pvc", "-o", Claims], cancellationToken);

        // Roll back as described in docs/monitoring/migration.md. Applying the StatefulSet simulates the response of prometheus-operator to
        // an unpaused object.
        await run.CommitAsync("main.yaml", null, cancellationToken);
        await run.UntilStatusAsync(
            "no document",
            status => status.Contains("phase: Orphaned", StringComparison.Ordinal),
            cancellationToken
        );
        using var over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var serving = ServingReplicas.LeastAsync(run, Selector, over.Token);
        await run.KubectlAsync(["delete", "statefulset", "prometheus-main", "--cascade=orphan"], cancellationToken);
        await run.ApplyAsync(UpstreamPrometheus.Custom(paused: false), cancellationToken);
        await run.ApplyAsync(UpstreamPrometheus.StatefulSet(uid, version), cancellationToken);
        await run.UntilAsync(
            "two replicas of prometheus-operator",
            async token =>
                (await run.KubectlAsync(["get", "pods", "-o", "jsonpath={.items[*].spec.containers[*].name}"], token))
                    .Split("config-reloader")
                    .Length == 3
                && await ServingReplicas.CountAsync(run, Selector, token) == 2,
            cancellationToken
        );
        await over.CancelAsync();
        Assert.InRange(await serving, 1, 2);
        Assert.Equal(claims, await run.KubectlAsync(["get", "pvc", "-o", Claims], cancellationToken));
        Assert.True(await HasAsync(run, "test:ours", then, cancellationToken), "what was written since is gone");
        var rules = await run.QueryAsync("prometheus-main-1", "/api/v1/rules", cancellationToken);
        Assert.Equal(["upstream"], rules.GetProperty("groups").EnumerateArray().Select(group => group.GetProperty("name").GetString()));

        // Adding the manifest to Git again must not make the two operators compete for the pods.
        var pods = await PodsAsync(run, cancellationToken);
        await run.CommitAsync("main.yaml", WritePrometheus(version, replicas: 2), cancellationToken);
        await run.UntilStatusAsync(
            "the other operator",
            status => status.Contains("other-operator-active", StringComparison.Ordinal),
            cancellationToken
        );
        Assert.Equal(pods, await PodsAsync(run, cancellationToken));
    }

    /// <summary>Creates the objects that prometheus-operator would create, and waits until both replicas are ready.</summary>
    /// <returns>The UID of the Prometheus object.</returns>
    private static async Task<string> MakeAsync(PrometheusRun run, string version, CancellationToken cancellationToken)
    {
        await run.ApplyAsync(MonitoringCrds.Of("Prometheus", "prometheuses"), cancellationToken);
        await run.ApplyAsync(UpstreamPrometheus.Custom(paused: false), cancellationToken);
        var uid = await run.KubectlAsync(["get", "prometheus", "main", "-o", "jsonpath={.metadata.uid}"], cancellationToken);
        await run.ApplyAsync(UpstreamPrometheus.Files(uid), cancellationToken);
        await run.ApplyAsync(UpstreamPrometheus.StatefulSet(uid, version), cancellationToken);
        await run.UntilAsync("two replicas", async token => await ServingReplicas.CountAsync(run, Selector, token) == 2, cancellationToken);
        return uid;
    }

    private static async Task CommitSelectedAsync(PrometheusRun run, CancellationToken cancellationToken) =>
        await run.CommitAsync("selected.yaml", $"{OwnMonitor}\n---\n{Rule("upstream", "vector(1)")}", cancellationToken);

    private static Task<string> PodsAsync(PrometheusRun run, CancellationToken cancellationToken) =>
        run.KubectlAsync(["get", "pods", "-o", "jsonpath={range .items[*]}{.metadata.uid} {.metadata.labels} {end}"], cancellationToken);

    /// <summary>Returns true if the second replica has a sample of the series at the given time.</summary>
    private static async Task<bool> HasAsync(PrometheusRun run, string series, DateTimeOffset at, CancellationToken cancellationToken) =>
        (
            await run.QueryAsync(
                "prometheus-main-1",
                string.Create(CultureInfo.InvariantCulture, $"/api/v1/query?query={series}&time={at.ToUnixTimeSeconds()}"),
                cancellationToken
            )
        )
            .GetProperty("result")
            .GetArrayLength() > 0;
}
