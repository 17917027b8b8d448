using System.Globalization;
using System.Text.Json;
using GitOpsOperator.Domains.Prometheus.Preview;
using GitOpsOperator.TestKit.Servers;

namespace GitOpsOperator.Domains.Prometheus.Tests.Live;

/// <summary>By default, the old replica has fired one alert for hours, and the canary has lacked it for 20 minutes.</summary>
public sealed class AlertLossCheckTests : IDisposable
{
    private const string Lost = "lost";
    private const string Waits = "waits";
    private const string Continues = "continues";

    private readonly Server _old = new() { Alerts = [new("shop")] };
    private readonly Server _canary = new();
    private readonly PrometheusEndpoints _endpoints = new(TimeProvider.System);

    /// <summary>Each comparison uses new objects, as after an operator restart.</summary>
    private AlertCatchUp CatchUp => new(_endpoints, AlertInputReader.Read, new(_endpoints, AlertInputReader.Read, TimeProvider.System));

    public void Dispose() => _endpoints.Dispose();

    [Theory, InlineData("errors > 0", Lost), InlineData("failures > 0", Continues)]
    public async Task Lost_input_outlasts_the_incident_until_the_rule_is_corrected(string laterExpression, string expected)
    {
        _canary.EmptyMetric = "errors";
        Assert.Equal(Lost, await CompareAsync());

        (_old.Alerts, _old.PastAlerts) = ([], _old.Alerts);

        Assert.Equal(expected, await CompareAsync(laterExpression));
    }

    [Theory, InlineData(null, Continues), InlineData("main-0", Continues), InlineData("shop", Lost)]
    public async Task Lost_input_counts_only_for_a_comparable_alert_that_fired_during_the_rollout(string? instance, string expected)
    {
        (_old.Alerts, _old.PastAlerts, _canary.EmptyMetric) = ([], instance is null ? [] : [new(instance)], "errors");

        Assert.Equal(expected, await CompareAsync());
    }

    [Fact]
    public async Task Unreadable_past_alerts_do_not_release_the_rollout()
    {
        (_old.Alerts, _old.FailingPath, _canary.EmptyMetric) = ([], "query", "errors");

        Assert.Equal(Waits, await CompareAsync());
    }

    [Theory, InlineData(true, Continues), InlineData(false, Waits)]
    public async Task Input_without_new_samples_on_both_replicas_is_awaited_unless_it_is_stale(bool isStale, string expected)
    {
        (_canary.Alerts, _canary.EmptyMetric) = (_old.Alerts, "errors");
        (_old.LastSampleAge, _old.IsStale) = (TimeSpan.FromSeconds(70), isStale);

        Assert.Equal(expected, await CompareAsync("rate(errors[6h]) > 0", readyMinutes: 1));
    }

    [Theory]
    [InlineData("errors > 0", 1, Waits)]
    [InlineData("errors > 0", 3, Lost)]
    [InlineData("rate(errors[5m]) > 0", 7, Waits)]
    [InlineData("rate(errors[5m]) > 0", 8, Lost)]
    [InlineData("rate(errors[6h]) > 0", 3, Lost)]
    [InlineData("absent(errors)", 3, Lost)]
    [InlineData("count(ALERTS) > 1", 7, Continues)]
    public async Task Missing_alert_is_lost_once_the_canary_has_had_time_for_it(string expression, int readyMinutes, string expected) =>
        Assert.Equal(expected, await CompareAsync(expression, readyMinutes));

    [Theory]
    [InlineData("rate(errors[6h]) > 0", 1, Waits)]
    [InlineData("rate(errors[6h]) > 0", 3, Continues)]
    [InlineData("rate(errors[15m]) > 0", 5, Waits)]
    [InlineData("rate(errors[15m]) > 0", 6, Continues)]
    [InlineData("errors offset 1d > 0", 3, Continues)]
    [InlineData("errors:rate6h > 0", 3, Continues)]
    [InlineData("rate(errors[5m]) > 0", 8, Lost)]
    public async Task Canary_without_a_PVC_is_excused_only_for_long_ranges(string expression, int readyMinutes, string expected)
    {
        _canary.Change = replica => replica with { DataInPod = true };

        Assert.Equal(expected, await CompareAsync(expression, readyMinutes));
    }

    [Fact]
    public async Task Canary_with_a_new_PVC_lacks_history()
    {
        _canary.History = TimeSpan.FromMinutes(20);

        Assert.Equal(Continues, await CompareAsync("rate(errors[6h]) > 0"));
    }

    [Theory]
    [InlineData("rate(errors[5m]) > 0", 1, Waits)]
    [InlineData("rate(errors[5m]) > 0", 3, Lost)]
    [InlineData("errors:rate6h > 0", 3, Lost)]
    [InlineData("sum(burn) > 0", 3, Lost)]
    [InlineData("(errors or failures) > 0", 3, Continues)]
    [InlineData("failures > 0 unless errors", 3, Continues)]
    public async Task Alert_that_fires_only_from_stored_samples_is_lost(string expression, int readyMinutes, string expected)
    {
        (_canary.Alerts, _canary.EmptyMetric) = (_old.Alerts, "errors");

        Assert.Equal(expected, await CompareAsync(expression, readyMinutes));
    }

    [Theory]
    [InlineData(null, Lost)]
    [InlineData("errors", Continues)]
    public async Task Missing_history_does_not_excuse_an_input_that_only_the_old_replica_receives(string? emptyOnOld, string expected)
    {
        (_canary.History, _canary.EmptyMetric, _old.EmptyMetric) = (TimeSpan.FromMinutes(20), "errors", emptyOnOld);

        Assert.Equal(expected, await CompareAsync("rate(errors[6h]) > 0"));
    }

    [Theory]
    [InlineData("main-0", Continues)]
    [InlineData("main-1", Continues)]
    [InlineData("main-0.prometheus-operated:9090", Continues)]
    [InlineData("10.0.0.0:9090", Continues)]
    [InlineData("localhost:9090", Continues)]
    [InlineData("10.0.0.0:9100", Lost)]
    [InlineData("main-01", Lost)]
    public async Task Alert_about_a_replica_is_not_compared(string instance, string expected)
    {
        _old.Alerts = [new(instance)];

        Assert.Equal(expected, await CompareAsync());
    }

    [Theory]
    [InlineData("shop", "shop", Continues)]
    [InlineData("shop cart", "shop", Lost)]
    [InlineData("shop", "cart", Continues)]
    [InlineData("shop", "main-1", Lost)]
    [InlineData("", "", Continues)]
    public async Task Each_series_counts_unless_another_replaces_it(string old, string canary, string expected)
    {
        static Alert[] Parse(string text) => [.. text.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(name => new Alert(name))];
        (_old.Alerts, _canary.Alerts) = (Parse(old), Parse(canary));

        Assert.Equal(expected, await CompareAsync());
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(600, true)]
    public async Task Flapping_alert_stops_nothing(int activeMinutes, bool isKeptFiring)
    {
        _old.Alerts = [new("shop", ActiveMinutes: activeMinutes, IsKeptFiring: isKeptFiring)];

        Assert.Equal(Continues, await CompareAsync());
    }

    [Fact]
    public async Task Alert_that_has_just_resolved_on_the_canary_is_awaited()
    {
        _canary.EmptyMetric = null;

        Assert.Equal(Waits, await CompareAsync());
    }

    [Theory]
    [InlineData(600, Waits)]
    [InlineData(10, Continues)]
    public async Task Late_pending_alert_is_awaited_unless_it_flaps(int activeMinutes, string expected)
    {
        (_old.Alerts, _canary.Alerts) = ([new("shop", ActiveMinutes: activeMinutes)], [new("shop", "pending")]);

        Assert.Equal(expected, await CompareAsync());
    }

    [Theory]
    [InlineData(true, "alerts")]
    [InlineData(false, "alerts")]
    [InlineData(false, "query")]
    public async Task Failed_request_neither_blocks_nor_releases_the_rollout(bool isOld, string path)
    {
        (isOld ? _old : _canary).FailingPath = path;

        Assert.Equal(Waits, await CompareAsync());
    }

    [Theory]
    [InlineData("shop", 5, Waits)]
    [InlineData("shop", 6, Continues)]
    [InlineData("main-0", 3, Continues)]
    public async Task Restart_with_the_same_template_only_waits(string instance, int readyMinutes, string expected)
    {
        _old.Alerts = [new(instance)];
        _canary.Change = replica => replica with { TemplateHash = "hash-0" };

        Assert.Equal(expected, await CompareAsync(readyMinutes: readyMinutes));
    }

    private async Task<string> CompareAsync(string expression = "errors > 0", int readyMinutes = 20)
    {
        await using var oldServer = _old.Start();
        await using var canaryServer = _canary.Start();

        var replicas = await CatchUp.AddMissingAlertsAsync(
            [
                new(_old.CreateReplica(0, oldServer, expression), "main-0", TimeSpan.FromDays(1)),
                new(_canary.CreateReplica(1, canaryServer, expression), "main-1", TimeSpan.FromMinutes(readyMinutes)),
            ],
            TestContext.Current.CancellationToken
        );

        Assert.Empty(replicas[0].GetProcess()!.LostAlerts);
        return replicas[1].GetProcess()! switch
        {
            { LostAlerts: [{ Name: "Down", IsCertain: true }] } => Lost,
            { LostAlerts: [], AwaitedAlerts.IsEmpty: true } => Continues,
            _ => Waits,
        };
    }

    private sealed record Alert(string Instance, string State = "firing", int ActiveMinutes = 600, bool IsKeptFiring = false);

    private sealed class Server
    {
        public Alert[] Alerts { get; set; } = [];

        /// <summary>The alerts that have fired since the canary started.</summary>
        public Alert[] PastAlerts { get; set; } = [];

        public TimeSpan LastSampleAge { get; set; }

        public bool IsStale { get; set; }

        /// <summary>The only metric without recent samples.</summary>
        public string? EmptyMetric { get; set; } = "ALERTS";

        public string? FailingPath { get; set; }

        public TimeSpan History { get; set; } = TimeSpan.FromDays(15);

        public Func<ReplicaLive, ReplicaLive> Change { get; set; } = replica => replica;

        public StubHttpServer Start()
        {
            StubHttpServer? server = null;
            server = new(async response => await response.OutputStream.WriteAsync(Encoding.UTF8.GetBytes(Respond(server!.RequestUrl!))));
            return server;
        }

        public ReplicaLive CreateReplica(int ordinal, StubHttpServer server, string expression)
        {
            using var group = JsonDocument.Parse(
                $$"""
                {"interval": 30, "rules": [
                  {"name": "errors:rate6h", "query": "rate(errors[6h])"},
                  {"name": "burn", "query": "rate(errors[1h])"},
                  {"name": "burn", "query": "rate(failures[1h])"},
                  {"name": "Down", "query": "{{expression}}", "state": "{{Alerts.FirstOrDefault()?.State ?? "inactive"}}"}]}
                """
            );
            var work = LoadedWork.Read("", [], [group.RootElement]);
            return Change(
                new(ordinal, $"uid-{ordinal}", $"hash-{ordinal}", Running: true, Ready: true, Terminating: false, new(server.Root, null))
                {
                    PodIp = $"10.0.0.{ordinal}",
                    CreatedAt = DateTime.UnixEpoch.AddDays(ordinal),
                    Server = new PrometheusProcess("3.5.3", true, null, [], true, 1)
                    {
                        Work = work,
                        ScrapeInterval = TimeSpan.FromSeconds(30),
                    },
                }
            );
        }

        private string Respond(Uri url)
        {
            var now = TimeProvider.System.GetUtcNow();
            var alerts = Alerts.Select(alert => new
            {
                labels = new { alertname = "Down", instance = alert.Instance },
                state = alert.State,
                activeAt = now.AddMinutes(-alert.ActiveMinutes),
                keepFiringSince = alert.IsKeptFiring ? now : (DateTimeOffset?)null,
            });
            var result = PastAlerts.Select(alert => new { metric = new { alertname = "Down", instance = alert.Instance } });
            bool Reads(string? text) => text is not null && url.Query.Contains(text, StringComparison.Ordinal);
            var range = Uri.UnescapeDataString(url.Query).Split('[').ElementAtOrDefault(1)?.Split('s')[0];
            var hasSample = range is null ? !IsStale : long.Parse(range, CultureInfo.InvariantCulture) >= LastSampleAge.TotalSeconds;
            var isEmpty = Reads(EmptyMetric) || !hasSample;
            return url.Segments[^1] switch
            {
                var path when path == FailingPath => "{}",
                "alerts" => JsonSerializer.Serialize(new { data = new { alerts } }),
                "query" when Reads("alertstate") => JsonSerializer.Serialize(new { data = new { result } }),
                "query" => isEmpty ? """{"data": {"result": []}}""" : """{"data": {"result": [{"value": [0, "1"]}]}}""",
                _ => $"prometheus_tsdb_lowest_timestamp_seconds {(now - History).ToUnixTimeSeconds()}\n",
            };
        }
    }
}
