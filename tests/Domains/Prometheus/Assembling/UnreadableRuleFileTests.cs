namespace GitOpsOperator.Domains.Prometheus.Tests.Assembling;

/// <summary>
/// Verifies that resources in an unreadable file keep their last known good version, and that changes to other files still apply.
/// </summary>
public sealed class UnreadableRuleFileTests
{
    private const string Main = """
        apiVersion: monitoring.coreos.com/v1
        kind: Prometheus
        metadata: {name: main, namespace: monitoring}
        spec:
          version: v3.5.3
          serviceAccountName: prometheus
          serviceMonitorSelector: {}
          podMonitorSelector: {}
          probeSelector: {}
          scrapeConfigSelector: {}
          ruleSelector: {}
        """;

    private static readonly Dictionary<string, (string Version, string Spec)> Parts = new()
    {
        ["ServiceMonitor"] = ("v1", "{selector: {}, endpoints: [{port: web, honorLabels: true, interval: 30s}]}"),
        ["PodMonitor"] = ("v1", "{selector: {}, podMetricsEndpoints: [{port: web}, {port: other}]}"),
        ["Probe"] = ("v1", "{prober: {url: \"probe:9115\"}, targets: {staticConfig: {static: [\"https://shop.example\"]}}}"),
        ["ScrapeConfig"] = ("v1alpha1", "{staticConfigs: [{targets: [\"shop:80\"], labels: {team: \"1\"}}]}"),
        ["PrometheusRule"] = ("v1", "{groups: [{name: a, rules: [{alert: Down, expr: up == 0}]}]}"),
    };

    public static readonly Dictionary<string, Func<string, byte[]>> Damages = new()
    {
        ["another encoding"] = text => [.. Encoding.UTF8.GetBytes($"{text}\n# l"), 0xE4, .. "uft\n"u8],
        ["two bytes for each letter"] = text => Encoding.Unicode.GetBytes(text)[1..],
        ["conflict marker at its beginning"] = text => Encoding.UTF8.GetBytes($"<<<<<<< HEAD\n{text}\n=======\n"),
        ["conflict marker within"] = text =>
            Encoding.UTF8.GetBytes(text.Replace("spec:", "<<<<<<< HEAD\nspec:", StringComparison.Ordinal) + "\n>>>>>>> other\n"),
        ["misspelt kind"] = text => Encoding.UTF8.GetBytes(text.Replace("\nmetadata", "s\nmetadata", StringComparison.Ordinal)),
        ["a kind that nobody knows"] = text =>
            Encoding.UTF8.GetBytes($"{text.Split('\n')[0]}\nkind: Overview\n{string.Join('\n', text.Split('\n')[2..])}"),
        ["a pointer of Git LFS"] = _ => "version https://git-lfs.github.com/spec/v1\noid sha256:00\nsize 12\n"u8.ToArray(),
        ["a slip in a field"] = text => Encoding.UTF8.GetBytes(text.Replace("spec: {", "spec: {slip: 1, ", StringComparison.Ordinal)),
        ["a key twice"] = text => Encoding.UTF8.GetBytes($"{text}\nkind: Other\n"),
        ["an unfinished line"] = text => Encoding.UTF8.GetBytes(text[..^2]),
    };

    public static TheoryData<string, string> Cases => new MatrixTheoryData<string, string>(Parts.Keys, Damages.Keys);

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Resource_in_a_damaged_file_stays_active_before_and_after_an_operator_restart(string kind, string damage)
    {
        var files = Parts.Keys.ToDictionary(key => $"{key}.yaml", key => Encoding.UTF8.GetBytes(Part(key, "shop")));
        files["neighbour.yaml"] = Encoding.UTF8.GetBytes(Part(kind, "neighbour"));
        var before = Read(files);
        var active = await RenderAsync(before, null);

        // Another team removes an unrelated manifest in the same commit.
        files.Remove("neighbour.yaml");
        var expected = await RenderAsync(Read(files), active);
        files[$"{kind}.yaml"] = Damages[damage](Part(kind, "shop"));
        var damaged = Read(files);

        Assert.Equal(expected, await RenderAsync((PrometheusManifest)damaged.WithLastKnownGood(before), active));
        Assert.Equal(expected, await RenderAsync(damaged, active));

        foreach (var life in (PrometheusManifest[])[(PrometheusManifest)damaged.WithLastKnownGood(before), damaged])
        {
            // The resource must be reported as outdated, so that users do not assume that the commit was fully applied.
            var reported = (await RenderResultAsync(life, active)).Selection.Select(item => item.Skipped);
            var kept = Assert.Single(reported, item => item is not null)!;
            Assert.Equal($"{kind} monitoring/shop", kept.Name);
            Assert.True(kept.KeepsLastKnownGood);
        }

        // Earlier operator releases did not record each resource's source file. Without that record, no resource is removed until all files
        // are readable.
        Assert.Equal(damaged.Unread.IsEmpty ? expected : active, await RenderAsync(damaged, active with { Sources = null }));
    }

    [Theory]
    [InlineData("ServiceMonitor")]
    [InlineData("PrometheusRule")]
    public async Task Resources_after_the_truncation_point_of_a_file_are_kept(string kind)
    {
        var text = $"{Part(kind, "first")}\n---\n{Part(kind, "second")}\n---\n{Part(kind, "third")}";
        var files = new Dictionary<string, byte[]>
        {
            ["all.yaml"] = Encoding.UTF8.GetBytes(text),
            ["deleted.yaml"] = Encoding.UTF8.GetBytes(Part(kind, "deleted")),
        };
        var before = Read(files);
        var active = await RenderAsync(before, null);
        files.Remove("deleted.yaml");
        var expected = await RenderAsync(Read(files), active);

        files["all.yaml"] = files["all.yaml"][
            ..text.IndexOf("spec:", text.IndexOf("second", StringComparison.Ordinal), StringComparison.Ordinal)
        ];
        var truncated = Read(files);

        Assert.Equal(expected, await RenderAsync((PrometheusManifest)truncated.WithLastKnownGood(before), active));
        Assert.Equal(expected, await RenderAsync(truncated, active));
    }

    /// <summary>
    /// Older releases recorded no sources. The first rendering records only the readable rules, and the second rendering starts from that
    /// incomplete record. The rules <c>a/b-c</c> and <c>a-b/c</c> compete for one file name.
    /// </summary>
    [Theory]
    [InlineData("monitoring/shop", "monitoring/other", "another encoding")]
    [InlineData("team-a/shop", "monitoring/other", "another encoding")]
    [InlineData("team-a/shop", "monitoring/other", "a slip in a field")]
    [InlineData("a/b-c", "a-b/c", "another encoding")]
    [InlineData("a-b/c", "a/b-c", "another encoding")]
    [InlineData("a-b/c", "a/b-c", "a slip in a field")]
    public async Task Rule_that_the_stored_sources_omit_keeps_its_file(string damaged, string edited, string damage)
    {
        var main = $"{Main}\n  ruleNamespaceSelector: {{}}";
        var files = new Dictionary<string, byte[]>
        {
            ["damaged.yaml"] = Encoding.UTF8.GetBytes(Rule(damaged, "Kept")),
            ["edited.yaml"] = Encoding.UTF8.GetBytes(Rule(edited, "Old")),
        };
        var stored = await RenderAsync(Read(files, main), null) with { Sources = null };
        files["edited.yaml"] = Encoding.UTF8.GetBytes(Rule(edited, "New"));
        var expected = await RenderAsync(Read(files, main), stored);
        files["damaged.yaml"] = Damages[damage](Rule(damaged, "Kept"));

        var first = await RenderAsync(Read(files, main), stored);
        var second = await RenderAsync(Read(files, main), first);
        files.Remove("damaged.yaml");

        Assert.Equal(expected, first);
        Assert.Equal([$"PrometheusRule {edited}"], first.Sources!.Keys);
        Assert.Equal(expected, second);
        Assert.Equal(await RenderAsync(Read(files, main), null), await RenderAsync(Read(files, main), second));

        static string Rule(string key, string alert) =>
            Part("PrometheusRule", key.Split('/')[1])
                .Replace("namespace: monitoring", $"namespace: {key.Split('/')[0]}", StringComparison.Ordinal)
                .Replace("Down", alert, StringComparison.Ordinal);
    }

    [Fact]
    public async Task File_renamed_and_damaged_in_one_commit_keeps_its_resources()
    {
        var files = new Dictionary<string, byte[]> { ["a.yaml"] = Encoding.UTF8.GetBytes(Part("PrometheusRule", "shop")) };
        var active = await RenderAsync(Read(files), null);

        Assert.Equal(active, await RenderAsync(Read(new() { ["b.yaml"] = [0xE4] }), active));
    }

    [Fact]
    public async Task Last_known_good_monitor_follows_the_current_shard_count()
    {
        var files = new Dictionary<string, byte[]> { ["a.yaml"] = Encoding.UTF8.GetBytes(Part("ServiceMonitor", "shop")) };
        var active = await RenderAsync(Read(files), null);
        var expected = await RenderAsync(Read(files, $"{Main}\n  shards: 3"), null);

        Assert.Equal(expected, await RenderAsync(Read(new() { ["a.yaml"] = [0xE4] }, $"{Main}\n  shards: 3"), active));
    }

    private static string Part(string kind, string name) =>
        $"apiVersion: monitoring.coreos.com/{Parts[kind].Version}\nkind: {kind}\nmetadata: {{name: {name}, namespace: monitoring}}\n"
        + $"spec: {Parts[kind].Spec}";

    private static PrometheusManifest Read(Dictionary<string, byte[]> files, string main = Main) =>
        Assert.IsType<PrometheusManifest>(
            Assert.Single(
                new ManifestReader(MonitoringKind.All)
                    .Read([
                        new("main.yaml", "blob", Encoding.UTF8.GetBytes(main)),
                        .. files.Select(file => new SourceFile(file.Key, "blob", file.Value)),
                    ])
                    .Manifests
            )
        );

    private static async Task<PrometheusFiles> RenderAsync(PrometheusManifest document, PrometheusFiles? active) =>
        Assert.IsType<PrometheusFiles>((await RenderResultAsync(document, active)).Files);

    private static async Task<RenderedFiles> RenderResultAsync(PrometheusManifest document, PrometheusFiles? active)
    {
        using var promtool = new PromtoolCheck("/there/is/none");
        var live = new PrometheusLive { Cluster = document.Key, Confirmed = active };
        var shards = (int)(document.Prometheus.Spec["shards"].WholeNumber ?? 1);
        return await new PrometheusAssembly(promtool, null).RenderAsync(document, shards, live, TestContext.Current.CancellationToken);
    }
}
