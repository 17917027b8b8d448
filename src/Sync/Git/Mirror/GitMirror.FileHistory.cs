using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Mirror;

public sealed partial class GitMirror
{
    /// <summary>
    /// Returns the versions of a file from newest to oldest, starting at the given revision. The versions are read lazily. The sequence
    /// ends after a search reaches <c>MaxHistoryCommits</c>, or at a commit in which the file is missing or too large.
    /// </summary>
    /// <exception cref="IOException">The revision is missing, or the mirror is corrupt.</exception>
    public IEnumerable<SourceFile> ReadFileVersions(string revision, string path)
    {
        var commit = revision;
        while (commit is not null && ReadFile(commit, path) is { } version)
        {
            yield return version;
            commit = FindCommitBeforeLastChange(commit, path);
        }
    }

    /// <summary>Reads a file from the merged tree of a pull request. Returns null if the file is missing or too large.</summary>
    /// <exception cref="IOException">The mirror is corrupt.</exception>
    public SourceFile? ReadFileOfTree(string tree, string path) =>
        _repository.Read(repository => ReadFileWithinSizeLimit(repository, repository.Lookup<Tree>(tree)?[path], path));

    /// <exception cref="IOException">The revision is missing, or the mirror is corrupt.</exception>
    public IReadOnlyList<string> FindChangedFiles(string revision, string newTreeId, IEnumerable<string> paths) =>
        _repository.Read(repository =>
        {
            var oldTree = GetCommit(repository, revision).Tree;
            var newTree = repository.Lookup<Tree>(newTreeId);
            return paths.Where(path => oldTree[path]?.Target.Id != newTree?[path]?.Target.Id).ToList();
        });

    private SourceFile? ReadFile(string commit, string path) =>
        _repository.Read(repository => ReadFileWithinSizeLimit(repository, GetCommit(repository, commit)[path], path));

    private string? FindCommitBeforeLastChange(string commit, string path)
    {
        var lastChangeCommit = _repository.Read(repository => _lastChanges.FindForFile(repository, GetCommit(repository, commit), path));
        return lastChangeCommit is null ? null : FindParent(lastChangeCommit);
    }

    private SourceFile? ReadFileWithinSizeLimit(Repository repository, TreeEntry? treeEntry, string path)
    {
        if (treeEntry is null)
        {
            return null;
        }

        var file = new GitEntry(repository, treeEntry);
        var fileBytes = file.Size;
        if (fileBytes is null || fileBytes > Options.Limits.MaxFileBytes)
        {
            return null;
        }

        var (blobId, content) = file.Read();
        return new(path, blobId, content);
    }
}
