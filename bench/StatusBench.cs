using System.Collections.Immutable;
using System.Globalization;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Git.Network;
using GitOpsOperator.Sync.Git.Status;
using GitOpsOperator.TestKit.Git;

namespace GitOpsOperator.Bench;

/// <summary>
/// Measures committing and pushing many status files in one commit. The baseline is the Git CLI, which needs the files in a working tree.
/// </summary>
internal static class StatusBench
{
    private const int Statuses = 1000;

    public static void Run()
    {
        using var repository = new TestRepository();
        var source = repository.Commit("one", ("a.yaml", "a: 1\n"));
        using var branch = StatusBranch.Open(
            repository.Folder("status"),
            new RepositoryOptions { Url = repository.FileUrl },
            new GitNetwork(TimeProvider.System),
            "default"
        );
        var round = 0;

        Measure.Head($"Writing {Statuses} status files in one commit");
        var git = Measure.Print(
            "git add, commit, push",
            () => repository.Commit("statuses", [.. Files(++round).Select(file => (file.Key, (string?)file.Value))])[..8]
        );
        Measure.Print("the operator", () => Write(branch, source, Files(++round)), git, "git");
    }

    private static string Write(StatusBranch branch, string source, ImmutableSortedDictionary<string, string> files)
    {
        var status = new StatusCommit
        {
            Files = files,
            SourceCommit = source,
            Time = DateTimeOffset.UnixEpoch,
            Subject = "status: many",
        };

        // Blocking is safe here, because no other work depends on this thread.
        return branch.WriteAsync(status, CancellationToken.None).GetAwaiter().GetResult() is StatusWriteResult.Written written
            ? written.Commit[..8]
            : throw new InvalidOperationException("Cannot write the status files");
    }

    private static ImmutableSortedDictionary<string, string> Files(int round) =>
        Enumerable
            .Range(0, Statuses)
            .ToImmutableSortedDictionary(
                number => string.Create(CultureInfo.InvariantCulture, $"status/default/orders-{number}.yaml"),
                number => string.Create(CultureInfo.InvariantCulture, $"cluster: etcd/orders-{number}\nround: {round}\nphase: Converged\n"),
                StringComparer.Ordinal
            );
}
