namespace GitOpsOperator.Reconcile.Preview;

/// <param name="Timeout">The time limit for all queries. Routing has a separate limit of the same length.</param>
public sealed record PreviewLimits(int MaxQueries, TimeSpan QueryTimeout, TimeSpan Timeout);

/// <summary>Limits the number and the total duration of the queries of one preview. Only the time spent in queries counts.</summary>
public sealed class QueryBudget(PreviewLimits limits, TimeProvider time)
{
    private int _queries;
    private TimeSpan _spent;

    /// <summary>The reason why no more queries may run, as a clause. Null if the budget allows another query.</summary>
    public string? Refusal
    {
        get
        {
            if (_queries >= limits.MaxQueries)
            {
                return limits.MaxQueries == 0
                    ? "queries are disabled (alertPreview.maxQueries)"
                    : "the preview reached its query limit (alertPreview.maxQueries)";
            }

            return _spent >= limits.Timeout ? "the preview reached its time limit (alertPreview.timeout)" : null;
        }
    }

    /// <summary>Runs a query and charges it to the budget. Check <see cref="Refusal"/> first.</summary>
    /// <param name="query">Runs the query. Its argument is the query's time limit.</param>
    public async Task<T> RunQueryAsync<T>(Func<TimeSpan, Task<T>> query)
    {
        var remaining = limits.Timeout - _spent;
        var startedAt = time.GetTimestamp();
        _queries++;
        var result = await query(remaining < limits.QueryTimeout ? remaining : limits.QueryTimeout);
        _spent += time.GetElapsedTime(startedAt);
        return result;
    }
}
