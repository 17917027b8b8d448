using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Budgets;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>The memory that following one repository takes: its documents, its clusters and the files of its status branch.</summary>
/// <param name="maxReadTime">Processor time to read one revision.</param>
internal sealed class RepositoryMemory(string repository, BudgetAccount account, TimeSpan maxReadTime, ClusterSupervisor clusters)
{
    /// <summary>A cluster's loop, report and cached objects. It is a little less than etcd clusters were measured to take.</summary>
    public const long BytesPerCluster = 88 * 1024;

    private readonly BudgetClaim _followed = account.Claim();
    private readonly BudgetClaim _statuses = account.Claim();
    private readonly BudgetClaim _earlierFiles = account.Claim();

    /// <summary>Of the last revision that was admitted. The first one after a start adds nothing if all its clusters run.</summary>
    private long _documentBytes = long.MaxValue;

    /// <summary>Counts the clusters that ran before the start, so that no repository takes their room by being read first.</summary>
    public void CountRunning() => _followed.Set(clusters.RunningFrom(repository).Count() * BytesPerCluster);

    /// <summary>The credit lets a repository that has no room left read the commit that makes it smaller.</summary>
    public ReadingMeter BeginReading(string revision) =>
        new(Describe(revision), account)
        {
            Credit = _followed.Bytes / 4,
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
        using var meter = new ReadingMeter("The status branch", account);
        await read(meter.Spend);
        _earlierFiles.Set(meter.Spent);
    }

    private static string Describe(string revision) => $"Revision {revision[..12]}";
}
