using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Engine.Contract;
using GitOpsOperator.Reconcile.Engine.Loop.Timing;
using GitOpsOperator.Reconcile.Engine.Refusals;
using GitOpsOperator.Reconcile.Preflight.Admission;
using GitOpsOperator.Reconcile.Status;

namespace GitOpsOperator.Reconcile.Engine.Loop;

/// <summary>Runs one reconcile pass of a cluster: observes it, decides, checks that the step may run, and executes the step.</summary>
internal sealed class PassRunner<TDesired, TLive, TStep>
    where TDesired : class, IDesired
    where TLive : LiveState
    where TStep : class, IStep<TLive>
{
    /// <summary>Enough for one refused write on each member of the largest database, and one other step.</summary>
    private const int MaxAttempts = 10;

    private readonly ClusterRuntime<TDesired, TLive, TStep> _runtime;
    private readonly RefusalTracker<TDesired, TLive, TStep> _refusals;
    private readonly DomainServices _services;
    private readonly ClusterKey _cluster;
    private readonly DriftLedger _drifts;
    private readonly TargetSelector<TDesired, TLive, TStep> _targets;
    private readonly PassReporter<TDesired, TLive, TStep> _reporter;
    private readonly RestartGate _restartGate;
    private readonly StepClearance<TDesired, TLive, TStep> _clearance;
    private readonly StepRunner<TDesired, TLive, TStep> _stepRunner;
    private readonly ExternalChanges<TDesired, TLive, TStep> _externalChanges;

    public PassRunner(
        ClusterRuntime<TDesired, TLive, TStep> runtime,
        ClusterKey cluster,
        ClusterStatus status,
        DriftLedger drifts,
        TargetSelector<TDesired, TLive, TStep> targets,
        PassReporter<TDesired, TLive, TStep> reporter
    )
    {
        _runtime = runtime;
        _services = runtime.Services;
        _cluster = cluster;
        _drifts = drifts;
        _targets = targets;
        _reporter = reporter;
        _restartGate = new(_services, runtime.View, status.AddEvent);
        _refusals = new(runtime);
        _clearance = new(runtime, cluster, _restartGate, RecordDecision);
        _stepRunner = new(runtime.Domain, cluster, drifts);
        _externalChanges = new(runtime.Domain, cluster, status.AddEvent);
    }

    public void RetryChecks()
    {
        _restartGate.RequestRetry();
        _refusals.RequestRetry();
    }

    /// <summary>If a step is refused, the pass observes and decides again with that refusal, so that other work continues.</summary>
    public async Task<Pass<TDesired, TLive, TStep>> RunAsync(PassTarget<TDesired> target, CancellationToken cancellationToken)
    {
        ImmutableArray<Refusal> failures = [];
        var pass = await AttemptAsync(target, failures, cancellationToken);
        while (pass is { Outcome: StepOutcome.Refused refused, Decision: Decision<TStep>.Act(var step) })
        {
            var write = pass.Planner.ListWrites(pass.Live, step).FirstOrDefault(candidate => candidate.Target == refused.Target);
            failures = failures.Add(
                write is null
                    ? Refusal.ForStep(step, pass.Live, refused.Cause)
                    : Refusal.ForWrite(write, refused.Cause) with
                    {
                        FailedStep = step,
                    }
            );
            pass =
                failures.Length < MaxAttempts
                    ? await AttemptAsync(pass.Target.DeclaredTarget, failures, cancellationToken)
                    : pass with
                    {
                        Decision = new Decision<TStep>.Blocked(refused.Cause),
                    };
        }

        _clearance.RecordMetricAndUpdateSlot(pass);
        return pass;
    }

    private async Task<Pass<TDesired, TLive, TStep>> AttemptAsync(
        PassTarget<TDesired> target,
        ImmutableArray<Refusal> failures,
        CancellationToken cancellationToken
    )
    {
        // Observe before waiting for a permit, because only a pass with a step needs one.
        var initialPass = await ObserveAndDecideAsync(target, failures, cancellationToken);
        using var permit = await AcquireStepPermitAsync(initialPass, cancellationToken);

        // The cluster or its manifest may have changed while the pass waited for the concurrency limiter.
        var currentPass = permit is { HasWaited: true }
            ? await ObserveAndDecideAsync(_targets.Target ?? target, failures, cancellationToken)
            : initialPass;

        // Change control and the restart gate judge the final decision. Pods are tracked before the step, which may delete some.
        var clearedPass = await _clearance.EnforceRestrictionsAsync(currentPass, cancellationToken);
        await _externalChanges.TrackPodsAndReclaimObjectsAsync(clearedPass, cancellationToken);
        return await ExecuteAndReportHealthOnFailureAsync(clearedPass, cancellationToken);
    }

    private async Task<Pass<TDesired, TLive, TStep>> ExecuteAndReportHealthOnFailureAsync(
        Pass<TDesired, TLive, TStep> pass,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await _stepRunner.ExecuteAsync(pass, cancellationToken);
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            _reporter.ReportHealthChange(pass);
            throw;
        }
    }

    private async Task<Pass<TDesired, TLive, TStep>> ObserveAndDecideAsync(
        PassTarget<TDesired> target,
        ImmutableArray<Refusal> failures,
        CancellationToken cancellationToken
    )
    {
        var desired = await _runtime.Domain.CompleteDesiredAsync(target.Desired, cancellationToken);
        target = target.WithResolvedSpec(desired, desired.SpecRejection);
        var observedAt = _services.Time.GetTimestamp();
        _runtime.View.EnsureReadable(_cluster.Namespace, _cluster.Name, _runtime.Domain.Application);
        var observation = await _runtime.Domain.ObserveAsync(desired, cancellationToken);
        _services.Connections?.EnsurePortForwardingWorks(_cluster.Namespace);
        var restricted = _runtime.Domain.WithRestrictions(desired, observation with { Policy = target.Policy });
        var observed = restricted with { Drifts = _drifts.RecordObservation(restricted.Drifts, desired.Commit) };
        // The policy and the recorded drift are inputs of the planner. The refusals follow, because they come from rehearsing its plan.
        var planner = _runtime.Domain.CreatePlanner(desired, observed);

        async Task<Pass<TDesired, TLive, TStep>> DecideAsync(bool expandsVolume)
        {
            var hasFailedWrite = failures.Any(failure => failure.Write is ObjectWrite.Apply or ObjectWrite.Expand);
            var live = await _refusals.AddRefusalsAsync(target, observed, hasFailedWrite, expandsVolume, cancellationToken);
            live = _runtime.Domain.WithRestrictions(desired, live with { Refusals = live.Refusals.AddRange(failures) });
            var choice = planner.Next(live);
            choice = choice with { Decision = planner.AddUploadWait(live, choice.Decision) };
            return new(target, observedAt, live, choice.Decision)
            {
                Observed = observation,
                Planner = planner,
                Choice = choice,
            };
        }

        var pass = await DecideAsync(expandsVolume: false);
        if (ExpandsVolume(pass))
        {
            // An expansion cannot be undone, so all volumes are checked before the first one grows.
            pass = await DecideAsync(expandsVolume: true);
        }

        RecordChoice(pass);
        return pass.Live.PodCheck?.Warning is { } reason && ExpandsVolume(pass)
            ? pass with
            {
                Decision = new Decision<TStep>.Progress(WaitKind.Check, $"the checks before expanding the volumes ({reason})"),
            }
            : pass;
    }

    private static bool ExpandsVolume(Pass<TDesired, TLive, TStep> pass) =>
        pass.Decision is Decision<TStep>.Act(var step)
        && pass.Planner.ListWrites(pass.Live, step).Any(write => write is ObjectWrite.Expand);

    private void RecordChoice(Pass<TDesired, TLive, TStep> pass)
    {
        if (pass.Choice.Refused is { } refused)
        {
            RecordDecision(pass with { Decision = new Decision<TStep>.Act(refused.Step) }, refused.Rule);
            if (refused.Cause.Kind == ReconcileBlockers.AcceptedNotAllowed)
            {
                RevertNotes.RecordAttempt(_drifts, refused.Step, refused.Cause.Reason);
            }
        }

        if (pass.Choice.Refused is null || pass.Decision is Decision<TStep>.Act)
        {
            RecordDecision(pass, pass.Choice.Rule);
        }
    }

    private void RecordDecision(Pass<TDesired, TLive, TStep> pass, string rule)
    {
        _reporter.LogDecision(pass, rule);
        if (_services.Recorder is not { } recorder || _runtime.Domain is not IRecordedDomain<TDesired, TLive, TStep> recordedDomain)
        {
            return;
        }

        // The facts can include a plan. If that plan cannot be computed, the recording omits the pass.
        var desired = pass.Target.Desired;
        var facts = _runtime.Guard.RunWithFallback<object?>(
            desired,
            simulate: () => recordedDomain.GetDecisionFacts(desired, pass.Live, pass.Decision),
            fallback: _ => null
        );
        if (facts is not null)
        {
            var decisionText = DecisionText.Format(pass.Decision, rule, step => step.Describe(pass.Live).Sentence);
            recorder.Record(_cluster, decisionText, facts);
        }
    }

    /// <summary>Waits until the concurrency limiter allows a step. Returns null if the pass has no step.</summary>
    private async Task<StepConcurrencyLimiter.Permit?> AcquireStepPermitAsync(
        Pass<TDesired, TLive, TStep> pass,
        CancellationToken cancellationToken
    ) => pass.Decision is Decision<TStep>.Act ? await _services.StepLimiter.AcquireAsync(cancellationToken) : null;
}
