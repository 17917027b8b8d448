using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Assembling;

/// <summary>Verifies that a team still receives its alerts after its AlertmanagerConfig becomes unreadable.</summary>
public sealed class UnreadableConfigTests
{
    private const string Main = """
        apiVersion: monitoring.coreos.com/v1
        kind: Alertmanager
        metadata: {name: main, namespace: monitoring}
        spec: {alertmanagerConfigSelector: {}, alertmanagerConfigNamespaceSelector: {}}
        """;

    private const string Team = """
        receivers:
        - name: hook
          webhookConfigs: [{urlSecret: {name: hook, key: url}, httpConfig: {tlsConfig: {ca: {secret: {name: hook, key: text}}}}}]
        - name: page
          webhookConfigs: [{url: "https://page.example"}]
        route:
          receiver: hook
          groupBy: [job]
          routes: [{receiver: page, matchers: [{name: severity, value: page}], muteTimeIntervals: [night]}]
        muteTimeIntervals: [{name: night, timeIntervals: [{times: [{startTime: "22:00", endTime: "24:00"}]}]}]
        inhibitRules: [{sourceMatch: [{name: severity, value: page}], targetMatch: [{name: severity, value: info}], equal: [job]}]
        """;

    private static readonly Dictionary<string, Func<string, byte[]>> Damages = new()
    {
        ["another encoding"] = text => [.. Encoding.UTF8.GetBytes($"{text}\n# l"), 0xE4],
        ["conflict marker"] = text => Encoding.UTF8.GetBytes($"<<<<<<< HEAD\n{text}"),
        ["misspelt kind"] = text => Encoding.UTF8.GetBytes(text.Replace("kind: Alert", "kind: Alart", StringComparison.Ordinal)),
        ["a pointer of Git LFS"] = _ => "version https://git-lfs.github.com/spec/v1\noid sha256:00\nsize 12\n"u8.ToArray(),
        ["a slip in a field"] = text =>
            Encoding.UTF8.GetBytes(text.Replace("receiver: hook", "receiver: nosuch", StringComparison.Ordinal)),
    };

    public static TheoryData<string, string> Cases => new MatrixTheoryData<string, string>(Damages.Keys, ["OnNamespace", "None"]);

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task Config_in_a_damaged_file_stays_active_before_and_after_an_operator_restart(string damage, string strategy)
    {
        var main = Main.Replace("spec: {", $"spec: {{alertmanagerConfigMatcherStrategy: {{type: {strategy}}}, ", StringComparison.Ordinal);
        var files = new Dictionary<string, string>
        {
            ["a.yaml"] = Config("team-a", "alerts", Team),
            ["b.yaml"] = Config("team-b", "alerts", Team.Replace("severity", "level", StringComparison.Ordinal)),
            ["c.yaml"] = Config("team-a", "more", Team.Replace("job", "instance", StringComparison.Ordinal)),
        };
        var before = Read(main, files);
        var active = await RenderAsync(before, null);

        // Another team removes an unrelated AlertmanagerConfig in the same commit.
        files.Remove("b.yaml");
        var expected = await RenderAsync(Read(main, files), active);
        var damaged = Read(main, files, ("a.yaml", Damages[damage](files["a.yaml"])));

        Assert.Equal(expected.Text, (await RenderAsync((AlertmanagerManifest)damaged.WithLastKnownGood(before), active)).Text);
        foreach (var life in (AlertmanagerManifest[])[(AlertmanagerManifest)damaged.WithLastKnownGood(before), damaged])
        {
            // The resource must be reported as outdated, so that users do not assume that the commit was fully applied.
            var errors = (await RenderConfigurationAsync(life, active)).Selection.Select(item => item.Skipped);
            var kept = Assert.Single(errors, item => item is not null)!;
            Assert.Equal("AlertmanagerConfig team-a/alerts", kept.Name);
            Assert.True(kept.KeepsLastKnownGood);
        }

        var after = await RenderAsync(damaged, active);
        Assert.Equal(expected.Text, after.Text);
        Assert.Equal(expected.OtherFiles, after.OtherFiles);

        // Earlier operator releases did not record each resource's source file. Without that record, no resource is removed until all files
        // are readable. Inhibit rules without a namespace matcher also cannot be traced to their resource.
        if (strategy == "OnNamespace" || !damaged.Unread.IsEmpty)
        {
            Assert.Equal(
                Lines(damaged.Unread.IsEmpty ? expected : active),
                Lines(await RenderAsync(damaged, active with { Sources = null }))
            );
        }
    }

    [Fact]
    public async Task Configs_after_the_truncation_point_of_a_file_are_kept()
    {
        var text = $"{Config("team-a", "alerts", Team)}\n---\n{Config("team-b", "alerts", Team)}";
        var before = Read(Main, new() { ["all.yaml"] = text });
        var active = await RenderAsync(before, null);

        var truncated = Read(Main, new() { ["all.yaml"] = text[..text.IndexOf("spec:", StringComparison.Ordinal)] });

        Assert.Equal(active.Text, (await RenderAsync((AlertmanagerManifest)truncated.WithLastKnownGood(before), active)).Text);
        Assert.Equal(active.Text, (await RenderAsync(truncated, active)).Text);
    }

    /// <summary>
    /// Returns the lines in sorted order, because the inhibit rules of retained resources can be reordered without any effect.
    /// </summary>
    private static IEnumerable<string> Lines(ConfigurationFiles files) => files.Text.Split('\n').Order(StringComparer.Ordinal);

    private static AlertmanagerManifest Read(
        string main,
        Dictionary<string, string> files,
        params (string Path, byte[] Content)[] damaged
    ) =>
        Assert.IsType<AlertmanagerManifest>(
            Assert.Single(
                new ManifestReader([AlertmanagerKind.Instance, .. AlertmanagerConfigKind.All])
                    .Read([
                        new("main.yaml", "blob", Encoding.UTF8.GetBytes(main)),
                        .. files
                            .Where(file => damaged.All(damagedFile => damagedFile.Path != file.Key))
                            .Select(file => new SourceFile(file.Key, "blob", Encoding.UTF8.GetBytes(file.Value))),
                        .. damaged.Select(file => new SourceFile(file.Path, "blob", file.Content)),
                    ])
                    .Manifests
            )
        );

    private static async Task<ConfigurationFiles> RenderAsync(AlertmanagerManifest document, ConfigurationFiles? active) =>
        Assert.IsType<ConfigurationFiles>((await RenderConfigurationAsync(document, active)).Files);

    private static Task<RenderedConfiguration> RenderConfigurationAsync(AlertmanagerManifest document, ConfigurationFiles? active) =>
        AlertmanagerTestStates.RenderAsync(
            Desired("") with
            {
                Manifest = document,
            },
            live: new AlertmanagerLive { Cluster = document.Key, Confirmed = active }
        );
}
