using GitOpsOperator.Domains.Etcd.Planning.Rollout;
using GitOpsOperator.Reconcile.Members.Hibernation;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Etcd.Planning.Forecasting;

/// <summary>
/// Corrects the verdict of a plan that would present an unaccepted manifest as applied. A hibernating cluster accepts no manifest. In
/// <c>report</c> mode, the planner stops before it reaches the rules that explain why a manifest is not accepted.
/// </summary>
internal static class UnappliedManifest
{
    public static Forecast<EtcdLive, EtcdStep> CorrectVerdict(EtcdDesired desired, Forecast<EtcdLive, EtcdStep> forecast)
    {
        var isHibernating = forecast is { Stop: null, End.Record: { Hibernates: true, Deleted: null } };
        var hasPendingChange =
            desired.IsFromGit && forecast.End.Record?.Accepted is { } acceptedManifest && acceptedManifest.Spec != desired.Spec;
        var hasStoppedEarly = isHibernating || forecast.Verdict == PlanVerdict.ReportOnly;
        if (!hasPendingChange || !hasStoppedEarly)
        {
            return forecast;
        }

        if (VersionChangeRules.DecideManifestRefusal(EtcdPlanner.CreateContext(desired, forecast.End)) is { } refusal)
        {
            return forecast with { Verdict = PlanVerdict.Refused, Stop = refusal.Cause };
        }

        if (isHibernating)
        {
            return forecast with { Verdict = PlanVerdict.Suspended, Stop = HibernationReport.DeferredChange };
        }

        return forecast with
        {
            Verdict = PlanVerdict.Waits,
        };
    }
}
