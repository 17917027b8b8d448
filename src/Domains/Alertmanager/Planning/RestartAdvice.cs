using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Alertmanager.Planning;

/// <summary>
/// Names the inhibited alerts that a restart can send. Replicas neither store nor share alerts, so a restarted replica may receive an
/// inhibited alert before the alert that inhibits it.
/// </summary>
internal static class RestartAdvice
{
    /// <summary>The sum of the default resend delay and prometheus-operator's default evaluation interval.</summary>
    private const int ResendSeconds = 90;

    /// <summary>The first minor version that receives <c>minReadySeconds</c> as <c>--dispatch.start-delay</c>.</summary>
    private const int StartDelayMinor = 30;

    public static PlanForecast AddFindings(PlanForecast plan, AlertmanagerDesired desired, AlertmanagerLive live)
    {
        if (plan.Summary.Restart == 0 || live.InhibitedAlerts is { IsEmpty: true } || !CanMissInhibition(desired, live))
        {
            return plan;
        }

        if (live.InhibitedAlerts is not { } names)
        {
            return plan with
            {
                NotChecked = plan.NotChecked.Add("whether a restart sends inhibited alerts: no replica has listed its alerts"),
            };
        }

        var upgradeAdvice = desired.Version.Minor >= StartDelayMinor ? "" : "upgrade to Alertmanager 0.30 or later and ";
        var risk = PlanEffect.AtRisk(
            $"{HealthText.FormatNames(names)} can notify despite the inhibit rules, because a restarted replica may receive the inhibiting "
                + $"alerts later. To prevent this, {upgradeAdvice}set spec.minReadySeconds to {ResendSeconds} or more"
        );
        return plan with { ChangeEffects = plan.ChangeEffects.Add(risk) };
    }

    public static bool CanMissInhibition(AlertmanagerDesired desired, AlertmanagerLive live)
    {
        var requestsDelay =
            desired.Spec["additionalArgs"].Items.Any(argument => argument["name"].Text == "dispatch.start-delay")
            || desired.Spec["minReadySeconds"].WholeNumber >= ResendSeconds;
        var delaysNotifications = requestsDelay && desired.Version.Minor >= StartDelayMinor;
        return !delaysNotifications && HasInhibitRules(live);
    }

    private static bool HasInhibitRules(AlertmanagerLive live) =>
        live.Rendered.Files is { } files
        && ConfigParser.Parse(files.Text) is ConfigMapping root
        && root["inhibit_rules"] is ConfigSequence { Count: > 0 };
}
