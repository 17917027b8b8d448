namespace GitOpsOperator.Preview;

/// <summary>A workload type whose clusters evaluate alerting rules, such as Prometheus.</summary>
public interface IAlertSource
{
    /// <summary>Observes a cluster without changing it, and returns its rules.</summary>
    /// <param name="objects">See <see cref="PreviewedCluster.Objects"/>.</param>
    Task<AlertSourceState> ReadRulesAsync(ClusterManifest manifest, ManifestOverlay? objects, CancellationToken cancellationToken);
}

/// <summary>Reads alerting rules from manifests alone, for the <c>explain KIND/NAME PATH</c> command.</summary>
public interface IOfflineAlertSource
{
    AlertRuleSet ReadRules(ClusterManifest manifest);
}

/// <param name="Proposed">The rules that the cluster would load from the manifest, or null if the manifest cannot be rendered.</param>
/// <param name="Active">The last known good rules. The set is empty for a new cluster.</param>
/// <param name="Tracer">Compares the manifest's scrape jobs with the active ones.</param>
public sealed record AlertSourceState(AlertRuleSet? Proposed, Lazy<AlertRuleSet> Active, IRuleReplayer Replayer, IAlertTracer Tracer)
{
    /// <summary>True if the server already runs the proposed rules and settings, so that no other version needs to be read.</summary>
    public bool KeepsActiveRules { get; init; }
}

/// <summary>Replays alerting rules on the samples that a server has stored.</summary>
public interface IRuleReplayer
{
    /// <param name="ruleSet">The set that contains the rule.</param>
    Task<RuleHistory> ReplayAsync(AlertRule rule, AlertRuleSet ruleSet, QueryBudget budget, CancellationToken cancellationToken);

    /// <summary>Evaluates a rule as if all its comparisons held. Call it only after a replay has evaluated the rule.</summary>
    Task<ResultProbe> ProbeWithoutThresholdsAsync(
        AlertRule rule,
        AlertRuleSet ruleSet,
        QueryBudget budget,
        CancellationToken cancellationToken
    );

    /// <summary>Searches for reasons why a rule cannot fire. Call it only after a replay of the rule has returned a count.</summary>
    Task<RuleDiagnosis> DiagnoseAsync(AlertRule rule, bool hasFired, QueryBudget budget, CancellationToken cancellationToken);
}
