using GitOpsOperator.Domains.Alertmanager.Live;
using GitOpsOperator.Specs.Configuration;

namespace GitOpsOperator.Domains.Alertmanager.Planning;

/// <summary>
/// Warns if a restart can send inhibited alerts. Replicas neither store nor share alerts, so a restarted replica may receive an inhibited
/// alert before the alert that inhibits it.
/// </summary>
internal static class RestartAdvice
{
    /// <summary>The sum of the default resend delay and prometheus-operator's default evaluation interval.</summary>
    private const int ResendSeconds = 90;

    /// <summary>The first minor version that receives <c>minReadySeconds</c> as <c>--dispatch.start-delay</c>.</summary>
    private const int StartDelayMinor = 30;

    public static IEnumerable<string> ListWarnings(AlertmanagerDesired desired, AlertmanagerLive live, IEnumerable<ServerStep> steps)
    {
        var canDelay = desired.Version.Minor >= StartDelayMinor;
        var requestsDelay =
            desired.Spec["additionalArgs"].Items.Any(argument => argument["name"].Text == "dispatch.start-delay")
            || desired.Spec["minReadySeconds"].WholeNumber >= ResendSeconds;
        if (canDelay && requestsDelay)
        {
            yield break;
        }

        var restartsWithInhibitRules = steps.Any(step => step is ServerStep.Restart) && HasInhibitRules(live);
        if (!restartsWithInhibitRules)
        {
            yield break;
        }

        var upgradeAdvice = canDelay ? "" : "upgrade to Alertmanager 0.30 or later and ";
        yield return "a restarted replica can send inhibited alerts until Prometheus has resent the inhibiting alerts. To prevent this, "
            + upgradeAdvice
            + $"set spec.minReadySeconds to {ResendSeconds} or more, which delays the replica's first notifications";
    }

    private static bool HasInhibitRules(AlertmanagerLive live) =>
        live.Rendered.Files is { } files
        && ConfigParser.Parse(files.Text) is ConfigMapping root
        && root["inhibit_rules"] is ConfigSequence { Count: > 0 };
}
