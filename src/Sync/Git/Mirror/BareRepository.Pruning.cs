using GitOpsOperator.Sync.Budgets;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>Removes unreachable objects and limits the number of files in the mirror.</summary>
internal sealed partial class BareRepository
{
    /// <summary>
    /// The minimum number of bytes by which the mirror must grow before it is pruned. By default, the mirror must also be 50% larger than
    /// it was after the last pruning.
    /// </summary>
    private const long MinGrowthBytes = 16L * 1024 * 1024;

    /// <summary>
    /// The number of object files above which the mirror is pruned. Every fetch and every trial merge of a pull request adds files.
    /// </summary>
    private const int MaxFiles = 500;

    /// <summary>The timeout for repacking, which reads every reachable object.</summary>
    private static readonly TimeSpan PackTimeout = TimeSpan.FromMinutes(10);

    /// <summary>
    /// The minimum age that a loose object must reach before it can be removed. The delay protects the trial merge of a pull request, which
    /// writes unreachable objects and reads them shortly afterward.
    /// </summary>
    private static readonly TimeSpan MinLooseObjectAge = TimeSpan.FromHours(1);

    private string PrunedSizeFile => Path.Combine(_directory, BareFolder.OperatorFilePrefix + "pruned");

    /// <summary>The size of the mirror's objects on disk, in bytes. The value is 0 until the mirror is first used.</summary>
    public long Size => MeasureObjects().Bytes;

    /// <summary>
    /// Repacks the reachable objects into one pack and removes all other objects, such as the objects of closed pull requests and trial
    /// merges.
    /// </summary>
    /// <param name="growthThresholdBytes">
    /// The growth in bytes that triggers pruning, relative to the mirror's size after the last pruning. If null, the threshold is half of
    /// that size, but at least <c>MinGrowthBytes</c>.
    /// </param>
    /// <returns>The size in bytes before and after pruning, or null if pruning was not needed.</returns>
    /// <exception cref="IOException">The mirror is unusable.</exception>
    public async Task<(long Before, long After)?> PruneAsync(long? growthThresholdBytes, CancellationToken cancellationToken)
    {
        using var lockScope = await LockAsync(cancellationToken);
        var (bytesBefore, fileCount) = MeasureObjects();
        var bytesAfterLastPruning = ReadPrunedSize();
        var minGrowthBytes = growthThresholdBytes ?? Math.Max(MinGrowthBytes, bytesAfterLastPruning / 2);
        var hasGrownEnough = bytesBefore - bytesAfterLastPruning >= minGrowthBytes;
        if (!hasGrownEnough && fileCount <= MaxFiles)
        {
            return null;
        }

        try
        {
            await RunWithRebuildOnCorruptionAsync(() => RepackAndRemoveOldObjectsAsync(cancellationToken), cancellationToken);
        }
        catch (IOException exception) when (exception is not CorruptMirrorException)
        {
            throw new IOException($"Cannot remove unused Git objects from {_directory}: {exception.Message}", exception);
        }

        var bytesAfter = Size;
        var freedBytes = Math.Max(0, bytesBefore - bytesAfter);
        _proposalBytes = Math.Max(0, _proposalBytes - freedBytes);
        await File.WriteAllTextAsync(PrunedSizeFile, bytesAfter.ToString(CultureInfo.InvariantCulture), cancellationToken);
        return (bytesBefore, bytesAfter);
    }

    /// <summary>
    /// Clears the mirror if it has too many files, so that the next fetch stores the objects in one pack. The caller must hold the lock
    /// from <c>LockAsync</c>.
    /// </summary>
    /// <returns>The size in bytes before clearing, or null if the mirror was not cleared.</returns>
    public long? ClearIfFragmented()
    {
        var (bytes, fileCount) = MeasureObjects();
        if (fileCount <= MaxFiles)
        {
            return null;
        }

        Clear();
        return bytes;
    }

    /// <summary>Removes all objects and refs. The caller must hold the lock from <c>LockAsync</c>.</summary>
    public void Clear() => ReplaceOrClearMirror(newFolder: null);

    private async Task<bool> RepackAndRemoveOldObjectsAsync(CancellationToken cancellationToken)
    {
        EnsureInitializedUnderReadLock();

        // Use the system clock, because file timestamps come from the system clock too.
        var cutoff = TimeProvider.System.GetUtcNow().UtcDateTime - MinLooseObjectAge;
        using var reservation = _options.Share?.Disk.CreateTemporaryClaim();
        var packName = await PackWithCleanupOnFailureAsync(reservation, cancellationToken);
        RemoveOldObjectsExceptPack(packName, cutoff);
        RecordDiskUsage();
        return true;
    }

    private void EnsureInitializedUnderReadLock()
    {
        _filesLock.EnterReadLock();
        try
        {
            EnsureInitialized();
        }
        finally
        {
            _filesLock.ExitReadLock();
        }
    }

    private async Task<string> PackWithCleanupOnFailureAsync(BudgetClaim? reservation, CancellationToken cancellationToken)
    {
        try
        {
            return await PackWithinBudgetAsync(reservation, cancellationToken);
        }
        catch
        {
            BareFolder.RemoveStaleLocksAndPartialPacks(_directory);
            throw;
        }
    }

    private void RemoveOldObjectsExceptPack(string packName, DateTime cutoff)
    {
        _filesLock.EnterWriteLock();
        try
        {
            _folder!.RemoveAllExceptPack(packName, cutoff);
        }
        finally
        {
            _filesLock.ExitWriteLock();
        }
    }

    private ObjectUsage MeasureObjects()
    {
        _filesLock.EnterReadLock();
        try
        {
            return _folder?.MeasureObjects() ?? default;
        }
        catch (IOException)
        {
            // The mirror is corrupt. The next poll reports the error.
            return default;
        }
        finally
        {
            _filesLock.ExitReadLock();
        }
    }

    private long ReadPrunedSize() =>
        File.Exists(PrunedSizeFile) && long.TryParse(File.ReadAllText(PrunedSizeFile), CultureInfo.InvariantCulture, out var bytes)
            ? bytes
            : 0;
}
