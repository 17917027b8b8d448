using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Loop;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>Checks whether a step may run now. The repository's policy, <c>IAdmission</c> and the restart gate must all allow it.</summary>
/// <param name="record">Records a decision that replaces the original decision, together with its rule ID.</param>
internal sealed class StepClearance<TDesired, TLive, TStep>(
    ClusterDomain<TDesired, TLive, TStep> domain,
    ClusterKey cluster,
    DriftLedger drifts,
    RestartGate restartGate,
    Action<Pass<TDesired, TLive, TStep>, string> record
)
    where TDesired : class, IDesired
    where TLive : class
    where TStep : class, IStep<TLive>
{
    private const string SupersededNote =
        "Until the newer commit is applied, the operator starts no planned disruptive change, because that commit may withdraw it";

    private readonly DomainServices _services = domain.Services;

    /// <summary>The gate comes last, so that it creates no pod during an emergency stop or outside a maintenance window.</summary>
    public async Task<Pass<TDesired, TLive, TStep>> ClearAsync(Pass<TDesired, TLive, TStep> pass, CancellationToken cancellationToken)
    {
        pass = await CheckReplacementAsync(ApplyChangeControl(CheckPolicy(pass)), cancellationToken);
        ReconcileMetrics.RecordPass(cluster.Domain, GetMetricLabel(pass.Decision));
        return pass;
    }

    public void UpdateSlot(Pass<TDesired, TLive, TStep> pass)
    {
        if (pass is { Outcome: StepOutcome.Done, Decision: Decision<TStep>.Act(var step) } && !domain.BypassesChangeControl(step))
        {
            _services.ChangeControl.RenewSlot(cluster);
        }
        else if (pass.Decision is Decision<TStep>.Converged or Decision<TStep>.Blocked or Decision<TStep>.Refused)
        {
            _services.ChangeControl.ReleaseSlot(cluster);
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
        RevertNotes.RecordAttempt(drifts, step, violation.Message);
        if (ChooseAlternative(pass, IsAllowed) is { } alternative)
        {
            return alternative;
        }

        var blocker = ReconcileBlockers.CreateNotAllowed($"the next step ({step.Describe(pass.Live).Sentence})", violation);
        return pass with { Decision = new Decision<TStep>.Blocked(blocker), PostponedStep = step };

        bool IsAllowed(TStep candidate) => FindViolation(pass, new Decision<TStep>.Act(candidate)) is null;
    }

    /// <summary>Returns the pass with a step that does not depend on the blocked step, or null if there is none.</summary>
    private Pass<TDesired, TLive, TStep>? ChooseAlternative(Pass<TDesired, TLive, TStep> pass, Func<TStep, bool> mayRun)
    {
        var fallback = domain.DecideWhilePostponed(pass.Target.Desired, pass.Live, mayRun);
        if (fallback is (Decision<TStep>.Act alternative, var rule) && mayRun(alternative.Step))
        {
            var alternativePass = pass with { Decision = alternative };
            record(alternativePass, rule);
            return alternativePass;
        }

        return null;
    }

    private Finding? FindViolation(Pass<TDesired, TLive, TStep> pass, Decision<TStep> decision) =>
        pass.Target.Policy is { } policy && decision is Decision<TStep>.Act(var step)
            ? domain.FindViolation(policy, pass.Target.Desired, pass.Live, step)
            : null;

    private Pass<TDesired, TLive, TStep> ApplyChangeControl(Pass<TDesired, TLive, TStep> pass)
    {
        if (
            pass.Decision is Decision<TStep>.Act(var step)
            && !domain.BypassesChangeControl(step)
            && _services.ChangeControl.FindDenial(CreateRequest(pass, step)) is { } denial
        )
        {
            return PostponeStep(pass, step, denial);
        }

        return pass;
    }

    private async Task<Pass<TDesired, TLive, TStep>> CheckReplacementAsync(
        Pass<TDesired, TLive, TStep> pass,
        CancellationToken cancellationToken
    )
    {
        if (pass.Decision is not Decision<TStep>.Act(var step))
        {
            await restartGate.CleanUpAsync(cluster, hasConverged: pass.Decision is Decision<TStep>.Converged, cancellationToken);
            return pass;
        }

        var replacement = domain.FindReplacement(pass.Target.Desired, pass.Live, step);
        var wait = restartGate.AppliesTo(replacement) ? await restartGate.CheckAsync<TStep>(replacement, cancellationToken) : null;
        if (wait is null)
        {
            return pass;
        }

        // A typo can block a restart for weeks, so renewals, backups and repairs continue.
        var alternative = wait.Blocker is null ? null : ChooseAlternative(pass, MayRun);
        return alternative ?? pass with { Decision = wait, RestartBlocker = wait.Blocker };

        bool MayRun(TStep candidate) =>
            !restartGate.AppliesTo(domain.FindReplacement(pass.Target.Desired, pass.Live, candidate))
            && FindViolation(pass, new Decision<TStep>.Act(candidate)) is null
            && _services.ChangeControl.FindDenial(CreateRequest(pass, candidate)) is null;
    }

    /// <summary>Returns the pass with an alternative step that may run now, or with the reason why the original step must wait.</summary>
    private Pass<TDesired, TLive, TStep> PostponeStep(Pass<TDesired, TLive, TStep> pass, TStep step, Denied denial)
    {
        bool MayRun(TStep candidate) => _services.ChangeControl.FindDenial(CreateRequest(pass, candidate)) is null;
        var isDisruptive = step.Describe(pass.Live).IsDisruptive;
        var alternative = isDisruptive ? domain.DecideWhilePostponed(pass.Target.Desired, pass.Live, MayRun) : null;
        if (alternative is null || FindViolation(pass, alternative.Value.Decision) is not null)
        {
            return pass with { Decision = CreateWaitDecision(denial, secondBlocker: null), PostponedStep = step };
        }

        var (decision, rule) = alternative.Value;
        if (decision is not Decision<TStep>.Act)
        {
            return pass with { Decision = CreateWaitDecision(denial, decision.Blocker), PostponedStep = step };
        }

        var alternativePass = pass with { Decision = decision };
        record(alternativePass, rule);
        return alternativePass;
    }

    private StepRequest CreateRequest(Pass<TDesired, TLive, TStep> pass, TStep step)
    {
        var (isUrgent, hasStarted) = domain.ClassifyUrgency(pass.Live, step);
        return new(cluster, step.Describe(pass.Live).IsDisruptive, isUrgent)
        {
            HasStarted = hasStarted,
            Superseded = pass.Target.HoldReason is { SupersedesManifest: true } hold
                ? new(hold.Kind, hold.Reason, $"{hold.Remediation}. {SupersededNote}")
                : null,
        };
    }

    private static Decision<TStep> CreateWaitDecision(Denied denial, Blocker? secondBlocker)
    {
        if (denial.Remediation is not { } remediation)
        {
            return new Decision<TStep>.Progress(denial.Reason);
        }

        if (secondBlocker is null)
        {
            return new Decision<TStep>.Blocked(denial.Rule, denial.Reason, remediation);
        }

        var reasons = $"{denial.Reason}. In addition, {secondBlocker.Reason}";
        var combined = new Blocker(denial.Rule, reasons, $"{remediation}. {secondBlocker.Remediation}");
        return new Decision<TStep>.Blocked(combined with { Fixes = secondBlocker.Fixes, Approval = secondBlocker.Approval });
    }

    private static string GetMetricLabel(Decision<TStep> decision) =>
        decision switch
        {
            Decision<TStep>.Act => "step",
            Decision<TStep>.Progress => "progress",
            Decision<TStep>.Blocked => "blocked",
            Decision<TStep>.Refused => "refused",
            _ => "converged",
        };
}
