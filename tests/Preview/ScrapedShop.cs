using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Domains.Alertmanager.Preview;
using GitOpsOperator.Domains.Prometheus.Preview.Impact;
using GitOpsOperator.Monitoring.Live.Access;
using GitOpsOperator.OperatorKit.Running;

namespace GitOpsOperator.Preview.Tests;

/// <summary>A real Prometheus with a plain configuration, on which many changes are previewed. It starts with the first preview.</summary>
public sealed class ScrapedShop : IAsyncDisposable
{
    private const string Jobs = """
        global: {scrape_interval: 1s, evaluation_interval: 1s}
        scrape_configs:
        - job_name: shop
          metrics_path: /shop
          static_configs:
          - {targets: [EXPORTER], labels: {instance: a, team: sales, __param_copy: a}}
          - {targets: [EXPORTER], labels: {instance: b, team: sales, __param_copy: b}}
          metric_relabel_configs:
          - {action: drop, source_labels: [__name__], regex: debug_.*}
          - {source_labels: [exported_zone, zone], regex: ';(.+)', target_label: region}
          - {action: labeldrop, regex: zone}
        - job_name: inventory
          metrics_path: /inventory
          target_limit: 1
          static_configs: [{targets: [EXPORTER], labels: {instance: a}}]
        - job_name: gateway
          metrics_path: /gateway
          honor_labels: true
          static_configs: [{targets: [EXPORTER]}]
        - job_name: batch
          metrics_path: /batch
          file_sd_configs: [{files: [none.yaml]}]
          metric_relabel_configs: [{action: drop, source_labels: [__name__], regex: nothing}]
        - {job_name: serviceMonitor/shop/broker/0, metrics_path: /unused, static_configs: [{targets: [EXPORTER], labels: {job: broker}}]}
        - {job_name: serviceMonitor/shop/broker/1, metrics_path: /detailed, static_configs: [{targets: [EXPORTER], labels: {job: broker}}]}
        - job_name: pods
          metrics_path: /pods
          file_sd_configs: [{files: [FOLDER/pods.yaml]}]
          relabel_configs: [{target_label: __address__, replacement: EXPORTER}]
        - {job_name: unused, metrics_path: /unused, static_configs: [{targets: [EXPORTER]}, {targets: [EXPORTER], labels: {job: spare}}]}

        """;

    private const string Rules = """
        groups:
        - name: shop
          interval: 1s
          rules:
          - {alert: Errors, expr: 'requests_total{job="shop", code="500"} > 0', labels: {severity: critical}}
          - {alert: Busy, expr: 'sum by (team) (rate(requests_total[30s])) > 100', labels: {severity: warning}}
          - {alert: Panics, expr: 'increase(panics_total{job="shop", kind=~"nil|bounds"}[1h]) > 0', labels: {severity: warning}}
          - {record: 'instance:queue:sum', expr: 'sum by (instance) (queue_depth)'}
          - {alert: Backlog, expr: 'instance:queue:sum * on (instance) group_left (owner) stock_info > 9', labels: {severity: warning}}
          - {alert: BackupLate, expr: 'time() - backup_seconds{job="backup"} < 0', labels: {severity: warning}}
          - {alert: InventoryMissing, expr: 'absent(stock_info)', labels: {severity: warning}}
          - {alert: Down, expr: 'up == 0', labels: {severity: critical}}
          - {alert: Watchdog, expr: 'vector(1)', labels: {severity: none}}

        """;

    private const string Routes = """
        route:
          receiver: chat
          routes:
          - {receiver: switch, matchers: [alertname=Watchdog]}
          - {receiver: pager, matchers: [severity=critical]}
          - {receiver: sales, matchers: [team=sales]}
        receivers:
        - {name: chat, slack_configs: [{api_url: 'http://chat', title: Alert}]}
        - {name: switch, webhook_configs: [{url: 'http://switch'}]}
        - {name: pager, webhook_configs: [{url: 'http://pager'}], pagerduty_configs: [{routing_key: k}]}
        - {name: sales, webhook_configs: [{url: 'http://sales'}]}
        - {name: none}
        time_intervals: [{name: night, time_intervals: [{times: [{start_time: '00:00', end_time: '06:00'}]}]}]
        inhibit_rules: []

        """;

    /// <summary>Two containers that Prometheus merges into one target.</summary>
    private const string Containers = """
        - {targets: ['pod:80'], labels: {__meta_kubernetes_pod_container_name: app, __meta_kubernetes_pod_container_init: 'false'}}
        - {targets: [pod], labels: {__meta_kubernetes_pod_container_name: setup, __meta_kubernetes_pod_container_init: 'true'}}
        """;

    private static readonly Dictionary<string, string> MetricsByPath = new()
    {
        ["/shop"] = """
            requests_total{code="200",path="/"} 9
            requests_total{code="200",path="/cart"} 9
            requests_total{code="500",path="/"} 1
            queue_depth{zone="east"} 1
            unread_total 1
            debug_a 1
            debug_b 1
            """,
        ["/inventory"] = "stock_info{owner=\"ops\"} 1\nscrape_errors_total 0",
        ["/gateway"] = """backup_seconds{job="backup",instance=""} 1""",
        ["/detailed"] = "messages 1",
        ["/pods"] = "workers 1",
        ["/unused"] = "other_total 1",
    };

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("shop-");
    private readonly Lazy<Task> _start;
    private PodServer? _exporter;
    private BackfilledPrometheus? _prometheus;

    public ScrapedShop() => _start = new(StartAsync);

    /// <summary>Returns the server's URL, and its configuration without the rule files.</summary>
    public async Task<(string Url, string Configuration)> DescribeAsync()
    {
        await _start.Value;
        return (_prometheus!.Url, AddAddress(Jobs));
    }

    /// <param name="edits">Pairs of an old and a new text, which apply to the jobs, the rules and the routes.</param>
    /// <param name="baseline">Edits that precede the change. The server does not load them.</param>
    /// <param name="readsAll">True to include the old samples of the job <c>batch</c>, which has no target now.</param>
    public async Task<AlertPreview> PreviewAsync(
        string[] edits,
        string[]? baseline = null,
        int maxQueries = 60,
        bool readsAll = false,
        bool hasAmtool = true
    )
    {
        static string Apply(string[] pairs, string text) =>
            pairs.Chunk(2).Aggregate(text, (result, edit) => result.Replace(edit[0], edit[1], StringComparison.Ordinal));
        static AlertRuleSet ParseRules(string text) => RemotePreview.Parse(text, resource: new("prometheusrule", "shop", "alerts"));
        var (jobs, rules, routing) = (Apply(baseline ?? [], Jobs), Apply(baseline ?? [], Rules), Apply(baseline ?? [], Routes));
        string Edit(string text) => Apply(edits, text);
        string Render(string text) => ConfigWriter.Write((ConfigMapping)ConfigParser.Parse(AddAddress(text))!);
        var amtool = Path.Combine(Binaries.Folder, "alertmanager", Binaries.Alertmanager(Binaries.Newest), "amtool");
        RoutingTree? ParseRoutes(string text) =>
            RoutingTree.Create(
                RouteNode.ReadRoot(ConfigParser.Parse(text)),
                new(hasAmtool ? amtool : null, [], TimeProvider.System) { HasAllFiles = true }
            );

        Assert.All(edits.Chunk(2), edit => Assert.Contains(edit[0], jobs + rules + routing, StringComparison.Ordinal));
        await _start.Value;
        using var server = new RemoteServer(new HttpClient { BaseAddress = new(_prometheus!.Url) }, "prometheus");
        var tracer = new AlertTracer(server, (_, selector) => selector, () => new([Render(jobs)], [Render(Edit(jobs))]));
        var rulesAfter = ParseRules(Edit(rules)) with { ExpectsNewSeries = tracer.AddsTargets };
        var change = new RuleChange(null, ParseRules(rules), rulesAfter, new RuleReplayer(server, (_, text) => text), tracer);
        var routes = new RouteChange(ParseRoutes(routing), ParseRoutes(Edit(routing)), "the routes are unknown");
        var history = readsAll ? TimeProvider.System.GetUtcNow() - BackfilledPrometheus.Start.AddDays(-1) : TimeSpan.FromMinutes(10);
        var limits = new PreviewLimits(maxQueries, TestWaitLimit.Left, TestWaitLimit.Left) { History = history };
        return await new PreviewEngine(_ => [routes], limits, TimeProvider.System).RunAsync(
            [change],
            [],
            TestContext.Current.CancellationToken
        );
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var server in new IAsyncDisposable?[] { _prometheus, _exporter }.OfType<IAsyncDisposable>())
        {
            await server.DisposeAsync();
        }

        _folder.Delete(recursive: true);
    }

    private string AddAddress(string jobs) =>
        jobs.Replace("EXPORTER", $"'127.0.0.1:{_exporter!.Port}'", StringComparison.Ordinal)
            .Replace("FOLDER", _folder.FullName, StringComparison.Ordinal);

    private async Task StartAsync()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        _exporter = await PodServer.StartAsync(context =>
        {
            context.Response.ContentType = "text/plain; version=0.0.4";
            return context.Response.WriteAsync($"{MetricsByPath[context.Request.Path!]}\n", context.RequestAborted);
        });
        await File.WriteAllTextAsync($"{_folder}/rules.yaml", Rules, cancellationToken);
        await File.WriteAllTextAsync($"{_folder}/pods.yaml", Containers, cancellationToken);
        var configuration = $"{AddAddress(Jobs)}rule_files: [{_folder}/rules.yaml]";
        _prometheus = await BackfilledPrometheus.StartAsync(
            Binaries.FindLatest("prometheus"),
            [("old{job=\"batch\",instance=\"a\"}", [1]), ("up{job=\"batch\",instance=\"a\"}", [1])],
            configuration,
            cancellationToken
        );

        using var http = new HttpClient();
        const string IsReady =
            "count(up == 1) == 8 and count(messages) and count(other_total) == 3 and count(rate(requests_total[30s])) == 6 "
            + "and count(ALERTS{alertname='Errors'}) == 2 and count(instance:queue:sum) == 2 unless count(ALERTS{alertname=~'Down|Inv.*'})";
        await Eventually.ReturnsAsync(
            () =>
                http.GetStringAsync($"{_prometheus.Url}/api/v1/query?query={Uri.EscapeDataString($"count({IsReady})")}", cancellationToken),
            response => response.Contains("\"value\"", StringComparison.Ordinal),
            response => $"Prometheus has not scraped and evaluated everything: {response}",
            cancellationToken
        );
    }
}
