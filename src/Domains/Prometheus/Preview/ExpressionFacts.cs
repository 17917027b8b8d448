using GitOpsOperator.Domains.Prometheus.Preview.Impact;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <summary>The selectors, labels and functions of a PromQL expression.</summary>
/// <param name="Labels">The labels of the series that the expression returns.</param>
/// <param name="Functions">The functions, aggregations and binary operators.</param>
/// <param name="NamedLabels">The labels that the expression matches, groups by or computes.</param>
internal sealed record ExpressionFacts(
    AlertLabels Labels,
    ImmutableArray<Selector> Selectors,
    ImmutableHashSet<string> NamedLabels,
    ImmutableHashSet<string> Functions
)
{
    /// <summary>All metrics that the expression selects by name.</summary>
    public IEnumerable<string> Metrics => Selectors.Select(selector => selector.Metric).OfType<string>().Distinct();

    public bool IsScalar { get; init; }

    public bool UsesQueryRange => Functions.Overlaps(["start", "end", "step", "range"]);

    /// <summary>True if a gap in the data can produce a result. With <c>unless</c>, one side can read from before the gap.</summary>
    public bool MayFireWithoutData =>
        !Selectors.IsEmpty && Functions.Overlaps(["absent", "absent_over_time", "vector", "scalar", "unless"]);

    /// <summary>True if the result for one series depends on other series.</summary>
    public bool CombinesSeries => Selectors.Length > 1 || MayFireWithoutData || Functions.Overlaps(ExpressionAnalysis.Aggregations);

    /// <summary>The conditions that <c>or</c> combines. Each is meant to be able to fire.</summary>
    public ImmutableArray<string> Conditions { get; init; } = [];

    public ImmutableArray<RateRange> RateRanges { get; init; } = [];

    /// <summary>Computes the labels of the result's series.</summary>
    public required SeriesFlow Flow { get; init; }

    /// <summary>The labels that the expression joins on or copies.</summary>
    public required ImmutableHashSet<string> LinkedLabels { get; init; }

    public bool MayRead(RecordingRule recording) => Selectors.Any(selector => selector.MayRead(recording));
}

/// <summary>The argument of a function that needs two samples, such as <c>rate()</c>.</summary>
/// <param name="Input">The selector, or the expression of a subquery.</param>
/// <param name="Brackets">The range as it is written, such as <c>[5m]</c>.</param>
internal sealed record RateRange(string Input, string Brackets, TimeSpan Length);
