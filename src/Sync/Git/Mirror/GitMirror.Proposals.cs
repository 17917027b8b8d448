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
    /// <param name="proposalName">The local name for the ref, such as a pull request number.</param>
    /// <returns>The commit that the ref points to, or the error that prevented the fetch.</returns>
    public async Task<(string? Commit, SyncError? Error)> FetchProposalAsync(
        string remoteRef,
        string proposalName,
        CancellationToken cancellationToken
    )
    {
        if (!RefSelector.IsValidRef(remoteRef) || RefSelector.IsCommit(remoteRef))
        {
            var message = $"Invalid ref '{Redaction.Sanitize(remoteRef)}'. Specify a branch, tag or ref, such as refs/heads/feature.";
            return (null, new(SyncErrorKind.RefMissing, message));
        }

        try
        {
            var (commit, error) = await LockAndFetchProposalAsync(remoteRef, proposalName, cancellationToken);
            var canPruningHelp = error is { Kind: SyncErrorKind.Full } && _mayHaveGarbage;
            if (!canPruningHelp)
            {
                return (commit, error);
            }

            _mayHaveGarbage = false;
            await _repository.PruneAsync(growthThresholdBytes: 0, cancellationToken);
            return await LockAndFetchProposalAsync(remoteRef, proposalName, cancellationToken);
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
    public async Task RemoveProposalAsync(string proposalName, CancellationToken cancellationToken)
    {
        using var lockScope = await _repository.LockAsync(cancellationToken);
        _repository.Read(repository =>
        {
            if (repository.Refs[ProposalsRef + proposalName] is { } reference)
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
        _repository.Read(repository => MergeTips(repository, GetCommit(repository, target), GetCommit(repository, proposed)));

    /// <summary>
    /// Returns a commit's first parent. For a merge commit, the first parent is the previous tip of the target branch. Returns null if the
    /// commit has no parent or is not in the mirror.
    /// </summary>
    public string? FindParent(string commit) =>
        _repository.Read(repository => repository.Lookup<Commit>(commit)?.Parents.FirstOrDefault()?.Sha);

    public bool IsEmptyCommit(string revision) =>
        _repository.Read(repository =>
        {
            var commit = repository.Lookup<Commit>(revision);
            if (commit is null)
            {
                return false;
            }

            var parent = commit.Parents.FirstOrDefault();
            return parent?.Tree.Id == commit.Tree.Id;
        });

    /// <summary>Returns the newest common ancestor. Returns null if there is none, or if a commit is not in the mirror.</summary>
    public string? FindMergeBase(string firstId, string secondId) =>
        _repository.Read(repository =>
        {
            var firstCommit = RefSelector.IsCommit(firstId) ? repository.Lookup<Commit>(firstId) : null;
            if (firstCommit is null)
            {
                return null;
            }

            var secondCommit = repository.Lookup<Commit>(secondId);
            return secondCommit is null ? null : repository.ObjectDatabase.FindMergeBase(firstCommit, secondCommit)?.Sha;
        });

    /// <summary>
    /// Returns true if a revision is the given commit or a descendant of that commit. Returns false if the commit is not in the mirror.
    /// </summary>
    public bool RevisionContainsCommit(string revision, string commit) =>
        _repository.Read(repository =>
        {
            var possibleAncestor = repository.Lookup<Commit>(commit);
            return possibleAncestor is not null && IsDescendant(repository, GetCommit(repository, revision), possibleAncestor);
        });

    private static bool IsDescendant(Repository repository, Commit commit, Commit ancestor) =>
        repository.ObjectDatabase.FindMergeBase(commit, ancestor)?.Id == ancestor.Id;

    private MergeOutcome MergeTips(Repository repository, Commit targetTip, Commit pullTip)
    {
        var mergeBase = repository.ObjectDatabase.FindMergeBase(targetTip, pullTip);
        if (mergeBase is null)
        {
            return new MergeOutcome.Unrelated();
        }

        var isAlreadyMerged = mergeBase.Id == pullTip.Id;
        if (isAlreadyMerged)
        {
            return new MergeOutcome.Merged(targetTip.Tree.Sha);
        }

        var isFastForward = mergeBase.Id == targetTip.Id;
        return isFastForward ? new MergeOutcome.Merged(pullTip.Tree.Sha) : MergeDivergedTips(repository, mergeBase, targetTip, pullTip);
    }

    private MergeOutcome MergeDivergedTips(Repository repository, Commit mergeBase, Commit targetTip, Commit pullTip)
    {
        if (new MergeCost(repository, Options.Limits).FindExceededLimit(mergeBase.Tree, pullTip.Tree) is { } exceededLimit)
        {
            return new MergeOutcome.TooLarge($"Cannot compute the merge result, because the pull request {exceededLimit}.");
        }

        var merge = repository.ObjectDatabase.MergeCommits(targetTip, pullTip, new MergeTreeOptions());
        if (merge.Status == MergeTreeStatus.Succeeded)
        {
            return new MergeOutcome.Merged(merge.Tree.Sha);
        }

        var conflictingPaths = merge.Conflicts.Select(conflict => (conflict.Ours ?? conflict.Theirs ?? conflict.Ancestor).Path);
        var sortedPaths = conflictingPaths.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal);
        return new MergeOutcome.Conflict([.. sortedPaths.Select(Redaction.Sanitize)]);
    }

    private async Task<(string? Commit, SyncError? Error)> LockAndFetchProposalAsync(
        string remoteRef,
        string proposalName,
        CancellationToken cancellationToken
    )
    {
        using var lockScope = await _repository.LockAsync(cancellationToken);
        return await _repository.RunWithRebuildOnCorruptionAsync(
            () => FetchProposalUnderLockAsync(remoteRef, proposalName, cancellationToken),
            cancellationToken
        );
    }

    private async Task<(string? Commit, SyncError? Error)> FetchProposalUnderLockAsync(
        string remoteRef,
        string proposalName,
        CancellationToken cancellationToken
    )
    {
        var freeBytes = Options.Limits.MaxMirrorBytes - _repository.Size;
        var request = new GitNetworkRequest
        {
            Operation = GitNetworkOperation.Fetch,
            RemoteRefs = RefSelector.ListCandidateRefs(remoteRef),
            LocalRef = ProposalsRef + proposalName,
            MaxBytes = Math.Min(Options.Limits.MaxFetchBytes, Math.Max(freeBytes, 0)),
            IsProposal = true,
        };
        var reply = await _repository.CallRemoteAsync(request, cancellationToken);
        var isMirrorFull = reply.HasExceededMaxBytes && freeBytes < Options.Limits.MaxFetchBytes;
        if (isMirrorFull)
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

        var commit = _repository.Read(repository => (ResolveTagTarget(repository, reply.RemoteId) as Commit)?.Sha);
        if (commit is null)
        {
            return (null, SyncErrors.CreateReadError(SyncErrorKind.RefMissing, reason: "", Options with { Ref = remoteRef }));
        }

        return (commit, null);
    }
}
