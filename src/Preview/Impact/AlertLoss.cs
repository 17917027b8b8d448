namespace GitOpsOperator.Preview.Impact;

/// <summary>The harm that a change does to one existing alert. The texts contain no label value from the server.</summary>
/// <param name="Harm">A phrase that follows the names of one or more alerts, such as "can no longer fire".</param>
/// <param name="Cause">A sentence without a period.</param>
public sealed record AlertLoss(AlertLossKind Kind, string Harm, string Cause)
{
    /// <inheritdoc cref="RuleChange.Cluster"/>
    public ClusterKey? Cluster { get; init; }

    /// <inheritdoc cref="RulePreview.Alert"/>
    public string Alert { get; init; } = "";

    /// <summary>The series that other servers lose, if the loss concerns their alerts and the metrics are known.</summary>
    public IReadOnlyList<LostExport> Exports { get; init; } = [];

    public static AlertLoss RestartPendingPeriod(string cause) =>
        new(AlertLossKind.AtRisk, "would resolve and fire again later", $"{cause} restarts the period in \"for\"");

    public static AlertLoss CannotFire(string cause) => new(AlertLossKind.Outage, "can no longer fire", cause);

    public static AlertLoss MayNotFire(string cause) => new(AlertLossKind.Undecided, "can still fire", cause);

    public static AlertLoss MayNotNotify(string cause) => new(AlertLossKind.Undecided, "can still notify", cause);

    /// <summary>Returns one sentence without a period for each group of alerts with the same loss, starting with the worst.</summary>
    public static IEnumerable<(AlertLossKind Kind, string Text)> Describe(IEnumerable<AlertLoss> losses, int maxNames) =>
        from loss in losses
        group loss.Alert by (loss.Kind, loss.Harm, loss.Cause) into alerts
        orderby alerts.Key.Kind descending
        let prefix = alerts.Key.Kind == AlertLossKind.Undecided ? "whether " : ""
        select (alerts.Key.Kind, $"{prefix}{PreviewMessages.JoinNames(alerts, maxNames)} {alerts.Key.Harm}: {alerts.Key.Cause}");
}

public enum AlertLossKind
{
    /// <summary>The evidence cannot show whether the alert loses anything.</summary>
    Undecided,

    /// <summary>The alert loses some of its data or notifications, or would start to fire.</summary>
    AtRisk,

    /// <summary>The alert loses all of its data, or all of its notifications.</summary>
    Outage,
}
