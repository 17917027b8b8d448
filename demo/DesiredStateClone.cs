using System.Collections.Concurrent;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Demo;

/// <summary>A developer's clone of the manifest repository. It also reads the operator's status branch.</summary>
internal sealed partial class DesiredStateClone(string folder, string repository, string statusBranch)
{
    /// <summary>The last fetched tip of the status branch, and a cache of its files.</summary>
    private (string? Tip, ConcurrentDictionary<string, string?> Files) _fetched = (null, []);

    private static readonly string[] Author = ["-c", "user.name=Dana Developer", "-c", "user.email=dana@example.com"];

    public string Folder => folder;

    /// <param name="remote">The URL to push to.</param>
    /// <param name="repository">The folder of the bare repository behind that URL.</param>
    public static async Task<DesiredStateClone> CreateAsync(
        string folder,
        Uri remote,
        string repository,
        string example,
        string statusBranch,
        CancellationToken cancellationToken
    )
    {
        var clone = new DesiredStateClone(folder, repository, statusBranch);
        await ProgramRun.OutputAsync(["git", "init", "-q", "-b", "main", folder], null, cancellationToken);
        await ProgramRun.OutputAsync(["cp", "-r", $"{example}/.", folder], null, cancellationToken);
        await clone.GitAsync(["remote", "add", "origin", remote.ToString()], cancellationToken);
        return clone;
    }

    /// <summary>Sets the example cluster's etcd version to a release that is available in the sandbox.</summary>
    public async Task UseEtcdAsync(string version, CancellationToken cancellationToken)
    {
        var path = Path.Combine(folder, "clusters", "orders.yaml");
        var text = await File.ReadAllTextAsync(path, cancellationToken);
        await File.WriteAllTextAsync(path, Version().Replace(text, version), cancellationToken);
    }

    public async Task<string> DiffAsync(CancellationToken cancellationToken)
    {
        await GitAsync(["add", "-A"], cancellationToken);
        return await GitAsync(["diff", "--cached", "--unified=1"], cancellationToken);
    }

    /// <summary>Commits all changes on the current branch, pushes the branch, and returns the commit ID.</summary>
    public async Task<string> PushAsync(string subject, CancellationToken cancellationToken)
    {
        await GitAsync(["add", "-A"], cancellationToken);
        await GitAsync([.. Author, "commit", "-q", "-m", subject], cancellationToken);
        return await PushHeadAsync(cancellationToken);
    }

    public Task BranchAsync(string name, CancellationToken cancellationToken) => GitAsync(["switch", "-q", "-c", name], cancellationToken);

    /// <summary>Pushes HEAD to the given remote ref, such as <c>refs/pull/7/head</c>.</summary>
    public Task PushAsAsync(string remoteRef, CancellationToken cancellationToken) =>
        GitAsync(["push", "-q", "--force", "origin", $"HEAD:{remoteRef}"], cancellationToken);

    public Task SwitchAsync(string branch, CancellationToken cancellationToken) => GitAsync(["switch", "-q", branch], cancellationToken);

    /// <summary>Merges a branch into main as a Git provider would, pushes main, and returns the ID of the merge commit.</summary>
    public async Task<string> MergeAsync(string branch, CancellationToken cancellationToken)
    {
        await SwitchAsync("main", cancellationToken);
        await GitAsync([.. Author, "merge", "-q", "--no-ff", "-m", $"Merge branch '{branch}'", branch], cancellationToken);
        return await PushHeadAsync(cancellationToken);
    }

    public async Task PullMainAsync(CancellationToken cancellationToken)
    {
        await SwitchAsync("main", cancellationToken);
        await GitAsync(["pull", "-q", "--ff-only", "origin", "main"], cancellationToken);
    }

    public async Task ReplaceAsync(string file, string before, string after, CancellationToken cancellationToken)
    {
        var path = Path.Combine(folder, file);
        var text = await File.ReadAllTextAsync(path, cancellationToken);
        if (!text.Contains(before, StringComparison.Ordinal))
        {
            throw new DemoFailedException($"{file} does not contain '{before}'");
        }

        await File.WriteAllTextAsync(path, text.Replace(before, after, StringComparison.Ordinal), cancellationToken);
    }

    /// <summary>Returns a file from the remote status branch, or null if the file does not exist yet.</summary>
    public async Task<string?> StatusAsync(string file, CancellationToken cancellationToken)
    {
        // Callers poll several times a second. The repository is local, so reading the branch tip from disk avoids most fetches.
        var tip = await TipAsync(cancellationToken);
        var fetched = _fetched;
        if (tip is null)
        {
            return null;
        }

        if (tip != fetched.Tip)
        {
            var result = await ProgramRun.RunAsync(
                ["git", "-C", folder, "fetch", "-q", "origin", $"+refs/heads/{statusBranch}:refs/remotes/origin/{statusBranch}"],
                null,
                cancellationToken
            );
            if (result.ExitCode != 0)
            {
                return null;
            }

            _fetched = fetched = (tip, []);
        }

        if (!fetched.Files.TryGetValue(file, out var content))
        {
            var result = await ProgramRun.RunAsync(
                ["git", "-C", folder, "show", $"refs/remotes/origin/{statusBranch}:{file}"],
                null,
                cancellationToken
            );
            fetched.Files[file] = content = result.ExitCode == 0 ? result.Output : null;
        }

        return content;
    }

    /// <summary>Returns the tip of the status branch, or null if the branch does not exist yet.</summary>
    private async Task<string?> TipAsync(CancellationToken cancellationToken)
    {
        var name = $"refs/heads/{statusBranch}";
        try
        {
            return await File.ReadAllTextAsync(Path.Combine(repository, name), cancellationToken);
        }
        catch (IOException)
        {
            // Git may have moved the ref into packed-refs.
            var packed = Path.Combine(repository, "packed-refs");
            return File.Exists(packed)
                ? (await File.ReadAllLinesAsync(packed, cancellationToken)).FirstOrDefault(line =>
                    line.EndsWith($" {name}", StringComparison.Ordinal)
                )
                : null;
        }
    }

    public Task<string> StatusLogAsync(CancellationToken cancellationToken) =>
        GitAsync(["log", "--reverse", "--format=%h %s", $"refs/remotes/origin/{statusBranch}"], cancellationToken);

    private async Task<string> PushHeadAsync(CancellationToken cancellationToken)
    {
        await GitAsync(["push", "-q", "origin", "HEAD"], cancellationToken);
        return (await GitAsync(["rev-parse", "HEAD"], cancellationToken)).Trim();
    }

    private Task<string> GitAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        ProgramRun.OutputAsync(["git", "-C", folder, .. arguments], null, cancellationToken);

    [GeneratedRegex("(?<=^  version: ).+$", RegexOptions.Multiline)]
    private static partial Regex Version();
}
