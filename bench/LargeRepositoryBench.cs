using System.Globalization;
using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.TestKit.Git;

namespace GitOpsOperator.Bench;

/// <summary>
/// Measures the cost of following one folder of a 500 MB repository, from startup to the first status. The operator uses its default
/// limits.
/// </summary>
internal static class LargeRepositoryBench
{
    public static async Task RunAsync()
    {
        using var repository = new TestRepository();
        var first = repository.Commit("one", ("clusters/orders.yaml", await File.ReadAllTextAsync("examples/repo/clusters/orders.yaml")));
        await GeneratedRepository.AddHistoryAsync(repository);
        GeneratedRepository.AddRefs(repository, first);
        var objects = repository.Git(repository.Bare, "count-objects", "-v").Split('\n').Select(line => line.Split(": "));
        await using var server = await GitServerProcess.StartAsync(repository);
        await using var api = await ApiServer.StartAsync(new(), CancellationToken.None);

        var before = ProcessorTime.Read(except: server.Id);
        using var stop = new CancellationTokenSource();
        var memory = PeakMemory.WatchChildrenAsync(except: server.Id, stop.Token);
        await using var running = await OperatorProcess.StartAsync(api, repository.Folder("operator"), server.HttpUrl);
        await running.UntilAsync(() => Task.FromResult(HasStatus(repository)));
        var used = (ProcessorTime.Read(except: server.Id) - before).Children;
        var own = running.ReadUsage().Cpu;
        await stop.CancelAsync();
        var peakMemory = await memory;
        var transferred = await server.CountBytesAsync();

        var disk = new DirectoryInfo(repository.Folder("operator")).EnumerateFiles("*", SearchOption.AllDirectories);
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"""

                ### First sync of one folder in a 500 MB repository

                | measurement | value |
                |---|--:|
                | Git objects | {objects.Single(line => line[0] == "in-pack")[1]} |
                | transferred | {transferred / 1e6:0} MB |
                | operator disk usage | {disk.Sum(file => file.Length) / 1e6:0} MB |
                | Git CPU time | {(used - own).TotalSeconds:0.0} s |
                | operator CPU time, including startup | {own.TotalSeconds:0.0} s |
                | peak memory of the operator and Git, excluding mapped files | {peakMemory / 1e6:0} MB |
                """
            )
        );
    }

    private static bool HasStatus(TestRepository repository)
    {
        using var bare = new LibGit2Sharp.Repository(repository.Bare);
        return bare.Branches["gitops-status/default"]?.Tip["status/default/orders.yaml"] is not null;
    }
}
