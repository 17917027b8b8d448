namespace GitOpsOperator.Drift.Cache.Api;

/// <summary>Records the monotonic time at which the API server last responded to any request, such as a Lease renewal.</summary>
public sealed class ApiLiveness(TimeProvider time)
{
    private long _lastResponseAt = time.GetTimestamp();

    public TimeSpan TimeSinceResponse => time.GetElapsedTime(Interlocked.Read(ref _lastResponseAt));

    /// <summary>
    /// Records a response. Server errors (5xx) do not count, because they indicate that a dependency of the API server, such as its
    /// database, has failed.
    /// </summary>
    public void RecordResponseUnlessServerError(HttpStatusCode code)
    {
        if (code < HttpStatusCode.InternalServerError)
        {
            Interlocked.Exchange(ref _lastResponseAt, time.GetTimestamp());
        }
    }
}
