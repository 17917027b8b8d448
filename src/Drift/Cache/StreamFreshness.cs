namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// Determines the maximum possible age of a watch's data, using the monotonic clock. With HTTP/2, pings verify the connection, so an open
/// watch is as fresh as the server's last response to any request. With HTTP/1.1, an idle watch is indistinguishable from a dead watch, so
/// only the watch's own events count. The age increases while the watch is closed.
/// </summary>
public sealed class StreamFreshness(ApiLiveness liveness, TimeProvider time)
{
    private readonly Lock _lock = new();
    private long _heardAt = time.GetTimestamp();
    private bool _open;
    private bool _pinged;
    private string? _reason = "it has not been listed yet";

    /// <summary>Whether the watch was last opened over HTTP/2, which supports pings.</summary>
    public bool IsPinged => Volatile.Read(ref _pinged);

    public (TimeSpan Age, string? Reason) Now
    {
        get
        {
            lock (_lock)
            {
                return (Age(), _reason);
            }
        }
    }

    /// <summary>Records that the whole collection was listed.</summary>
    public void Listed()
    {
        lock (_lock)
        {
            _heardAt = time.GetTimestamp();
            _reason = null;
        }
    }

    public void Opened(Version protocol)
    {
        lock (_lock)
        {
            _open = true;
            _pinged = protocol.Major >= 2;
            _reason = null;
            _heardAt = time.GetTimestamp();
        }
    }

    public void Heard()
    {
        lock (_lock)
        {
            _heardAt = time.GetTimestamp();
        }
    }

    /// <param name="reason">The reason why the watch closed, or null if it ended normally and will be reopened immediately.</param>
    public void Closed(string? reason)
    {
        lock (_lock)
        {
            // Preserve the current age. From now on, responses to other requests no longer reset it.
            _heardAt = time.GetTimestamp() - (long)(Age().TotalSeconds * time.TimestampFrequency);
            _open = false;
            _reason = reason ?? _reason;
        }
    }

    private TimeSpan Age()
    {
        var silence = time.GetElapsedTime(_heardAt);
        return !_open || !_pinged ? silence : TimeSpan.FromTicks(Math.Min(silence.Ticks, liveness.Silence.Ticks));
    }
}
