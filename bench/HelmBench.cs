using System.Diagnostics;
using System.Globalization;
using GitOpsOperator.Demo;
using GitOpsOperator.Operator;
using GitOpsOperator.Sync.Charts;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Git.Network;
using GitOpsOperator.Sync.Rendering;
using GitOpsOperator.Sync.Rendering.Helm;
using GitOpsOperator.TestKit.Charts;
using GitOpsOperator.TestKit.Git;
using static GitOpsOperator.Bench.GeneratedReleases;

namespace GitOpsOperator.Bench;

/// <summary>Finds and renders a changed Helm release as the operator does. The baseline is two runs of <c>helm template</c>.</summary>
internal sealed class HelmBench(TestRepository repository, ChartStore store)
{
    /// <summary>The runtime optimizes a method after 30 calls.</summary>
    private const int WarmUpRounds = 35;

    private const int Rounds = 9;

    private static readonly string[] Versions = [OldVersion, NewVersion];
    private static readonly KubeCapabilities Capabilities = new("v1.34.0", ["monitoring.coreos.com/v1"]);

    public static async Task RunAsync()
    {
        await using var server = await ChartRepositoryServer.StartAsync();
        using var repository = new TestRepository();
        foreach (var chart in (string[])[LargeChart, SmallChart])
        {
            foreach (var version in Versions)
            {
                var archive = server.AddArchive(chart, version, PackChart(chart, version));
                await File.WriteAllBytesAsync(repository.Folder($"{chart}-{version}.tgz"), archive);
            }
        }

        string[] commits =
        [
            repository.Commit("releases", CreateFiles(server.Url)),
            repository.Commit("large upgrade", CreateRelease(0, NewVersion)),
            repository.Commit("small upgrade", CreateRelease(1, NewVersion)),
            repository.Commit("unrelated", CreateService(2, port: 8080), ("README.md", "Not an input.\n")),
        ];
        using var network = new GitNetwork(TimeProvider.System);
        using var mirror = GitMirror.Open(
            repository.Folder("mirror"),
            new() { Url = repository.FileUrl, Path = Folder },
            network,
            new(Modules.ListReadableKinds(Modules.Create()), TimeProvider.System),
            RenderMode.Kustomize
        );
        if (await mirror.PollAsync(CancellationToken.None) is PollResult.Failed failed)
        {
            throw new InvalidOperationException($"Cannot fetch the releases: {failed.Error}");
        }

        using var store = new ChartStore([new(server.Url)], repository.Folder("charts"), TimeProvider.System);
        RevisionPair Pair(int index) => mirror.PairWithMerge(commits[index - 1], commits[index], () => null);
        await new HelmBench(repository, store).MeasureAsync(large: Pair(1), small: Pair(2), unrelated: Pair(3));
    }

    private async Task MeasureAsync(RevisionPair large, RevisionPair small, RevisionPair unrelated)
    {
        // These runs also fill the chart cache.
        foreach (var revisions in Enumerable.Repeat(small, WarmUpRounds).Concat([large, large, large]))
        {
            await RenderAsync(revisions, expectedReleases: 1);
        }

        var (largeBaseline, largeChange, smallBaseline, smallChange) = (new Samples(), new Samples(), new Samples(), new Samples());
        var unrelatedChange = new Samples();
        for (var round = 0; round < Rounds; round++)
        {
            await largeBaseline.AddAsync(() => RunHelmAsync(LargeChart));
            await largeChange.AddAsync(() => RenderAsync(large, expectedReleases: 1));
            await smallBaseline.AddAsync(() => RunHelmAsync(SmallChart));
            await smallChange.AddAsync(() => RenderAsync(small, expectedReleases: 1));
            await unrelatedChange.AddAsync(() => RenderAsync(unrelated, expectedReleases: 0));
        }

        if (unrelatedChange.HelmRuns > 0)
        {
            throw new InvalidOperationException($"An unrelated commit started {unrelatedChange.HelmRuns} Helm processes");
        }

        var megabytes = (await TemplateAsync(LargeChart, NewVersion)).Length / 1e6;
        Console.WriteLine($"\n### Rendering one of {Count} Helm releases\n");
        Console.WriteLine("| case | elapsed | ratio | CPU | ratio | Helm processes | Kustomize processes |\n|---|--:|--:|--:|--:|--:|--:|");
        largeBaseline.Print(
            string.Create(CultureInfo.InvariantCulture, $"large chart ({megabytes:0.0} MB): `helm template` twice"),
            largeBaseline
        );
        largeChange.Print("large chart: the operator", largeBaseline);
        smallBaseline.Print("small chart: `helm template` twice", smallBaseline);
        smallChange.Print("small chart: the operator", smallBaseline);
        unrelatedChange.Print("unrelated commit: the operator", baseline: null);
        Targets.HelmRelease.Record(largeChange.Elapsed, largeBaseline.Elapsed);
    }

    /// <summary>A new instance has no cached builds or renders.</summary>
    private async Task<ProcessCounts> RenderAsync(RevisionPair revisions, int expectedReleases)
    {
        var releases = new HelmReleases(Modules.AllKinds, new(Folder, new([repository.FileUrl], Ref: null)), TimeProvider.System);
        var changes = await releases.RenderAsync(revisions, store, () => Task.FromResult(Capabilities), CancellationToken.None);
        var isRendered = changes.All(change => change is { Before.Objects.IsEmpty: false, After.Objects.IsEmpty: false });
        return isRendered && changes.Length == expectedReleases
            ? new(releases.HelmRuns, releases.KustomizeRuns)
            : throw new InvalidOperationException(
                $"Expected {expectedReleases} rendered releases, but found: {string.Join('\n', changes)}"
            );
    }

    private async Task<ProcessCounts> RunHelmAsync(string chart)
    {
        foreach (var version in Versions)
        {
            await TemplateAsync(chart, version);
        }

        return new(Versions.Length, Kustomize: 0);
    }

    private Task<string> TemplateAsync(string chart, string version) =>
        ProgramRun.OutputAsync(
            ["helm", "template", "app", repository.Folder($"{chart}-{version}.tgz"), "--set=threshold=5"],
            null,
            CancellationToken.None
        );

    private sealed record ProcessCounts(int Helm, int Kustomize);

    private sealed class Samples
    {
        private readonly List<(TimeSpan Elapsed, TimeSpan Cpu, ProcessCounts Processes)> _rounds = [];

        public TimeSpan Elapsed => _rounds.Select(round => round.Elapsed).Median();

        public int HelmRuns => _rounds.Max(round => round.Processes.Helm);

        private TimeSpan Cpu => _rounds.Select(round => round.Cpu).Median();

        public async Task AddAsync(Func<Task<ProcessCounts>> work)
        {
            var before = ProcessorTime.Read();
            var started = Stopwatch.GetTimestamp();
            var processes = await work();
            _rounds.Add((Stopwatch.GetElapsedTime(started), (ProcessorTime.Read() - before).Sum, processes));
        }

        public void Print(string name, Samples? baseline) =>
            Console.WriteLine(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"| {name} | {Elapsed.TotalMilliseconds:0} ms | {Elapsed / baseline?.Elapsed:0.00} | {Cpu.TotalMilliseconds:0} ms "
                        + $"| {Cpu / baseline?.Cpu:0.00} | {HelmRuns} | {_rounds.Max(round => round.Processes.Kustomize)} |"
                )
            );
    }
}
