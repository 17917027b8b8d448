namespace GitOpsOperator.Domains.Prometheus.Preview.Impact;

/// <summary>A current series, and what a change does to it. It can stand for several that differ in unread labels.</summary>
internal sealed class StoredSeries(AlertLabels labels)
{
    public AlertLabels Labels { get; } = labels;

    /// <summary>The labels after the change, or null if the series is lost or may be lost.</summary>
    public AlertLabels? NewLabels { get; set; } = labels;

    /// <summary>The reason why the series is lost or gets other labels, or null.</summary>
    public LossCause? Cause { get; set; }

    /// <summary>The reason why the value of <c>up</c> becomes 0, or null.</summary>
    public LossCause? Failure { get; set; }

    public SampleRate Rate { get; init; }

    public SampleRate NewRate { get; init; }

    /// <summary>True for a series that does not exist yet, such as the counter of an error that has not occurred.</summary>
    public bool IsAssumed { get; init; }

    /// <summary>The reason why this series exists only after the change, as a copy of another one, or null.</summary>
    public string? CopyCause { get; init; }
}

/// <summary>The interval between the samples of a series, which is zero if it is unknown, and the job or rule that sets it.</summary>
internal readonly record struct SampleRate(TimeSpan Interval, string Producer);

/// <param name="Text">A sentence without a period.</param>
internal sealed record LossCause(Certainty Certainty, string Text);

internal enum Certainty
{
    /// <summary>The change deletes the series' monitor, job or static target. That matters only to an alert without other data.</summary>
    Deliberate,

    /// <summary>The series counts as lost only because the evidence cannot show that it remains.</summary>
    Possible,

    /// <summary>The series is lost at times, or an unknown series may replace it.</summary>
    Partial,
    Certain,
}
