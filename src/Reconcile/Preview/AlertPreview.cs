namespace GitOpsOperator.Reconcile.Preview;

/// <summary>The effect of a change on alerts. A preview is advisory, so no verdict, exit code or approval depends on it.</summary>
/// <param name="Rules">The new and changed alerting rules.</param>
/// <param name="Rerouted">The unchanged alerting rules whose receivers change.</param>
/// <param name="Notes">The remarks that apply to the whole preview, as sentences without periods.</param>
public sealed record AlertPreview(ImmutableArray<RulePreview> Rules, ImmutableArray<ReroutedAlert> Rerouted, ImmutableArray<string> Notes)
{
    public static readonly AlertPreview Empty = new([], [], []);

    public bool IsEmpty => Rules.IsEmpty && Rerouted.IsEmpty && Notes.IsEmpty;

    public AlertPreview Concat(AlertPreview other) =>
        new([.. Rules, .. other.Rules], [.. Rerouted, .. other.Rerouted], [.. Notes.Union(other.Notes)]);
}

/// <param name="Cluster">The cluster that evaluates the rule.</param>
/// <param name="Alert">The alert's name. If the cluster has several rules with that name, the severity is appended.</param>
public sealed record RulePreview(ClusterKey Cluster, string Alert, bool IsNew, SeriesPreview Series, AlertRoute Route)
{
    /// <inheritdoc cref="AlertRule.Location"/>
    public SourceLocation? Location { get; init; }
}

/// <inheritdoc cref="RulePreview"/>
public sealed record ReroutedAlert(ClusterKey Cluster, string Alert, AlertRoute Before, AlertRoute After);

/// <summary>The result of evaluating a rule on the live data.</summary>
/// <param name="Count">The number of series that the expression returns, or null if the number is unknown.</param>
/// <param name="FormerCount">The same number for the previous version of the rule. Null if it is unknown or the rule is new.</param>
public sealed record SeriesPreview(long? Count, long? FormerCount)
{
    /// <summary>The metrics in the expression that have no series.</summary>
    public ImmutableArray<string> MissingMetrics { get; init; } = [];

    /// <summary>True if the server returned an evaluation error for the expression.</summary>
    public bool Fails { get; init; }

    /// <summary>The reasons why a result is unknown or inexact, as sentences without periods.</summary>
    public ImmutableArray<string> Notes { get; init; } = [];
}
