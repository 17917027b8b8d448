using System.Collections.Immutable;
using System.Globalization;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Sync.Forges;

/// <summary>
/// One repository on a forge, as far as reviewing pull requests needs it. Which forge it is, is its
/// <see cref="IForgeKind"/>'s matter. Every method throws <see cref="ForgeException"/> where the forge does not do what was asked.
/// </summary>
public interface IForge
{
    /// <summary>Characters that one comment may have.</summary>
    int MaxCommentLength { get; }

    /// <summary>Whether findings that come with a status are shown on their lines; else they are to be left out of it.</summary>
    bool ShowsFindings => false;

    /// <summary>The ref under which the forge offers a pull request's head in the repository itself, forks included.</summary>
    string HeadRef(int number);

    /// <summary>Lists the open pull requests into a branch; where the forge cannot select by branch, those into others as well.</summary>
    /// <param name="target">Short name of the branch.</param>
    Task<OpenPulls> ListOpenAsync(string target, CancellationToken cancellationToken);

    /// <summary>
    /// A few of the pull requests that were merged, perhaps among others that are closed; those first in which something happened last.
    /// </summary>
    Task<IReadOnlyList<PullRequest>> RecentlyClosedAsync(CancellationToken cancellationToken);

    /// <summary>The merges into a branch that wait in a queue until all checks of what they would give have passed; none where the forge
    /// has no queue that could be seen.</summary>
    /// <param name="target">Short name of the branch.</param>
    Task<IReadOnlyList<QueuedMerge>> QueuedAsync(string target, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<QueuedMerge>>([]);

    /// <summary>What one pull request is now; null where there is none.</summary>
    Task<PullRequest?> FindAsync(int number, CancellationToken cancellationToken);

    /// <summary>
    /// The comment that we made and that starts with this text. Comments of others never count, whatever they start with. Pages are
    /// bounded: the oldest comments are read, then the newest.
    /// </summary>
    Task<ForgeComment?> FindCommentAsync(int number, string start, CancellationToken cancellationToken);

    /// <returns>The new comment.</returns>
    Task<ForgeComment> CommentAsync(int number, string body, CancellationToken cancellationToken);

    /// <returns>A comment of this pull request as it is now; null where it is no longer there.</returns>
    Task<ForgeComment?> ReadCommentAsync(int number, long comment, CancellationToken cancellationToken);

    /// <returns>The comment as it is now; null where it is no longer there.</returns>
    Task<ForgeComment?> EditCommentAsync(int number, long comment, string body, CancellationToken cancellationToken);

    /// <summary>Says it of the head that was looked at.</summary>
    /// <returns>False where the forge takes none of it from this account, as for a fork's commit: then the comment is all.</returns>
    Task<bool> SetStatusAsync(PullRequest pull, CommitStatus status, CancellationToken cancellationToken);
}

/// <summary>A request to merge one branch into another.</summary>
/// <param name="Head">Commit that is to be merged.</param>
/// <param name="Target">Short name of the branch to merge into.</param>
/// <param name="Author">Login of whoever opened it.</param>
/// <param name="FromFork">Its branch is in another repository, or that repository is gone: nobody here has let its author write.</param>
/// <param name="MergeCommit">What the target got, once merged.</param>
/// <param name="IsLocked">Its conversation is closed to most people, perhaps also to us.</param>
public sealed record PullRequest(
    int Number,
    PullRequestState State,
    string Head,
    string Target,
    string Author,
    bool FromFork,
    string? MergeCommit,
    bool IsLocked
)
{
    /// <summary>The title as its author wrote it. Empty if it is not needed.</summary>
    public string Title { get; init; } = "";
}

/// <summary>What a branch would become by one pull request, and those that are before it in the queue.</summary>
/// <param name="Ref">Where the forge keeps it.</param>
/// <param name="Last">The pull request, with that commit as its head.</param>
public sealed record QueuedMerge(string Ref, PullRequest Last);

public enum PullRequestState
{
    Open,
    Merged,

    /// <summary>Without having been merged.</summary>
    Closed,
}

/// <param name="Url">For people.</param>
public sealed record ForgeComment(long Id, string Body, string? Url);

/// <summary>What is said of a commit, equal to another that says the same.</summary>
/// <param name="Context">Names who says it: one commit has one status for each.</param>
/// <param name="Description">One line of any length; an adapter cuts it to what its forge takes.</param>
/// <param name="Url">Where more is said.</param>
public sealed record CommitStatus(string Context, CommitState State, string Description, string? Url)
{
    /// <summary>For a forge that <see cref="IForge.ShowsFindings"/>.</summary>
    public ImmutableArray<Finding> Findings { get; init; } = [];

    public bool Equals(CommitStatus? other) =>
        other is not null
        && (Context, State, Description, Url) == (other.Context, other.State, other.Description, other.Url)
        && Findings.SequenceEqual(other.Findings);

    public override int GetHashCode() => HashCode.Combine(Context, State, Description, Url);

    /// <summary>The description, cut where it is longer than a forge takes, and never within what is one letter to the eye.</summary>
    public string DescriptionWithin(int longest)
    {
        if (Description.Length <= longest)
        {
            return Description;
        }

        var ends = StringInfo.ParseCombiningCharacters(Description);
        return Description[..ends.Last(end => end < longest)] + "…";
    }
}

public enum CommitState
{
    Success,

    /// <summary>It may be merged, and says what somebody should know first. Forges without a word for it say success.</summary>
    Notice,

    /// <summary>Not known yet; it is said by itself once it is.</summary>
    Pending,

    /// <summary>A person has to do something before it may be merged. Forges without a word for it say that it is pending.</summary>
    ActionRequired,
    Failure,
}
