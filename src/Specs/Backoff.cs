namespace GitOpsOperator.Specs;

/// <summary>A pause that doubles with each failure in a row, from <paramref name="First"/> up to <paramref name="Max"/>.</summary>
public readonly record struct Backoff(TimeSpan First, TimeSpan Max)
{
    /// <summary>From here on the doubled pause is longer than any maximum, and would not fit into its type.</summary>
    private const int MaxDoublings = 30;

    /// <summary>Returns the pause after a number of failures in a row. There is none without a failure.</summary>
    public TimeSpan After(int failures)
    {
        if (failures <= 0)
        {
            return TimeSpan.Zero;
        }

        return failures > MaxDoublings ? Max : TimeSpan.FromTicks(Math.Min(Max.Ticks, First.Ticks << (failures - 1)));
    }
}
