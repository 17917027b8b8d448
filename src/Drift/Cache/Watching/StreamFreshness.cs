namespace GitOpsOperator.Drift.Cache.Watching;

/// <summary>
/// Determines how outdated the data from a watch may be. Ages are measured with the monotonic clock. With HTTP/2, pings verify the
/// connection, so the age of an open watch is measured from the server's last response to any request. With HTTP/1.1, an idle watch is
/// indistinguishable from a dead watch, so the age is measured from the watch's last event. The age increases while the watch is closed.
/// </summary>
public sealed class StreamFreshness(ApiLiveness liveness, TimeProvider time)
{
    private readonly Lock _lock = new();
    private long _lastResponseAt = time.GetTimestamp();
    private bool _isOpen;
    private bool _hasPings;
    private string? _staleReason = "the initial list request has not completed";

    /// <summary>True if the watch was last opened over HTTP/2, which supports pings.</summary>
    public bool HasHttp2Pings => Volatile.Read(ref _hasPings);

    public (TimeSpan Age, string? Reason) Current
    {
        get
        {
            lock (_lock)
            {
                return (ComputeAge(), _staleReason);
            }
        }
    }

    public void RecordListed()
    {
        lock (_lock)
        {
            _lastResponseAt = time.GetTimestamp();
            _staleReason = null;
        }
    }

    public void RecordOpened(Version protocol)
    {
        lock (_lock)
        {
            _isOpen = true;
            _hasPings = protocol.Major >= 2;
            _staleReason = null;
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
            var now = time.GetTimestamp();
            var ageInTimestampUnits = (long)(ComputeAge().TotalSeconds * time.TimestampFrequency);
            _lastResponseAt = now - ageInTimestampUnits;
            _isOpen = false;
            _staleReason = reason ?? _staleReason;
        }
    }

    private TimeSpan ComputeAge()
    {
        var watchIdleTime = time.GetElapsedTime(_lastResponseAt);
        var isVerifiedByPings = _isOpen && _hasPings;
        if (!isVerifiedByPings)
        {
            return watchIdleTime;
        }

        var serverIdleTime = liveness.TimeSinceResponse;
        return serverIdleTime < watchIdleTime ? serverIdleTime : watchIdleTime;
    }
}
