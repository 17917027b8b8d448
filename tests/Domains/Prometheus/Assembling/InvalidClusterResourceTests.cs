using GitOpsOperator.Domains.Prometheus.Bindings;
using GitOpsOperator.Monitoring.Reporting;

namespace GitOpsOperator.Domains.Prometheus.Tests.Assembling;

/// <summary>Every rendering uses a new assembly, so only the stored files are available, as after an operator restart.</summary>
public sealed class InvalidClusterResourceTests
{
    private static readonly Dictionary<string, (string Valid, string Invalid)> Specs = new()
    {
        ["ServiceMonitor"] = ("{selector: {}, endpoints: [{port: web}]}", "{selector: {}, endpoints: 1}"),
        ["PodMonitor"] = ("{selector: {}, podMetricsEndpoints: [{port: web}]}", "{selector: {}, podMetricsEndpoints: [{interval: soon}]}"),
        ["Probe"] = ("{prober: {url: 'prober:9115'}, targets: {staticConfig: {static: [a.example]}}}", "{prober: 1}"),
        ["ScrapeConfig"] = ("{staticConfigs: [{targets: ['a.example:80']}]}", "{staticConfigs: a}"),
        ["PrometheusRule"] = (
            "{groups: [{name: a, rules: [{record: a, expr: up}]}]}",
            "{groups: [{name: a, rules: [{record: a, expr: up, for: 5m}]}]}"
        ),
    };

    private static readonly PrometheusDesired Desired = PrometheusTestStates.Desired(
        string.Join(
            '\n',
            MonitorSelection.Prefixes.Select(prefix => $"{prefix}Selector: {{matchLabels: {{team: a}}}}\n{prefix}NamespaceSelector: {{}}")
        )
    );

    public static TheoryData<string> Kinds => [.. Specs.Keys];

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Invalid_resource_keeps_its_last_known_good_form_and_is_reported(string kind)
    {
        var loaded = (await RenderAsync(null, Manifest(kind, isValid: true))).Files;

        var rendered = await RenderAsync(loaded, Manifest(kind, isValid: false));

        Assert.NotEqual((await RenderAsync(null)).Files, loaded);
        Assert.Equal(loaded, rendered.Files);
        Assert.Equal(loaded!.Sources, rendered.Files!.Sources);
        Assert.Equal(loaded, (await RenderAsync(rendered.Files, Manifest(kind, isValid: false))).Files);
        Assert.Equal(loaded, (await RenderAsync(loaded with { Sources = null }, Manifest(kind, isValid: false))).Files);
        Assert.Equal(loaded, (await RenderAsync(loaded with { Sources = loaded.Sources!.Clear() }, Manifest(kind, isValid: false))).Files);
        var item = Assert.Single(rendered.Selection, resource => resource.IsIncluded);
        Assert.Equal(($"{kind} shop/web", SelectableObjects.LocationText, true), (item.Name, item.Location, item.IsIncluded));
        Assert.True(Assert.Single(rendered.SkippedResources).KeepsLastKnownGood);

        var live = await PrometheusTestStates.RunningAsync(Desired) with { Rendered = rendered };
        Assert.True(ServerConditions.CreateDegradedCondition(new PrometheusComparison(Desired, live, PrometheusTestStates.Hashes)).Status);
        var binding = Assert.Single(WorkloadBindings.ComputeBindingsIfChanged(null, Desired.Cluster, item, 2, DateTimeOffset.UnixEpoch)!);
        Assert.Equal("False", (string?)binding!["conditions"]![0]!["status"]);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Invalid_resource_that_was_never_loaded_is_skipped_and_reported(string kind)
    {
        var empty = (await RenderAsync(null)).Files;

        var rendered = await RenderAsync(empty, Manifest(kind, isValid: false));

        Assert.Equal(empty, rendered.Files);
        Assert.False(Assert.Single(rendered.SkippedResources).KeepsLastKnownGood);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Invalid_resource_is_removed_if_it_is_deleted_or_no_longer_selected(string kind)
    {
        var empty = (await RenderAsync(null)).Files;
        var loaded = (await RenderAsync(null, Manifest(kind, isValid: true))).Files;
        var kept = (await RenderAsync(loaded, Manifest(kind, isValid: false))).Files;

        var relabeled = await RenderAsync(kept, Manifest(kind, isValid: false) with { Team = "b" });

        Assert.Equal(empty, relabeled.Files);
        Assert.Empty(relabeled.SkippedResources);
        Assert.Equal(empty, (await RenderAsync(kept)).Files);
    }

    /// <summary>The rules <c>a/b-c</c> and <c>a-b/c</c> compete for the file name <c>a-b-c.yaml</c>.</summary>
    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task Invalid_rule_keeps_its_own_file_if_file_names_collide(bool isFirstValid, bool isSecondValid)
    {
        var first = Manifest("PrometheusRule", isValid: true) with { Namespace = "a", Name = "b-c" };
        var second = first with { Namespace = "a-b", Name = "c", Spec = "{groups: [{name: other, rules: [{record: b, expr: up}]}]}" };
        var invalid = Specs["PrometheusRule"].Invalid;
        var loaded = (await RenderAsync(null, first, second)).Files;
        var onlySecond = (await RenderAsync(null, second)).Files;

        var rendered = await RenderAsync(
            loaded,
            isFirstValid ? first : first with { Spec = invalid },
            isSecondValid ? second : second with { Spec = invalid }
        );

        Assert.Equal(loaded, rendered.Files);
        Assert.Equal(onlySecond, (await RenderAsync(onlySecond, first with { Spec = invalid }, second)).Files);
    }

    private static Resource Manifest(string kind, bool isValid) => new(kind, isValid ? Specs[kind].Valid : Specs[kind].Invalid);

    private static async Task<RenderedFiles> RenderAsync(PrometheusFiles? confirmed, params Resource[] resources)
    {
        var text = Encoding.UTF8.GetBytes(string.Join("---\n", resources.Select(resource => resource.Text)));
        var read = new ManifestReader(MonitoringKind.InCluster).Read([new("objects.yaml", "", text)]);
        var objects = SelectableObjects.None with
        {
            Objects = read.Resources,
            Findings = read.Findings,
            LabelsOfInvalid = resources.ToImmutableDictionary(resource => resource.Key, resource => resource.Labels),
        };
        using var promtool = new PromtoolCheck("/there/is/none");
        return await new PrometheusAssembly(promtool, null, new Cluster(WatchesObjects: true, objects)).RenderAsync(
            Desired.Manifest,
            1,
            new PrometheusLive { Cluster = Desired.Cluster, Confirmed = confirmed },
            TestContext.Current.CancellationToken
        );
    }

    private sealed record Resource(string Kind, string Spec, string Namespace = "shop", string Name = "web", string Team = "a")
    {
        public ClusterKey Key => new(Type.Domain, Namespace, Name);

        public IReadOnlyDictionary<string, string> Labels => new Dictionary<string, string> { ["team"] = Team };

        public string Text =>
            $"apiVersion: {Type.ApiVersion}\nkind: {Kind}\n"
            + $"metadata: {{name: {Name}, namespace: {Namespace}, labels: {{team: {Team}}}}}\nspec: {Spec}\n";

        private MonitoringKind Type => MonitoringKind.InCluster.Single(kind => kind.Name == Kind);
    }

    private sealed record Cluster(bool WatchesObjects, SelectableObjects Current) : ISelectableObjects;
}
