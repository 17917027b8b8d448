using GitOpsOperator.Preview;
using GitOpsOperator.Preview.Impact;
using GitOpsOperator.Reconcile.Reviews.Text;

namespace GitOpsOperator.Reconcile.Reviews;

/// <summary>Selects the results of an alert preview that affect the verdict: those that make an existing alert worse.</summary>
internal static class AlertEffects
{
    private const int MaxNames = 3;

    /// <summary>The first effect is the worst, and decides the verdict. A partial loss must not hide a silenced alert.</summary>
    public static IEnumerable<PlanEffect> List(AlertPreview preview) =>
        from loss in AlertLoss.Describe(preview.Losses, MaxNames)
        where loss.Kind != AlertLossKind.Undecided
        select new PlanEffect(loss.Kind == AlertLossKind.Outage ? EffectKind.Outage : EffectKind.AtRisk, loss.Text);

    public static IEnumerable<string> ListUndecidedLosses(AlertPreview preview) =>
        AlertLoss.Describe(preview.Losses.Where(loss => loss.Kind == AlertLossKind.Undecided), MaxNames).Select(loss => loss.Text);

    public static IEnumerable<string> ListSkippedChecks(AlertPreview preview)
    {
        foreach (var text in ListUndecidedLosses(preview))
        {
            yield return text;
        }

        if (preview.Failure is { } cause)
        {
            yield return $"the effect on alerts: {cause}";
        }

        if (preview is { HasSkippedChecks: true, Failure: null })
        {
            yield return "whether every changed rule can fire: the alert preview is incomplete";
        }

        // A new rule often precedes its metrics, so only the doubts about an existing alert count.
        var doubtfulRules = preview.Rules.Where(HasNewWarning);
        if (doubtfulRules.Select(rule => rule.Alert).Except(preview.Losses.Select(loss => loss.Alert)).ToArray() is [_, ..] names)
        {
            yield return $"whether {RiskMessages.JoinNames(names)} can still fire and notify: the alert preview has a warning";
        }
    }

    private static bool HasNewWarning(RulePreview rule) =>
        rule is { Before: { } before, After: { } after }
        && (
            after.History.Warnings.Except(before.History.Warnings).Any()
            || (after.Route.LosesAlerts && !before.Route.LosesAlerts && !before.Route.IsUndelivered)
        );
}
