namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// Determines how old the copy of one watch may be. Over HTTP/2, pings check the connection, so the copy of an open watch is as fresh as
/// the server's last answer to any call. Over HTTP/1.1, an idle watch and a dead one look the same, so only its own events count. While the
/// watch is closed, the copy ages. Uses monotonic time.
/// </summary>
public sealed class StreamFreshness(ApiLiveness liveness, TimeProvider time)
{
    private readonly Lock _lock = new();
    private long _heardAt = time.GetTimestamp();
    private bool _open;
    private bool _pinged;
    private string? _reason = "it has not been listed yet";

    /// <summary>Whether the last answer came over a connection with pings.</summary>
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

    /// <summary>Notes that the whole collection was listed.</summary>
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

    /// <param name="reason">Why the watch was closed. Null if it ended in order and is opened again at once.</param>
    public void Closed(string? reason)
    {
        lock (_lock)
        {
            // The copy ages from now on.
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
