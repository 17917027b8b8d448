using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>Keeps the one comment on each pull request. A comment that is as it should be is left alone.</summary>
/// <param name="start">How the operator knows its own comments again.</param>
internal sealed class PlanCommentWriter(IForge forge, string start, TimeProvider time)
{
    /// <summary>Time after which a comment is looked at again, should somebody have edited it.</summary>
    private static readonly TimeSpan TimeToCheck = TimeSpan.FromMinutes(10);

    /// <param name="write">Gives the text; its argument is the room that there is, in characters.</param>
    public PlanComment Render(Func<int, string> write) => new(start, write(forge.MaxCommentLength - PlanComment.MaxMarkerLength));

    /// <returns>Null where there is none.</returns>
    public Task<ForgeComment?> FindAsync(int number, CancellationToken cancellationToken) =>
        forge.FindCommentAsync(number, start, cancellationToken);

    /// <returns>Null where somebody has edited it.</returns>
    public string? DigestOf(ForgeComment comment) => PlanComment.DigestOf(start, comment.Body);

    public bool IsToBeChecked(PullRequestMemory known) =>
        known is { Comment: not null, Digest: not null, IsMuted: false } && time.GetUtcNow() - known.CommentSeen >= TimeToCheck;

    /// <summary>Looks whether the comment stands as it was written; if not, it is written again. One that somebody deleted is not
    /// missed until there is something new to say.</summary>
    public async Task CheckAsync(int number, PullRequestMemory known, CancellationToken cancellationToken)
    {
        if (
            await forge.ReadCommentAsync(number, known.Comment!.Id, cancellationToken) is { } standing
            && DigestOf(standing) != known.Digest
        )
        {
            known.Digest = null;
        }

        known.CommentSeen = time.GetUtcNow();
    }

    /// <summary>Makes the comment say this, unless the conversation is locked for us.</summary>
    /// <param name="orMakeOne">Makes one where there is none.</param>
    public async Task WriteCommentAsync(
        int number,
        PullRequestMemory known,
        PlanComment comment,
        bool orMakeOne,
        CancellationToken cancellationToken
    )
    {
        if (!known.Searched)
        {
            known.Comment = await FindAsync(number, cancellationToken);
            known.Digest = known.Comment is { } found ? DigestOf(found) : null;
            known.Searched = true;
            known.CommentSeen = time.GetUtcNow();
        }

        if (known.Digest == comment.Digest)
        {
            return;
        }

        try
        {
            if (known.Comment is { } standing)
            {
                // Gone where somebody deleted it: then it is recreated, since there is something new to say.
                known.Comment = await forge.EditCommentAsync(number, standing.Id, comment.Body, cancellationToken);
            }

            if (known.Comment is null && orMakeOne)
            {
                // Until the forge says that it is made, it may be there all the same: then it is to be found, and not made twice.
                known.Searched = false;
                known.Comment = await forge.CommentAsync(number, comment.Body, cancellationToken);
                known.Searched = true;
            }
        }
        catch (ForgeException error) when (error.Kind == ForgeErrorKind.Locked && (known.IsLocked || known.Merged is not null))
        {
            // Not tried again with the same text.
            known.IsMuted = true;
        }

        known.Digest = comment.Digest;
        known.CommentSeen = time.GetUtcNow();
    }
}
