using System.Globalization;
using static GitOpsOperator.EndToEnd.Tests.Prometheus.PrometheusManifests;

namespace GitOpsOperator.EndToEnd.Tests.Prometheus;

/// <summary>Tests rules and monitors that exceed the size limit of a single Kubernetes object.</summary>
public sealed class PrometheusSizeTests
{
    private const int Many = 800;

    private const string Firing = """
        apiVersion: monitoring.coreos.com/v1
        kind: PrometheusRule
        metadata:
          name: firing
        spec:
          groups:
          - name: firing
            rules:
            - alert: AlwaysFires
              expr: vector(1) > 0
              for: 10s
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Added_rules_reset_no_alert_and_restart_the_pod_only_for_new_ConfigMap_mounts()
    {
        await using var run = await PrometheusRun.StartAsync(Token);
        await run.CommitAsync("firing.yaml", Firing, Token);
        await run.CommitAsync("main.yaml", WritePrometheus(Binaries.Prometheus(Binaries.Newest)), Token);
        await run.ConvergedAsync(1, Token);
        await run.UntilAsync("the alert", async token => (await AlertAsync(run, token))?.State == "firing", Token);
        var since = (await AlertAsync(run, Token))!.Value.Since;

        // The fillers sort before the firing rule, so a fresh distribution would move that rule to another ConfigMap.
        var uid = await UidAsync(run);
        await CommitFillersAsync(run, 0, 3);
        await UntilGroupsAsync(run, 4);
        Assert.Equal(("firing", since), await AlertAsync(run, Token));
        Assert.Equal(uid, await UidAsync(run));

        // The three mounted ConfigMaps hold six fillers. The seventh restarts the pod, which then mounts spare ConfigMaps.
        await CommitFillersAsync(run, 3, 4);
        await UntilGroupsAsync(run, 8);
        Assert.NotEqual(uid, await UidAsync(run));
        uid = await UidAsync(run);
        await CommitFillersAsync(run, 7, 3);
        await UntilGroupsAsync(run, 11);
        Assert.Equal(uid, await UidAsync(run));
        await run.AgreesWithTheModelAsync(Token);
    }

    [Fact]
    public async Task Monitors_over_one_MiB_are_loaded_and_updated_without_a_restart()
    {
        await using var run = await PrometheusRun.StartAsync(Token);
        await run.CommitAsync("itself.yaml", OwnMonitor, Token);
        await run.CommitAsync("main.yaml", WritePrometheus(Binaries.Prometheus(Binaries.Newest)), Token);
        await run.ConvergedAsync(1, Token);

        await run.CommitAsync("monitors.yaml", Monitors("30s"), Token);
        await run.UntilAsync("all jobs", async _ => (await PoolsAsync(run)).Count(IsJob) == Many + 1, Token);
        await run.ConvergedAsync(1, Token);
        await run.UntilAsync(
            "Prometheus scraped by itself",
            async token => (await run.UpAsync("prometheus-main-0", "serviceMonitor/default/itself/0", token)).Count == 1,
            Token
        );
        var uid = await UidAsync(run);

        // Each file has a marker job whose name contains the file's digest. A new job name therefore shows that Prometheus loaded a changed
        // file.
        var before = (await PoolsAsync(run)).ToHashSet();
        await run.CommitAsync("monitors.yaml", Monitors("31s"), Token);
        await run.UntilAsync("one file read anew", async _ => (await PoolsAsync(run)).Count(pool => !before.Contains(pool)) == 1, Token);
        await run.ConvergedAsync(1, Token);
        Assert.Equal(uid, await UidAsync(run));

        // If one of these Secrets were missing, Prometheus would start with fewer jobs and report no error.
        await run.KubectlAsync(["delete", "secret", "prometheus-main-jobs-3"], Token);
        await run.UntilAsync(
            "the Secret again",
            async token =>
                (await run.KubectlAsync(["get", "secret", "prometheus-main-jobs-3", "--ignore-not-found", "-o", "name"], token)).Length > 0,
            Token
        );
        await run.ConvergedAsync(1, Token);
        Assert.Equal(Many + 1, (await PoolsAsync(run)).Count(IsJob));
    }

    private static bool IsJob(string pool) => pool.StartsWith("serviceMonitor/", StringComparison.Ordinal);

    /// <summary>Returns the names of the loaded scrape jobs, or an empty list if Prometheus does not respond.</summary>
    private static async Task<IReadOnlyList<string>> PoolsAsync(PrometheusRun run)
    {
        if (await run.AddressAsync("prometheus-main-0", Token) is null)
        {
            return [];
        }

        try
        {
            var pools = await run.QueryAsync("prometheus-main-0", "/api/v1/scrape_pools", Token);
            return [.. pools.GetProperty("scrapePools").EnumerateArray().Select(pool => pool.GetString()!)];
        }
        catch (Exception e) when (e is JsonException or DemoFailedException)
        {
            // During startup, Prometheus returns a plain-text error or does not respond.
            return [];
        }
    }

    /// <summary>Returns many ServiceMonitors that match no targets. Only the first monitor uses <paramref name="interval"/>.</summary>
    private static string Monitors(string interval) =>
        string.Join(
            "\n---\n",
            Enumerable
                .Range(0, Many)
                .Select(number =>
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $$"""
                        apiVersion: monitoring.coreos.com/v1
                        kind: ServiceMonitor
                        metadata:
                          name: service-{{number}}
                        spec:
                          selector:
                            matchLabels:
                              app: service-{{number}}
                          endpoints:
                          - port: web
                            interval: {{(number == 0 ? interval : "30s")}}
                        """
                    )
                )
        );

    private static Task<string> UntilGroupsAsync(PrometheusRun run, int groups) =>
        run.UntilStatusAsync(
            $"{groups} groups",
            text =>
                text.Contains("phase: Converged", StringComparison.Ordinal)
                && text.Contains($"{groups} rule groups", StringComparison.Ordinal),
            Token
        );

    private static Task<string> UidAsync(PrometheusRun run) =>
        run.KubectlAsync(["get", "pod", "prometheus-main-0", "-o", "jsonpath={.metadata.uid}"], Token);

    private static async Task<(string State, string Since)?> AlertAsync(PrometheusRun run, CancellationToken cancellationToken) =>
        (await run.QueryAsync("prometheus-main-0", "/api/v1/alerts", cancellationToken))
            .GetProperty("alerts")
            .EnumerateArray()
            .Select<JsonElement, (string, string)?>(alert =>
                (alert.GetProperty("state").GetString()!, alert.GetProperty("activeAt").GetString()!)
            )
            .FirstOrDefault();

    /// <summary>Commits large rules that never fire. Two of these rules fit in one ConfigMap or in one file in Git.</summary>
    private static async Task CommitFillersAsync(PrometheusRun run, int first, int count)
    {
        foreach (var number in Enumerable.Range(first, count))
        {
            var rule = $"""
                apiVersion: monitoring.coreos.com/v1
                kind: PrometheusRule
                metadata:
                  name: a-filler-{number}
                spec:
                  groups:
                  - name: filler
                    rules:
                    - alert: NeverFires
                      expr: vector(0) > 1
                      annotations:
                        text: "{new string('x', 400 << 10)}"
                """;
            await run.CommitAsync($"filler-{number}.yaml", rule, Token);
        }
    }
}
