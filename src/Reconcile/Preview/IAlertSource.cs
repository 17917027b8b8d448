namespace GitOpsOperator.Reconcile.Preview;

/// <summary>A workload type whose clusters evaluate alerting rules, such as Prometheus.</summary>
public interface IAlertSource
{
    /// <summary>Observes a cluster without changing it, and returns its rules.</summary>
    Task<AlertSourceState> ReadRulesAsync(ClusterDocument document, CancellationToken cancellationToken);
}

/// <summary>Reads alerting rules from manifests alone, for the <c>explain KIND/NAME PATH</c> command.</summary>
public interface IOfflineAlertSource
{
    AlertRuleSet ReadRules(ClusterDocument document);
}

/// <param name="Proposed">The rules that the cluster would load from the manifest, or null if the manifest cannot be rendered.</param>
/// <param name="Active">The last known good rules. The set is empty for a new cluster.</param>
public sealed record AlertSourceState(AlertRuleSet? Proposed, AlertRuleSet Active, ISeriesCounter Counter);

/// <summary>The rules of one cluster, and the destinations of its alerts.</summary>
/// <param name="Recordings">The output metric and the full text of each recording rule.</param>
public sealed record AlertRuleSet(
    ImmutableArray<AlertRule> Rules,
    ImmutableHashSet<(string Metric, string Definition)> Recordings,
    ImmutableArray<AlertDestination> Destinations
)
{
    public static readonly AlertRuleSet Empty = new([], [], []);

    /// <summary>A text that changes whenever a setting outside the rules can change the labels or destinations of an alert.</summary>
    public string DeliverySettings { get; init; } = "";

    /// <summary>The settings that affect routing but that the preview cannot evaluate, as sentences without periods.</summary>
    public ImmutableArray<string> Caveats { get; init; } = [];
}

/// <param name="Resource">The manifest that defines the rule, or null if it is unknown.</param>
/// <param name="Definition">The full text of the rule. A rule has changed if this text has changed.</param>
public sealed record AlertRule(string Name, ClusterKey? Resource, string Expression, string Definition, AlertLabels Labels)
{
    /// <summary>The location of the expression in Git, or null if the rule does not come from Git.</summary>
    public SourceLocation? Location { get; init; }
}

/// <summary>A Service to which a cluster sends its alerts.</summary>
public readonly record struct AlertDestination(string Namespace, string Service)
{
    public override string ToString() => $"Service {Namespace}/{Service}";
}

/// <summary>Evaluates alerting rules on a live cluster. Results never contain label values or error messages from that cluster.</summary>
public interface ISeriesCounter
{
    /// <param name="formerRule">The previous version of the rule, or null if the rule is new.</param>
    /// <param name="recordedMetrics">The metrics whose recording rules are added or changed together with the rule.</param>
    Task<SeriesPreview> CountAsync(
        AlertRule rule,
        AlertRule? formerRule,
        IReadOnlySet<string> recordedMetrics,
        QueryBudget budget,
        CancellationToken cancellationToken
    );
}
