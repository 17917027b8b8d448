using System.Globalization;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Git.Network;
using GitOpsOperator.TestKit.Git;

namespace GitOpsOperator.Bench;

/// <summary>
/// Measures a poll of an unchanged repository with many refs, over HTTP and from a local folder. The baseline is libgit2, which lists all
/// refs.
/// </summary>
internal static class PollBench
{
    public static async Task RunAsync()
    {
        using var repository = new TestRepository();
        GeneratedRepository.AddRefs(repository, repository.Commit("one", ("a.yaml", "a: 1\n")));
        await using var server = await GitServerProcess.StartAsync(repository);
        using var network = new GitNetwork(TimeProvider.System);
        Console.WriteLine(
            $"\n### Polling an unchanged repository with {GeneratedRepository.Refs} refs\n\n"
                + "| case | CPU | ratio | bytes |\n|---|--:|--:|--:|"
        );

        var baseline = await MeasureAsync(
            rounds: 3,
            () => Task.Run(() => LibGit2Sharp.Repository.ListRemoteReferences(server.HttpUrl).Count())
        );
        Print("libgit2, listing all refs over HTTP", baseline);
        Print("the operator, over HTTP", await PollAsync(new() { Url = server.HttpUrl }, rounds: 300));
        Print("the operator, local repository", await PollAsync(new() { Url = repository.FileUrl }, rounds: 300));

        async Task<(TimeSpan Processor, long Bytes)> PollAsync(RepositoryOptions options, int rounds)
        {
            using var mirror = GitMirror.Open(repository.Folder($"mirror-{Guid.NewGuid()}"), options, network);
            await mirror.PollAsync(CancellationToken.None);
            return await MeasureAsync(
                rounds,
                async () =>
                {
                    if (await mirror.PollAsync(CancellationToken.None) is not PollResult.Unchanged and var other)
                    {
                        throw new InvalidOperationException($"Unexpected poll result: {other}");
                    }
                }
            );
        }

        async Task<(TimeSpan Processor, long Bytes)> MeasureAsync(int rounds, Func<Task> work)
        {
            // Warm up with the same number of rounds to exclude JIT compilation.
            await RepeatAsync(rounds, work);
            var bytes = await server.CountBytesAsync();
            var before = ProcessorTime.Read(except: server.Id);
            await RepeatAsync(rounds, work);
            var used = ProcessorTime.Read(except: server.Id) - before;
            return (used.Sum / rounds, (await server.CountBytesAsync() - bytes) / rounds);
        }

        double Ratio(TimeSpan processor) => processor / baseline.Processor;

        void Print(string name, (TimeSpan Processor, long Bytes) cost) =>
            Console.WriteLine(
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"| {name} | {cost.Processor.TotalMilliseconds:0.0} ms | {Ratio(cost.Processor):0.0000} | {cost.Bytes:#} |"
                )
            );
    }

    private static async Task RepeatAsync(int rounds, Func<Task> work)
    {
        for (var round = 0; round < rounds; round++)
        {
            await work();
        }
    }
}
