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
    public string Explain(PassTarget<TDesired> target, Pass<TDesired, TLive, TStep> last)
    {
        var text = domain.Explain(target.Desired, last.Live);
        var postponed = last.IsPostponed ? Postponed(last) : "";
        var newer = target.Newer is { } blocker ? NotInForce(blocker) : "";
        return postponed.Length + newer.Length > 0 ? $"{text.TrimEnd('\n')}{postponed}{newer}\n" : text;
    }

    public PlanView Plan(PassTarget<TDesired> target, Pass<TDesired, TLive, TStep> last, DocumentSource source)
    {
        var plan = domain.PlanWithNote(target.Desired, last.Live);
        if (target.Newer is { } newer)
        {
            plan = (last.WaitsForNewer ? plan.WithoutChanges() : plan).NotNewest(newer);
        }

        var view = PlanView.Create(plan, source);
        return last.Decision.Blocker is { } blocker && blocker.Kind == ReconcileBlockers.AcceptedNotAllowed
            ? view.StoppedBy(blocker, PlanVerdict.Waits)
            : view;
    }

    private static string Postponed(Pass<TDesired, TLive, TStep> pass)
    {
        var decision = DecisionText.Format(pass.Decision, step => step.Describe(pass.Live).Sentence);
        var remediation = pass.Decision.Blocker is { } blocker ? $"\n  to unblock: {blocker.Remediation}" : "";
        return $"\n\nPostponed\n  {decision}{remediation}";
    }

    private static string NotInForce(Blocker newer) =>
        $"\n\nPending change\n  the latest change in Git has not been applied: {newer.Reason}\n  to unblock: {newer.Remediation}";
}
