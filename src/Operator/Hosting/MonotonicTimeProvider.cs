namespace GitOpsOperator.Operator.Hosting;

/// <summary>
/// A monotonic clock whose initial value is the current wall-clock time. Recurring jobs use this clock, so that they do not stall when the
/// system clock is set back.
/// </summary>
internal sealed class MonotonicTimeProvider(TimeProvider real) : TimeProvider
{
    private readonly DateTimeOffset _beginning = real.GetUtcNow();
    private readonly long _begun = real.GetTimestamp();

    /// <inheritdoc/>
    public override long TimestampFrequency => real.TimestampFrequency;

    /// <inheritdoc/>
    public override DateTimeOffset GetUtcNow() => _beginning + real.GetElapsedTime(_begun);

    /// <inheritdoc/>
    public override long GetTimestamp() => real.GetTimestamp();

    /// <inheritdoc/>
    public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period) =>
        real.CreateTimer(callback, state, dueTime, period);
}
