namespace GitOpsOperator.Sync.Forges;

/// <summary>
/// Suspends requests to a Git provider that is failing or has requested a delay. This class only decides whether the next request may be
/// sent. Requests run concurrently, so the error for a failed request must come from that request's response (see <see cref="ForgePause"/>)
/// and not from this shared state.
/// </summary>
internal sealed class ForgeBackoff(TimeProvider time)
{
    private readonly Lock _lock = new();
    private ForgePause? _pause;
    private int _failures;

    /// <summary>Checks that no backoff is active. Call this method before each request.</summary>
    /// <returns>
    /// The number of consecutive failures to record if this request fails. Concurrent requests that fail count as a single failure.
    /// </returns>
    /// <exception cref="ForgeException">A backoff is active, so the request must not be sent.</exception>
    public int Begin()
    {
        lock (_lock)
        {
            return _pause is { } pause && time.GetUtcNow() < pause.Until ? throw pause.ToException() : _failures + 1;
        }
    }

    /// <summary>Starts the given backoff. If a backoff is already active, keeps the backoff with the later end time.</summary>
    public void Keep(ForgePause pause)
    {
        lock (_lock)
        {
            _failures = Math.Max(_failures, pause.Failures);
            _pause = _pause?.Until > pause.Until ? _pause : pause;
        }
    }

    public void Succeeded()
    {
        lock (_lock)
        {
            _failures = 0;
        }
    }
}
