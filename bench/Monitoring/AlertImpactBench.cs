using System.Diagnostics;
using System.Globalization;
using System.Text.Json.Nodes;
using GitOpsOperator.Bench.Fleet;
using GitOpsOperator.Demo;
using GitOpsOperator.Sandbox.Launch;
using GitOpsOperator.TestKit;
using GitOpsOperator.TestKit.Git;

namespace GitOpsOperator.Bench.Monitoring;

/// <summary>
/// Measures how much longer <c>plan --revision</c> takes if it follows the alerts of a large Prometheus. The plans with and without that
/// analysis take turns, so that the server's own load affects both alike.
/// </summary>
internal sealed class AlertImpactBench(TestRepository repository, OperatorProcess running)
{
    private const int Rounds = 5;
    private const string MonitorBranch = "monitor";
    private const string IntervalBranch = "interval";

    public static async Task RunAsync()
    {
        Console.WriteLine("\n### Planning a change that silences alerts\n");
        Console.WriteLine("| monitors | rules | series | change | without the analysis | with it | ratio | verdict |");
        Console.WriteLine("|--:|--:|--:|---|--:|--:|--:|---|");
        foreach (var size in (Environment.GetEnvironmentVariable("MONITORS") ?? "3000").Split(' '))
        {
            await RunAsync(int.Parse(size, CultureInfo.InvariantCulture));
        }
    }

    private static async Task RunAsync(int monitors)
    {
        var manifests = new AlertImpactManifests(monitors);
        using var repository = CreateRepository(manifests);
        await using var host = await FleetHost.StartSandboxAsync(repository.Folder("host"));
        await using var running = await InstallAsync(host, repository, manifests);
        await using var exporter = await StartExporterAsync(running, repository.Folder("exporter"));
        try
        {
            var series = await WaitForSeriesAsync(host, running, monitors);
            await new AlertImpactBench(repository, running).MeasureAsync($"| {monitors} | {manifests.RuleCount} | {series}");
        }
        finally
        {
            await exporter.KillAsync();
        }
    }

    private static TestRepository CreateRepository(AlertImpactManifests manifests)
    {
        var repository = new TestRepository();
        repository.Commit("Install", [.. manifests.Files]);
        repository.Git(repository.Work, "checkout", "--quiet", "-b", MonitorBranch, "main");
        repository.Commit("Drop a metric", AlertImpactManifests.WriteMonitor(0, droppedMetric: "go_.*|app_requests_total"));
        repository.Git(repository.Work, "checkout", "--quiet", "-b", IntervalBranch, "main");
        repository.Commit("Scrape less often", AlertImpactManifests.WritePrometheus(scrapeInterval: "3m"));
        return repository;
    }

    private static async Task<OperatorProcess> InstallAsync(FleetHost host, TestRepository repository, AlertImpactManifests manifests)
    {
        await File.WriteAllTextAsync(repository.Folder("objects.yaml"), manifests.Objects);
        await host.ApplyAsync("deploy/definitions.yaml");
        await host.ApplyAsync("deploy/prometheus/definitions.yaml");
        await host.ApplyAsync(repository.Folder("objects.yaml"));
        return await host.StartOperatorAsync(
            repository.Folder("operator"),
            $$"""
            repositories: [{name: monitoring, url: '{{repository.FileUrl}}'}]
            prometheus: {enabled: true, promtool: {{Binaries.Folder}}/prometheus}
            alertmanager: {enabled: true, amtool: {{Binaries.Folder}}/alertmanager}
            timing: {settle: 5s}
            """
        );
    }

    /// <summary>All targets share one web server, which returns the same file to each.</summary>
    private static async Task<BackgroundProgram> StartExporterAsync(OperatorProcess running, string folder)
    {
        Directory.CreateDirectory(folder);
        await File.WriteAllTextAsync(Path.Combine(folder, AlertImpactManifests.MetricsFile), AlertImpactManifests.Metrics);
        var busybox = Path.Combine(Binaries.Folder, "tools", "busybox");
        var command = running.Inside(busybox, "httpd", "-f", "-p", AlertImpactManifests.ExporterAddress, "-h", folder);
        return BackgroundProgram.Start(command, $"{folder}.log");
    }

    /// <returns>The number of series in the server, after each target has been scraped twice.</returns>
    private static async Task<long> WaitForSeriesAsync(FleetHost host, OperatorProcess running, int monitors)
    {
        var interval = TimeSpan.FromSeconds(2);
        await running.UntilAsync(async () => await FleetRun.CountConvergedAsync(running) == 2, interval);
        var api = $"http://{await host.RunKubectlAsync("get", "pod", "prometheus-main-0", "-o", "jsonpath={.status.podIP}")}:9090/api/v1";
        var query = Uri.EscapeDataString($"count(sum_over_time(up[10m]) >= 2) == {monitors}");
        await running.UntilAsync(
            async () => (await host.GetAsync($"{api}/query?query={query}")).Contains("\"value\"", StringComparison.Ordinal),
            interval
        );
        return (long)JsonNode.Parse(await host.GetAsync($"{api}/status/tsdb"))!["data"]!["headStats"]!["numSeries"]!;
    }

    /// <param name="size">The first cells of each row.</param>
    private async Task MeasureAsync(string size)
    {
        await CompareAsync($"{size} | one monitor drops a metric", MonitorBranch, Targets.MonitorImpact);
        await CompareAsync($"{size} | longer global scrape interval", IntervalBranch, Targets.IntervalImpact);

        var limited = await PlanAsync(MonitorBranch, "{maxQueries: 1}");
        Console.WriteLine($"{size} | the same monitor, with a budget of one query | | {limited.Seconds:0.0} s | | {limited.Verdict} |");
        if (!limited.Verdict.StartsWith("Partly checked", StringComparison.Ordinal))
        {
            throw new InvalidOperationException($"The verdict does not report the exhausted query budget: {limited.Verdict}");
        }
    }

    private async Task CompareAsync(string firstCells, string branch, Targets.Target target)
    {
        List<(TimedPlan Plain, TimedPlan Analyzed)> rounds = [];
        while (rounds.Count < Rounds)
        {
            rounds.Add((await PlanAsync(branch, "{enabled: false}"), await PlanAsync(branch, "{enabled: true}")));
        }

        var plain = rounds.Select(round => round.Plain.Seconds).Median();
        var analyzed = rounds.Select(round => round.Analyzed.Seconds).Median();
        var verdicts = string.Join(" / ", rounds.Select(round => round.Analyzed.Verdict).Distinct());
        Console.WriteLine($"{firstCells} | {plain:0.0} s | {analyzed:0.0} s | {analyzed / plain:0.00} | {verdicts} |");
        if (!rounds.TrueForAll(round => round.Analyzed.Verdict.StartsWith("Outage", StringComparison.Ordinal)))
        {
            throw new InvalidOperationException($"The times are not comparable, because an analysis did not finish: {verdicts}");
        }

        target.Record(analyzed, plain);
    }

    /// <param name="alertPreview">The value of that setting in the plan's configuration.</param>
    private async Task<TimedPlan> PlanAsync(string branch, string alertPreview)
    {
        var configuration = repository.Folder("plan.yaml");
        var settings = await File.ReadAllTextAsync(repository.Folder("operator/config.yaml"));
        await File.WriteAllTextAsync(configuration, $"{settings}\nalertPreview: {alertPreview}\n");
        var command = running.Inside(
            OperatorProcess.Executable,
            "plan",
            $"--revision={branch}",
            "--output=json",
            "--config",
            configuration
        );
        var clock = Stopwatch.StartNew();
        var result = await ProgramRun.RunAsync(command, null, CancellationToken.None);
        clock.Stop();
        return result.ExitCode == 1
            ? new(clock.Elapsed.TotalSeconds, $"{JsonNode.Parse(result.Output)!["verdict"]}")
            : throw new InvalidOperationException($"The plan of the branch {branch} has no steps, or has failed: {result}");
    }

    private sealed record TimedPlan(double Seconds, string Verdict);
}
