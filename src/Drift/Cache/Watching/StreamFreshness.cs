namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// Determines how outdated the data from a watch may be. Ages are measured with the monotonic clock. With HTTP/2, pings verify the
/// connection, so the age of an open watch is measured from the server's last response to any request. With HTTP/1.1, an idle watch is
/// indistinguishable from a dead watch, so the age is measured from the watch's last event. The age increases while the watch is closed.
/// </summary>
public sealed class StreamFreshness(ApiLiveness liveness, TimeProvider time)
{
    private readonly Lock _lock = new();
    private long _lastResponseAt = time.GetTimestamp();
    private bool _open;
    private bool _pinged;
    private string? _reason = "the initial list request has not completed";

    /// <summary>True if the watch was last opened over HTTP/2, which supports pings.</summary>
    public bool IsPinged => Volatile.Read(ref _pinged);

    public (TimeSpan Age, string? Reason) Current
    {
        get
        {
            lock (_lock)
            {
                return (ComputeAge(), _reason);
            }
        }
    }

    public void RecordListed()
    {
        lock (_lock)
        {
            _lastResponseAt = time.GetTimestamp();
            _reason = null;
        }
    }

    public void RecordOpened(Version protocol)
    {
        lock (_lock)
        {
            _open = true;
            _pinged = protocol.Major >= 2;
            _reason = null;
            _lastResponseAt = time.GetTimestamp();
        }
    }

    public void RecordResponse()
    {
        lock (_lock)
        {
            _lastResponseAt = time.GetTimestamp();
        }
    }

    /// <param name="reason">The reason why the watch closed, or null if it ended normally and will be reopened immediately.</param>
    public void RecordClosed(string? reason)
    {
        lock (_lock)
        {
            // Preserve the current age. While the watch is closed, responses to other requests must not reset the age.
            _lastResponseAt = time.GetTimestamp() - (long)(ComputeAge().TotalSeconds * time.TimestampFrequency);
            _open = false;
            _reason = reason ?? _reason;
        }
    }

    private TimeSpan ComputeAge()
    {
        var idleTime = time.GetElapsedTime(_lastResponseAt);
        return _open && _pinged ? TimeSpan.FromTicks(Math.Min(idleTime.Ticks, liveness.TimeSinceResponse.Ticks)) : idleTime;
    }
}
