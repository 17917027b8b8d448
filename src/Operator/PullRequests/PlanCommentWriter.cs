using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>Creates and updates the operator's comment on each pull request. A comment that is up to date is not rewritten.</summary>
/// <param name="start">The marker prefix that identifies the operator's comments.</param>
internal sealed class PlanCommentWriter(IForge forge, string start, TimeProvider time)
{
    /// <summary>How often the operator checks whether a user has edited its comment.</summary>
    private static readonly TimeSpan TimeToCheck = TimeSpan.FromMinutes(10);

    /// <param name="write">Renders the text. Its argument is the maximum length in characters.</param>
    public PlanComment Render(Func<int, string> write) => new(start, write(forge.MaxCommentLength - PlanComment.MaxMarkerLength));

    /// <returns>The operator's comment, or null if the pull request does not have one.</returns>
    public Task<ForgeComment?> FindAsync(int number, CancellationToken cancellationToken) =>
        forge.FindCommentAsync(number, $"{start} ", cancellationToken);

    /// <returns>The comment's digest, or null if a user has edited the comment.</returns>
    public string? DigestOf(ForgeComment comment) => PlanComment.DigestOf(start, comment.Body);

    public bool IsToBeChecked(PullRequestMemory known) =>
        known is { Comment: not null, Digest: not null, IsMuted: false } && time.GetUtcNow() - known.CommentSeen >= TimeToCheck;

    /// <summary>
    /// Checks whether a user has edited the operator's comment. If so, the operator rewrites the comment on the next update. A deleted
    /// comment is not recreated until the operator has new text to post.
    /// </summary>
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

    /// <summary>Writes the operator's comment, unless the pull request's conversation is locked.</summary>
    /// <param name="orMakeOne">True to create the comment if it does not exist.</param>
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
                // The result is null if a user deleted the comment. The operator then recreates the comment, because it has new text to
                // post.
                known.Comment = await EditAsync(number, standing.Id, comment.Body, cancellationToken);
            }

            if (known.Comment is null && orMakeOne)
            {
                // The Git provider may create the comment even if the request fails. After a failure, search for the comment again to avoid
                // posting a duplicate.
                known.Searched = false;
                known.Comment = await forge.CommentAsync(number, comment.Body, cancellationToken);
                known.Searched = true;
            }
        }
        catch (ForgeException error) when (error.Kind == ForgeErrorKind.Locked && (known.IsLocked || known.Merged is not null))
        {
            // The conversation is locked, so no comment was created. Do not retry until the comment's text changes.
            known.Searched = true;
            known.IsMuted = true;
        }

        known.Digest = comment.Digest;
        known.CommentSeen = time.GetUtcNow();
    }

    /// <summary>Returns null if the comment was deleted, or if it belongs to the user of an earlier token.</summary>
    private async Task<ForgeComment?> EditAsync(int number, long id, string body, CancellationToken cancellationToken)
    {
        try
        {
            return await forge.EditCommentAsync(number, id, body, cancellationToken);
        }
        catch (ForgeException error) when (error.Kind == ForgeErrorKind.Forbidden)
        {
            var own = await FindAsync(number, cancellationToken);
            if (own?.Id == id)
            {
                throw;
            }

            return own is null ? null : await forge.EditCommentAsync(number, own.Id, body, cancellationToken);
        }
    }
}
