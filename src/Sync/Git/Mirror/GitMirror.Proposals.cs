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
    private volatile bool _mayHoldRemoved = true;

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
                    $"Invalid ref '{Redaction.Printable(remoteRef)}'. Specify a branch, tag or ref, such as refs/heads/feature."
                )
            );
        }

        try
        {
            var fetched = await TryFetchAsync(remoteRef, name, cancellationToken);
            if (fetched.Error is not { Kind: SyncErrorKind.Full } || !_mayHoldRemoved)
            {
                return fetched;
            }

            _mayHoldRemoved = false;
            await _repository.PruneAsync(growth: 0, cancellationToken);
            return await TryFetchAsync(remoteRef, name, cancellationToken);
        }
        catch (CorruptMirrorException e)
        {
            return (null, new(e.Kind, e.Message));
        }
        catch (IOException e)
        {
            return (null, new(SyncErrorKind.Local, e.Message));
        }
    }

    /// <summary>Removes a pull request's ref, so that its objects can be pruned.</summary>
    public async Task RemoveProposalAsync(string name, CancellationToken cancellationToken)
    {
        using var held = await _repository.LockAsync(cancellationToken);
        _repository.Read(repository =>
        {
            if (repository.Refs[ProposalsRef + name] is { } reference)
            {
                _mayHoldRemoved = true;
                repository.Refs.Remove(reference);
            }

            return 0;
        });
    }

    /// <summary>Merges two commits from the mirror in memory, as a Git provider would.</summary>
    /// <exception cref="IOException">A commit is missing, or the mirror is corrupt.</exception>
    public MergeOutcome Merge(string into, string proposed) =>
        _repository.Read<MergeOutcome>(repository =>
        {
            var ours = Find(repository, into);
            var theirs = Find(repository, proposed);
            if (repository.ObjectDatabase.FindMergeBase(ours, theirs) is not { } parent)
            {
                return new MergeOutcome.Unrelated();
            }

            if (parent.Id == theirs.Id)
            {
                return new MergeOutcome.Merged(ours.Tree.Sha);
            }

            if (parent.Id == ours.Id)
            {
                return new MergeOutcome.Merged(theirs.Tree.Sha);
            }

            if (new MergeCost(repository, Options.Limits).Excess(parent.Tree, theirs.Tree) is { } excess)
            {
                return new MergeOutcome.TooLarge($"Cannot compute the merge result, because the pull request {excess}.");
            }

            var result = repository.ObjectDatabase.MergeCommits(ours, theirs, new MergeTreeOptions());
            return result.Status == MergeTreeStatus.Succeeded
                ? new MergeOutcome.Merged(result.Tree.Sha)
                : new MergeOutcome.Conflict([
                    .. result
                        .Conflicts.Select(conflict => (conflict.Ours ?? conflict.Theirs ?? conflict.Ancestor).Path)
                        .Distinct(StringComparer.Ordinal)
                        .Order(StringComparer.Ordinal)
                        .Select(Redaction.Printable),
                ]);
        });

    /// <summary>
    /// Returns a commit's first parent. For a merge commit, the first parent is the previous tip of the target branch. Returns null if the
    /// commit has no parent or is not in the mirror.
    /// </summary>
    public string? ParentOf(string commit) =>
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
            repository.Lookup<Commit>(commit) is { } earlier
            && repository.ObjectDatabase.FindMergeBase(Find(repository, revision), earlier)?.Id == earlier.Id
        );

    private async Task<(string? Commit, SyncError? Error)> TryFetchAsync(string remoteRef, string name, CancellationToken cancellationToken)
    {
        using var held = await _repository.LockAsync(cancellationToken);
        return await _repository.RunAsync(() => FetchLockedAsync(remoteRef, name, cancellationToken), cancellationToken);
    }

    private async Task<(string? Commit, SyncError? Error)> FetchLockedAsync(
        string remoteRef,
        string name,
        CancellationToken cancellationToken
    )
    {
        var room = Options.Limits.MaxMirrorBytes - _repository.Size;
        var reply = await _repository.CallAsync(
            new()
            {
                Operation = GitNetworkOperation.Fetch,
                RemoteRefs = RefSelector.Candidates(remoteRef),
                LocalRef = ProposalsRef + name,
                MaxBytes = Math.Min(Options.Limits.MaxFetchBytes, Math.Max(room, 0)),
                IsProposal = true,
            },
            cancellationToken
        );
        if (reply.HasPassedMaxBytes && room < Options.Limits.MaxFetchBytes)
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
            return (null, SyncErrors.Reading(kind, reply.Message, Options with { Ref = remoteRef }));
        }

        return _repository.Read(repository =>
            Peel(repository, reply.RemoteId) is Commit commit
                ? (commit.Sha, (SyncError?)null)
                : (null, SyncErrors.Reading(SyncErrorKind.RefMissing, "", Options with { Ref = remoteRef }))
        );
    }
}
