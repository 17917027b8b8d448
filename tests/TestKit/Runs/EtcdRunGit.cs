namespace GitOpsOperator.TestKit.Runs;

/// <summary>Commits manifests and waits for the status branch. Methods that commit return the ID of the commit.</summary>
internal static class EtcdRunGit
{
    public static Task<string> CommitSizeAsync(this EtcdRun run, int size, CancellationToken cancellationToken) =>
        run.CommitAsync(size, run.InitialVersion, cancellationToken);

    /// <inheritdoc cref="EtcdRepository.CommitAsync"/>
    public static Task<string> CommitAsync(
        this EtcdRun run,
        int size,
        string version,
        CancellationToken cancellationToken,
        string further = "",
        string? annotation = null,
        string storage = "1Gi"
    ) => run.Repository.CommitAsync(size, version, further, annotation, storage, cancellationToken);

    /// <inheritdoc cref="EtcdRepository.CommitFileAsync"/>
    public static Task<string> CommitFileAsync(this EtcdRun run, string file, string yaml, CancellationToken cancellationToken) =>
        run.Repository.CommitFileAsync(file, yaml, cancellationToken);

    /// <inheritdoc cref="EtcdRepository.WithdrawAsync"/>
    public static Task<string> WithdrawAsync(this EtcdRun run, CancellationToken cancellationToken) =>
        run.Repository.WithdrawAsync(cancellationToken);

    /// <inheritdoc cref="EtcdRepository.ProposeAsync"/>
    public static Task<string> ProposeSizeAsync(this EtcdRun run, int number, int size, CancellationToken cancellationToken) =>
        run.ProposeAsync(number, size, run.InitialVersion, "", cancellationToken);

    /// <inheritdoc cref="EtcdRepository.ProposeAsync"/>
    public static Task<string> ProposeAsync(
        this EtcdRun run,
        int number,
        int size,
        string version,
        string further,
        CancellationToken cancellationToken
    ) => run.Repository.ProposeAsync(number, () => run.CommitAsync(size, version, cancellationToken, further), cancellationToken);

    /// <summary>Merges the branch of a pull request.</summary>
    public static Task<string> MergeAsync(this EtcdRun run, int number, CancellationToken cancellationToken) =>
        run.Repository.MergeAsync(number, cancellationToken);

    /// <summary>Commits a size and waits until the cluster has converged.</summary>
    public static async Task<StatusFile> ResizeAsync(this EtcdRun run, int size, CancellationToken cancellationToken) =>
        await run.ConvergedAsync(await run.CommitSizeAsync(size, cancellationToken), size, cancellationToken);

    public static Task<StatusFile> ConvergedAsync(this EtcdRun run, string commit, int size, CancellationToken cancellationToken) =>
        run.UntilAsync(
            $"{size} healthy voters",
            status =>
                status.Phase == "Converged" && status.Revision == commit && status.HealthyVoters == size && status.Members.Count == size,
            cancellationToken
        );

    /// <summary>Waits until the cluster's status file satisfies a condition.</summary>
    public static async Task<StatusFile> UntilAsync(
        this EtcdRun run,
        string expected,
        Func<StatusFile, bool> holds,
        CancellationToken cancellationToken
    ) => StatusFile.Parse(await run.FileUntilAsync(EtcdRun.StatusPath, expected, yaml => holds(StatusFile.Parse(yaml)), cancellationToken));

    /// <summary>Waits until a file on the status branch exists and satisfies a condition, and returns its content.</summary>
    public static Task<string> FileUntilAsync(
        this EtcdRun run,
        string file,
        string expected,
        Func<string, bool> holds,
        CancellationToken cancellationToken
    ) => run.Sandbox.UntilFileAsync(file, expected, text => text is not null && holds(text), cancellationToken);

    /// <summary>Returns a file on the status branch, or null if it does not exist.</summary>
    public static Task<string?> FileAsync(this EtcdRun run, string file, CancellationToken cancellationToken) =>
        run.Sandbox.Clone.StatusAsync(file, cancellationToken);

    /// <summary>Returns the subjects of the status branch's commits, oldest first.</summary>
    public static async Task<IReadOnlyList<string>> SubjectsAsync(this EtcdRun run, CancellationToken cancellationToken)
    {
        // Reading a file fetches the branch.
        await run.FileAsync(EtcdRun.StatusPath, cancellationToken);
        return (await run.Sandbox.Clone.StatusLogAsync(cancellationToken)).Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }
}
