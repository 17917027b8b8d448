using GitOpsOperator.EndToEnd.Tests.Alertmanager;
using GitOpsOperator.Operator.Outputs.StatusBranch;

namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

/// <summary>Compares the alerts of real replicas during rollouts.</summary>
public sealed class LostAlertRolloutTests
{
    private const string Route = """
        apiVersion: monitoring.coreos.com/v1alpha1
        kind: AlertmanagerConfig
        metadata: {name: pager}
        spec:
          route: {receiver: pager, groupBy: [alertname], groupWait: 1s, groupInterval: 2s}
          receivers:
          - name: pager
            webhookConfigs: [{url: "http://receiver.default.svc:8080", sendResolved: true}]
        """;

    private const string Alerting = """
          rules: {alert: {resendDelay: 3s} }
          alerting: {alertmanagers: [{name: alertmanager-operated, port: web}]}
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>The upgraded replica still fires <c>Stored</c> from the samples on its PVC, but loses <c>Recent</c> at once.</summary>
    [Fact]
    public async Task Upgrade_that_loses_alerts_stops_until_their_rules_are_corrected()
    {
        static string WriteBucketRules(string matcher) =>
            WriteRules(
                ("Recent", $"sum(count_over_time(prometheus_http_request_duration_seconds_bucket{{{matcher}}}[10s])) > 0"),
                ("Stored", $"sum(rate(prometheus_http_request_duration_seconds_bucket{{{matcher}}}[30m])) > 0")
            );
        await using var run = await PrometheusRun.StartAsync(Token);
        await run.ApplyAsync(AlertDeliveryCheck.Receiver, Token);
        await run.CommitAsync("alertmanager.yaml", AlertmanagerRunHelpers.WriteAlertmanager("  alertmanagerConfigSelector: {}", 1), Token);
        await run.CommitAsync("route.yaml", Route, Token);
        await run.CommitAsync("rules.yaml", WriteBucketRules("le=\"1\""), Token);
        await run.CommitAsync("main.yaml", PrometheusManifests.WritePrometheus(Binaries.Prometheus(Binaries.Newer), 2, Alerting), Token);
        await run.ConvergedAsync(2, Token);
        await new AlertDeliveryCheck(run.ExecuteAsync).NotifiedAsync(2, Token);
        var oldUid = await GetLastUidAsync(run);

        await run.CommitAsync("main.yaml", PrometheusManifests.WritePrometheus(Binaries.Prometheus(Binaries.Newest), 2, Alerting), Token);
        var status = await run.UntilStatusAsync("a worse canary", IsCanaryWorse, Token);

        Assert.Contains("\"Recent\", \"Stored\"", StatusFiles.ParseReport(status)!.Blocker!.Reason, StringComparison.Ordinal);
        Assert.Contains(run.Heard, ReportsLoss);
        Assert.Equal(oldUid, await GetLastUidAsync(run));
        await AssertReceiverGetsBothAlertsAsync(run);

        await run.CommitAsync("rules.yaml", WriteBucketRules("le=~\"1|1.0\""), Token);
        await run.UntilAsync("the last restart", async _ => await GetLastUidAsync(run) != oldUid, Token);
        await run.ConvergedAsync(2, Token);
        await AssertReceiverGetsBothAlertsAsync(run);
    }

    [Fact]
    public async Task Stopped_upgrade_outlasts_the_incident_and_an_operator_restart()
    {
        const string Input = "count_over_time(prometheus_http_request_duration_seconds_bucket{le=\"1\"}[10s])";
        static string WriteServer(string release) =>
            PrometheusManifests.WritePrometheus(Binaries.Prometheus(release), replicas: 2, "  scrapeInterval: 2s");
        await using var run = await PrometheusRun.StartAsync(Token);
        await run.CommitAsync("rules.yaml", WriteRules(("Recent", $"sum({Input}) > 0")), Token);
        await run.CommitAsync("main.yaml", WriteServer(Binaries.Newer), Token);
        await run.ConvergedAsync(2, Token);
        await run.UntilAsync("the alert", async _ => (await ListActiveAlertsAsync(run)).Any(), Token);
        var oldUid = await GetLastUidAsync(run);
        await run.CommitAsync("main.yaml", WriteServer(Binaries.Newest), Token);
        await run.UntilStatusAsync("a worse canary", IsCanaryWorse, Token);

        await run.CommitAsync("rules.yaml", WriteRules(("Recent", $"sum({Input}) < 0")), Token);
        await run.UntilAsync("the end of the incident", async _ => !(await ListActiveAlertsAsync(run)).Any(), Token);
        await run.KillOperatorAsync();
        run.StartOperator();
        var later = await run.CommitAsync("README.md", "Text", Token);
        await run.UntilAsync(
            "the same stop",
            _ => Task.FromResult(run.Heard.SkipWhile(line => !line.Contains($"loaded revision {later}")).Any(ReportsLoss)),
            Token
        );

        Assert.Equal(oldUid, await GetLastUidAsync(run));
    }

    [Fact]
    public Task Ordinary_rollouts_with_a_PVC_do_not_stop() => RunFiveRolloutsAsync(hasVolume: true);

    [Fact]
    public Task Ordinary_rollouts_without_a_PVC_do_not_stop() => RunFiveRolloutsAsync(hasVolume: false);

    /// <summary>The event behind <c>SixHours</c> ends before the first rollout, so a new pod without a PVC never sees it.</summary>
    private static async Task RunFiveRolloutsAsync(bool hasVolume)
    {
        await using var run = await PrometheusRun.StartAsync(Token);
        var rules = WriteRules(
            ("Watchdog", "vector(1)"),
            ("Steady", "sum(rate(prometheus_http_requests_total[1m])) > 0"),
            ("Flapping", "vector(time() % 14) < 7"),
            ("Churning", "count_values(\"number\", floor(vector(time() / 5)))"),
            ("ReplicaRestarted", "time() - max_over_time(process_start_time_seconds[6s]) < 600"),
            ("SixHours", "max_over_time(test:event[6h]) > 0")
        );
        await run.CommitAsync("event.yaml", PrometheusManifests.Rule("event", "vector(1)"), Token);
        await run.CommitAsync("rules.yaml", rules, Token);
        await run.CommitAsync("main.yaml", WritePrometheus(hasVolume, memory: 200), Token);
        await run.ConvergedAsync(2, Token);
        await run.UntilAsync("the six-hour alert", async _ => (await ListActiveAlertsAsync(run)).Contains("SixHours"), Token);
        await run.CommitAsync("event.yaml", null, Token);

        foreach (var memory in Enumerable.Range(201, 5))
        {
            var oldUid = await GetLastUidAsync(run);
            var start = TimeProvider.System.GetTimestamp();
            await run.CommitAsync("main.yaml", WritePrometheus(hasVolume, memory), Token);
            await run.UntilAsync("the last restart", async _ => await GetLastUidAsync(run) != oldUid, Token);
            var duration = TimeProvider.System.GetElapsedTime(start);
            await run.ConvergedAsync(2, Token);

            TestContext.Current.TestOutputHelper!.WriteLine($"{memory}Mi: {duration.TotalSeconds:0} s until the last restart");
            Assert.DoesNotContain(run.Heard, ReportsLoss);
        }
    }

    private static bool ReportsLoss(string logLine) => logLine.Contains("has lost alerts", StringComparison.Ordinal);

    private static bool IsCanaryWorse(string status) => StatusFiles.ParseReport(status)?.Blocker?.Rule == "canary-worse";

    private static string WritePrometheus(bool hasVolume, int memory)
    {
        var manifest = PrometheusManifests.WritePrometheus(Binaries.Prometheus(Binaries.Newest), replicas: 2);
        var start = hasVolume ? manifest : manifest[..manifest.IndexOf("  storage:", StringComparison.Ordinal)];
        return $"{start}  resources: {{requests: {{memory: {memory}Mi}}}}\n";
    }

    private static string WriteRules(params (string Name, string Expression)[] alerts) =>
        $$"""
            {{PrometheusManifests.OwnMonitor}}
            ---
            apiVersion: monitoring.coreos.com/v1
            kind: PrometheusRule
            metadata: {name: checkout}
            spec:
              groups:
              - name: checkout
                rules:

            """
        + string.Concat(
            alerts.Select(alert => $"    - {{alert: {alert.Name}, expr: '{alert.Expression}', labels: {{namespace: default}}}}\n")
        );

    /// <summary>After a quick restart, the canary fires <c>Recent</c> once from its PVC, and then reports it as resolved.</summary>
    private static Task AssertReceiverGetsBothAlertsAsync(PrometheusRun run) =>
        run.UntilAsync(
            "both alerts at the receiver",
            async _ =>
            {
                var lines = (await run.KubectlAsync(["logs", "receiver"], Token))
                    .Split('\n')
                    .Select(line => line.Split(" by ")[0])
                    .ToList();
                Assert.Equal(["firing Stored"], lines.Where(line => line.EndsWith("Stored", StringComparison.Ordinal)));
                return lines.FindLast(line => line.EndsWith("Recent", StringComparison.Ordinal)) == "firing Recent";
            },
            Token
        );

    private static async Task<IEnumerable<string?>> ListActiveAlertsAsync(PrometheusRun run) =>
        (await run.QueryAsync("prometheus-main-0", "/api/v1/alerts", Token))
            .GetProperty("alerts")
            .EnumerateArray()
            .Select(alert => alert.GetProperty("labels").GetProperty("alertname").GetString());

    /// <summary>Returns the UID of the replica that restarts last, or an empty text while its pod is replaced.</summary>
    private static Task<string> GetLastUidAsync(PrometheusRun run) =>
        run.KubectlAsync(["get", "pod", "prometheus-main-0", "--ignore-not-found", "-o", "jsonpath={.metadata.uid}"], Token);
}
