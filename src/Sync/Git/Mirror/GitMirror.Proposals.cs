using GitOpsOperator.Sync.Git.Network;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>
/// Fetches pull requests and merges them in the object database. Merging uses no working tree and runs no hooks or merge drivers.
/// </summary>
public sealed partial class GitMirror
{
    internal const string ProposalsRef = "refs/gitops/proposals/";

    /// <summary>
    /// True if the mirror may still contain objects from pull requests whose refs were removed. The initial value is true, because such
    /// objects may remain from before the operator restarted.
    /// </summary>
    private volatile bool _mayHaveGarbage = true;

    /// <summary>Fetches a pull request's ref into the mirror without updating the configured ref.</summary>
    /// <param name="name">The local name for the ref, such as a pull request number.</param>
    /// <returns>The commit that the ref points to, or the error that prevented the fetch.</returns>
    public async Task<(string? Commit, SyncError? Error)> FetchProposalAsync(
        string remoteRef,
        string name,
        CancellationToken cancellationToken
    )
    {
        if (!RefSelector.IsUsable(remoteRef) || RefSelector.IsCommit(remoteRef))
        {
            return (
                null,
                new(
                    SyncErrorKind.RefMissing,
                    $"Invalid ref '{Redaction.Sanitize(remoteRef)}'. Specify a branch, tag or ref, such as refs/heads/feature."
                )
            );
        }

        try
        {
            var result = await TryFetchAsync(remoteRef, name, cancellationToken);
            if (result.Error is not { Kind: SyncErrorKind.Full } || !_mayHaveGarbage)
            {
                return result;
            }

            _mayHaveGarbage = false;
            await _repository.PruneAsync(growth: 0, cancellationToken);
            return await TryFetchAsync(remoteRef, name, cancellationToken);
        }
        catch (CorruptMirrorException exception)
        {
            return (null, new(exception.Kind, exception.Message));
        }
        catch (IOException exception)
        {
            return (null, new(SyncErrorKind.Local, exception.Message));
        }
    }

    /// <summary>Removes a pull request's ref, so that its objects can be pruned.</summary>
    public async Task RemoveProposalAsync(string name, CancellationToken cancellationToken)
    {
        using var lockScope = await _repository.LockAsync(cancellationToken);
        _repository.Read(repository =>
        {
            if (repository.Refs[ProposalsRef + name] is { } reference)
            {
                _mayHaveGarbage = true;
                repository.Refs.Remove(reference);
            }

            return 0;
        });
    }

    /// <summary>Merges two commits from the mirror in memory, as a Git provider would.</summary>
    /// <exception cref="IOException">A commit is missing, or the mirror is corrupt.</exception>
    public MergeOutcome Merge(string target, string proposed) =>
        _repository.Read<MergeOutcome>(repository =>
        {
            var targetTip = GetCommit(repository, target);
            var pullTip = GetCommit(repository, proposed);
            if (repository.ObjectDatabase.FindMergeBase(targetTip, pullTip) is not { } mergeBase)
            {
                return new MergeOutcome.Unrelated();
            }

            if (mergeBase.Id == pullTip.Id)
            {
                return new MergeOutcome.Merged(targetTip.Tree.Sha);
            }

            if (mergeBase.Id == targetTip.Id)
            {
                return new MergeOutcome.Merged(pullTip.Tree.Sha);
            }

            if (new MergeCost(repository, Options.Limits).FindExceededLimit(mergeBase.Tree, pullTip.Tree) is { } excess)
            {
                return new MergeOutcome.TooLarge($"Cannot compute the merge result, because the pull request {excess}.");
            }

            var result = repository.ObjectDatabase.MergeCommits(targetTip, pullTip, new MergeTreeOptions());
            return result.Status == MergeTreeStatus.Succeeded
                ? new MergeOutcome.Merged(result.Tree.Sha)
                : new MergeOutcome.Conflict([
                    .. result
                        .Conflicts.Select(conflict => (conflict.Ours ?? conflict.Theirs ?? conflict.Ancestor).Path)
                        .Distinct(StringComparer.Ordinal)
                        .Order(StringComparer.Ordinal)
                        .Select(Redaction.Sanitize),
                ]);
        });

    /// <summary>
    /// Returns a commit's first parent. For a merge commit, the first parent is the previous tip of the target branch. Returns null if the
    /// commit has no parent or is not in the mirror.
    /// </summary>
    public string? FindParent(string commit) =>
        _repository.Read(repository => repository.Lookup<Commit>(commit)?.Parents.FirstOrDefault()?.Sha);

    /// <summary>Returns the newest common ancestor. Returns null if there is none, or if a commit is not in the mirror.</summary>
    public string? FindMergeBase(string first, string second) =>
        _repository.Read(repository =>
            RefSelector.IsCommit(first) && repository.Lookup<Commit>(first) is { } left && repository.Lookup<Commit>(second) is { } right
                ? repository.ObjectDatabase.FindMergeBase(left, right)?.Sha
                : null
        );

    /// <summary>
    /// Returns true if a revision is the given commit or a descendant of that commit. Returns false if the commit is not in the mirror.
    /// </summary>
    public bool Contains(string revision, string commit) =>
        _repository.Read(repository =>
            repository.Lookup<Commit>(commit) is { } ancestor
            && repository.ObjectDatabase.FindMergeBase(GetCommit(repository, revision), ancestor)?.Id == ancestor.Id
        );

    private async Task<(string? Commit, SyncError? Error)> TryFetchAsync(string remoteRef, string name, CancellationToken cancellationToken)
    {
        using var lockScope = await _repository.LockAsync(cancellationToken);
        return await _repository.RunAsync(() => FetchLockedAsync(remoteRef, name, cancellationToken), cancellationToken);
    }

    private async Task<(string? Commit, SyncError? Error)> FetchLockedAsync(
        string remoteRef,
        string name,
        CancellationToken cancellationToken
    )
    {
        var freeSpace = Options.Limits.MaxMirrorBytes - _repository.Size;
        var reply = await _repository.CallRemoteAsync(
            new()
            {
                Operation = GitNetworkOperation.Fetch,
                RemoteRefs = RefSelector.ListCandidates(remoteRef),
                LocalRef = ProposalsRef + name,
                MaxBytes = Math.Min(Options.Limits.MaxFetchBytes, Math.Max(freeSpace, 0)),
                IsProposal = true,
            },
            cancellationToken
        );
        if (reply.HasPassedMaxBytes && freeSpace < Options.Limits.MaxFetchBytes)
        {
            return (
                null,
                new(
                    SyncErrorKind.Full,
                    $"Cannot fetch {remoteRef} from {Options.Url}: the local Git mirror would exceed {Options.Limits.MaxMirrorBytes} "
                        + "bytes. Close pull requests with large files, or raise limits.maxMirrorBytes. The operator retries automatically."
                )
            );
        }

        if (reply.Error is { } kind)
        {
            return (null, SyncErrors.CreateReadError(kind, reply.Message, Options with { Ref = remoteRef }));
        }

        return _repository.Read(repository =>
            Peel(repository, reply.RemoteId) is Commit commit
                ? (commit.Sha, (SyncError?)null)
                : (null, SyncErrors.CreateReadError(SyncErrorKind.RefMissing, "", Options with { Ref = remoteRef }))
        );
    }
}
