namespace GitOpsOperator.Preview;

/// <summary>The result of replaying one version of a rule on stored samples. Only the alerts contain label values.</summary>
public sealed record RuleHistory
{
    /// <summary>The firings, or null if they are unknown.</summary>
    public FiringSummary? Firings { get; init; }

    /// <summary>The reason why the firings are unknown.</summary>
    public ReplayFailure? Failure { get; init; }

    /// <summary>The distinct label sets that fired, without external labels.</summary>
    public ImmutableArray<AlertLabels> Alerts { get; init; } = [];

    /// <summary>The label sets that fire at the end of the period, or null if the server could not evaluate the rule.</summary>
    public IReadOnlyList<AlertLabels>? FiringNow { get; init; }

    /// <summary>The reason why Prometheus would discard some evaluations, or null.</summary>
    public string? EvaluationProblem { get; init; }

    /// <summary>The selectors that should have series, but have none in the period.</summary>
    public ImmutableArray<string> EmptySelectors { get; init; } = [];

    /// <summary>The number of series at the last evaluation, or null if it is unknown.</summary>
    public long? LastSeriesCount { get; init; }

    /// <summary>The metrics that the expression requires, but that have no series in the period.</summary>
    public ImmutableArray<string> MissingMetrics { get; init; } = [];

    /// <summary>The probable mistakes in the rule, as sentences without periods.</summary>
    public ImmutableArray<string> Warnings { get; init; } = [];

    /// <summary>The reasons why the result is inexact, as sentences without periods.</summary>
    public ImmutableArray<string> Notes { get; init; } = [];

    public static RuleHistory CreateUnknown(string reason) => new() { Failure = new(ReplayFailureKind.NotReplayed, reason) };
}

/// <param name="Count">The number of times that an alert started to fire within the period.</param>
/// <param name="AlreadyFiring">The number of alerts that fired since before the period.</param>
/// <param name="Duration">The sum of the firing time of all alerts.</param>
/// <param name="Timeline">The highest number of firing alerts in each equal part of the period. Null for a part without data.</param>
/// <param name="Covered">The part of the period for which the server has data.</param>
public sealed record FiringSummary(long Count, long AlreadyFiring, TimeSpan Duration, ImmutableArray<int?> Timeline, TimeSpan Covered)
{
    public bool HasFired => Count + AlreadyFiring > 0;
}

/// <param name="HasResults">Null if the query failed.</param>
public sealed record ResultProbe(bool? HasResults, ReplayFailure? Failure = null)
{
    /// <summary>True if there is a result at the end of the period.</summary>
    public bool IsCurrent { get; init; }

    /// <summary>True if an empty result proves nothing, as with <c>absent()</c>.</summary>
    public bool MayAwaitEvent { get; init; }

    /// <summary>True if an <c>unless</c> removes all results, during the whole period.</summary>
    public bool IsAlwaysExcepted { get; init; }
}

/// <summary>The reasons why a rule cannot fire, as sentences without periods.</summary>
/// <param name="Failure">The reason why the diagnosis is incomplete, or null.</param>
public sealed record RuleDiagnosis(IReadOnlyList<string> Warnings, IReadOnlyList<string> Notes, ReplayFailure? Failure = null);

/// <param name="Reason">A clause that can follow "because". It never quotes the server.</param>
public sealed record ReplayFailure(ReplayFailureKind Kind, string Reason)
{
    /// <summary>True if the server has rejected the request, for example because of its credentials or its path.</summary>
    public bool IsRejection { get; init; }

    public bool IsCausedByRule => Kind is ReplayFailureKind.EvaluationError or ReplayFailureKind.InvalidExpression;
}

public enum ReplayFailureKind
{
    NotReplayed,
    ResponseTooLarge,
    EvaluationError,
    InvalidExpression,
    ServerError,
}
