using GitOpsOperator.Domains.Prometheus.Reporting;

namespace GitOpsOperator.Domains.Prometheus.Tests.Reporting;

/// <summary>Verifies that the status shows whether each merged monitor or rule is active.</summary>
public sealed class SelectedResourceStatusTests
{
    private const string Prometheus = """
        apiVersion: monitoring.coreos.com/v1
        kind: Prometheus
        metadata: {name: main, namespace: monitoring}
        spec: {version: v3.5.3, serviceMonitorSelector: {}, ruleSelector: {matchLabels: {team: pay}}}
        """;

    private static readonly PrometheusDesired Before = Desired(Monitor("api", "30s") + Monitor("web", "30s") + Rule("pay", "vector(1)"));

    [Fact]
    public async Task Each_resource_has_a_row_with_the_commit_that_activated_it()
    {
        var live = await PrometheusTestStates.RunningAsync(Before);

        Assert.Equal(
            [
                ("PrometheusRule monitoring/pay", "objects.yaml:11", "0123abcd4567", "active since 0123abcd"),
                ("ServiceMonitor monitoring/api", "objects.yaml:1", "0123abcd4567", "active since 0123abcd"),
                ("ServiceMonitor monitoring/web", "objects.yaml:6", "0123abcd4567", "active since 0123abcd"),
            ],
            SelectedResourceReports.CreateReports(Before, live).Select(row => (row.Name, row.Location, row.RunningCommit!, row.State))
        );
    }

    [Fact]
    public async Task Only_changed_resources_are_reported_as_not_loaded_yet()
    {
        var live = await PrometheusTestStates.RunningAsync(Before);
        var after = Desired(Monitor("api", "45s") + Monitor("web", "30s") + Rule("pay", "vector(2)") + Rule("other", "vector(3)", "else"));
        var seen = await live.SeenByAsync(after);

        Assert.Equal(
            [
                "not selected: the resource's labels do not match ruleSelector (team=pay)",
                "not loaded yet",
                "not loaded yet",
                "active since 0123abcd",
            ],
            SelectedResourceReports.CreateReports(after, seen).Select(part => part.State)
        );
    }

    [Fact]
    public async Task Monitor_in_an_unchanged_job_file_stays_active_while_another_file_changes()
    {
        var live = await PrometheusTestStates.RunningAsync(Before);
        var files = live.Confirmed!;
        PrometheusFiles Split(string interval) =>
            files with
            {
                Shards = [new(interval, "scrape_config_files: []")],
                Jobs = [CreateJobFile("api", interval), CreateJobFile("web", "30s")],
            };

        live = live with { Confirmed = Split("30s"), Rendered = live.Rendered with { Files = Split("45s") } };

        Assert.Equal([true, false, true], SelectedResourceReports.CreateReports(Before, live).Select(report => report.IsActive));

        static MarkedJobs CreateJobFile(string monitor, string interval) =>
            new(monitor + interval, $"scrape_configs:\n- job_name: serviceMonitor/monitoring/{monitor}/0\n  scrape_interval: {interval}\n");
    }

    [Fact]
    public async Task Invalid_resource_appears_in_the_conditions_with_file_and_line()
    {
        var live = await PrometheusTestStates.RunningAsync(Before);
        var invalidResource = live.Rendered.Selection[0] with { Reason = "using the last known good version: a slip", Error = "a slip" };
        live = live with { Rendered = live.Rendered with { Selection = live.Rendered.Selection.SetItem(0, invalidResource) } };

        Assert.Equal("using the last known good version: a slip", SelectedResourceReports.CreateReports(Before, live).First().State);
        var report = PrometheusReport.Create(Before, live, PrometheusPlanner.DecideNext(Before, live), null);
        Assert.Equal("Degraded", report.PhaseText);
        foreach (var (type, status) in (ImmutableArray<(string, bool)>)[("Selected", false), ("Degraded", true), ("Ready", true)])
        {
            var condition = Assert.Single(report.Conditions, item => item.Type == type);
            Assert.Equal(status, condition.Status);
            Assert.Equal(
                type != "Ready",
                condition.Message.StartsWith("objects.yaml:11: PrometheusRule monitoring/pay keeps", StringComparison.Ordinal)
            );
        }
    }

    [Fact]
    public async Task Status_findings_are_capped_at_100()
    {
        var live = await PrometheusTestStates.RunningAsync(Before);
        live = live with { Rendered = live.Rendered with { Notes = [.. Enumerable.Range(0, 5000).Select(number => $"fault {number}")] } };

        var findings = PrometheusReport.Create(Before, live, PrometheusPlanner.DecideNext(Before, live), null).Findings;

        Assert.Equal((101, "and 4901 more (the explain command lists all warnings)"), (findings.Length, findings[^1]));
    }

    private static PrometheusDesired Desired(string objects) =>
        PrometheusTestStates.Of(("main.yaml", Prometheus), ("objects.yaml", objects)) with
        {
            ResourceCommits = ImmutableDictionary<string, string>.Empty.Add("objects.yaml", "0123abcd4567"),
        };

    private static string Monitor(string name, string interval) =>
        $"""
            apiVersion: monitoring.coreos.com/v1
            kind: ServiceMonitor
            metadata: {"{"}name: {name}, namespace: monitoring{"}"}
            spec: {"{"}selector: {"{}"}, endpoints: [{"{"}port: web, interval: {interval}{"}"}]{"}"}
            ---

            """;

    private static string Rule(string name, string expression, string team = "pay") =>
        $"""
            apiVersion: monitoring.coreos.com/v1
            kind: PrometheusRule
            metadata: {"{"}name: {name}, namespace: monitoring, labels: {"{"}team: {team}{"}}"}
            spec: {"{"}groups: [{"{"}name: a, rules: [{"{"}record: "a:b", expr: "{expression}"{"}"}]{"}"}]{"}"}
            ---

            """;
}
