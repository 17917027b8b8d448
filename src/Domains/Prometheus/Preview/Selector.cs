using System.Text.Json;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <param name="Metric">Null if the selector can match several metrics.</param>
internal sealed record Selector(string Text, string? Metric, IReadOnlyList<LabelMatcher> Matchers)
{
    public const string NameLabel = "__name__";

    /// <summary>The index of the selector's first token, and that of the first token after its matchers.</summary>
    public (int Start, int End) Position { get; init; }

    public SelectorRole Role { get; init; }

    /// <summary>The operands of <c>old_name or new_name</c> share a number. Only one of them needs to have series.</summary>
    public int? FallbackGroup { get; init; }

    public TimeSpan Offset { get; init; }

    /// <summary>The sum of the enclosing ranges. A sample affects the result for this long.</summary>
    public TimeSpan Window { get; init; }

    /// <summary>The selector always has a result if its samples are closer than this. An instant looks back five minutes.</summary>
    public TimeSpan MaxInterval { get; init; } = TimeSpan.FromMinutes(5);

    public bool IsRequired => Role == SelectorRole.Required;

    /// <summary>The job that the selector names, or null.</summary>
    public string? Job => Matchers.FirstOrDefault(matcher => matcher is { Label: "job", Operation: "=", Value.Length: > 0 })?.Value;

    /// <summary>An assumed series can have a matcher's pattern as its value, which counts as a match.</summary>
    public bool Matches(AlertLabels labels) =>
        Matchers.All(matcher =>
            matcher.Matches(labels) != false || (matcher.Operation == "=~" && labels.Find(matcher.Label) == matcher.Value)
        );

    public static string FormatMetricSelector(string metric) => $"{{{NameLabel}={JsonSerializer.Serialize(metric)}}}";

    public bool IsFallbackFor(Selector other) => FallbackGroup is not null && FallbackGroup == other.FallbackGroup;

    /// <summary>A label that the recording rule does not set may have any value, because Thanos adds external labels.</summary>
    public bool MayRead(RecordingRule recording)
    {
        var maySelectMetric = Metric is null || Metric == recording.Metric;
        return maySelectMetric && Matchers.All(matcher => matcher.Matches(FindRecordedLabelValue(recording, matcher.Label)) != false);
    }

    private static string? FindRecordedLabelValue(RecordingRule recording, string labelName) =>
        labelName == NameLabel ? recording.Metric : recording.FixedLabels.GetValueOrDefault(labelName);
}

internal enum SelectorRole
{
    Required,

    /// <summary>The rule uses <c>absent()</c> to fire if the series are missing.</summary>
    Watched,

    /// <summary>Missing series are normal, as after <c>unless</c> or before <c>or vector(0)</c>.</summary>
    Optional,
}
