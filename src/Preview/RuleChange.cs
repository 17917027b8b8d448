namespace GitOpsOperator.Preview;

/// <summary>The rules of one server before and after a change.</summary>
/// <param name="cluster">The cluster that evaluates the rules, or null if the operator does not manage the server.</param>
public sealed class RuleChange(ClusterKey? cluster, AlertRuleSet before, AlertRuleSet after, IRuleReplayer replayer)
{
    private readonly List<RecordingRule> _changedRecordings = FindChangedRecordings(before.Recordings, after.Recordings);

    public ClusterKey? Cluster => cluster;

    public AlertRuleSet Before => before;

    public AlertRuleSet After => after;

    public IRuleReplayer Replayer => replayer;

    /// <summary>The metrics whose stored samples do not reflect the new recording rules.</summary>
    public IReadOnlySet<string> ChangedMetrics =>
        new SortedSet<string>(_changedRecordings.Select(recording => recording.Metric), StringComparer.Ordinal);

    internal IReadOnlyList<RulePair> Pairs { get; } = RuleComparison.PairRules(before, after);

    /// <summary>Describes the inputs that are no longer recorded. A rule that selects metrics by pattern may not need them.</summary>
    internal IEnumerable<string> ListRemovedInputs(AlertRule rule) =>
        _changedRecordings
            .Where(rule.Reads)
            .Select(recording => recording.Metric)
            .Except(after.Recordings.Where(rule.Reads).Select(recording => recording.Metric))
            .Where(metric => rule.NormalizedExpression.Contains(metric, StringComparison.Ordinal))
            .Select(metric =>
                after.Recordings.Any(recording => recording.Metric == metric) ? $"{metric} with the selected labels" : metric
            );

    internal string? FindChangedInput(AlertRule rule) => _changedRecordings.FirstOrDefault(rule.Reads)?.Metric;

    /// <summary>Lists the new and changed recording rules whose inputs already have stored samples.</summary>
    internal IEnumerable<RecordingRule> ListCheckableRecordings() =>
        after.Recordings.Intersect(_changedRecordings).Where(recording => FindChangedInput(recording.Rule) is null);

    private static (string, string) Identify(RecordingRule recording) => (recording.Metric, recording.Rule.Definition);

    /// <summary>Lists both versions of each changed recording rule, and the recording rules that depend on them.</summary>
    private static List<RecordingRule> FindChangedRecordings(ImmutableArray<RecordingRule> before, ImmutableArray<RecordingRule> after)
    {
        // Several environments can have copies of a rule, so their number matters.
        var counts = before.CountBy(Identify).ToHashSet();
        counts.SymmetricExceptWith(after.CountBy(Identify));
        var differences = counts.Select(count => count.Key).ToHashSet();
        var changedRules = new List<RecordingRule>();
        var newRules = before.Concat(after).Where(rule => differences.Contains(Identify(rule))).ToList();
        while (newRules.Count > 0)
        {
            changedRules.AddRange(newRules);
            newRules = [.. after.Except(changedRules).Where(recording => newRules.Any(recording.Rule.Reads))];
        }

        return [.. changedRules.OrderBy(rule => rule.Metric, StringComparer.Ordinal)];
    }
}
