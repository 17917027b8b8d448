using GitOpsOperator.Sync.Forges;

namespace GitOpsOperator.Operator.PullRequests;

/// <summary>Creates and updates the operator's comment on each pull request. A comment that is up to date is not rewritten.</summary>
internal sealed class PlanCommentWriter(IForge forge, string markerPrefix, TimeProvider time)
{
    /// <summary>How often the operator checks whether a user has edited its comment.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMinutes(10);

    /// <param name="write">Renders the text. Its argument is the maximum length in characters.</param>
    public PlanComment Render(Func<int, string> write) => new(markerPrefix, write(forge.MaxCommentLength - PlanComment.MaxMarkerLength));

    /// <returns>The operator's comment, or null if the pull request does not have one.</returns>
    public Task<ForgeComment?> FindCommentAsync(int pullNumber, CancellationToken cancellationToken) =>
        forge.FindCommentAsync(pullNumber, $"{markerPrefix} ", cancellationToken);

    /// <returns>The comment's digest, or null if a user has edited the comment.</returns>
    public string? FindValidDigest(ForgeComment comment) => PlanComment.FindValidDigest(markerPrefix, comment.Body);

    public bool IsEditCheckDue(PullRequestCache cache) =>
        cache is { Comment: not null, CommentDigest: not null, IsCommentRejected: false }
        && time.GetUtcNow() - cache.CommentCheckedAt >= CheckInterval;

    /// <summary>
    /// Checks whether a user has edited the operator's comment. If so, the operator rewrites the comment on the next update. A deleted
    /// comment is not recreated until the operator has new text to post.
    /// </summary>
    public async Task InvalidateDigestIfEditedAsync(int pullNumber, PullRequestCache cache, CancellationToken cancellationToken)
    {
        var liveComment = await forge.ReadCommentAsync(pullNumber, cache.Comment!.Id, cancellationToken);
        if (liveComment is not null && FindValidDigest(liveComment) != cache.CommentDigest)
        {
            cache.CommentDigest = null;
        }

        cache.CommentCheckedAt = time.GetUtcNow();
    }

    /// <summary>Writes the operator's comment, unless the pull request's conversation is locked.</summary>
    public async Task UpsertIfChangedAsync(
        int pullNumber,
        PullRequestCache cache,
        PlanComment comment,
        bool createIfMissing,
        CancellationToken cancellationToken
    )
    {
        if (!cache.HasSearchedForComment)
        {
            await LoadCommentIntoCacheAsync(pullNumber, cache, cancellationToken);
        }

        if (cache.CommentDigest == comment.Digest)
        {
            return;
        }

        try
        {
            await EditOrPostCommentAsync(pullNumber, cache, comment, createIfMissing, cancellationToken);
        }
        catch (ForgeException error) when (error.Kind == ForgeErrorKind.Locked && (cache.IsLocked || cache.MergedPull is not null))
        {
            // The conversation is locked, so no comment was created. Do not retry until the comment's text changes.
            cache.HasSearchedForComment = true;
            cache.IsCommentRejected = true;
        }

        cache.CommentDigest = comment.Digest;
        cache.CommentCheckedAt = time.GetUtcNow();
    }

    private async Task LoadCommentIntoCacheAsync(int pullNumber, PullRequestCache cache, CancellationToken cancellationToken)
    {
        cache.Comment = await FindCommentAsync(pullNumber, cancellationToken);
        cache.CommentDigest = cache.Comment is { } ownComment ? FindValidDigest(ownComment) : null;
        cache.HasSearchedForComment = true;
        cache.CommentCheckedAt = time.GetUtcNow();
    }

    private async Task EditOrPostCommentAsync(
        int pullNumber,
        PullRequestCache cache,
        PlanComment comment,
        bool createIfMissing,
        CancellationToken cancellationToken
    )
    {
        if (cache.Comment is { } liveComment)
        {
            // The result is null if a user deleted the comment. The operator then recreates the comment, because it has new text to post.
            cache.Comment = await EditCommentAsync(pullNumber, liveComment.Id, comment.Body, cancellationToken);
        }

        if (cache.Comment is null && createIfMissing)
        {
            // The Git provider may create the comment even if the request fails. After a failure, search for the comment again to avoid
            // posting a duplicate.
            cache.HasSearchedForComment = false;
            cache.Comment = await forge.PostCommentAsync(pullNumber, comment.Body, cancellationToken);
            cache.HasSearchedForComment = true;
        }
    }

    /// <summary>Returns null if the comment was deleted, or if it belongs to the user of an earlier token.</summary>
    private async Task<ForgeComment?> EditCommentAsync(int pullNumber, long id, string body, CancellationToken cancellationToken)
    {
        try
        {
            return await forge.EditCommentAsync(pullNumber, id, body, cancellationToken);
        }
        catch (ForgeException error) when (error.Kind == ForgeErrorKind.Forbidden)
        {
            var ownComment = await FindCommentAsync(pullNumber, cancellationToken);
            if (ownComment?.Id == id)
            {
                throw;
            }

            return ownComment is null ? null : await forge.EditCommentAsync(pullNumber, ownComment.Id, body, cancellationToken);
        }
    }
}
