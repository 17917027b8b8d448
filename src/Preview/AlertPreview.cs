namespace GitOpsOperator.Preview;

/// <summary>The effect of a change on alerts.</summary>
/// <param name="Rules">The new, changed and removed alerting rules. Their order does not depend on any count.</param>
/// <param name="Rerouted">The unchanged alerting rules whose receivers change.</param>
/// <param name="Notes">The remarks that apply to the whole preview, as sentences without periods.</param>
public sealed record AlertPreview(ImmutableArray<RulePreview> Rules, ImmutableArray<ReroutedAlert> Rerouted, ImmutableArray<string> Notes)
{
    public static readonly AlertPreview Empty = new([], [], []);

    /// <summary>The existing alerts that lose data or notifications, or for which the evidence cannot decide.</summary>
    public ImmutableArray<AlertLoss> Losses { get; init; } = [];

    /// <summary>The alerts that fire now and get other labels, so that their receivers see them resolve and fire again.</summary>
    public ImmutableArray<string> Renotified { get; init; } = [];

    /// <summary>The rules in which only annotations change. They are neither replayed nor routed.</summary>
    public ImmutableArray<RulePreview> Reworded { get; init; } = [];

    /// <summary>The length of the replayed period.</summary>
    public TimeSpan History { get; init; }

    /// <summary>The first reason why a server could not be queried, or null.</summary>
    public string? ServerError { get; init; }

    /// <summary>The reason why the preview is incomplete, such as a missing tool or an unreachable server, or null.</summary>
    public string? Failure { get; init; }

    /// <summary>The first reason for an incomplete preview that may end without a person's action, such as a timeout, or null.</summary>
    public string? TemporaryFailure { get; init; }

    public ImmutableArray<(string Metric, string Warning)> RecordingWarnings { get; init; } = [];

    /// <summary>True if a search for reasons why a rule cannot fire has ended early.</summary>
    public bool HasSkippedChecks { get; init; }

    public AlertJudgment Judgment => new(this);

    public bool IsEmpty =>
        Losses.IsEmpty
        && Renotified.IsEmpty
        && RecordingWarnings.IsEmpty
        && Rules.IsEmpty
        && Reworded.IsEmpty
        && Rerouted.IsEmpty
        && Notes.IsEmpty;

    public AlertPreview Concat(AlertPreview other) =>
        new([.. Rules, .. other.Rules], [.. Rerouted, .. other.Rerouted], [.. Notes.Union(other.Notes)])
        {
            History = other.Rules.IsEmpty ? History : other.History,
            Losses = [.. Losses, .. other.Losses],
            Renotified = [.. Renotified, .. other.Renotified],
            Reworded = [.. Reworded, .. other.Reworded],
            RecordingWarnings = [.. RecordingWarnings, .. other.RecordingWarnings],
        };
}

/// <param name="Cluster">See <see cref="RuleChange"/>.</param>
/// <param name="Alert">The alert's name. If the server has several rules with that name, the severity is appended.</param>
/// <param name="Before">Null if the rule is new.</param>
/// <param name="After">Null if the rule is removed.</param>
public sealed record RulePreview(ClusterKey? Cluster, string Alert, RuleOutcome? Before, RuleOutcome? After)
{
    public required string Name { get; init; }

    /// <inheritdoc cref="AlertRule.Summary"/>
    public string? Summary { get; init; }

    /// <inheritdoc cref="AlertRule.Location"/>
    public SourceLocation? Location { get; init; }

    /// <summary>True if only a recording rule that the rule depends on has changed.</summary>
    public bool IsDependent { get; init; }

    /// <summary>Empty for a new, removed or dependent rule.</summary>
    public ImmutableArray<RuleFieldChange> ChangedFields { get; init; } = [];

    /// <summary>
    /// The routes of both versions if their receivers differ. A prediction lists receivers that no real alert may reach, so if only one
    /// version fired, both routes are predictions.
    /// </summary>
    public (AlertRoute Before, AlertRoute After)? ReceiverChange
    {
        get
        {
            if (Before is null || After is null)
            {
                return null;
            }

            var haveBothFired = Before.HasFired && After.HasFired;
            var routeBefore = haveBothFired ? Before.Route : Before.Prediction;
            var routeAfter = haveBothFired ? After.Route : After.Prediction;
            return routeBefore.HasSameReceivers(routeAfter) ? null : (routeBefore, routeAfter);
        }
    }

    /// <summary>True if the replays show a difference. A version that does not exist never fires.</summary>
    public bool ChangesFirings =>
        (Before?.History.Firings, After?.History.Firings) is ({ } before, { } after)
            ? (before.Count, before.AlreadyFiring, before.Duration) != (after.Count, after.AlreadyFiring, after.Duration)
            : (Before is null || After is null) && Latest.HasFired;

    public RuleOutcome Latest => After ?? Before!;

    public IEnumerable<RuleOutcome> Outcomes => new[] { Before, After }.OfType<RuleOutcome>();

    public string Change =>
        this switch
        {
            { Before: null } => "new",
            { After: null } => "removed",
            { IsDependent: true } => "dependent",
            _ => "changed",
        };
}

/// <param name="Route">The route of the alerts that fired. If none fired, the route is predicted from the rule's labels.</param>
/// <param name="Prediction">The route that follows from the rule's labels.</param>
public sealed record RuleOutcome(RuleHistory History, AlertRoute Route, AlertRoute Prediction)
{
    public bool HasFired => History.Firings is { HasFired: true };
}

/// <inheritdoc cref="RulePreview"/>
public sealed record ReroutedAlert(ClusterKey? Cluster, string Alert, AlertRoute Before, AlertRoute After)
{
    public bool IsRerouted => !Before.HasSameReceivers(After) || Before.ConditionsDigest != After.ConditionsDigest;
}
