using System.Text.Json;
using System.Text.RegularExpressions;
using GitOpsOperator.Preview;

namespace GitOpsOperator.Domains.Prometheus.Preview;

/// <param name="Metric">Null if the selector can match several metrics.</param>
internal sealed record Selector(string Text, string? Metric, IReadOnlyList<SelectorMatcher> Matchers)
{
    public const string NameLabel = "__name__";

    public SelectorRole Role { get; init; }

    /// <summary>The operands of <c>old_name or new_name</c> share a number. Only one of them needs to have series.</summary>
    public int? FallbackGroup { get; init; }

    public TimeSpan Offset { get; init; }

    /// <summary>The sum of the enclosing ranges. A sample affects the result for this long.</summary>
    public TimeSpan Window { get; init; }

    public bool IsRequired => Role == SelectorRole.Required;

    public static string FormatMetricSelector(string metric) => $"{{{NameLabel}={JsonSerializer.Serialize(metric)}}}";

    public bool IsFallbackFor(Selector other) => FallbackGroup is not null && FallbackGroup == other.FallbackGroup;

    /// <summary>A label that the recording rule does not set may have any value, because Thanos adds external labels.</summary>
    public bool MayRead(RecordingRule recording)
    {
        var maySelectMetric = Metric is null || Metric == recording.Metric;
        return maySelectMetric && Matchers.All(matcher => matcher.MayMatch(FindRecordedLabelValue(recording, matcher.Label)));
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

/// <param name="Value">Null if the string has escape sequences.</param>
internal sealed record SelectorMatcher(string Label, string Operation, string? Value)
{
    /// <summary>Returns false only if the matcher certainly rejects the value. Null is an unknown value.</summary>
    public bool MayMatch(string? labelValue)
    {
        if (labelValue is null || Value is null)
        {
            return true;
        }

        // .NET has no POSIX classes.
        var usesPosixClass = Value.Contains("[:", StringComparison.Ordinal);
        if (usesPosixClass)
        {
            return true;
        }

        try
        {
            var comparesLiterally = Operation is "=" or "!=";
            var isMatch = comparesLiterally
                ? labelValue == Value
                : Regex.IsMatch(labelValue, $@"\A(?s:{Value})\z", RegexOptions.NonBacktracking);
            var isNegated = Operation.StartsWith('!');
            return isNegated ? !isMatch : isMatch;
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            // Go accepts some patterns that .NET rejects.
            return true;
        }
    }
}
