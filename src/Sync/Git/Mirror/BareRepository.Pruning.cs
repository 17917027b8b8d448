using System.Globalization;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>Keeps what the copy takes on disk near what refs lead to, and in few files.</summary>
internal sealed partial class BareRepository
{
    /// <summary>It is looked for what can go when the objects have grown by half since the last time, and at least by this.</summary>
    private const long MinGrowth = 16L * 1024 * 1024;

    /// <summary>Each fetch leaves some files, and each merge that is tried some small ones.</summary>
    private const int MaxFiles = 500;

    /// <summary>All that refs lead to is read.</summary>
    private static readonly TimeSpan PackTimeout = TimeSpan.FromMinutes(10);

    /// <summary>A merge that is tried writes objects and reads them right after; no ref ever leads to them.</summary>
    private static readonly TimeSpan MinAge = TimeSpan.FromHours(1);

    private string PrunedFile => Path.Combine(_directory, BareFolder.OwnPrefix + "pruned");

    /// <summary>Bytes that its objects take on disk; 0 before the first use.</summary>
    public long Size => Measure().Bytes;

    /// <summary>
    /// Joins what refs lead to in one pack, and removes the rest, such as proposals that were closed and merges that were only tried.
    /// </summary>
    /// <param name="growth">Bytes that came since the last time and are worth the work; null: half of what there was.</param>
    /// <returns>Bytes before and after; null where it was not worth the work.</returns>
    /// <exception cref="IOException">The copy cannot be used; the message says why.</exception>
    public async Task<(long Before, long After)?> PruneAsync(long? growth, CancellationToken cancellationToken)
    {
        using var held = await LockAsync(cancellationToken);
        var (before, files) = Measure();
        var last = LastPruned();
        if (before - last < (growth ?? Math.Max(MinGrowth, last / 2)) && files <= MaxFiles)
        {
            return null;
        }

        try
        {
            await RunAsync(() => PackAsync(cancellationToken), cancellationToken);
        }
        catch (IOException e) when (e is not DamagedCopyException)
        {
            throw new IOException($"What is no longer needed in {_directory} could not be removed: {e.Message}", e);
        }

        var after = Size;
        _proposalBytes = Math.Max(0, _proposalBytes - Math.Max(0, before - after));
        await File.WriteAllTextAsync(PrunedFile, after.ToString(CultureInfo.InvariantCulture), cancellationToken);
        return (before, after);
    }

    /// <summary>Removes all where many small files are: the next fetch brings them in one. Needs the lock.</summary>
    /// <returns>Bytes before; null where there are few.</returns>
    public long? ClearIfScattered()
    {
        var (bytes, files) = Measure();
        if (files <= MaxFiles)
        {
            return null;
        }

        Clear();
        return bytes;
    }

    /// <summary>Removes all. Needs the lock.</summary>
    public void Clear() => Exchange(null);

    private async Task<bool> PackAsync(CancellationToken cancellationToken)
    {
        _files.EnterReadLock();
        try
        {
            Prepare();
        }
        finally
        {
            _files.ExitReadLock();
        }

        // Age by the clock that has stamped the files.
        var before = TimeProvider.System.GetUtcNow().UtcDateTime - MinAge;
        using var reserved = _options.Share?.Disk.Reserve();
        string pack;
        try
        {
            pack = await PackWithinBudgetAsync(reserved, cancellationToken);
        }
        catch
        {
            BareFolder.RemoveLeftovers(_directory);
            throw;
        }

        _files.EnterWriteLock();
        try
        {
            _folder!.KeepPack(pack, before);
        }
        finally
        {
            _files.ExitWriteLock();
        }

        Count();
        return true;
    }

    private (long Bytes, int Files) Measure()
    {
        _files.EnterReadLock();
        try
        {
            return _folder?.Measure() ?? default;
        }
        catch (IOException)
        {
            // Damaged, which the next poll tells.
            return default;
        }
        finally
        {
            _files.ExitReadLock();
        }
    }

    private long LastPruned() =>
        File.Exists(PrunedFile) && long.TryParse(File.ReadAllText(PrunedFile), CultureInfo.InvariantCulture, out var bytes) ? bytes : 0;
}
