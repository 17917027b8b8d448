using System.Text.Json.Serialization;

namespace GitOpsOperator.Reconcile.Backups.Settings;

/// <summary>
/// The retention policy for older snapshots in the object store. The policy keeps the newest snapshot of each day, week and month. The
/// three counts limit how many daily, weekly and monthly snapshots are kept.
/// </summary>
public sealed record SnapshotRetention(
    [property: JsonPropertyName("Daily")] int Daily,
    [property: JsonPropertyName("Weekly")] int Weekly,
    [property: JsonPropertyName("Monthly")] int Monthly
)
{
    public static readonly SnapshotRetention None = new(0, 0, 0);

    /// <param name="recentCount">The number of most recent snapshots to keep regardless of their dates.</param>
    public IReadOnlySet<DateTime> SelectRetainedTimestamps(IEnumerable<DateTime> timestamps, int recentCount)
    {
        var newestFirst = timestamps.OrderDescending().ToArray();
        return newestFirst
            .Take(recentCount)
            .Concat(TakeNewestPerPeriod(newestFirst, time => time.Date, Daily))
            .Concat(TakeNewestPerPeriod(newestFirst, time => (ISOWeek.GetYear(time), ISOWeek.GetWeekOfYear(time)), Weekly))
            .Concat(TakeNewestPerPeriod(newestFirst, time => (time.Year, time.Month), Monthly))
            .ToHashSet();
    }

    private static IEnumerable<DateTime> TakeNewestPerPeriod<T>(
        IEnumerable<DateTime> newestFirst,
        Func<DateTime, T> getPeriod,
        int periodCount
    ) => newestFirst.GroupBy(getPeriod).Take(periodCount).Select(group => group.First());
}
