namespace GitOpsOperator.Cli.Folders;

/// <summary>
/// Detects a local checkout that lacks commits that the operator has already applied. A plan for such a checkout appears to undo the
/// missing commits, although a merge would keep those commits.
/// </summary>
internal static class StaleCheckout
{
    private const int ShortCommitLength = 8;

    private const string Consequence =
        "The plan may show steps that undo newer commits. Pull or rebase first, or use plan --revision to plan the merge.";

    /// <param name="location">The folder's location, or null if the folder is not in a configured repository.</param>
    /// <param name="status">The status of the running operator, or null if it does not respond.</param>
    public static IEnumerable<string> FindWarnings(
        string path,
        IEnumerable<SourceFile> files,
        FolderLocation? location,
        OperatorStatusDto? status
    )
    {
        if (location is null || WorkingCopy.Find(path) is not { } checkout)
        {
            return [];
        }

        // Check only the configured repositories that read these files. Other entries with the same URL may track other branches.
        var repositoryNames = files.Select(file => location.FindRepository(file.EntryPath)?.Name).OfType<string>().ToHashSet();
        bool ReadsFiles(RepositoryStatusDto repository) => repository.Name is { } name && repositoryNames.Contains(name);
        static bool HasCommit(RepositoryStatusDto repository) => repository.Revision is { Length: >= ShortCommitLength };

        return (status?.Repositories ?? [])
            .Where(repository => HasCommit(repository) && ReadsFiles(repository))
            .DistinctBy(repository => repository.Revision)
            .Select(repository => FindWarning(checkout, repository.Name!, repository.Revision!))
            .OfType<string>();
    }

    private static string? FindWarning(WorkingCopy checkout, string repositoryName, string commit)
    {
        var commitText = $"the operator's current commit ({commit[..ShortCommitLength]} in repository {repositoryName})";
        try
        {
            return checkout.Contains(commit) ? null : $"this checkout is behind {commitText}. {Consequence}";
        }
        catch (IOException error)
        {
            return $"cannot check whether this checkout contains {commitText}: {error.Message.TrimEnd('.')}. {Consequence}";
        }
    }
}
