using GitOpsOperator.Sync.Git.Network;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>
/// A bare copy of a remote repository on disk that one object of one process uses. Handles are opened per call and never shared between
/// threads; whatever moves refs or talks to the remote takes <see cref="LockAsync"/> first. A copy that turns out to be damaged is fetched
/// anew by <see cref="RunAsync"/>, beside the old one, so that what can still be read of it can be until then.
/// </summary>
internal sealed partial class BareRepository : IDisposable
{
    private readonly string _directory;
    private readonly RepositoryOptions _options;
    private readonly GitNetwork _network;
    private readonly string _purpose;
    private readonly GitNetworkRequest _followed;
    private readonly RebuildPause _pause;
    private readonly SemaphoreSlim _lock = new(1, 1);
    private readonly Lock _opening = new();

    /// <summary>Held for writing while the files are exchanged.</summary>
    private readonly ReaderWriterLockSlim _files = new();

    private BareFolder? _folder;
    private bool _prepared;
    private volatile DamagedCopyException? _damage;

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

    /// <summary>Whether damage that is met now leads to another copy.</summary>
    public bool MayRebuild => _pause.IsOver;

    /// <summary>Whether the copy was fetched anew for the very work that is being done: damage that is met now is the remote's.</summary>
    public bool IsFresh { get; private set; }

    /// <summary>Says what is used; the folder is touched at the first use, so that its errors are those of a call.</summary>
    /// <param name="purpose">What the refs in it depend on; when it differs from last time they are dropped.</param>
    /// <param name="followed">The fetch that brings all that the copy is for.</param>
    /// <exception cref="ArgumentException">The options are not usable.</exception>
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
            throw new ArgumentException($"The repository cannot be used: {string.Join("; ", errors)}.", nameof(options));
        }

        LibGit2.Isolate();
        return new(directory, options, network, purpose, followed);
    }

    /// <summary>Uses a handle of its own. Objects never change once written, so reading waits for nobody.</summary>
    /// <exception cref="IOException">The copy is damaged, or the disk is full or not writable; the message says which.</exception>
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
            throw Noted(DamagedCopyException.FromError(_directory, e));
        }
        catch (DamagedCopyException e)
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

    /// <summary>Does work that needs the lock. Where it meets damage, or a reader has, the copy is fetched anew, and the work done on
    /// that one.</summary>
    /// <exception cref="IOException">The copy cannot be used, and why there is no other.</exception>
    public async Task<T> RunAsync<T>(Func<Task<T>> work, CancellationToken cancellationToken)
    {
        var damage = _damage;
        if (damage is null || !_pause.IsOver)
        {
            try
            {
                return await work();
            }
            catch (DamagedCopyException e) when (_pause.IsOver)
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

    /// <summary>One network call. Needs the lock.</summary>
    /// <exception cref="IOException">The copy cannot be used.</exception>
    public async Task<GitNetworkReply> CallAsync(GitNetworkRequest request, CancellationToken cancellationToken)
    {
        var isEmpty = Read(repository =>
            BareFolder.IsPrepared(repository)
                ? !repository.Refs.Any()
                : throw new DamagedCopyException($"The copy in {_directory} is damaged: its configuration names no source.")
        );
        var ended = false;
        try
        {
            var reply = await CallWithinBudgetAsync(request with { Directory = _directory }, cancellationToken);
            ended = reply.Error is null;
            return reply is { Error: not null, MayBeDamage: true } && !isEmpty && _pause.IsOver
                ? throw new DamagedCopyException(reply.Message)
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

    /// <summary>The fetch that brings all that the copy is for.</summary>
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

    /// <summary>Remembers damage until another copy is there.</summary>
    private IOException Noted(IOException error)
    {
        _damage = error as DamagedCopyException ?? _damage;
        return error;
    }

    /// <param name="damage">Certain where a reader met it, and a suspicion where a call of the network failed strangely.</param>
    /// <returns>Whether there is another copy now.</returns>
    private async Task<bool> RebuildAsync(DamagedCopyException damage, CancellationToken cancellationToken)
    {
        var isCertain = _damage is not null;
        var fresh = _directory + ".new";
        var reply = await CopyAsync(fresh, cancellationToken);

        // A branch of statuses need not be there.
        if (reply.Error is { } kind && !(kind == SyncErrorKind.RefMissing && _followed.MayBeMissing))
        {
            if (!isCertain)
            {
                // Another copy fares no better: it is the remote, and the call says so when it is made again.
                _pause.Begin();
                return false;
            }

            if (kind is SyncErrorKind.Local or SyncErrorKind.Full)
            {
                // The damaged one may be what fills the disk.
                Exchange(null);
            }

            throw new DamagedCopyException(
                $"{damage.Message.TrimEnd('.')}, and that failed: {SyncErrors.Reading(kind, reply.Message, _options).Message}",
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

    /// <param name="fresh">Null: an empty one.</param>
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
