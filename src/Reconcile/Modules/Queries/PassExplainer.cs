using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>Explains a cluster's state and remaining steps to a user, based on the last reconcile pass.</summary>
internal sealed class PassExplainer<TDesired, TLive, TStep>(ClusterDomain<TDesired, TLive, TStep> domain)
    where TDesired : class, IDesired
    where TLive : class
    where TStep : class, IStep<TLive>
{
    public string Explain(PassTarget<TDesired> target, Pass<TDesired, TLive, TStep> lastPass, Predicate<string> omitsWarning)
    {
        var text = domain.Explain(target.Desired, lastPass.Live, omitsWarning);
        var postponedNote = lastPass.IsPostponed || lastPass.RestartBlocker is not null ? DescribePostponed(lastPass) : "";
        var pendingNote = target.HoldReason is { } blocker ? DescribePendingChange(blocker) : "";
        return postponedNote.Length + pendingNote.Length > 0 ? $"{text.TrimEnd('\n')}{postponedNote}{pendingNote}\n" : text;
    }

    public PlanForecast Plan(PassTarget<TDesired> target, Pass<TDesired, TLive, TStep> lastPass, string? note)
    {
        var plan = domain.Forecaster.ComputeDetailedPlan(target.Desired, lastPass.Live);
        if (target.HoldReason is { } hold)
        {
            plan = (lastPass.WaitsForNewer ? plan.WithoutChanges() : plan).WithPendingCommit(hold);
        }

        return
            lastPass.Decision.Blocker is { } blocker
            && (blocker.Kind == ReconcileBlockers.AcceptedNotAllowed || lastPass.RestartBlocker is not null)
            ? plan.WithBlocker(blocker, PlanVerdict.Waits)
            : plan.WithNote(note);
    }

    private static string DescribePostponed(Pass<TDesired, TLive, TStep> pass)
    {
        var decision = DecisionText.Format(pass.Decision, step => step.Describe(pass.Live).Sentence);
        var remediation = pass.Decision.Blocker is { } blocker ? $"\n  to unblock: {blocker.Remediation}" : "";
        return $"\n\nPostponed\n  {decision}{remediation}";
    }

    private static string DescribePendingChange(Blocker hold) =>
        $"\n\nPending change\n  the latest change in Git has not been applied: {hold.Reason}\n  to unblock: {hold.Remediation}";
}
