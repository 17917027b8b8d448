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
            var message = $"Invalid ref '{Redaction.Sanitize(remoteRef)}'. Specify a branch, tag or ref, such as refs/heads/feature.";
            return (null, new(SyncErrorKind.RefMissing, message));
        }

        try
        {
            var result = await TryFetchAsync(remoteRef, name, cancellationToken);
            var pruningMayHelp = result.Error is { Kind: SyncErrorKind.Full } && _mayHaveGarbage;
            if (!pruningMayHelp)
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
            if (result.Status == MergeTreeStatus.Succeeded)
            {
                return new MergeOutcome.Merged(result.Tree.Sha);
            }

            var paths = result.Conflicts.Select(conflict => (conflict.Ours ?? conflict.Theirs ?? conflict.Ancestor).Path);
            var sortedPaths = paths.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal);
            return new MergeOutcome.Conflict([.. sortedPaths.Select(Redaction.Sanitize)]);
        });

    /// <summary>
    /// Returns a commit's first parent. For a merge commit, the first parent is the previous tip of the target branch. Returns null if the
    /// commit has no parent or is not in the mirror.
    /// </summary>
    public string? FindParent(string commit) =>
        _repository.Read(repository => repository.Lookup<Commit>(commit)?.Parents.FirstOrDefault()?.Sha);

    public bool IsEmptyCommit(string revision) =>
        _repository.Read(repository =>
            repository.Lookup<Commit>(revision) is { } commit && commit.Parents.FirstOrDefault()?.Tree.Id == commit.Tree.Id
        );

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
        var request = new GitNetworkRequest
        {
            Operation = GitNetworkOperation.Fetch,
            RemoteRefs = RefSelector.ListCandidates(remoteRef),
            LocalRef = ProposalsRef + name,
            MaxBytes = Math.Min(Options.Limits.MaxFetchBytes, Math.Max(freeSpace, 0)),
            IsProposal = true,
        };
        var reply = await _repository.CallRemoteAsync(request, cancellationToken);
        if (reply.HasPassedMaxBytes && freeSpace < Options.Limits.MaxFetchBytes)
        {
            var message =
                $"Cannot fetch {remoteRef} from {Options.Url}: the local Git mirror would exceed {Options.Limits.MaxMirrorBytes} "
                + "bytes. Close pull requests with large files, or raise limits.maxMirrorBytes. The operator retries automatically.";
            return (null, new(SyncErrorKind.Full, message));
        }

        if (reply.Error is { } kind)
        {
            return (null, SyncErrors.CreateReadError(kind, reply.Message, Options with { Ref = remoteRef }));
        }

        var commit = _repository.Read(repository => (Peel(repository, reply.RemoteId) as Commit)?.Sha);
        var error = commit is null ? SyncErrors.CreateReadError(SyncErrorKind.RefMissing, "", Options with { Ref = remoteRef }) : null;
        return (commit, error);
    }
}
