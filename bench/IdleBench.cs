using System.Globalization;
using GitOpsOperator.Demo;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.TestKit.Git;
using Microsoft.Extensions.DependencyInjection;

namespace GitOpsOperator.Bench;

/// <summary>
/// Measures one idle hour in simulated time. The clusters are suspended from the start and have no members. <see cref="LoadBench"/>
/// measures clusters that were suspended after their creation began.
/// </summary>
internal static class IdleBench
{
    /// <summary>CPU time has a resolution of 10 ms and a poll takes less, so the result is averaged over many polls.</summary>
    private const int Syncs = 100;

    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    /// <summary>The real time to allow for each simulated second while the operator is idle.</summary>
    private static readonly TimeSpan Room = TimeSpan.FromMilliseconds(10);

    /// <summary>
    /// The real time to allow for each simulated second during the first reconcile passes. With a faster clock, calls would time out.
    /// </summary>
    private static readonly TimeSpan WholeRoom = TimeSpan.FromSeconds(1);

    public static async Task RunAsync()
    {
        using var repository = new TestRepository();
        repository.Commit("all of them", LoadBench.Documents(suspend: true));
        using var calls = new KubernetesCalls();
        await using var running = await TurnedOperator.StartAsync(
            repository.Folder("operator"),
            [new() { Name = "load", Url = repository.FileUrl }]
        );
        var followed = running.Repositories["load"];
        await followed.PassAsync(CancellationToken.None);
        var clusters = running.Services.GetRequiredService<OperatorState>().Clusters;
        for (
            var second = 0;
            second < 60 || clusters.All.Count(report => report.Phase == ClusterPhase.Suspended) < LoadBench.Clusters;
            second++
        )
        {
            await running.TurnAsync(WholeRoom);
        }

        await CompareAsync(repository, followed, running);
        Console.WriteLine($"\n### One idle hour with {LoadBench.Clusters} clusters\n\n| measurement | value |\n|---|--:|");
        GC.Collect();
        var before = running.Processor;
        calls.Reset();
        const int Interval = 30;
        for (var second = 0; second < Hour.TotalSeconds; second++)
        {
            if (second % Interval == 0)
            {
                await followed.PassAsync(CancellationToken.None);
            }

            await running.TurnAsync(Room);
        }

        var used = running.Processor - before;
        foreach (var (verb, count) in calls.Counts.OrderBy(entry => entry.Key, StringComparer.Ordinal))
        {
            Console.WriteLine($"| calls to Kubernetes: {verb} | {count} |");
        }

        Console.WriteLine($"| polls of the repository | {(int)Hour.TotalSeconds / Interval} |");
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"| operator CPU time | {used.Own.TotalSeconds:0.0} s |"));
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"| Git CPU time | {used.Children.TotalSeconds:0.0} s |"));
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"| operator memory | {Environment.WorkingSet / 1e6:0} MB |"));
    }

    /// <summary>
    /// Compares a poll with the equivalent scheduled job, which runs <c>git fetch</c> and <c>kubectl diff</c> on all manifests.
    /// </summary>
    private static async Task CompareAsync(TestRepository repository, RepositoryFollower followed, TurnedOperator running)
    {
        var clone = repository.Folder("clone");
        await ProgramRun.OutputAsync(["git", "clone", "-q", repository.FileUrl, clone], null, CancellationToken.None);
        string[] diff = [TurnedOperator.Kubectl, "--kubeconfig", running.Kubeconfig, "diff", "-f", Path.Combine(clone, "clusters")];
        Console.WriteLine($"\n### Syncing {LoadBench.Clusters} unchanged clusters\n\n| case | CPU | ratio |\n|---|--:|--:|");
        var before = running.Processor;
        await ProgramRun.OutputAsync(["git", "-C", clone, "fetch", "-q"], null, CancellationToken.None);
        await ProgramRun.OutputAsync(diff, null, CancellationToken.None);
        var theirs = (running.Processor - before).Children;

        before = running.Processor;
        for (var sync = 0; sync < Syncs; sync++)
        {
            await followed.PassAsync(CancellationToken.None);
        }

        var ours = (running.Processor - before).Sum / Syncs;
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"| git fetch && kubectl diff | {theirs.TotalMilliseconds:0.0} ms | |\n"
                    + $"| the operator, including Git | {ours.TotalMilliseconds:0.0} ms | {ours / theirs:0.0000} |"
            )
        );
    }
}
