using GitOpsOperator.Sync.Git.Network;
using GitOpsOperator.Sync.Rendering;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>
/// Tracks one remote ref in a local bare mirror and reads manifests directly from the object database, without a working tree. All methods
/// are thread-safe. Only one poll runs at a time. A running poll does not block read operations.
/// </summary>
public sealed partial class GitMirror : IDisposable
{
    /// <summary>The local ref that stores the result of the last fetch.</summary>
    private const string FetchedRef = "refs/gitops/fetched";

    /// <summary>
    /// The local ref that points to the last accepted commit. A commit is accepted when a poll reports it as
    /// <see cref="PollResult.Advanced"/>. This ref differs from <c>FetchedRef</c> while the operator is rejecting a force push.
    /// </summary>
    private const string AcceptedRef = "refs/gitops/accepted";

    private readonly BareRepository _repository;
    private readonly AcceptedRevision _acceptedRevisionFile;
    private readonly LastChanges _lastChanges;
    private string? _revision;

    private GitMirror(BareRepository repository, AcceptedRevision accepted)
    {
        _repository = repository;
        _acceptedRevisionFile = accepted;
        _lastChanges = new(repository.Options.Limits.MaxHistoryCommits);
    }

    public RepositoryOptions Options => _repository.Options;

    /// <summary>
    /// The last revision that the operator accepted from the remote repository. The value is preserved across restarts. It is null if no
    /// trusted revision is known or the mirror's folder is unreadable. In those cases, the next poll reports the cause.
    /// </summary>
    public string? Revision => AcceptedRevisionId is { } accepted && IsTrusted(accepted) ? accepted : null;

    /// <summary>The most recently accepted revision, even if its signature is unverified or no longer valid.</summary>
    private string? AcceptedRevisionId => _revision ??= _acceptedRevisionFile.Read() ?? ReadAcceptedRef();

    /// <summary>
    /// Sets the last accepted revision, overriding the value that is stored on disk. The stored value can be outdated, because another
    /// operator replica may have accepted a newer revision. If the remote branch does not contain the given revision, the branch is treated
    /// as force-pushed.
    /// </summary>
    public void SetAcceptedRevisionIfValid(string revision)
    {
        if (RefSelector.IsCommit(revision))
        {
            _revision = revision;
        }
    }

    /// <summary>Creates the mirror object without accessing the disk. Any folder errors are reported by a poll.</summary>
    /// <param name="directory">The folder for this mirror's exclusive use. It is created if it does not exist.</param>
    /// <param name="renderer">The manifest renderer. If null, every YAML file is read without rendering.</param>
    /// <exception cref="ArgumentException">The options are invalid.</exception>
    public static GitMirror Open(
        string directory,
        RepositoryOptions options,
        GitNetwork network,
        ManifestRenderer? renderer = null,
        RenderMode mode = RenderMode.Auto
    )
    {
        var trackedFetch = new GitNetworkRequest
        {
            Operation = GitNetworkOperation.Fetch,
            RemoteRefs = RefSelector.IsCommit(options.Ref) ? [] : RefSelector.ListCandidateRefs(options.Ref),
            LocalRef = FetchedRef,
            MaxBytes = options.Limits.MaxFetchBytes,
        };
        var repository = BareRepository.Open(directory, options, network, options.Ref, trackedFetch);
        return new(repository, new(directory, $"{options.Url} {options.Ref}")) { Renderer = renderer, Mode = mode };
    }

    public async Task<PollResult> PollAsync(CancellationToken cancellationToken)
    {
        using var lockScope = await _repository.LockAsync(cancellationToken);
        try
        {
            var result = await _repository.RunWithRebuildOnCorruptionAsync(() => FetchAndAcceptAsync(cancellationToken), cancellationToken);
            if (result is PollResult.Failed && Options.IsSigned && AcceptedRevisionId is { } acceptedRevision)
            {
                // The poll failed, but the previously accepted revision may still be valid. Verify its signature, so that the operator can
                // keep using that revision.
                await VerifyAndTrustCommitAsync(acceptedRevision, cancellationToken);
            }

            return result;
        }
        catch (CorruptMirrorException exception)
        {
            return new PollResult.Failed(new(exception.Kind, exception.Message));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return new PollResult.Failed(new(SyncErrorKind.Local, $"Cannot read {Options.Url}: {exception.Message}"));
        }
    }

    /// <summary>Returns whether a file or folder exists at a revision. The path can be outside the configured path.</summary>
    /// <exception cref="IOException">The revision is missing, or the mirror is corrupt.</exception>
    public bool HasPath(string revision, string path) => _repository.Read(repository => GetCommit(repository, revision)[path] is not null);

    /// <exception cref="IOException">The revision is missing, or the mirror is corrupt.</exception>
    public RevisionInfo ReadRevisionInfo(string revision) =>
        _repository.Read(repository =>
        {
            var commit = GetCommit(repository, revision);
            return new RevisionInfo(commit.Sha, commit.Committer.When, commit.Author.Name, commit.MessageShort);
        });

    /// <summary>Returns the newest commits in a revision's history, including the revision itself.</summary>
    /// <exception cref="IOException">The revision is missing, or the mirror is corrupt.</exception>
    public ImmutableHashSet<string> ListNewestCommits(string revision, int maxCount) =>
        _repository.Read(repository =>
        {
            var filter = new CommitFilter { IncludeReachableFrom = GetCommit(repository, revision), SortBy = CommitSortStrategies.Time };
            return repository.Commits.QueryBy(filter).Take(maxCount).Select(commit => commit.Sha).ToImmutableHashSet();
        });

    /// <summary>
    /// Returns the commit that last changed the files of each manifest. A manifest is omitted if its file does not exist, or if no change
    /// is found within <c>MaxHistoryCommits</c> commits.
    /// </summary>
    /// <exception cref="IOException">The revision is missing, or the mirror is corrupt.</exception>
    public ImmutableDictionary<ManifestFiles, string> FindLastChanges(string revision, IEnumerable<ManifestFiles> manifests) =>
        _repository.Read(repository => _lastChanges.FindForManifests(repository, GetCommit(repository, revision), manifests));

    /// <summary>The size of the mirror on disk, in bytes.</summary>
    public long Size => _repository.Size;

    /// <summary>Removes unreachable objects if the mirror has grown enough to justify a repack.</summary>
    /// <returns>The size in bytes before and after pruning, or null if pruning was not needed.</returns>
    /// <exception cref="IOException">The mirror is unusable, or the disk has no space for the new pack.</exception>
    public Task<(long Before, long After)?> PruneAsync(CancellationToken cancellationToken) =>
        _repository.PruneAsync(growthThresholdBytes: null, cancellationToken);

    /// <summary>A previously fetched commit can be lost when a corrupt mirror is rebuilt.</summary>
    public bool HasCommit(string commit) => _repository.Read(repository => repository.Lookup<Commit>(commit) is not null);

    public void Dispose() => _repository.Dispose();

    private async Task<PollResult> FetchAndAcceptAsync(CancellationToken cancellationToken)
    {
        var trackedRef = Options.Ref;
        var isPinnedCommit = RefSelector.IsCommit(trackedRef);
        if (isPinnedCommit && Revision == trackedRef && HasCommit(trackedRef))
        {
            // A pinned commit never changes, so no fetch is needed.
            return new PollResult.Unchanged(trackedRef);
        }

        var reply = await _repository.FetchTrackedRefAsync(cancellationToken);
        if (reply.Error is { } kind)
        {
            return new PollResult.Failed(SyncErrors.CreateReadError(kind, reply.Message, Options));
        }

        var fetchedId = isPinnedCommit ? trackedRef : reply.RemoteId;
        if (await VerifyAndTrustCommitAsync(fetchedId, cancellationToken) is { } signatureError)
        {
            return new PollResult.Failed(signatureError);
        }

        return AcceptAndStoreRevision(fetchedId, reply.RemoteRef);
    }

    private PollResult AcceptAndStoreRevision(string fetchedId, string remoteRef)
    {
        var previousRevision = AcceptedRevisionId;
        var pollResult = _repository.Read(repository => AcceptFetchedObject(repository, previousRevision, fetchedId, remoteRef));
        if (pollResult is PollResult.Advanced { Revision: var newRevision })
        {
            _acceptedRevisionFile.Write(newRevision);
            _revision = newRevision;
        }

        return pollResult;
    }

    private PollResult AcceptFetchedObject(Repository repository, string? previousRevision, string fetchedId, string remoteRef)
    {
        var fetchedObject = ResolveTagTarget(repository, fetchedId);
        if (fetchedObject is Commit commit)
        {
            return AdvanceToCommit(repository, previousRevision, commit, remoteRef);
        }

        if (fetchedObject is Tree or Blob)
        {
            return new PollResult.Failed(SyncErrors.CreateNoCommitError(Options));
        }

        var isFetchedRefDangling = repository.Refs[FetchedRef]?.TargetIdentifier == fetchedId;
        if (isFetchedRefDangling && _repository.MayRebuild)
        {
            throw CreateMissingRevisionError(repository, fetchedId);
        }

        return new PollResult.Failed(SyncErrors.CreateReadError(SyncErrorKind.RefMissing, reason: "", Options));
    }

    private PollResult AdvanceToCommit(Repository repository, string? previousRevision, Commit commit, string remoteRef)
    {
        if (previousRevision == commit.Sha)
        {
            UpdateAcceptedRef(repository, commit);
            return new PollResult.Unchanged(commit.Sha);
        }

        var isForcePush = false;
        if (previousRevision is not null)
        {
            var previousCommit = FindAcceptedCommitOrThrowIfCorrupt(repository, previousRevision);
            isForcePush = IsForcePush(repository, previousCommit, commit, remoteRef);
            if (isForcePush && !IsForcePushAllowed(commit, previousRevision))
            {
                return new PollResult.Failed(SyncErrors.CreateForcePushError(Options, previousRevision, commit.Sha));
            }
        }

        UpdateAcceptedRef(repository, commit);
        return new PollResult.Advanced(previousRevision, commit.Sha, isForcePush);
    }

    private static Commit? FindAcceptedCommitOrThrowIfCorrupt(Repository repository, string revision)
    {
        var commit = repository.Lookup<Commit>(revision);
        var isAcceptedRefDangling = commit is null && repository.Refs[AcceptedRef]?.TargetIdentifier == revision;
        if (isAcceptedRefDangling)
        {
            throw CreateMissingRevisionError(repository, revision);
        }

        return commit;
    }

    private static bool IsForcePush(Repository repository, Commit? previousCommit, Commit newTip, string remoteRef)
    {
        // Check only branches for force pushes, because a tag or commit ID selects one exact revision.
        var isBranch = remoteRef.StartsWith("refs/heads/", StringComparison.Ordinal);
        if (!isBranch)
        {
            return false;
        }

        // The mirror always has the branch's full history, even after a rebuild. If the last accepted commit is missing, the branch must
        // have been force-pushed.
        return previousCommit is null || repository.ObjectDatabase.FindMergeBase(previousCommit, newTip)?.Id != previousCommit.Id;
    }

    private bool IsForcePushAllowed(Commit tip, string previousRevision) =>
        Options.AllowRewrite || ConfirmsForcePush(tip, previousRevision);

    private static bool ConfirmsForcePush(Commit tip, string previousRevision)
    {
        const int MinIdLength = 12;
        var trailers = tip.Message.Split('\n').Where(line => line.StartsWith(SyncErrors.RewriteTrailer, StringComparison.Ordinal));
        var replacedIds = trailers.Select(trailer => trailer[SyncErrors.RewriteTrailer.Length..].Trim());
        return replacedIds.Any(id => id.Length >= MinIdLength && previousRevision.StartsWith(id, StringComparison.Ordinal));
    }

    /// <summary>Points a ref at the accepted commit, so that pruning keeps the commit even if the branch changes.</summary>
    private static void UpdateAcceptedRef(Repository repository, Commit acceptedCommit)
    {
        if (repository.Refs[AcceptedRef]?.TargetIdentifier != acceptedCommit.Sha)
        {
            repository.Refs.Add(AcceptedRef, acceptedCommit.Id, allowOverwrite: true);
        }
    }

    /// <summary>The fallback if the file that stores the revision is missing.</summary>
    private string? ReadAcceptedRef()
    {
        try
        {
            return _repository.Read(repository => repository.Refs[AcceptedRef]?.TargetIdentifier);
        }
        catch (IOException)
        {
            // The next poll encounters the same error and reports it.
            return null;
        }
    }

    /// <summary>Follows a chain of annotated tags to its final target. Returns null if an object is missing.</summary>
    private static GitObject? ResolveTagTarget(Repository repository, string id)
    {
        var target = repository.Lookup(id);
        while (target is TagAnnotation tag)
        {
            target = tag.Target;
        }

        return target;
    }

    private static Commit GetCommit(Repository repository, string revision) =>
        repository.Lookup<Commit>(revision) ?? throw CreateLookupError(repository, revision);

    private static IOException CreateLookupError(Repository repository, string revision) =>
        repository.Refs[AcceptedRef]?.TargetIdentifier == revision
            ? CreateMissingRevisionError(repository, revision)
            : new IOException($"Cannot find revision {revision} in the local Git mirror {repository.Info.Path}.");

    private static CorruptMirrorException CreateMissingRevisionError(Repository repository, string revision) =>
        new(
            $"The local Git mirror in {repository.Info.Path} is corrupt: revision {revision} is missing. "
                + "The operator rebuilds the mirror automatically."
        );
}
