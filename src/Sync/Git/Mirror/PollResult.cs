namespace GitOpsOperator.Sync.Git.Mirror;

public closed record PollResult
{
    /// <summary>The remote ref still points to the most recently accepted revision.</summary>
    public sealed record Unchanged(string Revision) : PollResult;

    /// <param name="From">The previously accepted revision, or null on the mirror's first poll.</param>
    /// <param name="NotDescendant">True if the branch was force-pushed and the operator accepted the force push.</param>
    public sealed record Advanced(string? From, string Revision, bool NotDescendant) : PollResult;

    /// <summary>The poll failed. The most recently accepted revision remains in effect.</summary>
    public sealed record Failed(SyncError Error) : PollResult;
}
