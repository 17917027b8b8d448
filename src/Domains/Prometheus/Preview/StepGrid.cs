namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>The timestamps of a range query. Steps are numbered from 0.</summary>
internal readonly record struct StepGrid(DateTimeOffset Start, TimeSpan Step, int Count)
{
    public DateTimeOffset this[int index] => Start.AddTicks(Step.Ticks * index);

    /// <summary>Uses multiples of the step, because the query frontends of Thanos and Mimir can round to them.</summary>
    public static StepGrid Align(DateTimeOffset start, DateTimeOffset end, TimeSpan step)
    {
        var firstStepSinceEpoch = (start - DateTimeOffset.UnixEpoch).Ticks / step.Ticks;
        var lastStepSinceEpoch = (end - DateTimeOffset.UnixEpoch).Ticks / step.Ticks;
        var alignedStart = DateTimeOffset.UnixEpoch.AddTicks(firstStepSinceEpoch * step.Ticks);
        var stepCount = (int)Math.Min(lastStepSinceEpoch - firstStepSinceEpoch + 1, int.MaxValue);
        return new(alignedStart, step, stepCount);
    }

    /// <summary>Returns the first step after a time. Returns <c>Count</c> if there is none.</summary>
    public int FindStepAfter(DateTimeOffset time) => time < Start ? 0 : (int)Math.Min(((time - Start).Ticks / Step.Ticks) + 1, Count);
}

/// <summary>Consecutive steps. <c>End</c> is the first step after them.</summary>
internal readonly record struct StepRange(int Start, int End);
