using System.Diagnostics;
using System.Globalization;
using GitOpsOperator.Operator;
using GitOpsOperator.Specs.Manifests;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Git.Network;
using GitOpsOperator.Sync.Rendering;
using GitOpsOperator.TestKit.Git;

namespace GitOpsOperator.Bench;

/// <summary>Reads a Kustomize overlay from a Git mirror as the operator does. The baseline is a plain <c>kustomize build</c>.</summary>
internal static class OverlayBench
{
    /// <summary>The runtime optimizes a method after 30 calls.</summary>
    private const int WarmUpRounds = 35;

    private const int Rounds = 21;

    public static async Task RunAsync()
    {
        using var repository = new TestRepository();
        using var network = new GitNetwork(TimeProvider.System);
        var first = repository.Commit("overlay", GeneratedOverlay.CreateFiles());
        var unrelated = repository.Commit("unrelated", ("base/README.md", "Not an input.\n"), ("overlay/notes.txt", "Not an input.\n"));
        using (var fetching = OpenMirror())
        {
            if (await fetching.PollAsync(CancellationToken.None) is PollResult.Failed failed)
            {
                throw new InvalidOperationException($"Cannot fetch the overlay: {failed.Error}");
            }
        }

        var (baseline, cold, cached) = (new Samples(), new Samples(), new Samples());
        for (var round = -WarmUpRounds; round < Rounds; round++)
        {
            using var mirror = OpenMirror();
            var reader = new ManifestReader(Modules.AllKinds);
            if (round < 0)
            {
                Read(mirror, reader, first);
                Read(mirror, reader, unrelated);
                continue;
            }

            baseline.Add(() => Build(repository));
            cold.Add(() => Read(mirror, reader, first));
            cached.Add(() => Read(mirror, reader, unrelated));
        }

        Console.WriteLine($"\n### Building a Kustomize overlay with {GeneratedOverlay.Resources} resources\n");
        Console.WriteLine("| case | elapsed | ratio | CPU | ratio | CPU without Kustomize | processes |\n|---|--:|--:|--:|--:|--:|--:|");
        baseline.Print("baseline: `kustomize build`", baseline);
        cold.Print("the operator, cold cache", baseline);
        cached.Print("the operator, after an unrelated commit", baseline);

        // A new renderer has an empty build cache.
        GitMirror OpenMirror() =>
            GitMirror.Open(
                repository.Folder("mirror"),
                new() { Url = repository.FileUrl, Path = GeneratedOverlay.Folder },
                network,
                new(Modules.ListReadableKinds(Modules.Create()), TimeProvider.System),
                RenderMode.Kustomize
            );
    }

    /// <returns>The number of processes that were started.</returns>
    private static int Read(GitMirror mirror, ManifestReader reader, string revision)
    {
        var before = mirror.Renderer!.BuildCount;
        var files = mirror.ReadFiles(revision);
        var state = reader.Read(
            (files as RevisionFiles.Read ?? throw new InvalidOperationException($"Cannot read the overlay: {files}")).Files
        );
        var resources = state.Manifests.Length + state.Resources.Length;
        return resources == GeneratedOverlay.Resources
            ? mirror.Renderer.BuildCount - before
            : throw new InvalidOperationException($"Only {resources} resources are valid: {string.Join('\n', state.Findings.Take(5))}");
    }

    /// <returns>The number of processes that were started.</returns>
    private static int Build(TestRepository repository)
    {
        var start = new ProcessStartInfo("kustomize", ["build", GeneratedOverlay.Folder, "--output", repository.Folder("built.yaml")])
        {
            WorkingDirectory = repository.Work,
        };
        using var process = Process.Start(start)!;
        process.WaitForExit();
        return process.ExitCode == 0 ? 1 : throw new InvalidOperationException($"kustomize build exited with code {process.ExitCode}");
    }

    private sealed class Samples
    {
        private readonly List<(TimeSpan Elapsed, ProcessorTime Cpu, int Processes)> _rounds = [];

        private double Elapsed => _rounds.Select(round => round.Elapsed.TotalMilliseconds).Median();

        /// <summary>The kernel reports CPU time in steps of 10 ms, so a mean is more precise than a median.</summary>
        private double Cpu => _rounds.Average(round => round.Cpu.Sum.TotalMilliseconds);

        public void Add(Func<int> work)
        {
            var before = ProcessorTime.Read();
            var started = Stopwatch.GetTimestamp();
            var processes = work();
            _rounds.Add((Stopwatch.GetElapsedTime(started), ProcessorTime.Read() - before, processes));
        }

        public void Print(string name, Samples baseline)
        {
            var own = _rounds.Average(round => round.Cpu.Own.TotalMilliseconds);
            Console.WriteLine(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"| {name} | {Elapsed:0} ms | {Elapsed / baseline.Elapsed:0.00} | {Cpu:0} ms | {Cpu / baseline.Cpu:0.00} "
                        + $"| {own:0} ms | {_rounds.Max(round => round.Processes)} |"
                )
            );
        }
    }
}
