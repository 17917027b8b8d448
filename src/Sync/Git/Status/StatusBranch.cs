using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Git.Network;
using GitOpsOperator.Sync.Git.Signatures;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Status;

/// <summary>
/// The orphan branch <c>gitops-status/ID</c> on which one operator reports what it sees and does. Of a
/// cluster that is there nothing is decided from it. In a folder of its own, so that a push that hangs never holds up a poll.
/// </summary>
public sealed partial class StatusBranch : IDisposable
{
    public const string Prefix = "gitops-status/";

    private const string FetchedRef = "refs/gitops/fetched";
    private const int MaxTries = 5;

    /// <summary>For how long the branch is taken to be as we left it, without asking.</summary>
    private static readonly TimeSpan CacheTtl = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(100);

    private readonly BareRepository _repository;
    private readonly TimeProvider _time;
    private readonly Random _random;
    private long? _lastSeen;

    /// <summary>A commit of the remote that no copy could be used of.</summary>
    private string? _unusableTip;

    /// <summary>A tip, and a status that it is known to have: of the next one, only what differs is written.</summary>
    private (string Tip, StatusCommit Status)? _written;

    private StatusBranch(BareRepository repository, string name, TimeProvider time, Random random)
    {
        _repository = repository;
        Name = name;
        _time = time;
        _random = random;
    }

    /// <summary>Without <c>refs/heads/</c>.</summary>
    public string Name { get; }

    /// <summary>That the branch has the status of another Kubernetes cluster; null where it has not, or was not asked yet.</summary>
    public SyncError? Conflict { get; private set; }

    private string RemoteRef => $"refs/heads/{Name}";

    private StatusAuthor Author => _repository.Options.StatusAuthor;

    private bool IsCached => _lastSeen is { } seen && _time.GetElapsedTime(seen) < CacheTtl;

    /// <param name="directory">Made if missing; used by this branch alone, not by the mirror.</param>
    /// <param name="options">Where to push; may hold other credentials than the mirror's.</param>
    /// <param name="id">What its name ends with, after <c>gitops-status/</c>.</param>
    /// <param name="random">Spreads the tries of writers that collide.</param>
    /// <exception cref="ArgumentException">The options or the id are not usable.</exception>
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
        if (id.Contains('/') || !RefSelector.IsUsable(name))
        {
            throw new ArgumentException(
                $"The id '{Redaction.Printable(id)}' cannot be part of a branch's name; use letters, digits and dashes.",
                nameof(id)
            );
        }

        if (RefSelector.Candidates(options.Ref).Contains($"refs/heads/{name}"))
        {
            throw new ArgumentException(
                $"The watched branch {options.Ref} is the one that the status is written to; watch another.",
                nameof(options)
            );
        }

        var tip = new GitNetworkRequest
        {
            Operation = GitNetworkOperation.Fetch,
            RemoteRefs = [$"refs/heads/{name}"],
            LocalRef = FetchedRef,
            MaxBytes = options.Limits.MaxFetchBytes,
            MayBeMissing = true,

            // Only the tip is read and built on; what came before it grows for ever.
            IsShallow = true,
        };
        return new(BareRepository.Open(directory, options, network, name, tip), name, time ?? TimeProvider.System, random ?? Random.Shared);
    }

    /// <summary>Whatever is wrong is a result: a status that cannot be written keeps nothing else from being done.</summary>
    /// <exception cref="ArgumentException">What is to be written has no form that the branch may have.</exception>
    public async Task<StatusWriteResult> WriteAsync(StatusCommit status, CancellationToken cancellationToken)
    {
        status.ThrowIfUnusable();
        using var held = await _repository.LockAsync(cancellationToken);
        try
        {
            return await _repository.RunAsync(() => WriteLockedAsync(status, cancellationToken), cancellationToken);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return new StatusWriteResult.Failed(
                new(
                    (e as DamagedCopyException)?.Kind ?? SyncErrorKind.Local,
                    $"The status could not be written to branch {Name} of {_repository.Options.Url}: {e.Message}"
                )
            );
        }
    }

    private async Task<StatusWriteResult> WriteLockedAsync(StatusCommit status, CancellationToken cancellationToken)
    {
        for (var tries = 1; ; tries++)
        {
            if (!IsCached && await FetchAsync(cancellationToken) is { } unread)
            {
                return new StatusWriteResult.Failed(unread);
            }

            var (parent, commit, unreadable, other) = _repository.Read(repository => Build(repository, status));
            Conflict = other is null
                ? null
                : SyncErrors.Writing(SyncErrorKind.OtherCluster, $"its id is {other}", _repository.Options, Name);
            if (Conflict is not null)
            {
                // The way out is to delete the branch: it has to be seen.
                _lastSeen = null;
                return new StatusWriteResult.Failed(Conflict);
            }

            if (commit is null)
            {
                _written = (parent!, status);
                return new StatusWriteResult.Unchanged();
            }

            commit = await SignAsync(commit, cancellationToken);

            // Whatever comes of it, the branch is known again only once the answer is: a push that timed out may have arrived.
            _lastSeen = null;
            var reply = await PushAsync(commit, force: unreadable is not null, cancellationToken);
            if (reply.Error is { } error)
            {
                return Failed(error, reply.Message);
            }

            if (!reply.Rejected)
            {
                SetFetched(commit);
                _lastSeen = _time.GetTimestamp();
                _written = (commit, status);
                return new StatusWriteResult.Written(commit, tries) { Replaced = unreadable };
            }

            if (await FetchAsync(cancellationToken) is { } gone)
            {
                return new StatusWriteResult.Failed(gone);
            }

            if (Fetched() == parent)
            {
                // Nobody else wrote: it is not a race, the server does not want the commit.
                return Failed(SyncErrorKind.Refused, reply.Message);
            }

            if (tries == MaxTries)
            {
                return Failed(SyncErrorKind.Contended, $"{MaxTries} tries; {reply.Message}");
            }

            await Task.Delay(FirstPause * (_random.NextDouble() * (1 << (tries - 1))), _time, cancellationToken);
        }
    }

    /// <summary>Each status that is written is some small files here; where they are many, they are fetched anew as one.</summary>
    /// <returns>Bytes before and after; null where it was not worth the work.</returns>
    public async Task<(long Before, long After)?> PruneAsync(CancellationToken cancellationToken)
    {
        using var held = await _repository.LockAsync(cancellationToken);
        if (_repository.ClearIfScattered() is not { } before)
        {
            return null;
        }

        _lastSeen = null;
        return (before, 0);
    }

    public void Dispose() => _repository.Dispose();

    private StatusWriteResult.Failed Failed(SyncErrorKind kind, string reason) =>
        new(SyncErrors.Writing(kind, reason, _repository.Options, Name));

    /// <summary>Brings the tip here, or learns that there is none. Returns the error or null.</summary>
    private async Task<SyncError?> FetchAsync(CancellationToken cancellationToken)
    {
        var reply = await _repository.FollowAsync(cancellationToken);
        switch (reply.Error)
        {
            case null:
                break;
            case SyncErrorKind.RefMissing when Fetched() is not null:
                // Somebody has deleted the branch. Nothing can be built on its last commit alone, without those before it.
                _repository.Clear();
                break;
            case SyncErrorKind.RefMissing:
                break;
            case { } error:
                return SyncErrors.Writing(error, reply.Message, _repository.Options, Name);
        }

        _lastSeen = _time.GetTimestamp();
        return null;
    }

    private Task<GitNetworkReply> PushAsync(string commit, bool force, CancellationToken cancellationToken) =>
        _repository.CallAsync(
            new()
            {
                Operation = GitNetworkOperation.Push,
                RemoteRefs = [RemoteRef],
                Commit = commit,
                Force = force,
            },
            cancellationToken
        );

    /// <summary>Returns the commit with a signature; the commit itself where no key is configured.</summary>
    private async Task<string> SignAsync(string commit, CancellationToken cancellationToken)
    {
        if (Author.SigningKeyFile.Length == 0)
        {
            return commit;
        }

        var text = _repository.Read(repository => StatusCommitBuilder.Text(repository.Lookup<Commit>(commit)));
        var signature = await SigningKey.SignAsync(Author.SigningKeyFile, text, cancellationToken);
        return _repository.Read(repository => repository.ObjectDatabase.CreateCommitWithSignature(text, signature).Sha);
    }

    private Draft Build(Repository repository, StatusCommit status)
    {
        try
        {
            return BuildOnTip(repository, status);
        }
        catch (LibGit2SharpException e) when (IsOfRemote(e, repository))
        {
            var why = $"{_unusableTip}: {Redaction.Printable(e.Message)}";
            var anew = status with { Body = $"Begun anew, since the branch's tip could not be used ({why}).\n{status.Body}" };
            return new(_unusableTip, StatusCommitBuilder.Build(repository, null, anew, Author)!.Sha, Unreadable: why);
        }
    }

    private Draft BuildOnTip(Repository repository, StatusCommit status)
    {
        var tip = Tip(repository);
        var ofTip = _written is var (known, written) && known == tip?.Sha ? written : null;
        if (ofTip is not null && status.HasFilesOf(ofTip))
        {
            return new(tip!.Sha);
        }

        return StatusCommitBuilder.OtherCluster(repository, tip, status) is { } other
            ? new(tip?.Sha, OtherCluster: other)
            : new(tip?.Sha, StatusCommitBuilder.Build(repository, tip, status, Author, ofTip)?.Sha);
    }

    private string? Fetched() => _repository.Read(repository => repository.Refs[FetchedRef]?.TargetIdentifier);

    private void SetFetched(string commit) =>
        _repository.Read(repository => repository.Refs.Add(FetchedRef, new ObjectId(commit), allowOverwrite: true).CanonicalName);

    /// <param name="Commit">What to push; null where there is nothing.</param>
    /// <param name="Unreadable">Why the commit does not follow the tip; null where it does.</param>
    /// <param name="OtherCluster">The Kubernetes cluster whose status the branch has, where that is another one.</param>
    private sealed record Draft(string? Tip, string? Commit = null, string? Unreadable = null, string? OtherCluster = null);
}
