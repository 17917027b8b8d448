using GitOpsOperator.Reconcile.Preview;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <param name="Labels">The labels of the series that the expression returns.</param>
/// <param name="Functions">The functions and binary operators.</param>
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

    public bool UsesQueryRange => Functions.Overlaps(["start", "end", "step", "range"]);

    /// <summary>True if a gap in the data can produce a result. With <c>unless</c>, one side can read from before the gap.</summary>
    public bool MayFireWithoutData =>
        !Selectors.IsEmpty && Functions.Overlaps(["absent", "absent_over_time", "vector", "scalar", "unless"]);

    public bool MayRead(string metric) => Selectors.Any(selector => selector.Metric is null || selector.Metric == metric);
}

/// <param name="Metric">Null if the selector can match several metrics.</param>
/// <param name="IsRequired">False inside <c>absent()</c> and <c>absent_over_time()</c>.</param>
internal sealed record Selector(string Text, string? Metric, bool IsRequired, TimeSpan Offset = default);
