using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Loop;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>Checks whether a step may run now. The repository's policy, change control and the restart gate must all allow it.</summary>
/// <param name="recordDecision">Records a decision that replaces the original decision, together with its rule ID.</param>
internal sealed class StepClearance<TDesired, TLive, TStep>(
    ClusterDomain<TDesired, TLive, TStep> domain,
    ClusterKey cluster,
    DriftLedger drifts,
    RestartGate restartGate,
    Action<Pass<TDesired, TLive, TStep>, string> recordDecision
)
    where TDesired : class, IDesired
    where TLive : class
    where TStep : class, IStep<TLive>
{
    private const string SupersededNote =
        "Until the newer commit is applied, the operator starts no planned disruptive change, because that commit may withdraw it";

    private readonly DomainServices _services = domain.Services;

    /// <summary>The gate comes last, so that it creates no pod during an emergency stop or outside a maintenance window.</summary>
    public async Task<Pass<TDesired, TLive, TStep>> EnforceRestrictionsAsync(
        Pass<TDesired, TLive, TStep> pass,
        CancellationToken cancellationToken
    )
    {
        pass = EnforcePolicy(pass);
        pass = EnforceChangeControl(pass);
        pass = await EnforceRestartGateAsync(pass, cancellationToken);
        ReconcileMetrics.RecordPass(cluster.Domain, GetMetricLabel(pass.Decision));
        return pass;
    }

    public void RenewOrReleaseDisruptionSlot(Pass<TDesired, TLive, TStep> pass)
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
    private Pass<TDesired, TLive, TStep> EnforcePolicy(Pass<TDesired, TLive, TStep> pass)
    {
        if (pass.Decision is not Decision<TStep>.Act(var step))
        {
            return pass;
        }

        if (FindPolicyViolation(pass, step) is not { } violation)
        {
            return pass;
        }

        RevertNotes.RecordAttempt(drifts, step, violation.Message);
        var alternativePass = SwitchToAlternativeStepIfAny(pass, mayRun: candidate => FindPolicyViolation(pass, candidate) is null);
        if (alternativePass is not null)
        {
            return alternativePass;
        }

        var blocker = ReconcileBlockers.CreateNotAllowedBlocker($"the next step ({step.Describe(pass.Live).Sentence})", violation);
        return pass with { Decision = new Decision<TStep>.Blocked(blocker), PostponedStep = step };
    }

    /// <summary>Returns the pass with a step that does not depend on the blocked step, or null if there is none.</summary>
    private Pass<TDesired, TLive, TStep>? SwitchToAlternativeStepIfAny(Pass<TDesired, TLive, TStep> pass, Func<TStep, bool> mayRun)
    {
        var alternative = domain.DecideWhilePostponed(pass.Target.Desired, pass.Live, mayRun);
        if (alternative is (Decision<TStep>.Act stepDecision, var rule) && mayRun(stepDecision.Step))
        {
            var alternativePass = pass with { Decision = stepDecision, IsAlternativeStep = true };
            recordDecision(alternativePass, rule);
            return alternativePass;
        }

        return null;
    }

    private Finding? FindPolicyViolation(Pass<TDesired, TLive, TStep> pass, TStep step) =>
        pass.Target.Policy is { } policy ? domain.FindViolation(policy, pass.Target.Desired, pass.Live, step) : null;

    private Denied? FindChangeControlDenial(Pass<TDesired, TLive, TStep> pass, TStep step) =>
        _services.ChangeControl.ReserveSlotOrDeny(CreateRequest(pass, step));

    private Pass<TDesired, TLive, TStep> EnforceChangeControl(Pass<TDesired, TLive, TStep> pass)
    {
        if (pass.Decision is Decision<TStep>.Act(var step) && !domain.BypassesChangeControl(step))
        {
            var denial = FindChangeControlDenial(pass, step);
            return denial is null ? pass : PostponeStep(pass, step, denial);
        }

        return pass;
    }

    private async Task<Pass<TDesired, TLive, TStep>> EnforceRestartGateAsync(
        Pass<TDesired, TLive, TStep> pass,
        CancellationToken cancellationToken
    )
    {
        if (pass.Decision is not Decision<TStep>.Act(var step))
        {
            await restartGate.CleanUpIfChangeIsOverAsync(
                cluster,
                hasConverged: pass.Decision is Decision<TStep>.Converged,
                cancellationToken
            );
            return pass;
        }

        var replacement = domain.FindReplacement(pass.Target.Desired, pass.Live, step);
        if (!restartGate.AppliesTo(replacement))
        {
            return pass;
        }

        var waitDecision = await restartGate.DecideWaitAfterChecksAsync<TStep>(replacement, cancellationToken);
        return waitDecision is null ? pass : PostponeRestart(pass, waitDecision);
    }

    private Pass<TDesired, TLive, TStep> PostponeRestart(Pass<TDesired, TLive, TStep> pass, Decision<TStep> waitDecision)
    {
        if (waitDecision.Blocker is null)
        {
            return pass with { Decision = waitDecision };
        }

        // A typo can block a restart for weeks, so renewals, backups and repairs continue.
        var alternativePass = SwitchToAlternativeStepIfAny(pass, mayRun: candidate => MayRunWhileRestartIsBlocked(pass, candidate));
        return alternativePass ?? pass with { Decision = waitDecision, IsStepRejected = true };
    }

    private bool MayRunWhileRestartIsBlocked(Pass<TDesired, TLive, TStep> pass, TStep step) =>
        !restartGate.AppliesTo(domain.FindReplacement(pass.Target.Desired, pass.Live, step))
        && FindPolicyViolation(pass, step) is null
        && FindChangeControlDenial(pass, step) is null;

    /// <summary>Returns the pass with an alternative step that may run now, or with the reason why the original step must wait.</summary>
    private Pass<TDesired, TLive, TStep> PostponeStep(Pass<TDesired, TLive, TStep> pass, TStep step, Denied denial)
    {
        bool MayRun(TStep candidate) => FindChangeControlDenial(pass, candidate) is null;

        Pass<TDesired, TLive, TStep> CreateWaitingPass(Blocker? alternativeBlocker) =>
            pass with
            {
                Decision = CreateWaitDecision(denial, alternativeBlocker),
                PostponedStep = step,
            };

        var isDisruptive = step.Describe(pass.Live).IsDisruptive;
        var alternative = isDisruptive ? domain.DecideWhilePostponed(pass.Target.Desired, pass.Live, MayRun) : null;
        if (alternative is null)
        {
            return CreateWaitingPass(alternativeBlocker: null);
        }

        var (alternativeDecision, rule) = alternative.Value;
        if (alternativeDecision is not Decision<TStep>.Act(var alternativeStep))
        {
            return CreateWaitingPass(alternativeBlocker: alternativeDecision.Blocker);
        }

        if (FindPolicyViolation(pass, alternativeStep) is not null || !MayRun(alternativeStep))
        {
            return CreateWaitingPass(alternativeBlocker: null);
        }

        var alternativePass = pass with { Decision = alternativeDecision, IsAlternativeStep = true };
        recordDecision(alternativePass, rule);
        return alternativePass;
    }

    private StepRequest CreateRequest(Pass<TDesired, TLive, TStep> pass, TStep step)
    {
        var (isUrgent, hasStarted) = domain.ClassifyUrgency(pass.Live, step);
        var request = new StepRequest(cluster, step.Describe(pass.Live).IsDisruptive, isUrgent) { HasStarted = hasStarted };
        if (pass.Target.HoldReason is { SupersedesManifest: true } holdReason)
        {
            var denial = new Denied(holdReason.Kind, holdReason.Reason, $"{holdReason.Remediation}. {SupersededNote}");
            return request with { SupersededDenial = denial };
        }

        return request;
    }

    private static Decision<TStep> CreateWaitDecision(Denied denial, Blocker? alternativeBlocker)
    {
        if (denial.Remediation is not { } remediation)
        {
            return new Decision<TStep>.Progress(WaitKind.Clearance, denial.Reason);
        }

        if (alternativeBlocker is null)
        {
            return new Decision<TStep>.Blocked(denial.Rule, denial.Reason, remediation);
        }

        var reasons = $"{denial.Reason}. In addition, {alternativeBlocker.Reason}";
        var combinedBlocker = new Blocker(denial.Rule, reasons, $"{remediation}. {alternativeBlocker.Remediation}")
        {
            Fixes = alternativeBlocker.Fixes,
            Approval = alternativeBlocker.Approval,
        };
        return new Decision<TStep>.Blocked(combinedBlocker);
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
