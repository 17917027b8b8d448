namespace GitOpsOperator.Cli.Tests.Offline;

/// <summary><c>validate</c> checks each resource against the servers that select it.</summary>
public sealed class ValidateSelectionTests : IDisposable
{
    private const string SlowMonitor = "selector: {}, podMetricsEndpoints: [{port: web, scrapeTimeout: 25s}]";
    private const string SecretKey = "{name: credentials, key: value}";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory();

    public void Dispose() => _folder.Delete(recursive: true);

    [Theory]
    [InlineData("PodMonitor", SlowMonitor, "scrapeTimeout")]
    [InlineData("ServiceMonitor", "selector: {}, endpoints: [{port: web, scrapeTimeout: 25s}]", "scrapeTimeout")]
    [InlineData("Probe", "prober: {url: prober}, targets: {staticConfig: {static: [a]}}, scrapeTimeout: 25s", "scrapeTimeout")]
    [InlineData("ScrapeConfig", "scrapeTimeout: 25s", "scrapeTimeout")]
    [InlineData("ScrapeConfig", "scrapeClass: missing", "scrapeClass")]
    [InlineData("ScrapeConfig", "consulSDConfigs: [{server: consul, filter: a}]", "requires Prometheus 3")]
    public async Task Monitor_that_its_server_rejects_is_an_error_without_promtool(string kind, string spec, string cause)
    {
        var server = $"version: v2.55.0, scrapeInterval: 15s, {char.ToLowerInvariant(kind[0])}{kind[1..]}Selector: {{}}";

        var (code, output) = await ValidateAsync(Manifest("Prometheus", server) + Manifest(kind, spec));

        Assert.Matches($@"all\.yaml:6:1: error: spec: prometheus/main cannot use {kind} default/main: .*{cause}", output);
        Assert.Contains("Not checked: whether prometheus/main loads", output);
        Assert.Equal(4, code);
    }

    [Theory]
    [InlineData("scrapeInterval: 15s", "0 errors")]
    [InlineData("scrapeInterval: 25s, podMonitorSelector: {}", "0 errors")]
    [InlineData("scrapeInterval: 15s, podMonitorSelector: {}, podMonitorNamespaceSelector: {matchLabels: {a: b}}", "by namespace labels")]
    public async Task Monitor_that_no_server_is_known_to_reject_is_valid(string server, string expected)
    {
        var (code, output) = await ValidateAsync(Manifest("Prometheus", server) + Manifest("PodMonitor", SlowMonitor));

        Assert.Contains(expected, output);
        Assert.Equal(0, code);
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData("relabelings: [{action: keep, regex: 'a**'}]", 4)]
    [InlineData($"basicAuth: {{username: {SecretKey}, password: {SecretKey}}}, tlsConfig: {{ca: {{secret: {SecretKey}}}}}", 0)]
    public async Task Promtool_checks_monitors_without_their_Secrets(string spec, int expectedCode)
    {
        var server = Manifest("Prometheus", $"version: v{Binaries.Prometheus(Binaries.Newest)}, scrapeConfigSelector: {{}}");

        var (code, output) = await ValidateAsync(server + Manifest("ScrapeConfig", spec), hasTools: true);

        Assert.DoesNotContain("Not checked", output);
        Assert.True(code == expectedCode, output);
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData("additionalScrapeConfigs", "[{job_name: a}]", "0 errors")]
    [InlineData("additionalScrapeConfigs", "[{job_name: a, static_config: []}]", "error: .*Secret .*extra.*static_config")]
    [InlineData("additionalScrapeConfigs", "ENC[AES256_GCM,data:abc]", "Not checked: spec.additionalScrapeConfigs")]
    [InlineData("additionalAlertRelabelConfigs", "[{action: dorp, replacement: \"${1}\"}]", "error: .*dorp")]
    public async Task Promtool_checks_the_fragments_that_Git_has(string field, string text, string expected)
    {
        var version = Binaries.Prometheus(Binaries.Newest);
        var server = Manifest("Prometheus", $"version: v{version}, {field}: {{name: extra, key: a}}");
        var secret = $"apiVersion: v1\nkind: Secret\nmetadata: {{name: extra}}\nstringData: {{a: '{text}'}}\n";

        var (_, output) = await ValidateAsync(server + secret, hasTools: true);

        Assert.Matches(expected, output);
    }

    [Fact]
    public async Task Receiver_that_the_Alertmanager_version_lacks_is_an_error()
    {
        var server = Manifest("Alertmanager", "version: v0.24.0, alertmanagerConfigSelector: {}");

        var (code, output) = await ValidateAsync(server + Receiver($"discordConfigs: [{{apiURL: {SecretKey}}}]"));

        Assert.Matches(@"all\.yaml:6:1: error: .*does not support", output);
        Assert.Equal(4, code);
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData(null, "0 errors")]
    [InlineData("ENC[AES256_GCM,data:abc]", "0 errors")]
    [InlineData("{route: {receiver: a}, receivers: [{name: a}]}", ":6:1: error: .*no global")]
    [InlineData("{route: {receiver: b}, receivers: [{name: a}]}", ":1:1: error: .*undefined receiver")]
    public async Task Amtool_checks_receivers_against_the_base_only_if_Git_has_it(string? baseText, string expected)
    {
        var server = Manifest("Alertmanager", "alertmanagerConfigSelector: {}, configSecret: base");
        var receiver = Receiver($"slackConfigs: [{{}}], emailConfigs: [{{to: a@b.example}}], webhookConfigs: [{{urlSecret: {SecretKey}}}]");
        var secret = $"apiVersion: v1\nkind: Secret\nmetadata: {{name: base}}\nstringData: {{alertmanager.yaml: '{baseText}'}}\n";

        var (_, output) = await ValidateAsync(server + receiver + (baseText is null ? "" : secret), hasTools: true);

        Assert.Equal(expected == "0 errors", output.Contains("Not checked", StringComparison.Ordinal));
        Assert.Matches(expected, output);
    }

    [Theory]
    [InlineData("ServiceMonitor", "endpoints", "targetPort")]
    [InlineData("PodMonitor", "podMetricsEndpoints", "portNumber")]
    public async Task Port_number_gets_advice_that_works(string kind, string list, string numberField)
    {
        var (_, output) = await ValidateAsync(Manifest(kind, $"selector: {{}}, {list}: [{{port: 9090}}]"));
        var (_, corrected) = await ValidateAsync(Manifest(kind, $"selector: {{}}, {list}: [{{{numberField}: 9090}}]"));

        Assert.Matches($"error: .*Use the name .*{numberField}", output);
        Assert.Contains("0 errors, 0 warnings", corrected);
    }

    internal static string Manifest(string kind, string spec) =>
        $"apiVersion: monitoring.coreos.com/{(kind.EndsWith("Config", StringComparison.Ordinal) ? "v1alpha1" : "v1")}\n"
        + $"kind: {kind}\nmetadata: {{name: main}}\nspec: {{{spec}}}\n---\n";

    private static string Receiver(string fields) =>
        Manifest("AlertmanagerConfig", $"route: {{receiver: team}}, receivers: [{{name: team, {fields}}}]");

    private async Task<(int Code, string Output)> ValidateAsync(string manifests, bool hasTools = false)
    {
        var file = Path.Combine(_folder.FullName, "all.yaml");
        await File.WriteAllTextAsync(file, manifests, TestContext.Current.CancellationToken);
        var promtool = hasTools ? Promtool.Versions : _folder.FullName;
        var amtool = hasTools ? Path.Combine(Binaries.Folder, "alertmanager") : _folder.FullName;
        using var output = new StringWriter();
        var code = await CommandLine.RunAsync(
            ["validate", file, "--promtool", promtool, "--amtool", amtool],
            Modules.Create,
            new() { Output = output }
        );
        return (code, output.ToString());
    }
}
