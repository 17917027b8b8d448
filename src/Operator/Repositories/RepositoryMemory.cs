using GitOpsOperator.Operator.Records;
using GitOpsOperator.Specs.Values;
using GitOpsOperator.Sync.Budgets;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>Accounts for the memory that one repository uses for its manifests, clusters and status files.</summary>
/// <param name="maxReadTime">The CPU time limit for reading one revision.</param>
internal sealed class RepositoryMemory(
    string repository,
    BudgetAccount account,
    TimeSpan maxReadTime,
    ClusterSupervisor clusters,
    RepositoryRecords records
)
{
    /// <summary>
    /// The estimated memory use of a cluster's reconcile loop, report and cached objects. The estimate is slightly below the measured value
    /// for etcd clusters.
    /// </summary>
    public const long BytesPerCluster = 88 * 1024;

    private const long Mebibyte = 1024 * 1024;
    private const long UnknownSize = long.MaxValue;

    private readonly BudgetClaim _revisionClaim = account.CreateClaim();
    private readonly BudgetClaim _statusClaim = account.CreateClaim();
    private readonly BudgetClaim _earlierFilesClaim = account.CreateClaim();

    /// <summary>
    /// The size in bytes of the manifests in the last revision that passed the memory check. The initial value is <c>long.MaxValue</c>. The
    /// first revision after startup therefore passes if all of its clusters are already running.
    /// </summary>
    private long _manifestBytes = UnknownSize;

    /// <summary>
    /// The number of bytes that the manifests used before the restart. This memory remains reserved until a revision is accepted.
    /// </summary>
    private long _restoredBytes;

    private string RecordKey => $"{repository}.mebibytes";

    /// <summary>
    /// Reserves memory for the clusters that are already running at startup. Otherwise, another repository that is read first could use
    /// that memory.
    /// </summary>
    public void ReserveForRunningClusters() => _revisionClaim.Set(clusters.ListRunningClusters(repository).Count() * BytesPerCluster);

    /// <summary>
    /// Reserves the memory that the manifests used before the restart. Call this method once, after
    /// <see cref="ReserveForRunningClusters"/>.
    /// </summary>
    /// <exception cref="IOException">The API server does not respond.</exception>
    public async Task RestoreReservationAsync(CancellationToken cancellationToken)
    {
        var storedSize = await records.ReadAsync(RecordKey, cancellationToken);
        if (uint.TryParse(storedSize, CultureInfo.InvariantCulture, out var mebibytes))
        {
            _restoredBytes = mebibytes * Mebibyte;
            _revisionClaim.Set(_revisionClaim.Bytes + _restoredBytes);
        }
    }

    /// <summary>
    /// Stores the size of the accepted manifests in the repository records ConfigMap. The size is rounded down to whole mebibytes, so that
    /// most commits do not cause a write.
    /// </summary>
    /// <exception cref="IOException">The API server does not respond.</exception>
    public Task StoreManifestSizeAsync(CancellationToken cancellationToken) =>
        _manifestBytes == UnknownSize
            ? Task.CompletedTask
            : records.WriteOptionalAsync(RecordKey, (_manifestBytes / Mebibyte).ToString(CultureInfo.InvariantCulture), cancellationToken);

    /// <summary>
    /// Creates a meter that enforces the budget while a revision is read. The meter allows some extra memory, so that a repository with an
    /// exhausted budget can still read a commit that removes manifests.
    /// </summary>
    public ReadingMeter CreateMeter(string revision) =>
        new(DescribeRevision(revision), account)
        {
            CreditBytes = (_revisionClaim.Bytes / 4) + _restoredBytes,
            MaxTime = maxReadTime,
            ReserveMemory = desiredState => ReserveForRevision(revision, desiredState),
        };

    /// <summary>Replaces the previous revision's memory reservation with a reservation for the new revision.</summary>
    /// <exception cref="OverBudgetException">The new revision exceeds the budget. The previous revision remains in effect.</exception>
    private void ReserveForRevision(string revision, DesiredState desiredState)
    {
        var definedKeys = desiredState
            .Manifests.Select(manifest => manifest.Key)
            .Where(key => !clusters.BelongsToAnotherShard(key))
            .ToHashSet();
        var managedKeys = clusters
            .ListManifestPaths(repository)
            .Keys.Union(clusters.ListRunningClusters(repository).Select(entry => entry.Key))
            .ToHashSet();

        // A cluster whose manifest was removed still has its reconcile loop and cached objects.
        var requiredBytes = desiredState.Bytes + (definedKeys.Union(managedKeys).Count() * BytesPerCluster);
        var addsNothing = definedKeys.IsSubsetOf(managedKeys) && desiredState.Bytes <= _manifestBytes;
        var fitsBudget = addsNothing || _revisionClaim.TryResize(requiredBytes);
        if (!fitsBudget)
        {
            var subject =
                $"{DescribeRevision(revision)} (clusters: {definedKeys.Count}, memory required: {ByteCount.Format(requiredBytes)})";
            throw ReadingMeter.CreateOverBudgetError(subject, account, _revisionClaim.Bytes + account.AvailableBytes);
        }

        _revisionClaim.Set(requiredBytes);
        _manifestBytes = desiredState.Bytes;
        _restoredBytes = 0;
    }

    /// <exception cref="OverBudgetException">The status branch exceeds the budget.</exception>
    public async Task<T> ReadStatusesAndReserveMemoryAsync<T>(Func<Action<long>, Task<T>> read)
    {
        using var meter = new ReadingMeter("The status branch", account) { CreditBytes = _statusClaim.Bytes };
        var statuses = await read(meter.TrackMemory);
        _statusClaim.Set(meter.SpentBytes);
        return statuses;
    }

    /// <summary>
    /// Reads the status files from before the restart and counts them against the memory budget. The status branch writer keeps these files
    /// in memory.
    /// </summary>
    /// <exception cref="OverBudgetException">The files exceed the budget.</exception>
    public async Task ReadEarlierStatusFilesAsync(Func<Action<long>, Task> read)
    {
        // Before the restart, these files were covered by the memory estimate for each cluster. Allow extra memory for the files, so that a
        // restart does not need a larger budget.
        using var meter = new ReadingMeter("The status branch", account) { CreditBytes = _revisionClaim.Bytes / 4 };
        await read(meter.TrackMemory);
        _earlierFilesClaim.Set(Math.Max(0, meter.SpentBytes - meter.CreditBytes));
    }

    private static string DescribeRevision(string revision) => $"Revision {revision[..12]}";
}
