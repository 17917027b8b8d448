namespace GitOpsOperator.Preview;

/// <param name="Timeout">The time limit for all queries.</param>
public sealed record PreviewLimits(int MaxQueries, TimeSpan QueryTimeout, TimeSpan Timeout)
{
    public static readonly TimeSpan DefaultHistory = TimeSpan.FromDays(1);

    public TimeSpan History { get; init; } = DefaultHistory;

    /// <summary>The end of the replayed period, or null for the current time.</summary>
    public DateTimeOffset? End { get; init; }

    /// <summary>The names of the settings, for messages.</summary>
    public (string MaxQueries, string Timeout) Settings { get; init; } = ("alertPreview.maxQueries", "alertPreview.timeout");

    public static bool IsValidHistory(TimeSpan history) => history is { TotalMinutes: >= 1, TotalDays: <= 365 };
}

/// <summary>Limits the number and the total duration of the queries of one preview. Only the time spent in queries counts.</summary>
public sealed class QueryBudget(PreviewLimits limits, TimeProvider time)
{
    private int _queryCount;
    private TimeSpan _spentTime;

    /// <summary>The end of the replayed period, which is the same for all rules.</summary>
    public DateTimeOffset End { get; } = limits.End ?? time.GetUtcNow();

    public DateTimeOffset Start => End - limits.History;

    /// <summary>The reason why no more queries may run, as a clause. Null if the budget allows another query.</summary>
    public string? RefusalReason
    {
        get
        {
            if (_queryCount >= limits.MaxQueries)
            {
                return limits.MaxQueries == 0
                    ? $"queries are disabled ({limits.Settings.MaxQueries})"
                    : $"the preview reached its query limit ({limits.Settings.MaxQueries})";
            }

            return _spentTime >= limits.Timeout ? $"the preview reached its time limit ({limits.Settings.Timeout})" : null;
        }
    }

    /// <summary>Runs a query and charges it to the budget. Check <see cref="RefusalReason"/> first.</summary>
    /// <param name="query">Runs the query. Its argument is the query's time limit.</param>
    public async Task<T> RunQueryAsync<T>(Func<TimeSpan, Task<T>> query)
    {
        var remainingTime = limits.Timeout - _spentTime;
        var queryTimeout = remainingTime < limits.QueryTimeout ? remainingTime : limits.QueryTimeout;
        var startedAt = time.GetTimestamp();
        _queryCount++;
        try
        {
            return await query(queryTimeout);
        }
        finally
        {
            _spentTime += time.GetElapsedTime(startedAt);
        }
    }
}
