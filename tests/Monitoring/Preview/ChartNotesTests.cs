using GitOpsOperator.Monitoring.Preview;
using GitOpsOperator.Specs.Charts;
using GitOpsOperator.Specs.Checkouts;

namespace GitOpsOperator.Monitoring.Tests.Preview;

/// <summary>Tests the notes about metrics that a release no longer provides.</summary>
public sealed class ChartNotesTests
{
    [Fact]
    public void New_versions_start_with_the_servers_and_none_is_cut_off()
    {
        static string Stack(string version) =>
            string.Concat(Enumerable.Range(0, 40).Select(index => Workload($"a{index}", $"image: 'app:{index}.{version}'")))
            + Server(version);

        var release = CreateRelease(Stack("3.1"), Stack("3.2"));
        var versions = ChartNotes.ListNewVersions(release).ToList();

        Assert.Empty(ChartNotes.List(release));
        Assert.StartsWith("new versions: Prometheus v3.1 → v3.2, main 0.3.1 → 0.3.2", versions[0], StringComparison.Ordinal);
        Assert.All(versions, note => Assert.InRange(note.Length, 20, 300));
        Assert.Equal(41, versions.Sum(note => note.Count('→')));
    }

    [Fact]
    public void Major_upgrade_of_a_server_has_a_note() =>
        AssertNote("Prometheus v2.55 → v3.0 is a major upgrade", ListNotes(Server("2.55"), Server("3.0")));

    [Fact]
    public void Application_without_rules_can_be_upgraded_or_removed_quietly()
    {
        var before = Monitor("a") + Workload("a", "image: 'app:1'");
        var upgrade = CreateRelease(before, Monitor("a") + Workload("a", "image: 'app:2'"));

        Assert.Empty(ChartNotes.List(upgrade).Concat(ChartNotes.ListNewVersions(upgrade)));
        Assert.Empty(ListNotes(before, ""));
    }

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

    private static string Server(string version) =>
        $"apiVersion: monitoring.coreos.com/v1\nkind: Prometheus\nmetadata: {{name: main}}\nspec: {{version: v{version}}}\n---\n";

    private static string[] ListNotes(string before, string after) => [.. ChartNotes.List(CreateRelease(before, after))];

    private static ReleaseChange CreateRelease(string before, string after) =>
        new("HelmRelease m/kps", "kps", "m", new("release.yaml", 1, 1))
        {
            Chart = "stack",
            Before = Parse(before),
            After = Parse(after),
        };

    private static ChartRendering Parse(string yaml) =>
        new("1.0.0", [.. new CheckoutFile("", yaml).Roots.SelectMany(root => ChartObject.ListInDocument(root, "m"))]);
}
