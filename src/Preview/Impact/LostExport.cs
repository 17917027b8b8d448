using System.Text.RegularExpressions;

namespace GitOpsOperator.Preview.Impact;

/// <summary>The series that a server would no longer send to its destinations.</summary>
/// <param name="Urls">The URL of each destination, which is empty for a Thanos sidecar.</param>
/// <param name="Labels">The labels that all the series have.</param>
/// <param name="IsCertain">False if the series may remain, or if their removal is the purpose of the change.</param>
public sealed partial record LostExport(
    IReadOnlyList<string> Urls,
    IReadOnlyList<string> Metrics,
    IReadOnlyDictionary<string, string> Labels,
    bool IsCertain
)
{
    /// <summary>True if only the format of the labels <c>le</c> and <c>quantile</c> changes, which matters only to a matcher.</summary>
    public bool ChangesOnlyBounds { get; init; }

    /// <summary>Lists the recording rules that read the series, directly or through each other.</summary>
    public HashSet<RecordingRule> FindRecordings(AlertRuleSet rules)
    {
        var recordings = rules.Recordings.Where(recording => IsReadBy(recording.Rule)).ToHashSet();
        while (rules.Recordings.Except(recordings).Where(other => recordings.Any(other.Rule.Reads)).ToList() is [_, ..] readers)
        {
            recordings.UnionWith(readers);
        }

        return recordings;
    }

    internal IEnumerable<AlertRule> ListAlerts(AlertRuleSet rules)
    {
        var recordings = FindRecordings(rules);
        bool IsSensitive(AlertRule rule) => !ChangesOnlyBounds || BoundMatcherRegex().IsMatch(rule.Expression);
        var hasSensitiveRecording = recordings.Any(recording => IsSensitive(recording.Rule));
        return rules.Rules.Where(rule =>
            recordings.Any(rule.Reads) ? hasSensitiveRecording || IsSensitive(rule) : IsReadBy(rule) && IsSensitive(rule)
        );
    }

    private bool IsReadBy(AlertRule rule) => Metrics.Any(metric => rule.Reads(new(metric, rule, Labels)));

    [GeneratedRegex("""\b(?:le|quantile)["'`]?\s*[=!]""")]
    private static partial Regex BoundMatcherRegex();
}
