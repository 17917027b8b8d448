namespace GitOpsOperator.Drift.Cache.Watching;

/// <summary>
/// The timeouts of a watch. With HTTP/2, pings verify the connection, so a watch can remain idle for a long time. The server sends a
/// bookmark only if the resource version has advanced. HTTP/1.1 has no pings, so the operator requests a short watch that ends before the
/// cache would become stale.
/// </summary>
public readonly record struct WatchTimeouts(TimeSpan MaxAge)
{
    /// <summary>
    /// The duration of a watch over HTTP/2. The watch is reopened when it ends.
    /// </summary>
    private static readonly TimeSpan Http2Duration = TimeSpan.FromMinutes(10);

    /// <summary>
    /// How long a watch over HTTP/2 may be idle before the operator reopens it. A watch can stall while the server still responds to other
    /// requests. In that case, the cache is reported as up to date but can be up to 150 seconds old.
    /// </summary>
    private static readonly TimeSpan MaxIdleTime = TimeSpan.FromSeconds(150);

    private static readonly TimeSpan MinDuration = TimeSpan.FromSeconds(1);

    /// <summary>How long to wait for the response headers.</summary>
    public TimeSpan OpenTimeout => MaxAge > MinDuration ? MaxAge : MinDuration;

    /// <summary>How long the server keeps the watch open.</summary>
    public TimeSpan GetDuration(bool hasPings)
    {
        if (hasPings)
        {
            return Http2Duration;
        }

        var halfMaxAge = MaxAge / 2;
        return halfMaxAge > MinDuration ? halfMaxAge : MinDuration;
    }

    public TimeSpan GetIdleTimeout(bool hasPings) => hasPings ? MaxIdleTime : GetDuration(hasPings) + (MaxAge / 4);
}
