namespace GitOpsOperator.Sync.Git.Status;

public closed record StatusWriteResult
{
    /// <summary>The branch already contains this status, so no commit was created.</summary>
    public sealed record Unchanged : StatusWriteResult;

    /// <param name="Tries">The number of push attempts. It is greater than 1 if other writers pushed concurrently.</param>
    public sealed record Written(string Commit, int Tries) : StatusWriteResult
    {
        /// <summary>
        /// The ID of the previous branch tip and the reason that the tip was unusable. The value is null unless the new commit replaced the
        /// branch's history.
        /// </summary>
        public string? Replaced { get; init; }
    }

    public sealed record Failed(SyncError Error) : StatusWriteResult;
}
