using GitOpsOperator.Sync.Git.Network;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>
/// Manages a local bare mirror of a remote repository and has exclusive use of its folder. Each call opens its own libgit2 handle, so
/// handles are never shared between threads. Callers must call <see cref="LockAsync"/> before they update refs or contact the remote. If
/// the mirror is corrupt, <see cref="RunAsync"/> fetches a replacement into a separate folder. Intact objects remain readable until the
/// replacement is ready.
/// </summary>
internal sealed partial class BareRepository : IDisposable
{
    private readonly string _directory;
    private readonly RepositoryOptions _options;
    private readonly GitNetwork _network;
    private readonly string _purpose;
    private readonly GitNetworkRequest _followed;
    private readonly RebuildBackoff _pause;
    private readonly SemaphoreSlim _lock = new(1, 1);
    private readonly Lock _opening = new();

    /// <summary>Blocks reads while the mirror's files are being replaced.</summary>
    private readonly ReaderWriterLockSlim _files = new();

    private BareFolder? _folder;
    private bool _prepared;
    private volatile CorruptMirrorException? _damage;

    private BareRepository(string directory, RepositoryOptions options, GitNetwork network, string purpose, GitNetworkRequest followed)
    {
        _directory = directory;
        _options = options;
        _network = network;
        _purpose = purpose;
        _followed = followed;
        _pause = new(network.Time);
    }

    public RepositoryOptions Options => _options;

    public TimeProvider Time => _network.Time;

    /// <summary>True if the backoff after the last rebuild has expired, so a corrupt mirror may be rebuilt again.</summary>
    public bool MayRebuild => _pause.IsOver;

    /// <summary>
    /// True if the mirror was just rebuilt for the current operation. If a rebuilt mirror is still corrupt, the remote repository must be
    /// corrupt.
    /// </summary>
    public bool IsFresh { get; private set; }

    /// <summary>
    /// Creates a <c>BareRepository</c> without accessing its folder. If the folder is unusable, the first operation reports the error.
    /// </summary>
    /// <param name="purpose">
    /// A value that identifies the refs to fetch. If this value differs from the value stored in the mirror, all refs are removed.
    /// </param>
    /// <param name="followed">The fetch request that populates the mirror.</param>
    /// <exception cref="ArgumentException">The options are invalid.</exception>
    public static BareRepository Open(
        string directory,
        RepositoryOptions options,
        GitNetwork network,
        string purpose,
        GitNetworkRequest followed
    )
    {
        if (options.Validate() is { Count: > 0 } errors)
        {
            throw new ArgumentException($"Invalid repository configuration: {string.Join("; ", errors)}.", nameof(options));
        }

        LibGit2.Isolate();
        return new(directory, options, network, purpose, followed);
    }

    /// <summary>
    /// Opens a new repository handle and passes the handle to a function. Git objects are immutable, so a read does not wait for a fetch.
    /// </summary>
    /// <exception cref="IOException">The mirror is corrupt, or the disk is full or not writable.</exception>
    public T Read<T>(Func<Repository, T> read)
    {
        _files.EnterReadLock();
        try
        {
            Prepare();
            using var repository = new Repository(_directory);
            return read(repository);
        }
        catch (LibGit2SharpException e)
        {
            throw Noted(CorruptMirrorException.FromError(_directory, e));
        }
        catch (CorruptMirrorException e)
        {
            throw Noted(e);
        }
        finally
        {
            _files.ExitReadLock();
        }
    }

    public async Task<Held> LockAsync(CancellationToken cancellationToken)
    {
        await _lock.WaitAsync(cancellationToken);
        return new(_lock);
    }

    /// <summary>
    /// Runs an operation on the mirror. The caller must hold the lock from <c>LockAsync</c>. If corruption is detected before or during the
    /// operation, this method rebuilds the mirror and runs the operation on the new mirror.
    /// </summary>
    /// <exception cref="IOException">The mirror is unusable and could not be rebuilt.</exception>
    public async Task<T> RunAsync<T>(Func<Task<T>> work, CancellationToken cancellationToken)
    {
        var damage = _damage;
        if (damage is null || !_pause.IsOver)
        {
            try
            {
                return await work();
            }
            catch (CorruptMirrorException e) when (_pause.IsOver)
            {
                damage = e;
            }
        }

        IsFresh = await RebuildAsync(damage, cancellationToken);
        try
        {
            return await work();
        }
        finally
        {
            IsFresh = false;
        }
    }

    /// <summary>Runs one fetch or push. The caller must hold the lock from <c>LockAsync</c>.</summary>
    /// <exception cref="IOException">The mirror is unusable.</exception>
    public async Task<GitNetworkReply> CallAsync(GitNetworkRequest request, CancellationToken cancellationToken)
    {
        var isEmpty = Read(repository =>
            BareFolder.IsPrepared(repository)
                ? !repository.Refs.Any()
                : throw new CorruptMirrorException($"The local Git mirror in {_directory} is corrupt: the source URL is missing.")
        );
        var ended = false;
        try
        {
            var reply = await CallWithinBudgetAsync(request with { Directory = _directory }, cancellationToken);
            ended = reply.Error is null;
            return reply is { Error: not null, MayBeDamage: true } && !isEmpty && _pause.IsOver
                ? throw new CorruptMirrorException(reply.Message)
                : reply;
        }
        finally
        {
            if (!ended)
            {
                BareFolder.RemoveLeftovers(_directory);
            }
        }
    }

    /// <summary>Fetches the ref that this mirror tracks.</summary>
    public async Task<GitNetworkReply> FollowAsync(CancellationToken cancellationToken)
    {
        var reply = await CallAsync(_followed, cancellationToken);
        if (reply.Error != SyncErrorKind.Full || !IsWorthEmptying)
        {
            return reply;
        }

        Clear();
        return await CallAsync(_followed, cancellationToken);
    }

    public void Dispose()
    {
        _stored?.Dispose();
        _folder?.Dispose();
        _lock.Dispose();
        _files.Dispose();
    }

    private void Prepare()
    {
        lock (_opening)
        {
            _folder ??= BareFolder.Occupy(_directory);
            if (!_prepared)
            {
                BareFolder.Prepare(_directory, _options.Url, _purpose);
                _prepared = true;
            }
        }
    }

    /// <summary>Remembers a corruption error, so that <c>RunAsync</c> rebuilds the mirror.</summary>
    private IOException Noted(IOException error)
    {
        _damage = error as CorruptMirrorException ?? _damage;
        return error;
    }

    /// <param name="damage">
    /// The corruption error. An error from a local read proves that the mirror is corrupt. An error from a fetch or push may instead be
    /// caused by the remote repository.
    /// </param>
    /// <returns>True if the mirror was replaced.</returns>
    private async Task<bool> RebuildAsync(CorruptMirrorException damage, CancellationToken cancellationToken)
    {
        var isCertain = _damage is not null;
        var fresh = _directory + ".new";
        var reply = await CopyAsync(fresh, cancellationToken);

        // A missing ref is acceptable for the status branch, which may not exist yet.
        if (reply.Error is { } kind && !(kind == SyncErrorKind.RefMissing && _followed.MayBeMissing))
        {
            if (!isCertain)
            {
                // Fetching into a new mirror also failed, so the problem is in the remote repository. The caller retries the operation, and
                // that retry reports the error.
                _pause.Begin();
                return false;
            }

            if (kind is SyncErrorKind.Local or SyncErrorKind.Full)
            {
                // Remove the corrupt mirror, because it may be the reason that the disk is full.
                Exchange(null);
            }

            throw new CorruptMirrorException(
                $"{damage.Message.TrimEnd('.')}. The last rebuild failed: {SyncErrors.Reading(kind, reply.Message, _options).Message}",
                damage,
                kind
            );
        }

        Exchange(fresh);
        _pause.Begin();
        SyncMetrics.Rebuilt();
        return true;
    }

    private async Task<GitNetworkReply> CopyAsync(string directory, CancellationToken cancellationToken)
    {
        var copied = false;
        try
        {
            BareFolder.Delete(directory);
            BareFolder.Prepare(directory, _options.Url, _purpose);
            var reply = await CallWithinBudgetAsync(_followed with { Directory = directory }, cancellationToken);
            copied = reply.Error is null or SyncErrorKind.RefMissing;
            return reply;
        }
        catch (Exception e) when (e is LibGit2SharpException or IOException or UnauthorizedAccessException)
        {
            return new() { Error = SyncErrorKind.Local, Message = Redaction.Printable(e.Message) };
        }
        finally
        {
            if (!copied)
            {
                BareFolder.Delete(directory);
            }
        }
    }

    /// <param name="fresh">The folder of the replacement mirror, or null to leave the mirror empty.</param>
    private void Exchange(string? fresh)
    {
        _files.EnterWriteLock();
        try
        {
            _folder ??= BareFolder.Occupy(_directory);
            if (fresh is null)
            {
                _folder.Clear();
            }
            else
            {
                _folder.ReplaceBy(fresh);
            }

            _prepared = fresh is not null;
            _damage = null;
            _proposalBytes = 0;
            _inheritedBytes = 0;
        }
        finally
        {
            _files.ExitWriteLock();
        }

        Count();
    }

    internal readonly struct Held(SemaphoreSlim semaphore) : IDisposable
    {
        public void Dispose() => semaphore.Release();
    }
}
