using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Preview;
using GitOpsOperator.Specs.Charts;

namespace GitOpsOperator.Operator.Tests.Preview;

/// <summary>Tests the notes about metrics that a release no longer provides.</summary>
public sealed class ChartNotesTests
{
    [Fact]
    public void Objects_with_the_same_change_share_a_note()
    {
        var notes = ListNotes(
            Monitor("a") + Monitor("b") + Workload("c", "image: 'app:1'") + Workload("d", "image: 'app:3'"),
            Workload("c", "image: 'app:2'") + Workload("d", "image: 'app:4'")
        );

        Assert.Equal(
            [
                "ServiceMonitor m/a is removed, ServiceMonitor m/b is removed, so the alerts that read those metrics can stop firing",
                "DaemonSet m/c (main 1 → 2), DaemonSet m/d (main 3 → 4): a new version can change metrics or behavior",
            ],
            notes
        );
    }

    [Fact]
    public void Long_list_of_objects_is_split_instead_of_cut_off()
    {
        var notes = ListNotes(string.Concat(Enumerable.Range(0, 100).Select(index => Monitor($"a{index}"))), "");

        Assert.All(notes, note => Assert.InRange(note.Length, 100, 1500));
        Assert.Equal(100, notes.Sum(note => note.AsSpan().Count("is removed")));
    }

    [Theory]
    [InlineData("endpoints: [{port: a}, {port: a, path: /cadvisor}]", "endpoints: [{port: a}]", "no longer scrapes /cadvisor on port a)")]
    [InlineData("podMetricsEndpoints: [{portNumber: 80}]", "", "no longer scrapes /metrics on port 80)")]
    [InlineData("endpoints: [{port: a}]", "endpoints: [{port: a, metricRelabelings: [{action: drop}]}]", "changes metricRelabelings)")]
    [InlineData("jobLabel: a", "jobLabel: b", "changes jobLabel)")]
    [InlineData("endpoints: [{port: a}]", "endpoints: [{port: b}, {port: a, path: /metrics, honorLabels: false}]", null)]
    [InlineData("endpoints: [{port: a}]", "endpoints: [{port: a, interval: 1m}]", "changes interval)")]
    [InlineData("endpoints: [{port: a, params: {x: [b]}}, {port: a}]", "endpoints: [{port: a}, {port: a, params: {x: [b]}}]", null)]
    public void Monitor_that_can_lose_series_has_a_note(string before, string after, string? expected) =>
        AssertNote(expected, ListNotes(Monitor("a", before), Monitor("a", after)));

    [Theory]
    [InlineData("'--resources=pods,jobs,nodes'", "'--resources=nodes,pods'", "(removes --resources=jobs)")]
    [InlineData("--collector.systemd", "--no-collector.hwmon", "(removes --collector.systemd, adds --no-collector.hwmon)")]
    [InlineData("", "--collector.disable-defaults", "(adds --collector.disable-defaults)")]
    [InlineData("", "--collect.info=false", "(adds --collect.info)")]
    [InlineData("", "--metric-allowlist=up", "(adds --metric-allowlist)")]
    [InlineData("--metric-denylist=a", "'--metric-denylist=a,s3cret'", "(adds --metric-denylist)")]
    [InlineData("--resources=pods, --no-collector.hwmon", "'--resources=pods,jobs', --collector.systemd", null)]
    [InlineData("--namespaces=a, --log.level=info", "--web.listen-address=:1", null)]
    public void Exporter_that_collects_less_has_a_note(string before, string after, string? expected) =>
        AssertNote(
            expected,
            ListNotes(Workload("a", $"image: node-exporter, args: [{before}]"), Workload("a", $"image: node-exporter, args: [{after}]"))
        );

    [Fact]
    public void Flags_and_sidecars_of_an_application_matter_only_next_to_a_monitor()
    {
        var before = Workload("a", "image: app, args: [--collector.a]}, {name: stats, image: stats");
        var after = Workload("a", "image: app");

        Assert.Empty(ListNotes(before, after));
        AssertNote("(removes --collector.a, removes the container stats)", ListNotes(Monitor("a") + before, Monitor("a") + after));
    }

    private static void AssertNote(string? expected, string[] notes)
    {
        Assert.Equal(expected is null ? 0 : 1, notes.Length);
        Assert.All(notes, note => Assert.Contains(expected!, note, StringComparison.Ordinal));
    }

    private static string Monitor(string name, string spec = "") =>
        $"apiVersion: monitoring.coreos.com/v1\nkind: ServiceMonitor\nmetadata: {{name: {name}}}\nspec: {{{spec}}}\n---\n";

    private static string Workload(string name, string container) =>
        $"kind: DaemonSet\nmetadata: {{name: {name}}}\nspec: {{template: {{spec: {{containers: [{{name: main, {container}}}]}}}}}}\n---\n";

    private static string[] ListNotes(string before, string after) =>
        [
            .. ChartNotes.List(
                new("HelmRelease m/kps", "kps", "m", new("release.yaml", 1, 1))
                {
                    Chart = "stack",
                    Before = Parse(before),
                    After = Parse(after),
                }
            ),
        ];

    private static ChartRendering Parse(string yaml) =>
        new("1.0.0", [.. new CheckoutFile("", yaml).Roots.SelectMany(root => ChartObject.ListInDocument(root, "m"))]);
}
