using System.Collections.Concurrent;
using System.Diagnostics;
using System.Security.Cryptography;
using System.Text;
using GitOpsOperator.Bench.Fleet;
using GitOpsOperator.Demo;
using GitOpsOperator.Demo.Environments;
using GitOpsOperator.Sandbox.Launch;
using GitOpsOperator.TestKit;
using GitOpsOperator.TestKit.Git;

namespace GitOpsOperator.Bench;

/// <summary>Measures how long a reviewer waits for the plan of one etcd cluster with TLS.</summary>
internal static class PlanBench
{
    private const int Rounds = 3;
    private const string ManifestPath = "clusters/orders.yaml";
    private const string Secret = "benchmark";

    private static string Version => Binaries.Etcd(Binaries.Newer);

    public static async Task RunAsync()
    {
        Console.WriteLine("\n### Planning a change\n\n| measurement | result | baseline | ratio |\n|---|--:|--:|--:|");
        await MeasureRealClusterAsync();
        await MeasureLargeRepositoryAsync();
    }

    private static async Task MeasureRealClusterAsync()
    {
        using var repository = new TestRepository();
        await using var gitea = await LocalGitea.StartAsync(maxRows: 50, CancellationToken.None);
        repository.Git(repository.Work, "remote", "set-url", "origin", gitea.GetRemote(LocalGitea.Owner));
        repository.Commit("Create", (ManifestPath, WriteManifest("orders", 3, Version)));
        await File.WriteAllTextAsync(repository.Folder("secret"), Secret);
        await using var host = await FleetHost.StartSandboxAsync(repository.Folder("host"), "--reach", $"{gitea.Root.Port}");
        await using var running = await StartOperatorAsync(
            host,
            repository,
            $"url: '{gitea.WebUrl}.git', tokenFile: {gitea.TokenFile}, pullRequests: {{forge: gitea, interval: 1h}}, "
                + $"webhook: {{secretFile: {repository.Folder("secret")}}}"
        );
        var validation = await MeasureAsync(
            repository,
            running.Inside(OperatorProcess.Executable, "validate", $"{repository.Work}/{ManifestPath}"),
            " 0 errors"
        );
        List<(double Plan, double Comment)> results = [];
        foreach (var (change, size, version) in new[] { ("grow", 5, Version), ("upgrade", 3, Binaries.Etcd(Binaries.Newest)) })
        {
            Propose(repository, change, WriteManifest("orders", size, version));
            var plan = await MeasurePlanAsync(repository, running, change);
            var commentSeconds = await MeasureCommentAsync(gitea, running, change);
            Print($"`plan --revision` to {change}, seconds, compared with `validate`", plan.Seconds, validation.Seconds);
            Print($"webhook to comment to {change}, seconds, compared with `validate`", commentSeconds, validation.Seconds);
            results.Add((plan.Seconds, commentSeconds));
        }

        Targets.Plan.Record(results.Max(result => result.Plan), validation.Seconds);
        Targets.Comment.Record(results.Max(result => result.Comment), validation.Seconds);
    }

    /// <summary>Runs only once, because the operator would reuse its fault analysis for an identical change.</summary>
    private static async Task<double> MeasureCommentAsync(LocalGitea gitea, OperatorProcess running, string branch)
    {
        var number = await gitea.OpenPullAsync(branch, branch, LocalGitea.Owner, CancellationToken.None);
        var signature = Convert.ToHexStringLower(HMACSHA256.HashData(Encoding.UTF8.GetBytes(Secret), "{}"u8));
        var clock = Stopwatch.StartNew();
        _ =
            await running.GetAsync("/webhooks/plans", "--json", "{}", "--header", $"X-Gitea-Signature: {signature}")
            ?? throw new InvalidOperationException("The operator rejected the webhook");
        await running.UntilAsync(() => Task.FromResult(gitea.ListOperatorComments(number).Any()));
        return clock.Elapsed.TotalSeconds;
    }

    private static async Task MeasureLargeRepositoryAsync()
    {
        using var repository = new TestRepository();
        repository.Commit("Create", (ManifestPath, WriteManifest("orders", 3, Version)));
        await using var host = await FleetHost.StartSimulatedAsync(repository.Folder("host"));
        await using var running = await StartOperatorAsync(host, repository, $"url: '{repository.FileUrl}', interval: 10s");
        Propose(repository, "small", WriteManifest("orders", 5, Version));
        var small = await MeasurePlanAsync(repository, running, "small");

        var commits = Enumerable
            .Range(10_000, 10_000)
            .Select(number =>
                $"commit refs/heads/main\ncommitter A <a@example.org> {1_700_000_000 + number} +0000\ndata 1\nx\n"
                + $"M 100644 inline apps/{number % 100}/version\ndata 5\n{number}\n"
            );
        repository.GitWithInput(
            repository.Work,
            $"reset refs/heads/main\nfrom refs/heads/main^0\n{string.Concat(commits)}",
            "fast-import",
            "--quiet"
        );
        repository.Git(repository.Work, "reset", "--quiet", "--hard");
        repository.Commit(
            "Others",
            [.. Enumerable.Range(0, 100).Select(number => ($"clusters/c{number}.yaml", WriteManifest($"c{number}", 3, Version)))]
        );
        repository.Git(repository.Bare, "repack", "-adfq");
        await running.UntilAsync(async () => await FleetRun.CountConvergedAsync(running) == 101, TimeSpan.FromSeconds(10));
        Propose(repository, "large", WriteManifest("orders", 5, Version));
        var large = await MeasurePlanAsync(repository, running, "large");

        Print("plan with 101 clusters and 10,000 commits, seconds, compared with one cluster", large.Seconds, small.Seconds);
        Print("the same plan, peak MiB", large.MiB, small.MiB);
        Targets.LargePlan.Record(large.Seconds, small.Seconds);
        Targets.LargePlanMemory.Record(large.MiB, small.MiB);
    }

    private static async Task<OperatorProcess> StartOperatorAsync(FleetHost host, TestRepository repository, string settings)
    {
        await host.ApplyAsync("deploy/definitions.yaml");
        var running = await host.StartOperatorAsync(
            repository.Folder("operator"),
            $"repositories: [{{name: plans, path: clusters, {settings}}}]\n"
                + $"etcd: {{tls: true, image: '{DemoPrograms.OperatorName}'}}\ntiming: {{settle: 5s}}"
        );
        await running.UntilAsync(async () => await FleetRun.CountConvergedAsync(running) == 1, TimeSpan.FromSeconds(1));
        return running;
    }

    private static void Propose(TestRepository repository, string branch, string manifest)
    {
        repository.Git(repository.Work, "checkout", "--quiet", "-b", branch);
        repository.Commit(branch, (ManifestPath, manifest));
        repository.Git(repository.Work, "push", "--quiet", "origin", branch);
        repository.Git(repository.Work, "checkout", "--quiet", "main");
    }

    private static Task<Usage> MeasurePlanAsync(TestRepository repository, OperatorProcess running, string branch) =>
        MeasureAsync(
            repository,
            running.Inside(
                OperatorProcess.Executable,
                "plan",
                $"--revision={branch}",
                "--verbose",
                "--config",
                repository.Folder("operator/config.yaml")
            ),
            expectedOutput: "The simulation explored"
        );

    /// <summary>Returns the run with the median duration.</summary>
    private static async Task<Usage> MeasureAsync(TestRepository repository, string[] command, string expectedOutput)
    {
        List<Usage> runs = [];
        while (runs.Count < Rounds)
        {
            var output = new ConcurrentQueue<string>();
            using var ended = new CancellationTokenSource();
            var clock = Stopwatch.StartNew();
            await using var program = BackgroundProgram.Start(command, repository.Folder("commands.log"), output.Enqueue);
            var peakBytes = PeakMemory.WatchChildrenAsync(except: 0, ended.Token, program.Pid);
            await program.EndedAsync(CancellationToken.None);
            clock.Stop();
            await ended.CancelAsync();
            runs.Add(new(clock.Elapsed.TotalSeconds, await peakBytes / (1024.0 * 1024)));
            if (program.ExitCode is not (0 or 1) || !output.Any(line => line.Contains(expectedOutput, StringComparison.Ordinal)))
            {
                throw new InvalidOperationException($"Unexpected result with exit code {program.ExitCode}:\n{string.Join('\n', output)}");
            }
        }

        return runs.OrderBy(run => run.Seconds).ElementAt(Rounds / 2);
    }

    private static void Print(string name, double value, double baseline) =>
        Console.WriteLine($"| {name} | {value:0.##} | {baseline:0.##} | {value / baseline:0.0} |");

    private static string WriteManifest(string name, int size, string version) =>
        $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: {{name}}, namespace: default}
            spec: {tls: {}, storage: {size: 1Gi}, version: {{version}}, size: {{size}} }
            """;

    private sealed record Usage(double Seconds, double MiB);
}
