using GitOpsOperator.Reconcile.Status.Health;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Operator.Tests.Rollouts.Health;

/// <summary>Judges a wave by the health of a real Prometheus before and after a reload. The cases wait concurrently.</summary>
[Tier(Tier.Long)]
public sealed class RealServerWaveTests
{
    private const string Before = """
        global: {scrape_interval: 1s, evaluation_interval: 1s, external_labels: {site: a}}
        rule_files: [rules.yaml]
        alerting: {alertmanagers: [{path_prefix: /200/alerts, static_configs: [{targets: ['PEER']}]}]}
        remote_write: [{url: 'http://PEER/200/write', queue_config: {batch_send_deadline: 1s}}]
        scrape_configs:
          - {job_name: serviceMonitor/a/web/0, metrics_path: /200/web, static_configs: [{targets: ['PEER'], labels: {team: a}}]}
          - {job_name: extra, metrics_path: /200/extra, static_configs: [{targets: ['PEER']}]}
          - {job_name: down, metrics_path: /404/down, static_configs: [{targets: ['PEER']}]}
        ---
        groups: [{name: shop, rules: [{alert: Watchdog, expr: vector(1)}, {record: total, expr: 'sum(up)'}]}]
        """;

    /// <summary>Each change, with a part of the reason for which it stops the wave. The reason is null for a harmless change.</summary>
    private static readonly (string Old, string New, string? Reason)[] Changes =
    [
        ("/200/web", "/404/web", "serviceMonitor/a/web/0"),
        ("job_name: extra", "job_name: extra, sample_limit: 1", "extra"),
        ("['PEER'], labels", "[], labels", "has no targets"),
        ("/200/write", "/404/write", "remote write"),
        ("/200/write", "/503/write", "remote write"),
        ("/200/write", "/0/write", "remote write"),
        ("queue_config", "write_relabel_configs: [{action: drop}], queue_config", "SamplesDelivered"),
        ("/200/alerts", "/404/alerts", "cannot send alerts"),
        ("sum(up)", "up + on() up", "many-to-many"),
        ("scrape_interval: 1s", "scrape_interval: 2s", null),
        ("site: a", "site: b", null),
        ("team: a", "team: b", null),
        ("/200/write", "/200/moved", null),
        ("/200/alerts", "/200/other", null),
        ("/404/down", "/500/down", null),
        ("job_name: extra", "job_name: renamed", null),
        ("- {job_name: extra", "# {job_name: extra", null),
        ("scrape_configs:", "scrape_configs:\n  - {job_name: added, metrics_path: /404/a, static_configs: [{targets: ['PEER']}]}", null),
        ("sum(up)", "count(up)", null),
    ];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData(Binaries.Old)]
    [InlineData(Binaries.Newest)]
    public async Task Only_lost_work_stops_a_wave(string release)
    {
        var host = $"127.0.0.1:{LoopbackPorts.Free()}";
        await using var peer = await StartPeerAsync(host);

        var reasons = await Task.WhenAll(
            Changes.Select(change =>
                EvaluateAsync(release, Address(Before), Address(Before.Replace(change.Old, change.New, StringComparison.Ordinal)))
            )
        );

        Assert.All(Changes.Zip(reasons), pair =>
            Assert.Contains(pair.First.Reason ?? "(none)", pair.Second ?? "(none)", StringComparison.Ordinal)
        );

        string Address(string files) => files.Replace("PEER", host, StringComparison.Ordinal);
    }

    /// <summary>Returns the reason for stopping the rollout, or null if the next wave begins.</summary>
    private static async Task<string?> EvaluateAsync(string release, string before, string after)
    {
        await using var canary = new CanaryPrometheus(Binaries.Prometheus(release), before);
        var fleet = new TestFleet(1, 1, 0);
        fleet.Pass();
        fleet.Heal(0, 1);
        fleet.SetHealth(0, await WaitAsync(results => results.Sum(result => result.Working.Count) == 4));
        fleet.Push("new");

        await canary.ReloadAsync(after, Token);
        var soakEnd = canary.Now.AddSeconds(60);
        fleet.Heal(0);
        fleet.SetHealth(0, await WaitAsync(results => canary.Now > soakEnd && !results.Any(result => result.IsPending)));

        var plan = fleet.CompleteWave();
        return plan.StartingClusters.Contains(TestFleet.Key(1)) ? null : plan.Holds[TestFleet.Key(1)].Blocker.Reason;

        Task<HealthResult[]> WaitAsync(Func<HealthResult[], bool> isDone) =>
            Eventually.ReturnsAsync(
                () => canary.ObserveAsync(Token),
                results => results.All(result => result is { IsObserved: true, HasVerdict: true }) && isDone(results),
                results =>
                    $"{after}\n{string.Join(", ", results.Select(result => (result.Check.Type, result.IsPending, result.Working.Count)))}",
                Token
            );
    }

    /// <summary>Serves as every target and destination. A path starts with the status to return, or with 0 for no response.</summary>
    private static async Task<WebApplication> StartPeerAsync(string host)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        var peer = builder.Build();
        peer.Urls.Add($"http://{host}");
        peer.Map("/0/{**rest}", (HttpRequest request) => new TaskCompletionSource().Task.WaitAsync(request.HttpContext.RequestAborted));
        peer.Map("/{status}/{**rest}", (int status) => Results.Text("a 1\nb 2\n", statusCode: status));
        await peer.StartAsync(Token);
        return peer;
    }
}
