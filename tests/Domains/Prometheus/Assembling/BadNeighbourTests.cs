using GitOpsOperator.Monitoring.Checking;
using GitOpsOperator.Reconcile.Objects.References;

namespace GitOpsOperator.Domains.Prometheus.Tests.Assembling;

/// <summary>Verifies that an invalid monitor or rule does not affect the other selected resources.</summary>
[Tier(Tier.Long)]
public sealed class BadNeighbourTests
{
    /// <summary>A release that is newer than every available promtool, and that has settings those promtools do not support.</summary>
    private const string Newer = "v3.17.0";

    [Theory]
    [Tier(Tier.Test)]
    [InlineData("relabelings: [{sourceLabels: [a], regex: \"*a\", action: keep}]", "missing argument to repetition operator")]
    [InlineData("relabelings: [{sourceLabels: [a], action: labeldrop, regex: b}]", "labeldrop", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("scrapeTimeout: 5m", "timeout", Traits = [Tier.Trait, Tier.Long])]
    [InlineData("proxyFromEnvironment: true, proxyUrl: \"http://proxy\"", "proxyUrl", Traits = [Tier.Trait, Tier.Long])]
    public async Task Invalid_monitor_is_skipped_and_reported_without_affecting_others(string invalidField, string reason)
    {
        foreach (var version in (string[])["v3.5.3", "v2.53.3", Newer])
        {
            var rendered = await RenderAsync(version, Monitor("bad", invalidField) + Monitor("good", "interval: 30s"));

            var text = rendered.Files!.Shards[0].Text;
            Assert.Contains("job_name: serviceMonitor/monitoring/good/0", text, StringComparison.Ordinal);
            Assert.DoesNotContain("serviceMonitor/monitoring/bad/0", text, StringComparison.Ordinal);
            Assert.Contains(rendered.Notes, note =>
                note.StartsWith("clusters/objects.yaml:1: ServiceMonitor monitoring/bad is skipped: ", StringComparison.Ordinal)
                && note.Contains(reason, StringComparison.Ordinal)
            );
        }
    }

    /// <summary>An invalid change must not drop any targets. The result is the same as if the API server had rejected the change.</summary>
    [Theory]
    [InlineData("relabelings: [{sourceLabels: [a], regex: \"*a\", action: keep}]")]
    [InlineData("scrapeTimeout: 5m")]
    [InlineData("proxyFromEnvironment: true, proxyUrl: \"http://proxy\"")]
    public async Task Invalid_monitor_keeps_its_last_known_good_version(string slip)
    {
        var neighbour = Monitor("good", "interval: 30s");
        var before = await RenderAsync("v3.5.3", Monitor("bad", "interval: 20s") + neighbour);
        var after = await RenderAsync("v3.5.3", Monitor("bad", slip) + neighbour, active: before.Files);

        Assert.Equal(before.Files, after.Files);
        Assert.Equal([(true, true), (true, false)], after.Selection.Select(item => (item.IsIncluded, item.Error is not null)));
        Assert.Contains(after.Notes, note => note.Contains("monitoring/bad keeps its last known good version", StringComparison.Ordinal));

        // The last known good version is validated again, because a different Prometheus release may reject it.
        var shard = before.Files!.Shards[0];
        var old = before.Files with
        {
            Shards = [shard with { Text = shard.Text.Replace("interval: 20s", "interval: soon", StringComparison.Ordinal) }],
        };
        var next = await RenderAsync("v3.5.3", Monitor("bad", slip) + neighbour, active: old);
        Assert.Equal([false, true], next.Selection.Select(item => item.IsIncluded));
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Rule_exceeding_the_ConfigMap_size_limit_keeps_its_last_known_good_version()
    {
        var before = await RenderAsync("v3.5.3", Rule("monitoring", "pay", "vector(1)"));
        var after = await RenderAsync(
            "v3.5.3",
            Rule("monitoring", "pay", $"vector(1){new string(' ', 1_025_000)}+ 1"),
            active: before.Files
        );

        Assert.Equal(before.Files, after.Files);
        Assert.Contains("ConfigMap size limit", Assert.Single(after.Selection).Error, StringComparison.Ordinal);
    }

    /// <summary>The kernel kills promtool if the container runs out of memory. In that case, promtool has not validated the file.</summary>
    [Fact]
    [Tier(Tier.Test)]
    public async Task Killed_promtool_yields_an_unknown_result_instead_of_a_rejection()
    {
        var token = TestContext.Current.CancellationToken;
        var folder = Directory.CreateTempSubdirectory("promtool-test-").FullName;
        var program = Path.Combine(Directory.CreateDirectory(Path.Combine(folder, "3.5.3")).FullName, "promtool");
        await File.WriteAllTextAsync(program, "#!/bin/sh\nkill -9 $$\n", token);
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        using var promtool = new PromtoolCheck(folder);

        var error = await promtool.CheckRulesAsync(PrometheusVersion.Parse("3.5.3"), "groups: []", [], token);

        Assert.IsType<ToolResult.NotChecked>(error);
        Directory.Delete(folder, recursive: true);
    }

    /// <summary>promtool may be newer than the Prometheus release, so promtool may accept fields that the release rejects.</summary>
    [Theory]
    [InlineData("2.44.0", "2.45.0", "consulSDConfigs: [{server: consul, pathPrefix: /a}]", "consulSDConfigs.pathPrefix")]
    [InlineData("2.39.0", "2.40.0", "consulSDConfigs: [{server: consul, partition: a}]", "consulSDConfigs.partition")]
    [InlineData("2.49.0", "2.50.0", "kumaSDConfigs: [{server: \"http://kuma\", clientID: a}]", "kumaSDConfigs.clientID")]
    [InlineData("2.51.0", "2.52.0", "linodeSDConfigs: [{region: us-east}]", "linodeSDConfigs.region")]
    [InlineData("2.40.0", "2.41.0", "relabelings: [{sourceLabels: [a], targetLabel: b, action: KeepEqual}]", "relabelings[0].action")]
    public async Task ScrapeConfig_with_a_field_of_a_later_release_is_skipped_alone(string release, string next, string field, string named)
    {
        var objects =
            $$"""
                apiVersion: monitoring.coreos.com/v1alpha1
                kind: ScrapeConfig
                metadata: {name: newer, namespace: monitoring}
                spec: { {{field}} }
                ---

                """ + Monitor("good", "interval: 30s");

        var rendered = await RenderAsync($"v{release}", objects, "scrapeConfigSelector: {}");

        var text = rendered.Files!.Shards[0].Text;
        Assert.Contains("job_name: serviceMonitor/monitoring/good/0", text, StringComparison.Ordinal);
        Assert.DoesNotContain("scrapeConfig/monitoring/newer", text, StringComparison.Ordinal);
        Assert.Contains(rendered.Notes, note => note.Contains($"newer is skipped: {named}: ", StringComparison.Ordinal));
        Assert.Contains(rendered.Notes, note => note.Contains($"{next} or later (current version: {release})", StringComparison.Ordinal));
        Assert.Contains(
            "scrapeConfig/monitoring/newer",
            (await RenderAsync($"v{next}", objects, "scrapeConfigSelector: {}")).Files!.Shards[0].Text,
            StringComparison.Ordinal
        );
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Older_promtool_does_not_reject_unknown_functions_and_adds_one_note()
    {
        var rendered = await RenderAsync(
            Newer,
            Monitor("good", "interval: 30s") + Rule("monitoring", "new", "brand_new(up)"),
            "retention: 15d"
        );

        Assert.NotNull(rendered.Files);
        Assert.Contains("brand_new", rendered.Files.Rules[0].Files["monitoring-new.yaml"], StringComparison.Ordinal);
        Assert.Single(rendered.Notes, note => note.Contains("promtool", StringComparison.Ordinal));

        // The same function is a validation error if promtool is as new as the Prometheus release.
        var known = await RenderAsync("v3.5.3", Rule("monitoring", "new", "brand_new(up)"));
        Assert.False(Assert.Single(known.Selection).IsIncluded);
    }

    [Theory]
    [InlineData("", false)]
    [InlineData("enableFeatures: [promql-experimental-functions]", true)]
    public async Task Experimental_functions_are_accepted_only_if_the_feature_is_enabled(string features, bool isIn)
    {
        var rendered = await RenderAsync("v3.5.3", Rule("monitoring", "deviation", "mad_over_time(up[5m])"), features);

        Assert.Equal(isIn, Assert.Single(rendered.Selection).IsIncluded);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Rules_with_colliding_file_names_get_distinct_files()
    {
        var rendered = await RenderAsync("v3.5.3", Rule("monitoring", "a-b", "vector(1)") + Rule("monitoring-a", "b", "vector(2)"));

        var files = rendered.Files!.Rules[0].Files;
        Assert.Contains("vector(1)", files["monitoring-a-b.yaml"], StringComparison.Ordinal);
        Assert.Contains("vector(2)", files["monitoring-a_b.yaml"], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Invalid_rule_keeps_its_last_known_good_version()
    {
        var good = await RenderAsync("v3.5.3", Rule("monitoring", "pay", "vector(1)"));
        var slip = Rule("monitoring", "pay", "vector(1") + Rule("monitoring", "new", "vector(2");
        var after = await RenderAsync("v3.5.3", slip, active: good.Files);

        Assert.Equal(good.Files, after.Files);
        Assert.Equal([(false, true), (true, true)], after.Selection.Select(item => (item.IsIncluded, item.Error is not null)));
        Assert.Contains(after.Notes, note =>
            note.StartsWith(
                "clusters/objects.yaml:1: PrometheusRule monitoring/pay keeps its last known good version: promtool validation failed",
                StringComparison.Ordinal
            )
        );

        // The last known good version is validated again, because a different Prometheus release may reject it.
        var old = await RenderAsync("v2.53.3", Rule("monitoring", "pay", "holt_winters(up[5m], 0.5, 0.5)"));
        var next = await RenderAsync("v3.5.3", slip, active: old.Files);
        Assert.All(next.Selection, item => Assert.False(item.IsIncluded));
    }

    /// <summary>Otherwise, a tenant could keep reading the series of other namespaces by making a rule invalid.</summary>
    [Fact]
    public async Task Enforced_namespace_label_also_applies_to_a_last_known_good_rule()
    {
        const string enforced = "enforcedNamespaceLabel: namespace";
        var before = await RenderAsync("v3.5.3", Rule("monitoring", "pay", "sum(up)"));
        var expected = await RenderAsync("v3.5.3", Rule("monitoring", "pay", "sum(up)"), enforced);
        var after = await RenderAsync("v3.5.3", Rule("monitoring", "pay", "sum(up"), enforced, before.Files);

        Assert.Equal(expected.Files!.Rules[0].Files, after.Files!.Rules[0].Files);
        Assert.Equal(after.Files, (await RenderAsync("v3.5.3", Rule("monitoring", "pay", "sum(up"), enforced, after.Files)).Files);
    }

    [Fact]
    public async Task Unparsable_rule_stays_active_after_an_operator_restart()
    {
        var good = await RenderAsync("v3.5.3", Rule("monitoring", "pay", "vector(1)"));
        var after = await RenderAsync("v3.5.3", "", active: good.Files, broken: [new("prometheusrule", "monitoring", "pay")]);

        Assert.Equal(good.Files, after.Files);
        Assert.NotNull(Assert.Single(after.Selection).Error);

        // In contrast, a rule that was deleted from Git is removed.
        Assert.Empty((await RenderAsync("v3.5.3", "", active: good.Files)).Selection);
    }

    /// <summary>promtool needs minutes to parse 200,000 nested parentheses.</summary>
    [Fact]
    public async Task Rule_that_exceeds_the_promtool_resource_limits_is_skipped_alone()
    {
        var deep = $"{new string('(', 200_000)}1{new string(')', 200_000)}";
        var rendered = await RenderAsync("v3.5.3", Rule("monitoring", "deep", deep) + Rule("monitoring", "pay", "vector(1)"));

        Assert.Equal([false, true], rendered.Selection.Select(item => item.IsIncluded));
        Assert.Matches("needs more than .* of (memory|CPU time)", rendered.Selection[0].Error);
    }

    /// <summary>Certificates are stored in the configuration Secret, and a Secret is limited to 1 MiB.</summary>
    [Theory]
    [InlineData("v3.5.3")]
    [InlineData("v2.42.0")]
    public async Task Monitor_with_oversized_certificates_does_not_displace_other_monitors(string version)
    {
        var authorities = new CaSecrets
        {
            ["big"] = 900 << 10,
            ["old"] = 300 << 10,
            ["small"] = 10 << 10,
        };
        var monitors = WithAuthority("big") + WithAuthority("old") + WithAuthority("small") + Monitor("plain", "interval: 30s");
        var rendered = await RenderAsync(version, monitors, referenced: authorities);

        Assert.Equal([false, true, true, true], rendered.Selection.Select(item => item.IsIncluded));
        Assert.Equal(2, rendered.Files!.Shards[0].Assets.Count);
        Assert.Contains(
            "clusters/objects.yaml:1: ServiceMonitor monitoring/big is skipped: adding this resource would push the configuration "
                + "and its certificates over the Secret size limit of 1000 KiB",
            rendered.Notes
        );

        // The largest monitor remains active if a different monitor causes the Secret to exceed the limit.
        authorities["old"] = 600 << 10;
        var before = await RenderAsync(version, WithAuthority("old"), referenced: authorities);
        authorities["big"] = 500 << 10;
        var after = await RenderAsync(version, monitors, active: before.Files, referenced: authorities);
        Assert.Equal([false, true, true, true], after.Selection.Select(item => item.IsIncluded));

        // A monitor whose certificate has grown too large keeps its last known good version.
        authorities["old"] = 990 << 10;
        var grown = await RenderAsync(
            version,
            WithAuthority("old") + WithAuthority("small"),
            active: before.Files,
            referenced: authorities
        );
        Assert.Equal([true, true], grown.Selection.Select(item => item.IsIncluded));
        Assert.Equal(2, grown.Files!.Shards[0].Assets.Count);
        Assert.Contains(grown.Notes, note =>
            note.Contains("monitoring/old keeps its last known good version", StringComparison.Ordinal)
            && note.Contains("size limit", StringComparison.Ordinal)
        );
    }

    private static string WithAuthority(string name) => Monitor(name, $"tlsConfig: {{ca: {{secret: {{name: {name}, key: ca.crt}}}}}}");

    /// <summary>
    /// Provides Secrets that each contain a CA certificate. The dictionary maps each Secret's name to its approximate size in bytes.
    /// </summary>
    private sealed class CaSecrets : Dictionary<string, int>, IReferencedObjects
    {
        public Task<IReadOnlyDictionary<string, string>?> ReadAsync(ReferencedObject reference, CancellationToken cancellationToken) =>
            Task.FromResult<IReadOnlyDictionary<string, string>?>(
                new Dictionary<string, string>
                {
                    ["ca.crt"] =
                        "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n"
                        + $"{reference.Name}{new string('#', this[reference.Name])}",
                }
            );
    }

    private static string Monitor(string name, string endpoint) =>
        $"""
            apiVersion: monitoring.coreos.com/v1
            kind: ServiceMonitor
            metadata: {"{"}name: {name}, namespace: monitoring{"}"}
            spec: {"{"}selector: {"{}"}, endpoints: [{"{"}port: web, {endpoint}{"}"}]{"}"}
            ---

            """;

    private static string Rule(string @namespace, string name, string expression) =>
        $"""
            apiVersion: monitoring.coreos.com/v1
            kind: PrometheusRule
            metadata: {"{"}name: {name}, namespace: {@namespace}{"}"}
            spec: {"{"}groups: [{"{"}name: a, rules: [{"{"}record: "a:b", expr: "{expression}"{"}"}]{"}"}]{"}"}
            ---

            """;

    private static async Task<RenderedFiles> RenderAsync(
        string version,
        string objects,
        string spec = "replicas: 1",
        PrometheusFiles? active = null,
        IReferencedObjects? referenced = null,
        params ImmutableArray<ClusterKey> broken
    )
    {
        var desired = PrometheusTestStates.Of(
            (
                "clusters/main.yaml",
                $"""
                apiVersion: monitoring.coreos.com/v1
                kind: Prometheus
                metadata: {"{name: main, namespace: monitoring}"}
                spec:
                  version: {version}
                  serviceMonitorSelector: {"{}"}
                  ruleSelector: {"{}"}
                  ruleNamespaceSelector: {"{}"}
                  {spec}

                """
            ),
            ("clusters/objects.yaml", objects)
        );
        Assert.SkipUnless(Binaries.Prometheus(Binaries.Newest) is ['3', ..], "The expected errors come from promtool 3");
        using var promtool = new PromtoolCheck(Path.Combine(Binaries.Folder, "prometheus"));
        return await new PrometheusAssembly(promtool, referenced).RenderAsync(
            desired.Manifest with
            {
                BrokenObjects = broken,
            },
            1,
            new() { Cluster = desired.Cluster, Confirmed = active },
            TestContext.Current.CancellationToken
        );
    }
}
