namespace GitOpsOperator.Preview.Impact;

/// <summary>Follows the current series of one server through a change, from their targets to the alerts that they can fire.</summary>
public interface IAlertTracer
{
    /// <summary>True if the change can add series that the server does not have yet.</summary>
    bool AddsTargets { get; }

    Task<TraceResult> TraceAsync(TraceRequest request, QueryBudget budget, CancellationToken cancellationToken);
}

/// <param name="RoutedRules">The rules whose routes depend on their series. They are traced even if their data is not at stake.</param>
/// <param name="RoutedLabels">The labels that can decide where an alert goes.</param>
/// <param name="Unselected">The monitors that still exist, but that no server selects, as <c>KIND NAMESPACE/NAME</c>.</param>
public sealed record TraceRequest(
    RuleChange Change,
    IReadOnlySet<RulePair> RoutedRules,
    IReadOnlyList<string> RoutedLabels,
    IReadOnlySet<string> Unselected
)
{
    /// <summary>True to read the firing alerts even if no rule is traced.</summary>
    public bool NeedsFiringAlerts { get; init; }
}

public sealed class TraceResult
{
    /// <summary>The alerts that the series of each traced rule can fire, whatever their values are.</summary>
    public Dictionary<RulePair, List<AlertInstance>> Instances { get; } = [];

    public List<AlertLoss> Losses { get; } = [];

    /// <summary>The labels of the alerts that fire now. Empty unless a rule was traced, or the request needs them.</summary>
    public List<AlertLabels> Firing { get; } = [];

    /// <summary>The reason why the server's data is unavailable, or null.</summary>
    public ReplayFailure? Failure { get; set; }
}

/// <summary>The labels of one alert before and after a change, without external labels.</summary>
/// <param name="Cause">The reason why the labels of the alert's series change, or null.</param>
public sealed record AlertInstance(AlertLabels Before, AlertLabels After, string? Cause = null)
{
    /// <summary>True if the rule has no series, so that a real alert may have further labels.</summary>
    public bool IsIncomplete { get; init; }
}
