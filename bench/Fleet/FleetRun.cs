using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using GitOpsOperator.TestKit;
using GitOpsOperator.TestKit.Git;

namespace GitOpsOperator.Bench.Fleet;

/// <summary>Lets one operator create three-member TLS clusters, and measures the operator after all clusters have converged.</summary>
internal static partial class FleetRun
{
    /// <summary>The scrape interval of the shipped PodMonitor. The measurement includes the cost of these scrapes.</summary>
    private static readonly TimeSpan ScrapeInterval = TimeSpan.FromSeconds(30);

    /// <summary>The operator needs this time to publish the last statuses and Events, and to return unused memory.</summary>
    private const int WarmUpScrapes = 3;
    private const int MeasuredScrapes = 4;

    /// <param name="timing">The operator's <c>timing</c> settings as a YAML mapping.</param>
    public static async Task<FleetUsage> MeasureAsync(
        int clusters,
        Func<string, Task<FleetHost>> startHostAsync,
        string timing = "{}",
        string? executable = null
    )
    {
        using var repository = new TestRepository();
        var numbers = Enumerable.Range(0, clusters).ToArray();
        repository.Commit("all clusters", [.. numbers.Select(Manifest)]);
        await using var host = await startHostAsync(repository.Folder("host"));
        var namespaces = repository.Folder("namespaces.yaml");
        await File.WriteAllLinesAsync(
            namespaces,
            numbers.Select(number => $"---\napiVersion: v1\nkind: Namespace\nmetadata: {{name: team-{number}}}")
        );
        await host.ApplyAsync(namespaces);
        await host.ApplyAsync("deploy/definitions.yaml");

        await using var running = await host.StartOperatorAsync(
            repository.Folder("operator"),
            $$"""
            repositories: [{name: fleet, url: "{{repository.FileUrl}}", path: clusters}]
            etcd: {tls: true, networkPolicies: true}
            timing: {{timing}}
            """,
            executable
        );
        await running.UntilAsync(async () => await CountConvergedAsync(running) == clusters, ScrapeInterval);
        await IdleAsync(running, clusters, WarmUpScrapes);
        return await IdleAsync(running, clusters, MeasuredScrapes);
    }

    public static async Task<int> CountConvergedAsync(OperatorProcess running) =>
        Converged().Count(await running.GetAsync("/metrics") ?? "");

    private static async Task<FleetUsage> IdleAsync(OperatorProcess running, int clusters, int scrapes)
    {
        var passesBefore = await ScrapeAsync(running, clusters);
        var passes = passesBefore;
        var samples = new List<OperatorUsage> { running.ReadUsage() };
        var clock = Stopwatch.StartNew();
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        for (var scrape = 1; scrape <= scrapes; scrape++)
        {
            while (clock.Elapsed < scrape * ScrapeInterval && await timer.WaitForNextTickAsync())
            {
                samples.Add(running.ReadUsage());
            }

            passes = await ScrapeAsync(running, clusters);
        }

        samples.Add(running.ReadUsage());
        var cpu = samples[^1].Cpu - samples[0].Cpu;
        return new(
            1000 * (cpu / clock.Elapsed),
            cpu / (passes - passesBefore),
            samples.Max(sample => sample.Resident),
            samples.Max(sample => sample.Unreclaimable),
            samples[^1].Peak
        );
    }

    /// <summary>Scrapes the operator's metrics and returns the number of reconcile passes so far.</summary>
    /// <exception cref="InvalidOperationException">A cluster is no longer converged, so the operator is not idle.</exception>
    private static async Task<long> ScrapeAsync(OperatorProcess running, int clusters)
    {
        var metrics = await running.GetAsync("/metrics") ?? "";
        var converged = Converged().Count(metrics);
        return converged == clusters
            ? Passes().Matches(metrics).Sum(match => long.Parse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture))
            : throw new InvalidOperationException($"Only {converged} of {clusters} clusters stayed converged during the measurement");
    }

    private static (string Path, string? Content) Manifest(int number) =>
        (
            $"clusters/orders{number}.yaml",
            $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: orders{{number}}, namespace: team-{{number}}}
            spec:
              size: 3
              version: {{Binaries.Etcd(Binaries.Newest)}}
              storage: {size: 1Gi}
              resources: {requests: {memory: 512Mi} }
              options: {autoCompaction: {mode: periodic, retention: 1h} }
              tls: {}

            """
        );

    [GeneratedRegex("""(?m)^gitops_operator_cluster_phase\{[^}]*phase="converged"[^}]*\} 1""")]
    private static partial Regex Converged();

    [GeneratedRegex("""(?m)^gitops_operator_passes_total\{[^}]*\} ([0-9]+)""")]
    private static partial Regex Passes();
}

/// <summary>The resource use of an operator whose clusters have converged. Memory is in MiB.</summary>
/// <param name="CpuPerPass">The operator's whole CPU time divided by the number of reconcile passes.</param>
/// <param name="Resident">The highest resident memory during the measurement.</param>
/// <param name="Unreclaimable">The highest resident memory during the measurement, without mapped files.</param>
/// <param name="Peak">The highest resident memory since the operator started, which includes the creation of all clusters.</param>
internal sealed record FleetUsage(double Millicores, TimeSpan CpuPerPass, double Resident, double Unreclaimable, double Peak);
