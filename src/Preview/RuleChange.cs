namespace GitOpsOperator.Preview;

/// <summary>The rules of one server before and after a change.</summary>
/// <param name="cluster">The cluster that evaluates the rules, or null if the operator does not manage the server.</param>
public sealed class RuleChange(ClusterKey? cluster, AlertRuleSet before, AlertRuleSet after, IRuleReplayer replayer, IAlertTracer tracer)
{
    private readonly List<RecordingRule> _changedRecordings = FindChangedRecordings(before.Recordings, after.Recordings);

    public ClusterKey? Cluster => cluster;

    public AlertRuleSet Before => before;

    public AlertRuleSet After => after;

    /// <summary>The old rules, for a replay that computes the changed recording rules.</summary>
    internal AlertRuleSet ComputedBefore => field ??= before with { EditedRecordings = [.. _changedRecordings] };

    /// <summary>The new rules, for a replay that computes the changed recording rules.</summary>
    internal AlertRuleSet ComputedAfter => field ??= after with { EditedRecordings = ComputedBefore.EditedRecordings };

    public IRuleReplayer Replayer => replayer;

    public IAlertTracer Tracer => tracer;

    /// <summary>The metrics whose stored samples do not reflect the new recording rules.</summary>
    public IReadOnlySet<string> ChangedMetrics =>
        new SortedSet<string>(_changedRecordings.Select(recording => recording.Metric), StringComparer.Ordinal);

    public IReadOnlyList<RulePair> Pairs { get; } = RuleComparison.PairRules(before, after);

    /// <summary>Describes the inputs that are no longer recorded. A rule that selects metrics by pattern may not need them.</summary>
    internal IEnumerable<string> ListRemovedInputs(AlertRule rule)
    {
        var changedInputs = _changedRecordings.Where(rule.Reads).Select(recording => recording.Metric);
        var remainingInputs = after.Recordings.Where(rule.Reads).Select(recording => recording.Metric);
        var removedInputs = changedInputs.Except(remainingInputs);
        foreach (var metric in removedInputs.Where(metric => rule.NormalizedExpression.Contains(metric, StringComparison.Ordinal)))
        {
            var isRecordedWithOtherLabels = after.Recordings.Any(recording => recording.Metric == metric);
            yield return isRecordedWithOtherLabels ? $"{metric} with the selected labels" : metric;
        }
    }

    internal string? FindChangedInput(AlertRule rule) => _changedRecordings.FirstOrDefault(rule.Reads)?.Metric;

    /// <summary>Lists the new and changed recording rules whose inputs already have stored samples.</summary>
    internal IEnumerable<RecordingRule> ListCheckableRecordings() =>
        after.Recordings.Intersect(_changedRecordings).Where(recording => FindChangedInput(recording.Rule) is null);

    private static RecordingKey GetKey(RecordingRule recording) => new(recording.Metric, recording.Rule.Definition);

    /// <summary>Lists both versions of each changed recording rule, and the recording rules that depend on them.</summary>
    private static List<RecordingRule> FindChangedRecordings(ImmutableArray<RecordingRule> before, ImmutableArray<RecordingRule> after)
    {
        // Several environments can have copies of a rule, so their number matters.
        var rulesBeforeByKey = before.ToLookup(GetKey);
        var rulesAfterByKey = after.ToLookup(GetKey);
        bool HasChangedCopyCount(RecordingRule rule) => rulesBeforeByKey[GetKey(rule)].Count() != rulesAfterByKey[GetKey(rule)].Count();

        var changedRules = new List<RecordingRule>();
        var newlyFoundRules = before.Concat(after).Where(HasChangedCopyCount).ToList();
        while (newlyFoundRules.Count > 0)
        {
            changedRules.AddRange(newlyFoundRules);
            newlyFoundRules = FindDependentRules(after.Except(changedRules), inputRules: newlyFoundRules);
        }

        return [.. changedRules.OrderBy(rule => rule.Metric, StringComparer.Ordinal)];
    }

    private static List<RecordingRule> FindDependentRules(IEnumerable<RecordingRule> candidates, List<RecordingRule> inputRules) =>
        [.. candidates.Where(candidate => inputRules.Any(candidate.Rule.Reads))];

    private readonly record struct RecordingKey(string Metric, string Definition);
}
