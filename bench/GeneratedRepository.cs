using System.Diagnostics;
using System.Text;
using GitOpsOperator.TestKit.Git;

namespace GitOpsOperator.Bench;

/// <summary>Generates a repository the size of a company-wide monorepo.</summary>
internal static class GeneratedRepository
{
    public const int Refs = 100_000;

    private const int Folders = 5000;
    private const int FilesOfFolder = 20;
    private const int FileBytes = 4750;

    /// <summary>Adds pull request refs that all point to the same commit.</summary>
    public static void AddRefs(TestRepository repository, string commit)
    {
        var names = Enumerable.Range(0, Refs).Select(number => $"refs/pull/{number}/head").Order(StringComparer.Ordinal);
        File.WriteAllLines(
            Path.Combine(repository.Bare, "packed-refs"),
            names.Select(name => $"{commit} {name}").Prepend("# pack-refs with: peeled fully-peeled sorted ")
        );
    }

    /// <summary>Adds two commits to main for each folder. The first adds incompressible files, and the second modifies each file.</summary>
    public static async Task AddHistoryAsync(TestRepository repository)
    {
        var start = new ProcessStartInfo("git", ["-c", "pack.compression=1", "fast-import", "--quiet"])
        {
            WorkingDirectory = repository.Bare,
            RedirectStandardInput = true,
        };
        using var git = Process.Start(start)!;
        await using (var input = new BufferedStream(git.StandardInput.BaseStream))
        {
            Write(input, "reset refs/heads/main\nfrom refs/heads/main^0\n");
            var random = new Random(1);
            for (var folder = 0; folder < Folders; folder++)
            {
                WriteFolder(input, folder, random);
            }
        }

        await git.WaitForExitAsync();
        if (git.ExitCode != 0)
        {
            throw new InvalidOperationException($"git fast-import exited with code {git.ExitCode}");
        }
    }

    private static void WriteFolder(Stream input, int folder, Random random)
    {
        var content = new byte[FileBytes];
        for (var file = 0; file < FilesOfFolder; file++)
        {
            // Git stores the second version as a delta against the first.
            for (var version = 0; version < 2; version++)
            {
                random.NextBytes(version == 0 ? content : content.AsSpan(0, 20));
                Write(input, $"blob\nmark :{Mark(file, version)}\ndata {FileBytes}\n");
                input.Write(content);
            }
        }

        for (var version = 0; version < 2; version++)
        {
            Write(input, $"\ncommit refs/heads/main\ncommitter A <a@example.org> {1_800_000_000 + folder} +0000\ndata 1\nx\n");
            for (var file = 0; file < FilesOfFolder; file++)
            {
                Write(input, $"M 100644 :{Mark(file, version)} source/{folder / 100}/{folder}/{file}\n");
            }
        }
    }

    private static int Mark(int file, int version) => 1 + (2 * file) + version;

    private static void Write(Stream input, string text) => input.Write(Encoding.ASCII.GetBytes(text));
}
