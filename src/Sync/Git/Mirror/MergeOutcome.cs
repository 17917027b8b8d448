namespace GitOpsOperator.Sync.Git.Mirror;

public abstract record MergeOutcome
{
    /// <param name="Tree">The ID of the merged tree in the mirror's object database.</param>
    public sealed record Merged(string Tree) : MergeOutcome;

    /// <param name="Paths">The conflicting paths, sanitized for use in messages.</param>
    public sealed record Conflict(ImmutableArray<string> Paths) : MergeOutcome;

    /// <param name="Message">A description of the exceeded limit, in complete sentences.</param>
    public sealed record TooLarge(string Message) : MergeOutcome;

    /// <summary>The two commits have no common ancestor.</summary>
    public sealed record Unrelated : MergeOutcome;
}
