namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// Determines how outdated the data from a watch may be. Ages are measured with the monotonic clock. With HTTP/2, pings verify the
/// connection, so the age of an open watch is measured from the server's last response to any request. With HTTP/1.1, an idle watch is
/// indistinguishable from a dead watch, so the age is measured from the watch's last event. The age increases while the watch is closed.
/// </summary>
public sealed class StreamFreshness(ApiLiveness liveness, TimeProvider time)
{
    private readonly Lock _lock = new();
    private long _heardAt = time.GetTimestamp();
    private bool _open;
    private bool _pinged;
    private string? _reason = "the initial list request has not completed";

    /// <summary>True if the watch was last opened over HTTP/2, which supports pings.</summary>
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

    public void RecordResponse()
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
            // Preserve the current age. While the watch is closed, responses to other requests must not reset the age.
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
