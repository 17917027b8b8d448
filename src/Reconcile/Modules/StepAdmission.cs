using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Loop;
using GitOpsOperator.Reconcile.Steps;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>Checks whether a cluster's step may run now. Both the repository's policy and <c>IAdmission</c> must allow the step.</summary>
/// <param name="record">Records a decision that replaces the original decision, together with its rule ID.</param>
internal sealed class StepAdmission<TDesired, TLive, TStep>(
    ClusterDomain<TDesired, TLive, TStep> domain,
    ClusterKey cluster,
    DriftLedger drifts,
    Action<Pass<TDesired, TLive, TStep>, string> record
)
    where TDesired : class, IDesired
    where TLive : class
    where TStep : class, IStep<TLive>
{
    private const string SupersededNote =
        "Until the newer commit is applied, the operator starts no planned disruptive change, because that commit may withdraw it";

    private readonly DomainServices _services = domain.Services;

    /// <summary>
    /// Returns the reconcile pass with its original step if that step may run. Otherwise, the returned pass contains an alternative step or
    /// the reason for waiting.
    /// </summary>
    public Pass<TDesired, TLive, TStep> Admit(Pass<TDesired, TLive, TStep> pass) => CheckAdmission(CheckPolicy(pass));

    /// <summary>
    /// Renews the cluster's disruption slot after a completed step. A cluster needs one of a limited number of slots to make a disruptive
    /// change. Releases the slot if the cluster has converged, or if its change is blocked or refused.
    /// </summary>
    public void UpdateSlot(Pass<TDesired, TLive, TStep> pass)
    {
        if (pass.Outcome is StepOutcome.Done)
        {
            _services.Admission.Renew(cluster);
        }
        else if (pass.Decision is Decision<TStep>.Converged or Decision<TStep>.Blocked or Decision<TStep>.Refused)
        {
            _services.Admission.Release(cluster);
        }
    }

    /// <summary>
    /// Blocks a step that the repository's policy forbids. Before reporting the cluster as blocked, the operator runs any steps that do not
    /// depend on the forbidden step, such as a certificate renewal.
    /// </summary>
    private Pass<TDesired, TLive, TStep> CheckPolicy(Pass<TDesired, TLive, TStep> pass)
    {
        if (FindViolation(pass, pass.Decision) is not { } violation)
        {
            return pass;
        }

        var step = ((Decision<TStep>.Act)pass.Decision).Step;
        RevertNotes.Note(drifts, step, violation.Message);
        if (
            domain.DecideWhilePostponed(pass.Target.Desired, pass.Live, IsAllowed) is (Decision<TStep>.Act upkeep, var rule)
            && IsAllowed(upkeep.Step)
        )
        {
            var other = pass with { Decision = upkeep };
            record(other, rule);
            return other;
        }

        var blocker = ReconcileBlockers.NotAllowed($"the next step ({step.Describe(pass.Live).Sentence})", violation);
        return pass with { Decision = new Decision<TStep>.Blocked(blocker), Postponed = step };

        bool IsAllowed(TStep candidate) => FindViolation(pass, new Decision<TStep>.Act(candidate)) is null;
    }

    private Finding? FindViolation(Pass<TDesired, TLive, TStep> pass, Decision<TStep> decision) =>
        pass.Target.Policy is { } policy && decision is Decision<TStep>.Act(var step)
            ? domain.FindViolation(policy, pass.Target.Desired, pass.Live, step)
            : null;

    /// <summary>
    /// Checks whether <c>IAdmission</c> allows the step now. If the step is postponed, the operator runs an alternative step, waits, or
    /// reports the cluster as blocked.
    /// </summary>
    private Pass<TDesired, TLive, TStep> CheckAdmission(Pass<TDesired, TLive, TStep> pass)
    {
        if (pass.Decision is Decision<TStep>.Act(var step) && _services.Admission.Admit(Request(pass, step)) is { } denied)
        {
            pass = Postpone(pass, step, denied);
        }

        ReconcileMetrics.Passed(cluster.Domain, MetricOf(pass.Decision));
        return pass;
    }

    /// <summary>Returns the pass with an alternative step that may run now, or with the reason why the original step must wait.</summary>
    private Pass<TDesired, TLive, TStep> Postpone(Pass<TDesired, TLive, TStep> pass, TStep step, Denied denied)
    {
        var meanwhile = step.Describe(pass.Live).IsDisruptive
            ? domain.DecideWhilePostponed(pass.Target.Desired, pass.Live, other => _services.Admission.Admit(Request(pass, other)) is null)
            : null;
        if (meanwhile is not ({ } decision, var rule) || FindViolation(pass, decision) is not null)
        {
            return pass with { Decision = WaitFor(denied, beside: null), Postponed = step };
        }

        if (decision is not Decision<TStep>.Act)
        {
            return pass with { Decision = WaitFor(denied, decision.Blocker), Postponed = step };
        }

        var other = pass with { Decision = decision };
        record(other, rule);
        return other;
    }

    private StepRequest Request(Pass<TDesired, TLive, TStep> pass, TStep step)
    {
        var (isUrgent, hasBegun) = domain.ClassifyForAdmission(pass.Live, step);
        return new(cluster, step.Describe(pass.Live).IsDisruptive, isUrgent)
        {
            HasBegun = hasBegun,
            Superseded = pass.Target.Newer is { SupersedesManifest: true } newer
                ? new(newer.Kind, newer.Reason, $"{newer.Remediation}. {SupersededNote}")
                : null,
        };
    }

    /// <param name="beside">A second blocker to report together with the reason for waiting, or null if there is no second blocker.</param>
    private static Decision<TStep> WaitFor(Denied denied, Blocker? beside)
    {
        if (denied.Remediation is not { } remediation)
        {
            return new Decision<TStep>.Progress(denied.Reason);
        }

        return beside is null
            ? new Decision<TStep>.Blocked(denied.Rule, denied.Reason, remediation)
            : new Decision<TStep>.Blocked(
                new Blocker(denied.Rule, $"{denied.Reason}. In addition, {beside.Reason}", $"{remediation}. {beside.Remediation}")
                {
                    Cures = beside.Cures,
                    Approval = beside.Approval,
                }
            );
    }

    private static string MetricOf(Decision<TStep> decision) =>
        decision switch
        {
            Decision<TStep>.Act => "step",
            Decision<TStep>.Progress => "progress",
            Decision<TStep>.Blocked => "blocked",
            Decision<TStep>.Refused => "refused",
            _ => "converged",
        };
}
