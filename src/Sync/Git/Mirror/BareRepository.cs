using GitOpsOperator.Sync.Git.Network;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>
/// Manages a local bare mirror of a remote repository and has exclusive use of its folder. Each call opens its own libgit2 handle, so
/// handles are never shared between threads. Callers must call <see cref="LockAsync"/> before they update refs or contact the remote. If
/// the mirror is corrupt, <see cref="RunWithRebuildOnCorruptionAsync"/> fetches a replacement into a separate folder. Intact objects remain
/// readable until the replacement is ready.
/// </summary>
internal sealed partial class BareRepository : IDisposable
{
    private readonly string _directory;
    private readonly RepositoryOptions _options;
    private readonly GitNetwork _network;
    private readonly string _refsKey;
    private readonly GitNetworkRequest _trackedFetch;
    private readonly RebuildBackoff _rebuildBackoff;
    private readonly SemaphoreSlim _lock = new(1, 1);
    private readonly Lock _openLock = new();

    /// <summary>Blocks reads while the mirror's files are being replaced.</summary>
    private readonly ReaderWriterLockSlim _filesLock = new();

    private BareFolder? _folder;
    private bool _isInitialized;
    private volatile CorruptMirrorException? _corruption;

    private BareRepository(string directory, RepositoryOptions options, GitNetwork network, string refsKey, GitNetworkRequest trackedFetch)
    {
        _directory = directory;
        _options = options;
        _network = network;
        _refsKey = refsKey;
        _trackedFetch = trackedFetch;
        _rebuildBackoff = new(network.Time);
    }

    public RepositoryOptions Options => _options;

    public TimeProvider Time => _network.Time;

    public bool MayRebuild => _rebuildBackoff.IsOver;

    /// <summary>
    /// True if the mirror was just rebuilt for the current operation. If a rebuilt mirror is still corrupt, the remote repository must be
    /// corrupt.
    /// </summary>
    public bool WasJustRebuilt { get; private set; }

    /// <summary>Does not access the folder. If the folder is unusable, the first operation reports the error.</summary>
    /// <param name="refsKey">
    /// A value that identifies the refs to fetch. If this value differs from the value stored in the mirror, all refs are removed.
    /// </param>
    /// <exception cref="ArgumentException">The options are invalid.</exception>
    public static BareRepository Open(
        string directory,
        RepositoryOptions options,
        GitNetwork network,
        string refsKey,
        GitNetworkRequest trackedFetch
    )
    {
        if (options.Validate() is { Count: > 0 } errors)
        {
            throw new ArgumentException($"Invalid repository configuration: {string.Join("; ", errors)}.", nameof(options));
        }

        LibGit2.IgnoreHostConfiguration();
        return new(directory, options, network, refsKey, trackedFetch);
    }

    /// <summary>Git objects are immutable, so a read does not wait for a fetch.</summary>
    /// <exception cref="IOException">The mirror is corrupt, or the disk is full or not writable.</exception>
    public T Read<T>(Func<Repository, T> read)
    {
        _filesLock.EnterReadLock();
        try
        {
            EnsureInitialized();
            using var repository = new Repository(_directory);
            return read(repository);
        }
        catch (LibGit2SharpException exception)
        {
            throw RecordIfCorruption(CorruptMirrorException.FromError(_directory, exception));
        }
        catch (CorruptMirrorException exception)
        {
            throw RecordIfCorruption(exception);
        }
        finally
        {
            _filesLock.ExitReadLock();
        }
    }

    public async Task<LockScope> LockAsync(CancellationToken cancellationToken)
    {
        await _lock.WaitAsync(cancellationToken);
        return new(_lock);
    }

    /// <summary>
    /// Runs an operation on the mirror. The caller must hold the lock from <c>LockAsync</c>. If corruption is detected before or during the
    /// operation, this method rebuilds the mirror and runs the operation on the new mirror.
    /// </summary>
    /// <exception cref="IOException">The mirror is unusable and could not be rebuilt.</exception>
    public async Task<T> RunWithRebuildOnCorruptionAsync<T>(Func<Task<T>> work, CancellationToken cancellationToken)
    {
        if (_corruption is { } knownCorruption && MayRebuild)
        {
            return await RebuildAndRunAsync(knownCorruption, work, cancellationToken);
        }

        try
        {
            return await work();
        }
        catch (CorruptMirrorException exception) when (MayRebuild)
        {
            return await RebuildAndRunAsync(exception, work, cancellationToken);
        }
    }

    private async Task<T> RebuildAndRunAsync<T>(CorruptMirrorException corruption, Func<Task<T>> work, CancellationToken cancellationToken)
    {
        WasJustRebuilt = await TryRebuildAsync(corruption, cancellationToken);
        try
        {
            return await work();
        }
        finally
        {
            WasJustRebuilt = false;
        }
    }

    /// <summary>Runs one fetch or push. The caller must hold the lock from <c>LockAsync</c>.</summary>
    /// <exception cref="IOException">The mirror is unusable.</exception>
    public async Task<GitNetworkReply> CallRemoteAsync(GitNetworkRequest request, CancellationToken cancellationToken)
    {
        var isMirrorEmpty = Read(repository =>
        {
            ThrowIfSourceIsMissing(repository);
            return !repository.Refs.Any();
        });
        var hasSucceeded = false;
        try
        {
            var reply = await CallWithinBudgetAsync(request with { Directory = _directory }, cancellationToken);
            hasSucceeded = reply.Error is null;
            var isCorruptionSuspected = reply is { Error: not null, MayBeCorruption: true } && !isMirrorEmpty;
            if (isCorruptionSuspected && _rebuildBackoff.IsOver)
            {
                throw new CorruptMirrorException(reply.Message);
            }

            return reply;
        }
        finally
        {
            if (!hasSucceeded)
            {
                BareFolder.RemoveStaleLocksAndPartialPacks(_directory);
            }
        }
    }

    public async Task<GitNetworkReply> FetchTrackedRefAsync(CancellationToken cancellationToken)
    {
        var reply = await CallRemoteAsync(_trackedFetch, cancellationToken);
        var shouldClearAndRetry = reply.Error == SyncErrorKind.Full && CanClearingFreeEnoughSpace;
        if (!shouldClearAndRetry)
        {
            return reply;
        }

        Clear();
        return await CallRemoteAsync(_trackedFetch, cancellationToken);
    }

    public void Dispose()
    {
        _diskClaim?.Dispose();
        _folder?.Dispose();
        _lock.Dispose();
        _filesLock.Dispose();
    }

    private void EnsureInitialized()
    {
        lock (_openLock)
        {
            _folder ??= BareFolder.Acquire(_directory);
            if (!_isInitialized)
            {
                BareFolder.InitializeAndRemoveStaleRefs(_directory, _options.Url, _refsKey);
                _isInitialized = true;
            }
        }
    }

    /// <summary>Remembers a corruption error, so that the next operation rebuilds the mirror.</summary>
    private IOException RecordIfCorruption(IOException error)
    {
        if (error is CorruptMirrorException corruption)
        {
            _corruption = corruption;
        }

        return error;
    }

    private void ThrowIfSourceIsMissing(Repository repository)
    {
        if (!BareFolder.HasRecordedSource(repository))
        {
            throw new CorruptMirrorException($"The local Git mirror in {_directory} is corrupt: the source URL is missing.");
        }
    }

    /// <param name="corruption">
    /// The corruption error. An error from a local read proves that the mirror is corrupt. An error from a fetch or push may instead be
    /// caused by the remote repository.
    /// </param>
    /// <returns>True if the mirror was replaced.</returns>
    private async Task<bool> TryRebuildAsync(CorruptMirrorException corruption, CancellationToken cancellationToken)
    {
        var wasDetectedByLocalRead = _corruption is not null;
        var newFolder = _directory + ".new";
        var reply = await CloneAsync(newFolder, cancellationToken);

        // A missing ref is acceptable for the status branch, which may not exist yet.
        var isOptionalRefMissing = reply.Error == SyncErrorKind.RefMissing && _trackedFetch.MayBeMissing;
        if (reply.Error is null || isOptionalRefMissing)
        {
            ReplaceOrClearMirror(newFolder);
            _rebuildBackoff.RecordRebuildAttempt();
            SyncMetrics.RecordRebuild();
            return true;
        }

        if (!wasDetectedByLocalRead)
        {
            // Fetching into a new mirror also failed, so the problem is in the remote repository. The caller retries the operation, and
            // that retry reports the error.
            _rebuildBackoff.RecordRebuildAttempt();
            return false;
        }

        var errorKind = reply.Error.Value;
        if (errorKind is SyncErrorKind.Local or SyncErrorKind.Full)
        {
            // Remove the corrupt mirror, because it may be the reason that the disk is full.
            Clear();
        }

        var cloneError = SyncErrors.CreateReadError(errorKind, reply.Message, _options);
        var message = $"{corruption.Message.TrimEnd('.')}. The last rebuild failed: {cloneError.Message}";
        throw new CorruptMirrorException(message, corruption, errorKind);
    }

    private async Task<GitNetworkReply> CloneAsync(string directory, CancellationToken cancellationToken)
    {
        var isCloned = false;
        try
        {
            BareFolder.Delete(directory);
            BareFolder.InitializeAndRemoveStaleRefs(directory, _options.Url, _refsKey);
            var reply = await CallWithinBudgetAsync(_trackedFetch with { Directory = directory }, cancellationToken);
            isCloned = reply.Error is null or SyncErrorKind.RefMissing;
            return reply;
        }
        catch (Exception exception) when (exception is LibGit2SharpException or IOException or UnauthorizedAccessException)
        {
            return new() { Error = SyncErrorKind.Local, Message = Redaction.Sanitize(exception.Message) };
        }
        finally
        {
            if (!isCloned)
            {
                BareFolder.Delete(directory);
            }
        }
    }

    /// <param name="newFolder">The folder of the replacement mirror, or null to leave the mirror empty.</param>
    private void ReplaceOrClearMirror(string? newFolder)
    {
        _filesLock.EnterWriteLock();
        try
        {
            _folder ??= BareFolder.Acquire(_directory);
            if (newFolder is null)
            {
                _folder.DeleteRepositoryFiles();
            }
            else
            {
                _folder.ReplaceWith(newFolder);
            }

            _isInitialized = newFolder is not null;
            _corruption = null;
            _proposalBytes = 0;
            _bytesAtStartup = 0;
        }
        finally
        {
            _filesLock.ExitWriteLock();
        }

        RecordDiskUsage();
    }

    internal readonly struct LockScope(SemaphoreSlim semaphore) : IDisposable
    {
        public void Dispose() => semaphore.Release();
    }
}
