using System.Diagnostics;
using System.Globalization;
using GitOpsOperator.Demo;
using GitOpsOperator.TestKit;

namespace GitOpsOperator.Bench.Fleet;

/// <summary>Measures applied objects: their creation, their plan and their admission policy. <c>CLUSTERS</c> selects the sizes.</summary>
internal static class AppliedBench
{
    public static async Task RunAsync()
    {
        var sizes = (Environment.GetEnvironmentVariable("CLUSTERS") ?? "100 1000")
            .Split(' ')
            .Select(size => int.Parse(size, CultureInfo.InvariantCulture))
            .ToList();
        var folder = Directory.CreateTempSubdirectory("applied-");
        try
        {
            Console.WriteLine(
                "\n### Creating and planning applied objects\n\n"
                    + "| objects | until all are ready | operator's CPU for each | peak memory | `plan -` | `plan -` for each |\n"
                    + "|---|--:|--:|--:|--:|--:|"
            );
            foreach (var size in sizes)
            {
                await MeasureCreationAndPlanAsync(size, folder.CreateSubdirectory($"{size}").FullName);
            }

            Console.WriteLine("\n### Rejecting misspelled fields\n\n| requests | without the policy | with the policy |\n|---|--:|--:|");
            await MeasurePolicyAsync(sizes, folder.FullName);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task MeasureCreationAndPlanAsync(int count, string folder)
    {
        await using var host = await FleetHost.StartSimulatedAsync(Path.Combine(folder, "host"));
        await host.ApplyAsync(
            await WriteAsync(folder, count, number => $"apiVersion: v1\nkind: Namespace\nmetadata: {{name: team-{number}}}")
        );
        await host.ApplyAsync("deploy/definitions.yaml");
        await using var running = await host.StartOperatorAsync(
            Path.Combine(folder, "operator"),
            "appliedObjects: {enabled: true}\netcd: {tls: true, networkPolicies: true}"
        );
        await running.UntilAsync(async () => await running.GetAsync("/metrics") is not null);

        var objects = await WriteAsync(folder, count, number => FormatCluster(number, $"team-{number}", size: 3));
        var idle = running.ReadUsage();
        var clock = Stopwatch.StartNew();
        await host.ApplyAsync(objects);

        // Listing the objects costs the shared CPUs more than a scrape, so it starts only at the end.
        await running.UntilAsync(
            async () => await FleetRun.CountConvergedAsync(running) == count && await CountReadyAsync(host) == count,
            TimeSpan.FromSeconds(Math.Max(1, count / 100))
        );
        var (creation, usage) = (clock.Elapsed, running.ReadUsage());

        var change = await WriteAsync(folder, count, number => FormatCluster(number, $"team-{number}", size: 5));
        string[] plan = [OperatorProcess.Executable, "plan", "-", "--config", Path.Combine(folder, "operator", "config.yaml")];
        clock.Restart();
        var result = await ProgramRun.RunAsync(
            running.Inside(["sh", "-c", "\"$@\" <\"$0\"", change, .. plan]),
            null,
            CancellationToken.None
        );
        clock.Stop();
        if (result.ExitCode != 1)
        {
            throw new InvalidOperationException($"Unexpected plan with exit code {result.ExitCode}:\n{result.Output}{result.Error}");
        }

        Console.WriteLine(
            $"| {count:N0} | {creation.TotalSeconds:0} s | {(usage.Cpu - idle.Cpu).TotalMilliseconds / count:0} ms | {usage.Peak:0} MiB "
                + $"| {clock.Elapsed.TotalSeconds:0.0} s | {clock.Elapsed.TotalMilliseconds / count:0} ms |"
        );
    }

    private static async Task<int> CountReadyAsync(FleetHost host)
    {
        const string Ready = """jsonpath={.items[*].status.conditions[?(@.type=="Ready")].status}""";
        return (await host.RunKubectlAsync("get", "etcdclusters", "-A", "-o", Ready)).AsSpan().Count("True");
    }

    private static async Task MeasurePolicyAsync(List<int> sizes, string folder)
    {
        const string Policy = "deploy/applied-objects/etcdclusters-fields.yaml";
        var assets = (await ProgramRun.OutputAsync(["scripts/kube.sh"], null, CancellationToken.None)).Trim();
        await using var host = await FleetHost.StartSandboxAsync(Path.Combine(folder, "kubernetes"), "--kube-assets", assets);
        await host.ApplyAsync("deploy/definitions.yaml");
        await host.RunKubectlAsync("wait", "--for=condition=Established", "crd/etcdclusters.gitops-operator.dev");

        var withoutPolicy = await MeasureRequestsAsync(host, sizes, folder);
        await host.ApplyAsync(Policy);
        var typo = await WriteAsync(folder, 1, number => $"{FormatCluster(number, "default", size: 3)}\n  bakup: {{}}");
        await WaitForRejectionAsync(host, typo);
        foreach (var (size, before, after) in sizes.Zip(withoutPolicy, await MeasureRequestsAsync(host, sizes, folder)))
        {
            Console.WriteLine($"| {size:N0} | {before:0.00} ms | {after:0.00} ms |");
        }
    }

    /// <summary>The API server loads a new policy in the background.</summary>
    private static async Task WaitForRejectionAsync(FleetHost host, string file)
    {
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < TimeSpan.FromMinutes(1); await Task.Delay(200))
        {
            try
            {
                await DryRunAsync(host, file);
            }
            catch (DemoFailedException error) when (error.Message.Contains("unknown field spec.bakup", StringComparison.Ordinal))
            {
                return;
            }
        }

        throw new TimeoutException("The admission policy still accepts a misspelled field after one minute");
    }

    /// <summary>Returns the milliseconds for each dry run. kubectl limits its request rate, so the time comes from the server.</summary>
    private static async Task<List<double>> MeasureRequestsAsync(FleetHost host, List<int> sizes, string folder)
    {
        List<double> milliseconds = [];
        foreach (var size in sizes)
        {
            var file = await WriteAsync(folder, size, number => FormatCluster(number, "default", size: 3));

            // The first request loads the CRD's schema.
            await DryRunAsync(host, await WriteAsync(folder, 1, number => FormatCluster(number, "default", size: 3)));
            var before = await ReadRequestSecondsAsync(host);
            await DryRunAsync(host, file);
            milliseconds.Add(1000 * (await ReadRequestSecondsAsync(host) - before) / size);
        }

        return milliseconds;
    }

    private static Task<string> DryRunAsync(FleetHost host, string file) =>
        host.RunKubectlAsync("apply", "--server-side", "--dry-run=server", "--validate=false", "-f", file);

    private static async Task<double> ReadRequestSecondsAsync(FleetHost host) =>
        (await host.RunKubectlAsync("get", "--raw", "/metrics"))
            .Split('\n')
            .Where(line => line.StartsWith("apiserver_request_duration_seconds_sum{", StringComparison.Ordinal))
            .Where(line => line.Contains("dry_run=\"All\"", StringComparison.Ordinal))
            .Sum(line => double.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture));

    private static async Task<string> WriteAsync(string folder, int count, Func<int, string> format)
    {
        var file = Path.Combine(folder, $"{Guid.NewGuid():N}.yaml");
        await File.WriteAllLinesAsync(file, Enumerable.Range(0, count).Select(number => $"---\n{format(number)}"));
        return file;
    }

    private static string FormatCluster(int number, string space, int size) =>
        $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: orders{{number}}, namespace: {{space}} }
            spec:
              size: {{size}}
              version: {{Binaries.Etcd(Binaries.Newest)}}
              storage: {size: 1Gi}
              resources: {requests: {memory: 512Mi} }
              options: {autoCompaction: {mode: periodic, retention: 1h} }
              tls: {}
            """;
}
