namespace GitOpsOperator.Reconcile.Preview;

/// <summary>The rules of one server before and after a change.</summary>
/// <param name="cluster">The cluster that evaluates the rules, or null if the operator does not manage the server.</param>
public sealed class RuleChange(ClusterKey? cluster, AlertRuleSet before, AlertRuleSet after, IRuleReplayer replayer)
{
    public ClusterKey? Cluster => cluster;

    public AlertRuleSet Before => before;

    public AlertRuleSet After => after;

    public IRuleReplayer Replayer => replayer;

    /// <summary>The metrics whose stored samples do not reflect the new recording rules.</summary>
    public IReadOnlySet<string> ChangedMetrics { get; } = FindChangedMetrics(before.Recordings, after.Recordings);

    internal IReadOnlyList<RulePair> Pairs { get; } = RuleComparison.PairRules(before, after);

    internal IEnumerable<string> ListRemovedInputs(AlertRule rule) =>
        ChangedMetrics.Where(rule.ReadsMetric).Except(after.Recordings.Select(recording => recording.Metric));

    internal string? FindChangedInput(AlertRule rule) => ChangedMetrics.FirstOrDefault(rule.ReadsMetric);

    private static SortedSet<string> FindChangedMetrics(ImmutableArray<RecordingRule> before, ImmutableArray<RecordingRule> after)
    {
        var differences = before.Select(rule => (rule.Metric, rule.Definition)).ToHashSet();
        differences.SymmetricExceptWith(after.Select(rule => (rule.Metric, rule.Definition)));
        var changedMetrics = new SortedSet<string>(StringComparer.Ordinal);
        var newMetrics = differences.Select(rule => rule.Metric).ToList();
        while (newMetrics.Count > 0)
        {
            changedMetrics.UnionWith(newMetrics);
            newMetrics = [.. after.Where(rule => newMetrics.Any(rule.ReadsMetric)).Select(rule => rule.Metric).Except(changedMetrics)];
        }

        return changedMetrics;
    }
}
