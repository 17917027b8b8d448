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

/// <summary>
/// Measures how long a reviewer waits for the plan of one etcd cluster with TLS. The program and its baseline each have their own cluster
/// and Git provider, and take turns.
/// </summary>
internal static class PlanBench
{
    private const int Rounds = 5;
    private const string ManifestPath = "clusters/orders.yaml";
    private const string Secret = "benchmark";

    /// <summary>
    /// The operator polls at most every two seconds, and sends one write a second to the Git provider. Without this pause, a round would
    /// wait for the limits that the previous round used up.
    /// </summary>
    private static readonly TimeSpan RateLimitWindow = TimeSpan.FromSeconds(2);

    private static string Version => Binaries.Etcd(Binaries.Newer);

    public static async Task RunAsync()
    {
        Console.WriteLine("\n### Planning a change\n\n| measurement | result | baseline | ratio |\n|---|--:|--:|--:|");
        await UseRealClusterAsync(OperatorProcess.Executable, current =>
            OperatorProcess.Baseline is { } executable
                ? UseRealClusterAsync(executable, baseline => CompareAsync([current, baseline]))
                : CompareAsync([current])
        );
        await MeasureLargeRepositoryAsync();
    }

    private static async Task UseRealClusterAsync(string executable, Func<Installation, Task> useAsync)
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
                + $"webhook: {{secretFile: {repository.Folder("secret")}}}",
            executable
        );
        await useAsync(new(executable, repository, gitea, running));
    }

    /// <param name="installations">The program's installation, followed by the baseline's if there is one.</param>
    private static async Task CompareAsync(Installation[] installations)
    {
        List<(double Value, double Baseline)> plans = [];
        List<(double Value, double Baseline)> comments = [];
        foreach (var (change, size, version) in new[] { ("grow", 5, Version), ("upgrade", 3, Binaries.Etcd(Binaries.Newest)) })
        {
            List<(Installation Installation, double Plan, double Comment)> runs = [];
            for (var round = 1; round <= Rounds; round++)
            {
                foreach (var installation in installations)
                {
                    // The operator would reuse its fault analysis for an identical spec. The grace period does not add a step.
                    var (executable, repository, gitea, running) = installation;
                    var branch = $"{change}-{round}";
                    Propose(repository, branch, WriteManifest("orders", size, version, $", grace: {10 + round}m"));
                    var plan = await MeasurePlanAsync(executable, repository, running, branch);
                    runs.Add((installation, plan.Seconds, await MeasureCommentAsync(gitea, running, branch)));
                }
            }

            var own = runs.FindAll(run => run.Installation == installations[0]);
            var baseline = runs.FindAll(run => run.Installation != installations[0])
                .DefaultIfEmpty((Installation: installations[0], Plan: double.NaN, Comment: double.NaN));
            plans.Add((own.Select(run => run.Plan).Median(), baseline.Select(run => run.Plan).Median()));
            comments.Add((own.Select(run => run.Comment).Median(), baseline.Select(run => run.Comment).Median()));
            Print($"`plan --revision` to {change}, seconds", (plans[^1].Value, double.NaN));
            Print($"webhook to comment to {change}, seconds", (comments[^1].Value, double.NaN));
        }

        if (installations.Length > 1)
        {
            RecordWorst(Targets.Plan, plans);
            RecordWorst(Targets.Comment, comments);
        }
    }

    private static void RecordWorst(Targets.Target target, List<(double Value, double Baseline)> results)
    {
        var (value, baseline) = results.MaxBy(result => result.Value / result.Baseline);
        target.Record(value, baseline);
    }

    private static async Task<double> MeasureCommentAsync(LocalGitea gitea, OperatorProcess running, string branch)
    {
        var number = await gitea.OpenPullAsync(branch, branch, LocalGitea.Owner, CancellationToken.None);
        await Task.Delay(RateLimitWindow);
        var signature = Convert.ToHexStringLower(HMACSHA256.HashData(Encoding.UTF8.GetBytes(Secret), "{}"u8));
        var clock = Stopwatch.StartNew();
        _ = await running.GetAsync("/webhooks/plans", "--json", "{}", "--header", $"X-Gitea-Signature: {signature}")
            ?? throw new InvalidOperationException("The operator rejected the webhook");
        await running.UntilAsync(() => Task.FromResult(gitea.ListOperatorComments(number).Any()), TimeSpan.FromMilliseconds(25));
        clock.Stop();
        var comment = $"{gitea.ListOperatorComments(number).Single()["body"]}";
        if (!comment.Contains("**Fault analysis:**", StringComparison.Ordinal))
        {
            throw new InvalidOperationException($"The comment has no fault analysis:\n{comment}");
        }

        // Every poll reviews all open pull requests, which would slow down the next measurement.
        gitea.Send(HttpMethod.Patch, $"repos/{LocalGitea.Repository}/pulls/{number}", new { state = "closed" });
        return clock.Elapsed.TotalSeconds;
    }

    private static async Task MeasureLargeRepositoryAsync()
    {
        using var repository = new TestRepository();
        repository.Commit("Create", (ManifestPath, WriteManifest("orders", 3, Version)));
        await using var host = await FleetHost.StartSimulatedAsync(repository.Folder("host"));
        await using var running = await StartOperatorAsync(host, repository, $"url: '{repository.FileUrl}', interval: 10s");
        var small = await MeasureGrowthAsync(repository, running, "small");

        repository.Commit(
            "Others",
            [.. Enumerable.Range(0, 100).Select(number => ($"clusters/c{number}.yaml", WriteManifest($"c{number}", 3, Version)))]
        );
        await running.UntilAsync(async () => await FleetRun.CountConvergedAsync(running) == 101, TimeSpan.FromSeconds(5));
        var fleet = await MeasureGrowthAsync(repository, running, "fleet");

        AddHistory(repository);
        var revision = repository.Git(repository.Work, "rev-parse", "--short", "main").Trim();
        await running.UntilAsync(
            async () => (await running.GetAsync("/metrics"))?.Contains(revision, StringComparison.Ordinal) == true,
            TimeSpan.FromSeconds(1)
        );
        var large = await MeasureGrowthAsync(repository, running, "large");

        Print("plan with 101 clusters, seconds, compared with one cluster", (fleet.Seconds, small.Seconds));
        Print("plan with 101 clusters and 10,000 commits, seconds, compared with one cluster", (large.Seconds, small.Seconds));
        Print("the same plan, peak MiB", (large.MiB, small.MiB));
        Targets.FleetPlan.Record(fleet.Seconds, small.Seconds);
        Targets.LargePlan.Record(large.Seconds, small.Seconds);
        Targets.LargePlanMemory.Record(large.MiB, small.MiB);
    }

    private static void AddHistory(TestRepository repository)
    {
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
        repository.Git(repository.Work, "push", "--quiet", "origin", "main");
        repository.Git(repository.Bare, "repack", "-adfq");
    }

    private static async Task<OperatorProcess> StartOperatorAsync(
        FleetHost host,
        TestRepository repository,
        string settings,
        string? executable = null
    )
    {
        await host.ApplyAsync("deploy/definitions.yaml");
        var running = await host.StartOperatorAsync(
            repository.Folder("operator"),
            $"repositories: [{{name: plans, path: clusters, {settings}}}]\n"
                + $"etcd: {{tls: true, image: '{DemoPrograms.OperatorName}'}}\ntiming: {{settle: 5s}}",
            executable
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

    private static async Task<Usage> MeasureGrowthAsync(TestRepository repository, OperatorProcess running, string branch)
    {
        Propose(repository, branch, WriteManifest("orders", 5, Version));
        List<Usage> runs = [];
        while (runs.Count < Rounds)
        {
            runs.Add(await MeasurePlanAsync(OperatorProcess.Executable, repository, running, branch));
        }

        return new(runs.Select(run => run.Seconds).Median(), runs.Select(run => run.MiB).Median());
    }

    private static async Task<Usage> MeasurePlanAsync(string executable, TestRepository repository, OperatorProcess running, string branch)
    {
        var configuration = repository.Folder("operator/config.yaml");
        var command = running.Inside(executable, "plan", $"--revision={branch}", "--verbose", "--config", configuration);
        var output = new ConcurrentQueue<string>();
        using var ended = new CancellationTokenSource();
        var clock = Stopwatch.StartNew();
        await using var program = BackgroundProgram.Start(command, repository.Folder("commands.log"), output.Enqueue);
        var peakBytes = PeakMemory.WatchChildrenAsync(except: 0, ended.Token, program.Pid);
        await program.EndedAsync(CancellationToken.None);
        clock.Stop();
        await ended.CancelAsync();
        if (program.ExitCode is not (0 or 1) || !output.Any(line => line.Contains("The simulation explored", StringComparison.Ordinal)))
        {
            throw new InvalidOperationException($"Unexpected result with exit code {program.ExitCode}:\n{string.Join('\n', output)}");
        }

        return new(clock.Elapsed.TotalSeconds, await peakBytes / (1024.0 * 1024));
    }

    private static void Print(string name, (double Value, double Baseline) result) =>
        Console.WriteLine(
            double.IsNaN(result.Baseline)
                ? $"| {name} | {result.Value:0.##} | | |"
                : $"| {name} | {result.Value:0.##} | {result.Baseline:0.##} | {result.Value / result.Baseline:0.00} |"
        );

    private static string WriteManifest(string name, int size, string version, string otherFields = "") =>
        $$"""
            apiVersion: gitops-operator.dev/v1alpha1
            kind: EtcdCluster
            metadata: {name: {{name}}, namespace: default}
            spec: {tls: {}, storage: {size: 1Gi}, version: {{version}}, size: {{size}}{{otherFields}} }
            """;

    private sealed record Installation(string Executable, TestRepository Repository, LocalGitea Gitea, OperatorProcess Running);

    private sealed record Usage(double Seconds, double MiB);
}
