namespace GitOpsOperator.Specs.Values;

/// <summary>A retry delay that doubles with each consecutive failure.</summary>
public readonly record struct Backoff(TimeSpan First, TimeSpan Max)
{
    /// <summary>The delay is doubled at most this many times. Further doubling would exceed any maximum delay and could overflow.</summary>
    private const int MaxDoublings = 30;

    /// <summary>Returns the delay after the given number of consecutive failures, or zero if there were no failures.</summary>
    public TimeSpan GetDelay(int failureCount)
    {
        if (failureCount <= 0)
        {
            return TimeSpan.Zero;
        }

        return failureCount > MaxDoublings ? Max : TimeSpan.FromTicks(Math.Min(Max.Ticks, First.Ticks << (failureCount - 1)));
    }
}
