using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Git.Network;
using GitOpsOperator.Sync.Git.Signatures;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Status;

/// <summary>
/// Manages the orphan branch <c>gitops-status/ID</c>, on which one operator reports its observations and actions. The operator never uses
/// the content of this branch to make decisions about an existing cluster. The branch has its own local repository, so a stalled status
/// push cannot block polling for new manifests.
/// </summary>
public sealed partial class StatusBranch : IDisposable
{
    public const string Prefix = "gitops-status/";

    private const string FetchedRef = "refs/gitops/fetched";
    private const int MaxTries = 5;

    /// <summary>How long the operator assumes that the remote branch is unchanged before it fetches the branch again.</summary>
    private static readonly TimeSpan CacheTtl = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);

    private readonly BareRepository _repository;
    private readonly TimeProvider _time;
    private readonly Random _random;
    private long? _tipConfirmedAt;

    /// <summary>The ID of a tip commit of the remote status branch that was unreadable even after the local copy was rebuilt.</summary>
    private string? _unusableTip;

    /// <summary>
    /// The last known tip commit of the status branch, and the status that the commit contains. This lets the next commit write only the
    /// files that changed.
    /// </summary>
    private WrittenStatus? _lastWrittenStatus;

    private StatusBranch(BareRepository repository, string name, TimeProvider time, Random random)
    {
        _repository = repository;
        Name = name;
        _time = time;
        _random = random;
    }

    /// <summary>The branch name without the <c>refs/heads/</c> prefix.</summary>
    public string Name { get; }

    /// <summary>
    /// The error to report if the branch contains the status of another Kubernetes cluster. Null if no conflict has been detected.
    /// </summary>
    public SyncError? Conflict { get; private set; }

    private string RemoteRef => $"refs/heads/{Name}";

    private StatusAuthor Author => _repository.Options.StatusAuthor;

    private bool IsTipCached => _tipConfirmedAt is { } lastSeen && _time.GetElapsedTime(lastSeen) < CacheTtl;

    /// <param name="directory">
    /// The folder for this branch's exclusive use, separate from the mirror. It is created if it does not exist.
    /// </param>
    /// <param name="options">The repository to push to. The credentials can differ from the mirror's credentials.</param>
    /// <param name="id">The part of the branch name that follows <c>gitops-status/</c>.</param>
    /// <param name="random">The source of jitter for retries after concurrent pushes.</param>
    /// <exception cref="ArgumentException">The options or the ID are invalid.</exception>
    public static StatusBranch Open(
        string directory,
        RepositoryOptions options,
        GitNetwork network,
        string id,
        TimeProvider? time = null,
        Random? random = null
    )
    {
        var name = $"{Prefix}{id}";
        if (id.Contains('/') || !RefSelector.IsValidRef(name))
        {
            throw new ArgumentException(
                $"The ID '{Redaction.Sanitize(id)}' is not valid in a branch name. Use only letters, digits and hyphens.",
                nameof(id)
            );
        }

        if (RefSelector.ListCandidateRefs(options.Ref).Contains($"refs/heads/{name}"))
        {
            throw new ArgumentException(
                $"Cannot read manifests from {options.Ref}, because it is the status branch. Set ref to a different branch.",
                nameof(options)
            );
        }

        var tipFetch = new GitNetworkRequest
        {
            Operation = GitNetworkOperation.Fetch,
            RemoteRefs = [$"refs/heads/{name}"],
            LocalRef = FetchedRef,
            MaxBytes = options.Limits.MaxFetchBytes,
            MayBeMissing = true,

            // Fetch only the tip. Reading and writing the status needs no history, and the history grows without limit.
            IsShallow = true,
        };
        var repository = BareRepository.Open(directory, options, network, name, tipFetch);
        return new(repository, name, time ?? TimeProvider.System, random ?? Random.Shared);
    }

    /// <summary>Failures are returned rather than thrown, so that a failed status update does not block other work.</summary>
    /// <exception cref="ArgumentException">The status has an invalid file path or source commit.</exception>
    public async Task<StatusWriteResult> WriteAsync(StatusCommit status, CancellationToken cancellationToken)
    {
        status.ThrowIfInvalid();
        using var lockScope = await _repository.LockAsync(cancellationToken);
        try
        {
            return await _repository.RunWithRebuildOnCorruptionAsync(
                () => WriteWithRetriesAsync(status, cancellationToken),
                cancellationToken
            );
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            var kind = (exception as CorruptMirrorException)?.Kind ?? SyncErrorKind.Local;
            var message = $"Cannot write the status to branch {Name} of {_repository.Options.Url}: {exception.Message}";
            return new StatusWriteResult.Failed(new(kind, message));
        }
    }

    private async Task<StatusWriteResult> WriteWithRetriesAsync(StatusCommit status, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            var finalResult = await AttemptWriteAsync(status, attempt, cancellationToken);
            if (finalResult is not null)
            {
                return finalResult;
            }

            var backoffFactor = 1 << (attempt - 1);
            var jitteredPause = FirstPause * (_random.NextDouble() * backoffFactor);
            await Task.Delay(jitteredPause, _time, cancellationToken);
        }
    }

    /// <returns>The final result, or null if the write should be retried after a concurrent push.</returns>
    private async Task<StatusWriteResult?> AttemptWriteAsync(StatusCommit status, int attempt, CancellationToken cancellationToken)
    {
        var fetchError = IsTipCached ? null : await SyncTipWithRemoteAsync(cancellationToken);
        if (fetchError is not null)
        {
            return new StatusWriteResult.Failed(fetchError);
        }

        var draft = _repository.Read(repository => BuildDraft(repository, status));
        if (draft.OtherClusterId is not null)
        {
            Conflict = SyncErrors.CreateWriteError(SyncErrorKind.OtherCluster, $"ID {draft.OtherClusterId}", _repository.Options, Name);

            // Discard the cached branch tip. Users resolve the conflict by deleting the branch, and the next status update must detect that
            // deletion.
            _tipConfirmedAt = null;
            return new StatusWriteResult.Failed(Conflict);
        }

        Conflict = null;
        if (draft.Commit is null)
        {
            _lastWrittenStatus = new(draft.Tip!, status);
            return new StatusWriteResult.Unchanged();
        }

        return await SignAndPushDraftAsync(draft, status, attempt, cancellationToken);
    }

    /// <returns>The final result, or null if the write should be retried after a concurrent push.</returns>
    private async Task<StatusWriteResult?> SignAndPushDraftAsync(
        Draft draft,
        StatusCommit status,
        int attempt,
        CancellationToken cancellationToken
    )
    {
        var commit = await SignIfConfiguredAsync(draft.Commit!, cancellationToken);

        // Invalidate the cached tip until the server responds, because a push that times out may still have succeeded.
        _tipConfirmedAt = null;
        var reply = await PushAsync(commit, force: draft.TipError is not null, cancellationToken);
        if (reply.Error is { } errorKind)
        {
            return CreateFailure(errorKind, reply.Message);
        }

        if (reply.IsPushRejected)
        {
            return await RefetchAndFindPermanentFailureAsync(reply, draft.Tip, attempt, cancellationToken);
        }

        SetFetchedRef(commit);
        _tipConfirmedAt = _time.GetTimestamp();
        _lastWrittenStatus = new(commit, status);
        return new StatusWriteResult.Written(commit, attempt) { Replaced = draft.TipError };
    }

    /// <returns>The failure, or null if the push should be retried.</returns>
    private async Task<StatusWriteResult.Failed?> RefetchAndFindPermanentFailureAsync(
        GitNetworkReply reply,
        string? previousTip,
        int attempt,
        CancellationToken cancellationToken
    )
    {
        if (await SyncTipWithRemoteAsync(cancellationToken) is { } refetchError)
        {
            return new StatusWriteResult.Failed(refetchError);
        }

        var hasTipMoved = ReadFetchedRef() != previousTip;
        if (!hasTipMoved)
        {
            // The remote tip has not moved, so a concurrent push is not the cause. The server rejected the commit itself, and a retry
            // would not help.
            return CreateFailure(SyncErrorKind.Refused, reply.Message);
        }

        return attempt == MaxTries ? CreateFailure(SyncErrorKind.Contended, $"{MaxTries} attempts failed: {reply.Message}") : null;
    }

    /// <summary>
    /// Clears the local copy if status commits have created too many small files. The next fetch stores the tip as a single pack.
    /// </summary>
    /// <returns>The size in bytes before and after pruning, or null if pruning was not needed.</returns>
    public async Task<(long Before, long After)?> PruneAsync(CancellationToken cancellationToken)
    {
        using var lockScope = await _repository.LockAsync(cancellationToken);
        if (_repository.ClearIfFragmented() is not { } bytesBefore)
        {
            return null;
        }

        _tipConfirmedAt = null;
        return (Before: bytesBefore, After: 0);
    }

    public void Dispose() => _repository.Dispose();

    private StatusWriteResult.Failed CreateFailure(SyncErrorKind kind, string reason) =>
        new(SyncErrors.CreateWriteError(kind, reason, _repository.Options, Name));

    /// <summary>Fetches the tip of the branch. Returns the error, or null if the fetch succeeded or the branch does not exist.</summary>
    private async Task<SyncError?> SyncTipWithRemoteAsync(CancellationToken cancellationToken)
    {
        var reply = await _repository.FetchTrackedRefAsync(cancellationToken);
        if (reply.Error is { } error && error != SyncErrorKind.RefMissing)
        {
            return SyncErrors.CreateWriteError(error, reply.Message, _repository.Options, Name);
        }

        var wasBranchDeleted = reply.Error == SyncErrorKind.RefMissing && ReadFetchedRef() is not null;
        if (wasBranchDeleted)
        {
            // The remote branch was deleted. Clear the local copy, because it is shallow and lacks the history that a push would need.
            _repository.Clear();
        }

        _tipConfirmedAt = _time.GetTimestamp();
        return null;
    }

    private Task<GitNetworkReply> PushAsync(string commit, bool force, CancellationToken cancellationToken) =>
        _repository.CallRemoteAsync(
            new()
            {
                Operation = GitNetworkOperation.Push,
                RemoteRefs = [RemoteRef],
                Commit = commit,
                Force = force,
            },
            cancellationToken
        );

    /// <summary>Returns the ID of a signed copy of the commit, or the original ID if no signing key is configured.</summary>
    private async Task<string> SignIfConfiguredAsync(string commit, CancellationToken cancellationToken)
    {
        if (Author.SigningKeyFile.Length == 0)
        {
            return commit;
        }

        var payload = _repository.Read(repository => StatusCommitBuilder.GetRawText(repository.Lookup<Commit>(commit)));
        var signature = await SigningKey.SignAsync(Author.SigningKeyFile, payload, cancellationToken);
        return _repository.Read(repository => repository.ObjectDatabase.CreateCommitWithSignature(payload, signature).Sha);
    }

    private Draft BuildDraft(Repository repository, StatusCommit status)
    {
        try
        {
            return BuildOnTip(repository, status);
        }
        catch (LibGit2SharpException exception) when (DetectAndRecordCorruptRemoteTip(exception, repository))
        {
            var reason = $"{_unusableTip}: {Redaction.Sanitize(exception.Message)}";
            var explainedStatus = status with { Body = $"Recreated the branch because its tip was unreadable ({reason}).\n{status.Body}" };
            var rootCommit = StatusCommitBuilder.Build(repository, tip: null, explainedStatus, Author)!;
            return new(_unusableTip, rootCommit.Sha, TipError: reason);
        }
    }

    private Draft BuildOnTip(Repository repository, StatusCommit status)
    {
        var tip = FindTip(repository);
        var isTipLastWrite = _lastWrittenStatus?.Tip == tip?.Sha;
        var tipStatus = isTipLastWrite ? _lastWrittenStatus?.Status : null;
        if (tipStatus is not null && status.HasSameFiles(tipStatus))
        {
            return new(tip?.Sha, Commit: null);
        }

        if (StatusCommitBuilder.FindOtherClusterId(repository, tip, status) is { } otherClusterId)
        {
            return new(tip?.Sha, OtherClusterId: otherClusterId);
        }

        var newCommit = StatusCommitBuilder.Build(repository, tip, status, Author, tipStatus);
        return new(tip?.Sha, newCommit?.Sha);
    }

    private string? ReadFetchedRef() => _repository.Read(repository => repository.Refs[FetchedRef]?.TargetIdentifier);

    private void SetFetchedRef(string commit) =>
        _repository.Read(repository => repository.Refs.Add(FetchedRef, new ObjectId(commit), allowOverwrite: true).CanonicalName);

    /// <param name="Commit">The commit to push, or null if no push is needed.</param>
    /// <param name="TipError">
    /// The reason that the branch tip is unreadable, or null if the tip is readable. If the tip is unreadable, the new commit replaces the
    /// branch's history.
    /// </param>
    /// <param name="OtherClusterId">
    /// The ID of another Kubernetes cluster whose status is on the branch, or null if there is no conflict.
    /// </param>
    private sealed record Draft(string? Tip, string? Commit = null, string? TipError = null, string? OtherClusterId = null);

    private sealed record WrittenStatus(string Tip, StatusCommit Status);
}
