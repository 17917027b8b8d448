using System.Diagnostics;
using System.Globalization;
using GitOpsOperator.TestKit;

namespace GitOpsOperator.Bench.Fleet;

/// <summary>
/// Measures whether a cluster's cost depends on its neighbors. All clusters share one namespace. No node accepts their pods, so that
/// hundreds fit on one machine. <c>CLUSTERS</c> selects the sizes of the two batches.
/// </summary>
internal static class SharedNamespaceBench
{
    private const int Changes = 20;
    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(20);

    public static async Task RunAsync()
    {
        var batches = (Environment.GetEnvironmentVariable("CLUSTERS") ?? "50 500").Split(' ');
        var folder = Directory.CreateTempSubdirectory("neighbors-");
        try
        {
            await using var host = await FleetHost.StartRealAsync(Path.Combine(folder.FullName, "host"));
            await host.ApplyAsync("deploy/definitions.yaml");
            await using var running = await host.StartOperatorAsync(
                Path.Combine(folder.FullName, "operator"),
                "appliedObjects: {enabled: true}\netcd: {tls: true, networkPolicies: true}"
            );
            await running.UntilAsync(running.IsReadyAsync);

            Console.WriteLine(
                "\n### Clusters in one namespace\n\n"
                    + "| clusters | CPU to create them | CPU for one change | CPU while all wait | peak memory |\n|---|--:|--:|--:|--:|"
            );
            var total = 0;
            foreach (var batch in batches.Select(size => int.Parse(size, CultureInfo.InvariantCulture)))
            {
                var creation = await MeasureCreationAsync(host, running, folder.FullName, total, batch);
                total += batch;
                var idleCores = await MeasureCpuAsync(running, () => Task.Delay(IdleTime)) / IdleTime;

                // The first round compiles the code that handles a change.
                await MeasureChangeAsync(host, running, total, idleCores, generation: 2);
                var change = await MeasureChangeAsync(host, running, total, idleCores, generation: 3);
                Console.WriteLine(
                    $"| {(total == batch ? $"the first {batch}" : $"{batch} more")} | {creation.TotalSeconds:0.0} s "
                        + $"| {change.TotalMilliseconds:0} ms | {1000 * idleCores:0} millicores | {running.ReadUsage().Peak:0} MiB |"
                );
            }
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task<TimeSpan> MeasureCreationAsync(FleetHost host, OperatorProcess running, string folder, int first, int count)
    {
        var file = Path.Combine(folder, $"clusters-{first}.yaml");
        await File.WriteAllLinesAsync(file, Enumerable.Range(first, count).Select(FormatCluster));
        return await MeasureCpuAsync(running, async () =>
        {
            await host.ApplyAsync(file);
            await running.UntilAsync(async () => await CountWaitingAsync(host) == first + count, TimeSpan.FromSeconds(2));
        });
    }

    private static async Task<int> CountWaitingAsync(FleetHost host)
    {
        var steps = await host.RunKubectlAsync(
            "get",
            "etcdclusters",
            "-o",
            """jsonpath={range .items[*]}{.status.currentStep}{"\n"}{end}"""
        );
        return steps.Split('\n').Count(step => step.Contains("schedul", StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>Returns the mean CPU time from an edit until its status, without that of the waiting clusters.</summary>
    private static async Task<TimeSpan> MeasureChangeAsync(
        FleetHost host,
        OperatorProcess running,
        int total,
        double idleCores,
        int generation
    )
    {
        var clock = Stopwatch.StartNew();
        var cpu = await MeasureCpuAsync(running, async () =>
        {
            foreach (var cluster in Enumerable.Range(total - Changes, Changes).Select(number => $"etcdcluster/orders{number}"))
            {
                await host.RunKubectlAsync(
                    "patch",
                    cluster,
                    "--type=merge",
                    $$"""--patch={"spec": {"storage": {"size": "{{generation}}Gi"} } }"""
                );
                await host.RunKubectlAsync("wait", cluster, "--timeout=5m", $"--for=jsonpath={{.status.observedGeneration}}={generation}");
            }
        });
        return (cpu - clock.Elapsed * idleCores) / Changes;
    }

    private static async Task<TimeSpan> MeasureCpuAsync(OperatorProcess running, Func<Task> workAsync)
    {
        var before = running.ReadUsage().Cpu;
        await workAsync();
        return running.ReadUsage().Cpu - before;
    }

    private static string FormatCluster(int number) =>
        $$"""
            ---
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: orders{{number}}, namespace: default}
            spec:
              size: 3
              version: {{Binaries.Etcd(Binaries.Newest)}}
              storage: {size: 1Gi}
              resources: {requests: {memory: 512Mi} }
              nodeSelector: {pool: missing}
            """;
}
