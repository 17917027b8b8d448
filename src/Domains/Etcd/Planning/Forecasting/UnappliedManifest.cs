using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Plans;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// A hibernating cluster accepts no manifest. In <c>report</c> mode, the planner stops before it reaches the rules that explain why a
/// manifest is not accepted. The plan must not present such a manifest as applied.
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

        var (verdict, stopCause) = VersionChangeRules.DecideManifestRefusal(EtcdPlanner.CreateContext(desired, forecast.End)) switch
        {
            { } refusal => (PlanVerdict.Refused, refusal.Cause),
            null when isHibernating => (PlanVerdict.Suspended, HibernationRules.DeferredChangeBlocker),
            null => (PlanVerdict.Waits, forecast.Stop),
        };
        return forecast with { Verdict = verdict, Stop = stopCause };
    }
}
