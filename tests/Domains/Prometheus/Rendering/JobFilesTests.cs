using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Prometheus.Configuration.Jobs;
using GitOpsOperator.Domains.Prometheus.Tests.Live;

namespace GitOpsOperator.Domains.Prometheus.Tests.Rendering;

/// <summary>Tests configurations with more monitors than fit in one Secret.</summary>
/// <remarks>
/// These tests do not run in parallel. The job cache holds a limited number of Prometheus instances, and other tests would evict its
/// entries.
/// </remarks>
[Collection(nameof(JobFilesTests))]
[CollectionDefinition(nameof(JobFilesTests), DisableParallelization = true)]
public sealed partial class JobFilesTests(ITestOutputHelper output)
{
    private const int Few = 10;
    private const int Many = 900;

    [Fact]
    public async Task Each_job_stays_in_the_same_file_when_more_jobs_are_added()
    {
        var files = await FilesAsync(Desired(Many));
        var more = await FilesAsync(Desired(Many + 50), files);

        Assert.Equal(PrometheusLayout.InitialJobSecretCount, files.Jobs.Length);
        Assert.Equal(
            Enumerable.Range(0, Many).Select(GetName).Order(StringComparer.Ordinal),
            files.Jobs.SelectMany(ListJobs).Order(StringComparer.Ordinal)
        );
        Assert.All(files.Jobs.Zip(more.Jobs), pair => Assert.Subset(ListJobs(pair.Second).ToHashSet(), ListJobs(pair.First).ToHashSet()));
        Assert.DoesNotContain("scrape_configs:", files.Shards[0].Text, StringComparison.Ordinal);
        Assert.All(files.Jobs, jobs =>
            Assert.DoesNotContain("$(SHARD)", JobFiles.RenderForShard(jobs, 0, 1, Desired(1).Spec, null), StringComparison.Ordinal)
        );

        // If the number of monitors drops again, the mounted Secrets remain in use, so that no pod is restarted.
        Assert.Equal(files.Jobs.Length, (await FilesAsync(Desired(Few), files)).Jobs.Length);
        Assert.Empty((await FilesAsync(Desired(Few))).Jobs);
    }

    /// <summary>The Prometheus has a unique name, because jobs are cached for each Prometheus.</summary>
    [Fact]
    public async Task Only_the_job_file_of_a_changed_monitor_is_rebuilt()
    {
        var document = Desired(Many, name: "remembered").Manifest;
        using var promtool = new PromtoolCheck("none");
        var before = await RenderFilesAsync(document);
        var same = await RenderFilesAsync(document);
        var without = await RenderFilesAsync(document with { Objects = document.Objects.RemoveAt(Few) });

        Assert.All(before.Jobs.Zip(same.Jobs), pair => Assert.Same(pair.First, pair.Second));
        var (was, becomes) = Assert.Single(before.Jobs.Zip(without.Jobs), pair => !ReferenceEquals(pair.First, pair.Second));
        Assert.Single(ListJobs(was).Except(ListJobs(becomes)));

        async Task<PrometheusFiles> RenderFilesAsync(PrometheusManifest of) =>
            (await new PrometheusAssembly(promtool, referenced: null).RenderAsync(of, 1, TestContext.Current.CancellationToken)).Files!;
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Confirmed_files_for_thousands_of_monitors_fit_in_one_Secret()
    {
        var desired = Desired(4000);
        var files = await FilesAsync(desired);

        var kept = ConfirmedFiles.CreateSecretData(files, null, ImmutableSortedDictionary<string, ReplicaReportedDigest>.Empty);

        output.WriteLine(
            $"{files.Jobs.Sum(jobs => jobs.Text.Length) >> 10} KiB of jobs are kept in {kept[ConfirmedFiles.FilesKey].Length >> 10} KiB"
        );
        Assert.True(kept[ConfirmedFiles.FilesKey].Length < PrometheusLimits.ConfigurationBytes);
        Assert.Equal(files.Jobs, ConfirmedFiles.Read(new() { Data = kept }, _ => null)!.Jobs);
    }

    [Fact]
    public async Task Release_without_job_files_gets_a_warning_near_the_limit_and_an_error_above_it()
    {
        var near = await RenderAsync(Desired(450, "2.42.0"), null);
        Assert.NotNull(near.Files);
        Assert.Contains(near.Notes, note => note.Contains("1000 KiB limit for Prometheus 2.42.0", StringComparison.Ordinal));

        var beyond = await RenderAsync(Desired(Many, "2.42.0"), null);
        Assert.Contains("fewer monitors or use a newer", beyond.Refusal, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Pods_restart_only_once_to_mount_the_job_Secrets()
    {
        var running = (await PrometheusTestStates.RunningAsync(Desired(Few))).WithoutJobMounts();

        var (many, first) = PrometheusTestStates.Walk(Desired(Many), await running.SeenByAsync(Desired(Many)));
        var (_, then) = PrometheusTestStates.Walk(Desired(Many + 50), await many.SeenByAsync(Desired(Many + 50)));

        Assert.Equal((2, 0), (Restarts(first), Restarts(then)));
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(Desired(Many), many));
        Assert.Equal(2, then.Count(step => step is ServerStep.Reload));

        static int Restarts(IEnumerable<ServerStep> steps) => steps.Count(step => step is PrometheusStep.RestartReplica);
    }

    [Fact]
    public async Task New_monitor_is_loaded_before_an_added_shard_has_pods()
    {
        var running = await PrometheusTestStates.RunningAsync(Desired(Many));
        var desired = Desired(Many + 1, more: "shards: 2");

        var live = UntilPodsChange(desired, await running.SeenByAsync(desired));

        var stored = ConfirmedFiles.CreateSecretData(live.Confirmed, null, live.ReportedDigests);
        var files = ConfirmedFiles.Read(new() { Data = stored }, _ => null)!;
        Assert.Contains(GetName(Many), files.GetJobs(0).SelectMany(ListJobs));
        Assert.All(files.GetJobs(0), jobs => Assert.Contains("modulus: 1\n", jobs.Text, StringComparison.Ordinal));
        Assert.Equal(live.Rendered.Files!.Jobs, files.GetJobs(1));
        var written = Encoding.UTF8.GetString(PrometheusRendering.RenderJobSecret(desired, files, 1, 0).Data.Single().Value);
        Assert.Contains("modulus: 2\n", written, StringComparison.Ordinal);
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(desired, PrometheusTestStates.Walk(desired, live).End));
    }

    [Theory]
    [InlineData("ruleSelector: {}")]
    [InlineData("ruleSelector: {}, shards: 2")]
    public async Task New_rule_is_loaded_before_pods_restart_to_mount_the_job_Secrets(string more)
    {
        const string rule = """
            apiVersion: monitoring.coreos.com/v1
            kind: PrometheusRule
            metadata: {name: pay, namespace: monitoring}
            spec: {groups: [{name: a, rules: [{record: b, expr: "1"}]}]}
            """;
        var running = (await PrometheusTestStates.RunningAsync(Desired(Few, more: "ruleSelector: {}"))).WithoutJobMounts();
        var desired = Desired(Many, more: more, others: rule);

        var live = UntilPodsChange(desired, await running.SeenByAsync(desired));

        Assert.Contains("monitoring-pay.yaml", live.Confirmed!.Rules[0].Files.Keys);
        Assert.Equal(running.Confirmed!.Shards[0].Digest, live.Confirmed.Shards[0].Digest);
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(desired, PrometheusTestStates.Walk(desired, live).End));
    }

    private static PrometheusLive UntilPodsChange(PrometheusDesired desired, PrometheusLive live)
    {
        var model = new PrometheusModel(desired, PrometheusTestStates.Hashes);
        while (PrometheusPlanner.DecideNext(desired, live) is Decision<ServerStep>.Act { Step: not ServerStep.ApplySet and var step })
        {
            live = model.Apply(live, step);
        }

        return live;
    }

    /// <summary>Prometheus does not treat missing job files as an error, so the operator must detect them.</summary>
    [Fact]
    [Tier(Tier.Long)]
    public async Task Real_Prometheus_reports_loaded_job_files_and_missing_ones_are_detected()
    {
        var cancellationToken = TestContext.Current.CancellationToken;
        var desired = Desired(Many);
        var files = await FilesAsync(desired);
        var folder = Directory.CreateTempSubdirectory("prometheus-test-").FullName;
        var jobs = Directory.CreateDirectory(Path.Combine(folder, "jobs")).FullName;
        for (var index = 0; index < files.Jobs.Length; index++)
        {
            foreach (var (name, text) in PrometheusRendering.RenderJobSecret(desired, files, 0, index, "1a2b").Data)
            {
                // Remove the Kubernetes service discovery, because this test has no cluster.
                await File.WriteAllTextAsync(
                    Path.Combine(jobs, name),
                    Discovery().Replace(Encoding.UTF8.GetString(text), ""),
                    cancellationToken
                );
            }
        }

        var configuration = Path.Combine(folder, "prometheus.yaml");
        await File.WriteAllTextAsync(
            configuration,
            files.Shards[0].Text.Replace(JobFiles.Folder, jobs, StringComparison.Ordinal),
            cancellationToken
        );
        var port = LoopbackPorts.Free();
        using var process = Process.Start(
            new ProcessStartInfo(
                Path.Combine(PrometheusEndpointProcessTests.Folder, Binaries.Prometheus(Binaries.Newest), "prometheus"),
                [
                    $"--config.file={configuration}",
                    $"--storage.tsdb.path={folder}/data",
                    string.Create(CultureInfo.InvariantCulture, $"--web.listen-address=127.0.0.1:{port}"),
                    "--web.enable-lifecycle",
                    "--log.level=error",
                ]
            )
        )!;
        try
        {
            using var endpoints = new PrometheusEndpoints(TimeProvider.System);
            var root = new ServerAddress(new(string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{port}/")), null);
            await UntilMarksAsync(files.Jobs.Select((jobFile, index) => PrometheusMarkers.FormatJobName(index, jobFile.Digest, "1a2b")));

            Directory.Delete(jobs, recursive: true);
            Assert.Null(await endpoints.ReloadAsync(root, cancellationToken));
            await UntilMarksAsync([]);

            async Task UntilMarksAsync(IEnumerable<string> marks)
            {
                PrometheusProcess? server = null;
                await Eventually.SucceedsAsync(
                    async () =>
                    {
                        server = await endpoints.GetStatusAsync(root, cancellationToken);
                        Assert.Equal(marks.Order(StringComparer.Ordinal), server?.JobMarks.Order(StringComparer.Ordinal));
                    },
                    () => $"{server}",
                    cancellationToken
                );
                Assert.Equal(files.Shards[0].Digest, server!.ConfigurationDigest);
            }
        }
        finally
        {
            process.Kill();
            await process.WaitForExitAsync(CancellationToken.None);
            Directory.Delete(folder, recursive: true);
        }
    }

    private static async Task<PrometheusFiles> FilesAsync(PrometheusDesired desired, PrometheusFiles? before = null) =>
        (await RenderAsync(desired, before)).Files!;

    private static async Task<RenderedFiles> RenderAsync(PrometheusDesired desired, PrometheusFiles? before) =>
        (await (PrometheusTestStates.Nothing(desired) with { Confirmed = before }).SeenByAsync(desired)).Rendered;

    private static IEnumerable<string> ListJobs(MarkedJobs jobs) =>
        JobName()
            .Matches(jobs.Text)
            .Select(match => match.Groups[1].Value)
            .Where(job => !job.StartsWith(PrometheusMarkers.JobPrefix, StringComparison.Ordinal));

    private static string GetName(int number) =>
        string.Create(CultureInfo.InvariantCulture, $"serviceMonitor/monitoring/team-{number * 7919 % 100003}-service-{number}/0");

    private static PrometheusDesired Desired(
        int monitors,
        string version = "3.5.3",
        string name = "main",
        string more = "paused: false",
        string others = ""
    ) =>
        PrometheusTestStates.Of([
            (
                "main.yaml",
                $$"""
                apiVersion: monitoring.coreos.com/v1
                kind: Prometheus
                metadata: {name: {{name}}, namespace: monitoring}
                spec: {version: v{{version}}, replicas: 2, retention: 15d, serviceMonitorSelector: {}, {{more}} }
                ---
                {{others}}
                """
            ),
            .. Enumerable
                .Range(0, monitors)
                .Chunk(500)
                .Select(some =>
                    (string.Create(CultureInfo.InvariantCulture, $"monitors-{some[0]}.yaml"), string.Join("\n---\n", some.Select(Monitor)))
                ),
        ]);

    private static string Monitor(int number) =>
        $$"""
            apiVersion: monitoring.coreos.com/v1
            kind: ServiceMonitor
            metadata: {name: {{GetName(number).Split('/')[2]}}, namespace: monitoring}
            spec:
              selector: {matchLabels: {app: service-{{number}} } }
              endpoints: [{port: web, interval: 30s}]
            """;

    [GeneratedRegex("^- job_name: (.+)$", RegexOptions.Multiline)]
    private static partial Regex JobName();

    [GeneratedRegex("^  kubernetes_sd_configs:\n(?:  [- ].*\n)+?(?=  [a-z])", RegexOptions.Multiline)]
    private static partial Regex Discovery();
}
