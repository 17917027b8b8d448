using System.Diagnostics;
using System.Globalization;
using GitOpsOperator.Specs.Configuration;
using GitOpsOperator.TestKit.Etcd;

namespace GitOpsOperator.Domains.Prometheus.Tests.Live;

/// <summary>Tests how the operator reads the status of a real Prometheus process, for each release.</summary>
[Tier(Tier.Long)]
public sealed class PrometheusEndpointProcessTests
{
    private const string Digest = "0123456789abcdef";

    /// <summary>The markers of a different configuration. They appear in a job that a user has copied from that configuration.</summary>
    private const string Copied = $"/{PrometheusMarkers.ConfigurationPrefix}fedcba9876543210-of-7/{PrometheusMarkers.GenerationPrefix}9/";

    public static TheoryData<string> Versions =>
        [.. Directory.GetDirectories(Folder).Select(folder => Path.GetFileName(folder)!).Order(StringComparer.Ordinal)];

    internal static string Folder => Path.Combine(EtcdBinaries.Folder, "..", "prometheus");

    public static IEnumerable<TheoryDataRow<string>> TieredVersions =>
        Versions.LongUnless(row => row.Data == Binaries.FindLatest("prometheus"));

    [Theory]
    [Tier(Tier.Test)]
    [MemberData(nameof(TieredVersions))]
    public async Task Real_Prometheus_reports_its_configuration_targets_and_reload_errors(string version)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var folder = Directory.CreateTempSubdirectory("prometheus-test-").FullName;
        var port = LoopbackPorts.Free();
        var configuration = Path.Combine(folder, "prometheus.yaml");

        // One of the two targets is unreachable. One of the two rules fails because its division matches duplicate series.
        var text = $"""
            global: {"{scrape_interval: 200ms, scrape_timeout: 200ms, evaluation_interval: 200ms}"}
            rule_files: [{folder}/rules.yaml, {folder}/{PrometheusMarkers.FormatConfiguration(Digest, 3)}/*.yaml]
            scrape_configs:
            - job_name: itself
              params: {"{copied: ['" + Copied + "']}"}
              static_configs: [{"{targets: ['127.0.0.1:" + port.ToString(CultureInfo.InvariantCulture) + "', '127.0.0.1:1']}"}]
            """;
        await File.WriteAllTextAsync(
            Path.Combine(folder, "rules.yaml"),
            """
            groups:
            - name: rules
              rules:
              - {record: "test:good", expr: "sum(up)", labels: {gitops_operator_digest: copied}}
              - {record: "test:bad", expr: "up / on(job) up"}
            """,
            cancellationToken
        );
        await File.WriteAllTextAsync(configuration, text, cancellationToken);
        using var process = Process.Start(
            new ProcessStartInfo(
                Path.Combine(Folder, version, "prometheus"),
                [
                    $"--config.file={configuration}",
                    $"--storage.tsdb.path={folder}/data",
                    $"--web.listen-address=127.0.0.1:{port}",
                    "--web.enable-lifecycle",
                    "--storage.tsdb.retention.time=3d",
                    "--log.level=error",
                ]
            )
        )!;
        try
        {
            using var endpoints = new PrometheusEndpoints(TimeProvider.System);
            var root = new ServerAddress(new($"http://127.0.0.1:{port}/"), null);
            PrometheusProcess? server = null;
            ScrapedTargets? targets = null;
            await Eventually.SucceedsAsync(
                async () =>
                {
                    server = await endpoints.GetStatusAsync(root, cancellationToken);
                    targets = await endpoints.CountTargetsAsync(root, cancellationToken);
                    Assert.Equal(
                        (new ScrapedTargets(2, 1), 1),
                        (targets, server?.Work.UnhealthyRules.Count(rule => rule.Error is not null))
                    );
                },
                () => $"{server} {targets}",
                cancellationToken
            );
            Assert.StartsWith(version, server!.Version, StringComparison.Ordinal);
            Assert.Equal(
                (Digest, 3, true, true, 1),
                (server.ConfigurationMark, server.ScrapingShards, server.Ready, server.ReloadSucceeded, server.RuleGroups)
            );
            Assert.Equal("3d", server.Retention!.Text);
            Assert.Empty(server.RuleMarks);

            await File.WriteAllTextAsync(configuration, text + "\nno_such_section: true\n", cancellationToken);
            Assert.Contains("no_such_section", await endpoints.ReloadAsync(root, cancellationToken), StringComparison.Ordinal);
            Assert.False((await endpoints.GetStatusAsync(root, cancellationToken))!.ReloadSucceeded);

            await File.WriteAllTextAsync(configuration, text.Replace("-of-3", "", StringComparison.Ordinal), cancellationToken);
            Assert.Null(await endpoints.ReloadAsync(root, cancellationToken));
            server = await endpoints.GetStatusAsync(root, cancellationToken);
            Assert.Equal((Digest, 0, true), (server!.ConfigurationDigest, server.ScrapingShards, server.ReloadSucceeded));

            // A configuration without a marker comes from prometheus-operator. Prometheus may fold the long name across lines.
            var name = $"it's: {string.Join(' ', Enumerable.Repeat("a long name", 12))}";
            var foreign = $"rule_files: [{folder}/rules.yaml]\nscrape_configs: [{{job_name: \"{name}\"}}, {{job_name: \"two\\nlines\"}}]";
            await File.WriteAllTextAsync(configuration, foreign, cancellationToken);
            Assert.Null(await endpoints.ReloadAsync(root, cancellationToken));
            var items = (await endpoints.GetStatusAsync(root, cancellationToken))!.Items;
            Assert.Equal([name, "two\nlines", "rules"], items.Select(item => item.Name));
            Assert.Equal(["test:good", "test:bad"], items[2].Rules);
        }
        finally
        {
            process.Kill();
            await process.WaitForExitAsync(CancellationToken.None);
            Directory.Delete(folder, recursive: true);
        }
    }

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task Real_agent_reports_its_configuration_and_targets(string version)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var folder = Directory.CreateTempSubdirectory("prometheus-test-").FullName;
        var port = LoopbackPorts.Free();
        var configuration = new ConfigMapping
        {
            {
                "global",
                new ConfigMapping { { "scrape_interval", "1s" } }
            },
            {
                "scrape_configs",
                new ConfigSequence([
                    new ConfigMapping
                    {
                        { "job_name", "itself" },
                        {
                            "params",
                            new ConfigMapping { { "copied", ConfigSequence.FromTexts([Copied]) } }
                        },
                        {
                            "static_configs",
                            new ConfigSequence([
                                new ConfigMapping { { "targets", ConfigSequence.FromTexts([$"127.0.0.1:{port}", "127.0.0.1:1"]) } },
                            ])
                        },
                    },
                ])
            },
        };
        ConfigurationMark.AddTo(configuration, Digest, scrapingShards: 2, isAgent: true);
        var text = PrometheusMarkers.WithGeneration(ConfigWriter.Write(configuration), Digest, "5");
        await File.WriteAllTextAsync(Path.Combine(folder, "prometheus.yaml"), text, cancellationToken);
        using var process = Process.Start(
            new ProcessStartInfo(
                Path.Combine(Folder, version, "prometheus"),
                [
                    $"--config.file={folder}/prometheus.yaml",
                    $"--storage.agent.path={folder}/data",
                    $"--web.listen-address=127.0.0.1:{port}",
                    version.StartsWith('2') ? "--enable-feature=agent" : "--agent",
                    "--log.level=error",
                ]
            )
        )!;
        try
        {
            using var endpoints = new PrometheusEndpoints(TimeProvider.System, areAgents: true);
            var root = new ServerAddress(new($"http://127.0.0.1:{port}/"), null);
            ScrapedTargets? targets = null;
            await Eventually.SucceedsAsync(
                async () =>
                {
                    targets = await endpoints.CountTargetsAsync(root, cancellationToken);
                    Assert.Equal(new ScrapedTargets(2, 1), targets);
                },
                () => $"{targets}",
                cancellationToken
            );
            var server = await endpoints.GetStatusAsync(root, cancellationToken);

            Assert.Equal(
                (true, true, 2, $"{Digest} 5"),
                (server!.Ready, server.ReloadSucceeded, server.ScrapingShards, server.ConfigurationMark)
            );
            Assert.Equal((null, TimeSpan.FromSeconds(1), 0), (server.Retention, server.ScrapeInterval, server.RuleGroups));
        }
        finally
        {
            process.Kill();
            await process.WaitForExitAsync(CancellationToken.None);
            Directory.Delete(folder, recursive: true);
        }
    }

    [Theory]
    [MemberData(nameof(Versions))]
    public async Task Real_Prometheus_reports_the_age_and_size_of_its_history(string version)
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var folder = Directory.CreateTempSubdirectory("prometheus-test-").FullName;
        var data = Directory.CreateDirectory(Path.Combine(folder, "data")).FullName;

        // Use promtool to create blocks that contain ten days of one series.
        var from = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() - (long)TimeSpan.FromDays(10).TotalSeconds;
        var samples = Enumerable
            .Range(0, 10 * 24 * 12)
            .Select(step => string.Create(CultureInfo.InvariantCulture, $"test_value {step % 97} {from + (300 * step)}"));
        await File.WriteAllTextAsync(
            Path.Combine(folder, "samples"),
            $"# TYPE test_value gauge\n{string.Join('\n', samples)}\n# EOF\n",
            cancellationToken
        );
        using (
            var blocks = Process.Start(
                new ProcessStartInfo(
                    Path.Combine(Folder, version, "promtool"),
                    ["tsdb", "create-blocks-from", "openmetrics", Path.Combine(folder, "samples"), data]
                )
                {
                    RedirectStandardOutput = true,
                }
            )!
        )
        {
            await blocks.StandardOutput.ReadToEndAsync(cancellationToken);
            await blocks.WaitForExitAsync(cancellationToken);
            Assert.Equal(0, blocks.ExitCode);
        }

        var port = LoopbackPorts.Free();
        await File.WriteAllTextAsync(Path.Combine(folder, "prometheus.yaml"), "global: {}\n", cancellationToken);
        using var process = Process.Start(
            new ProcessStartInfo(
                Path.Combine(Folder, version, "prometheus"),
                [
                    $"--config.file={folder}/prometheus.yaml",
                    $"--storage.tsdb.path={data}",
                    $"--web.listen-address=127.0.0.1:{port}",
                    "--storage.tsdb.retention.time=30d",
                    "--log.level=error",
                ]
            )
        )!;
        try
        {
            using var endpoints = new PrometheusEndpoints(TimeProvider.System);
            HistoryLive? history = null;
            await Eventually.SucceedsAsync(
                async () =>
                {
                    history = await endpoints.GetHistoryAsync(new(new($"http://127.0.0.1:{port}/"), null), cancellationToken);
                    Assert.NotNull(history);
                },
                () => "no history",
                cancellationToken
            );
            Assert.InRange(history!.Age, TimeSpan.FromDays(10), TimeSpan.FromDays(10) + TimeSpan.FromMinutes(10));

            // The chunks and the index make up nearly all of a block's size.
            var files = Directory
                .GetFiles(data, "*", SearchOption.AllDirectories)
                .Where(file => Path.GetFileName(file) == "index" || Path.GetFileName(Path.GetDirectoryName(file)) == "chunks")
                .Sum(file => new FileInfo(file).Length);
            Assert.InRange(history.Bytes, files / 2, files * 2);
        }
        finally
        {
            process.Kill();
            await process.WaitForExitAsync(CancellationToken.None);
            Directory.Delete(folder, recursive: true);
        }
    }
}
