using GitOpsOperator.Preview;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Reconcile.Reviews;

/// <summary>Selects the results of an alert preview that affect the verdict: those that make an existing alert worse.</summary>
internal static class AlertEffects
{
    public static IEnumerable<PlanEffect> List(AlertPreview preview)
    {
        var changedAlerts = preview.Rules.Where(rule => rule.ReceiverChange is { } change && StopsDelivery(change.Before, change.After));
        var reroutedAlerts = preview.Rerouted.Where(alert => StopsDelivery(alert.Before, alert.After));
        string[] names = [.. changedAlerts.Select(rule => rule.Alert).Union(reroutedAlerts.Select(alert => alert.Alert))];
        return names.Length == 0 ? [] : [PlanEffect.Outage($"notifications stop for {RiskMessages.JoinNames(names)}")];
    }

    public static IEnumerable<string> ListSkippedChecks(AlertPreview preview)
    {
        if (preview.Failure is { } cause)
        {
            yield return $"the effect on alerts: {cause}";
        }

        if (preview is { HasSkippedChecks: true, Failure: null })
        {
            yield return "whether every changed rule can fire: the alert preview is incomplete";
        }

        // A new rule often precedes its metrics, so only the doubts about an existing alert count.
        var doubtfulRules = preview.Rules.Where(rule => HasNewWarning(rule) || (rule.IsDependent && !preview.RecordingWarnings.IsEmpty));
        if (doubtfulRules.Select(rule => rule.Alert).Distinct().ToArray() is [_, ..] names)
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

    private static bool StopsDelivery(AlertRoute before, AlertRoute after) =>
        after.IsUndelivered && before.Receivers.Concat(before.ConditionalReceivers).Any(receiver => receiver.HasIntegrations);
}
