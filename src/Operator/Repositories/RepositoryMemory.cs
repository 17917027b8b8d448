using System.Globalization;
using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Records;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Budgets;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>The memory that following one repository takes: its documents, its clusters and the files of its status branch.</summary>
/// <param name="maxReadTime">Processor time to read one revision.</param>
/// <param name="records">Where the size of the documents is stored for the next start. Null if it is not stored.</param>
internal sealed class RepositoryMemory(
    string repository,
    BudgetAccount account,
    TimeSpan maxReadTime,
    ClusterSupervisor clusters,
    RepositoryRecords? records = null
)
{
    /// <summary>A cluster's loop, report and cached objects. It is a little less than etcd clusters were measured to take.</summary>
    public const long BytesPerCluster = 88 * 1024;

    private const long Mebibyte = 1024 * 1024;

    private readonly BudgetClaim _followed = account.Claim();
    private readonly BudgetClaim _statuses = account.Claim();
    private readonly BudgetClaim _earlierFiles = account.Claim();

    /// <summary>The size of the last admitted revision. The first one after a start adds nothing if all its clusters run.</summary>
    private long _documentBytes = long.MaxValue;

    /// <summary>Room that is claimed for the documents of before the start, until a revision is admitted.</summary>
    private long _recalledBytes;

    private string RecordKey => $"{repository}.mebibytes";

    /// <summary>Counts the clusters that ran before the start, so that no repository takes their room by being read first.</summary>
    public void CountRunning() => _followed.Set(clusters.RunningFrom(repository).Count() * BytesPerCluster);

    /// <summary>Adds the room that the documents had before the start. Call it once, after <see cref="CountRunning"/>.</summary>
    /// <exception cref="IOException">The API server does not answer.</exception>
    public async Task RecallDocumentsAsync(CancellationToken cancellationToken)
    {
        if (records is null)
        {
            return;
        }

        if (uint.TryParse(await records.ReadAsync(RecordKey, cancellationToken), CultureInfo.InvariantCulture, out var mebibytes))
        {
            _recalledBytes = mebibytes * Mebibyte;
            _followed.Set(_followed.Bytes + _recalledBytes);
        }
    }

    /// <summary>Stores the size of the admitted documents, in whole mebibytes so that few commits cause a write.</summary>
    /// <exception cref="IOException">The API server does not answer.</exception>
    public Task RememberDocumentsAsync(CancellationToken cancellationToken) =>
        records is null || _documentBytes == long.MaxValue
            ? Task.CompletedTask
            : records.WriteAsync(RecordKey, (_documentBytes / Mebibyte).ToString(CultureInfo.InvariantCulture), cancellationToken);

    /// <summary>The credit lets a repository that has no room left read the commit that makes it smaller.</summary>
    public ReadingMeter BeginReading(string revision) =>
        new(Describe(revision), account)
        {
            Credit = (_followed.Bytes / 4) + _recalledBytes,
            MaxTime = maxReadTime,
            Admit = state => Admit(revision, state),
        };

    /// <summary>Makes room for what a revision defines, in place of the revision before.</summary>
    /// <exception cref="OverBudgetException">There is no room, and the revision before stays.</exception>
    private void Admit(string revision, DesiredState state)
    {
        var defined = state.Documents.Select(document => document.Key).Where(key => !clusters.IsOfAnotherShard(key)).ToHashSet();
        var managed = clusters
            .ListByRepository(repository)
            .Keys.Union(clusters.RunningFrom(repository).Select(running => running.Key))
            .ToHashSet();

        // A cluster whose document is gone keeps its loop and its objects.
        var needed = state.Bytes + (defined.Union(managed).Count() * BytesPerCluster);
        var addsNothing = defined.IsSubsetOf(managed) && state.Bytes <= _documentBytes;
        if (!addsNothing && !_followed.TryResize(needed))
        {
            var what = $"{Describe(revision)}, with {defined.Count} clusters and {ByteCount.Format(needed)},";
            throw ReadingMeter.Refusal(what, account, _followed.Bytes + account.Room);
        }

        _followed.Set(needed);
        _documentBytes = state.Bytes;
        _recalledBytes = 0;
    }

    /// <summary>Reads the status branch within the budget, in place of what was read of it before.</summary>
    /// <exception cref="OverBudgetException">There is no room for it.</exception>
    public async Task<T> ReadStatusesAsync<T>(Func<Action<long>, Task<T>> read)
    {
        using var meter = new ReadingMeter("The status branch", account) { Credit = _statuses.Bytes };
        var statuses = await read(meter.Spend);
        _statuses.Set(meter.Spent);
        return statuses;
    }

    /// <summary>Reads the files that an earlier process has written, which the writer of the branch keeps.</summary>
    /// <exception cref="OverBudgetException">There is no room for them.</exception>
    public async Task ReadEarlierFilesAsync(Func<Action<long>, Task> read)
    {
        // The process that wrote them had them within what its clusters are charged, and a restart must not need more.
        using var meter = new ReadingMeter("The status branch", account) { Credit = _followed.Bytes / 4 };
        await read(meter.Spend);
        _earlierFiles.Set(Math.Max(0, meter.Spent - meter.Credit));
    }

    private static string Describe(string revision) => $"Revision {revision[..12]}";
}
