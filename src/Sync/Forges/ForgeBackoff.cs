namespace GitOpsOperator.Sync.Forges;

/// <summary>
/// Suspends requests to a Git provider that is failing or has requested a delay. This class only determines whether the next request is
/// sent. Requests run concurrently, so each request takes its error from its own response (see <see cref="ForgePause"/>).
/// </summary>
internal sealed class ForgeBackoff(TimeProvider time)
{
    private readonly Lock _lock = new();
    private ForgePause? _pause;
    private int _failures;

    /// <summary>Checks that no backoff is active. Call this method before each request.</summary>
    /// <returns>
    /// The number of consecutive failures to record if this request fails. If several concurrent requests fail, they count as one failure.
    /// </returns>
    /// <exception cref="ForgeException">A backoff is active, so the request must not be sent.</exception>
    public int Begin()
    {
        lock (_lock)
        {
            return _pause is { } pause && time.GetUtcNow() < pause.Until ? throw pause.ToException() : _failures + 1;
        }
    }

    /// <summary>Starts the given backoff, unless the current backoff ends later.</summary>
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
