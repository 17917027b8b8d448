namespace GitOpsOperator.Specs.Values;

/// <summary>Cancels an operation after a duration on the injected clock, or as soon as the caller cancels it.</summary>
public sealed class TimeLimit : IDisposable
{
    private readonly CancellationTokenSource _timer;
    private readonly CancellationTokenSource _linked;

    public TimeLimit(TimeSpan duration, TimeProvider time, CancellationToken cancellationToken)
    {
        _timer = new(duration, time);
        _linked = CancellationTokenSource.CreateLinkedTokenSource(_timer.Token, cancellationToken);
    }

    public CancellationToken Token => _linked.Token;

    public bool HasExpired => _timer.IsCancellationRequested;

    public void Restart(TimeSpan duration) => _timer.CancelAfter(duration);

    public void Dispose()
    {
        _linked.Dispose();
        _timer.Dispose();
    }
}
