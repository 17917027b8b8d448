using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Monitoring.Health;

/// <summary>
/// Decides from the increases of a destination's counters whether deliveries to the destination fail. Only a success ends a failure. Time
/// only stops it from being reported. Times are monotonic.
/// </summary>
internal sealed class DeliveryTracker(HealthCheck check)
{
    /// <summary>Prometheus resends firing alerts within two minutes, and Alertmanager retries a request sooner than that.</summary>
    private static readonly TimeSpan RetryWindow = TimeSpan.FromSeconds(150);

    /// <summary>How long a confirmed failure is reported without further evidence.</summary>
    private static readonly TimeSpan Expiry = TimeSpan.FromMinutes(15);

    private TimeSpan _suspectedSince;
    private TimeSpan _expiresAt;
    private bool _hasSucceededSinceFailure;

    /// <summary>True if a success may belong to another destination, so that it counts only if the failure does not repeat.</summary>
    private bool _isSuccessAmbiguous;

    /// <summary>The state of the destination's problem, or null if the destination works.</summary>
    public ProblemState? State { get; private set; }

    /// <summary>False until the counters show a success. The counters of a new process show neither a success nor a failure.</summary>
    public bool HasEverSucceeded { get; private set; }

    /// <summary>The first totals do not show when the failures occurred, so they count only if no attempt has succeeded.</summary>
    public void Initialize(DeliveryCounters totals, TimeSpan now)
    {
        HasEverSucceeded = totals.Attempts > totals.Failures;
        if (totals.Failures + totals.Lost == 0)
        {
            return;
        }

        if (totals.Failures >= totals.Attempts && !totals.IsPartial)
        {
            RecordFailure(totals, now, isCertain: totals.Lost > 0);
            return;
        }

        State = ProblemState.Dormant;
        _expiresAt = now + Expiry;
        _isSuccessAmbiguous = totals.IsShared;
    }

    public void RecordIncrease(DeliveryCounters increase, TimeSpan now, bool hasReloaded)
    {
        var hasOnlyFailures = increase.Failures > 0 && increase.Failures >= increase.Attempts;
        if (increase.Lost > 0 || hasOnlyFailures)
        {
            // A reload cancels the notifications in flight, so a loss at that moment proves nothing.
            RecordFailure(increase, now, isCertain: increase.Lost > 0 && !hasReloaded);
            return;
        }

        if (hasReloaded)
        {
            _isSuccessAmbiguous = false;
        }

        var hasNewSuccess = increase.Attempts > increase.Failures;
        HasEverSucceeded |= hasNewSuccess;
        _hasSucceededSinceFailure |= hasNewSuccess;
        ResolveOrExpireProblem(hasNewSuccess, now);
    }

    private void ResolveOrExpireProblem(bool hasNewSuccess, TimeSpan now)
    {
        var isExpired = now >= _expiresAt;
        var isCertainSuccess = hasNewSuccess && !_isSuccessAmbiguous;
        var isLastingSuccess = _hasSucceededSinceFailure && isExpired;
        if (isCertainSuccess || isLastingSuccess)
        {
            State = null;
        }
        else if (isExpired && State is (ProblemState.Suspected or ProblemState.Confirmed))
        {
            State = ProblemState.Unresolved;
        }
    }

    private void RecordFailure(DeliveryCounters counters, TimeSpan now, bool isCertain)
    {
        if (State is not (ProblemState.Suspected or ProblemState.Confirmed))
        {
            _suspectedSince = now;
        }

        var isConfirmed = isCertain || State == ProblemState.Confirmed || now - _suspectedSince >= check.Grace;
        State = isConfirmed ? ProblemState.Confirmed : ProblemState.Suspected;
        _expiresAt = now + (isConfirmed ? Expiry + check.AttemptInterval : RetryWindow);
        _hasSucceededSinceFailure = false;
        _isSuccessAmbiguous = isConfirmed && counters.IsShared;
    }
}
