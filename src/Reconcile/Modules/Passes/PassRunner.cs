using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Loop;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>Runs one reconcile pass of a cluster: observes it, decides, checks that the step may run, and executes the step.</summary>
internal sealed class PassRunner<TDesired, TLive, TStep>
    where TDesired : class, IDesired
    where TLive : class
    where TStep : class, IStep<TLive>
{
    private readonly ClusterDomain<TDesired, TLive, TStep> _domain;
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
        ClusterDomain<TDesired, TLive, TStep> domain,
        ClusterKey cluster,
        ClusterStatus status,
        DriftLedger drifts,
        TargetSelector<TDesired, TLive, TStep> targets,
        PassReporter<TDesired, TLive, TStep> reporter
    )
    {
        _domain = domain;
        _services = domain.Services;
        _cluster = cluster;
        _drifts = drifts;
        _targets = targets;
        _reporter = reporter;
        _restartGate = new(_services, domain.View, domain.Preflight, status.AddEvent);
        _clearance = new(domain, cluster, drifts, _restartGate, RecordDecision);
        _stepRunner = new(domain, cluster, drifts);
        _externalChanges = new(domain, cluster, status.AddEvent);
    }

    public void RetryRestartChecks() => _restartGate.RequestRetry();

    public async Task<Pass<TDesired, TLive, TStep>> RunAsync(PassTarget<TDesired> target, CancellationToken cancellationToken)
    {
        var initialPass = await ObserveAndDecideAsync(target, cancellationToken);
        using var permit = await AcquireStepPermitAsync(initialPass, cancellationToken);

        // The cluster or its manifest may have changed while the pass waited for the concurrency limiter.
        var currentPass = permit is { HasWaited: true }
            ? await ObserveAndDecideAsync(_targets.Target ?? target, cancellationToken)
            : initialPass;
        var clearedPass = await _clearance.EnforceRestrictionsAsync(currentPass, cancellationToken);
        await _externalChanges.TrackPodsAndReclaimObjectsAsync(clearedPass, cancellationToken);
        var executedPass = await ExecuteAndReportHealthOnFailureAsync(clearedPass, cancellationToken);
        _clearance.RenewOrReleaseDisruptionSlot(executedPass);
        return executedPass;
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

    private async Task<Pass<TDesired, TLive, TStep>> ObserveAndDecideAsync(PassTarget<TDesired> target, CancellationToken cancellationToken)
    {
        var desired = await _domain.CompleteDesiredAsync(target.Desired, cancellationToken);
        target = target.WithResolvedSpec(desired, desired.SpecRejection);
        var observedAt = _services.Time.GetTimestamp();
        _domain.EnsureReadable(_cluster);
        var observation = await _domain.ObserveAsync(desired, cancellationToken);
        _services.Connections?.EnsurePortForwardingWorks(_cluster.Namespace);
        var liveWithoutDrifts = target.Policy is { } policy ? _domain.WithPolicyViolations(policy, desired, observation) : observation;

        // Add the detected drift to the live state, because the planner reads all observations from the live state.
        var recordedDrifts = _drifts.RecordObservation(_domain.GetDrifts(liveWithoutDrifts));
        var live = _domain.WithDrifts(liveWithoutDrifts, recordedDrifts);
        var (decision, rule) = _domain.Decide(desired, live);
        var pass = new Pass<TDesired, TLive, TStep>(target, observedAt, live, decision) { Observed = observation };
        RecordDecision(pass, rule);
        return pass;
    }

    private void RecordDecision(Pass<TDesired, TLive, TStep> pass, string rule)
    {
        _reporter.LogDecision(pass, rule);
        if (_services.Recorder is not { } recorder)
        {
            return;
        }

        // The facts can include a plan. If that plan cannot be computed, the recording omits the pass.
        var desired = pass.Target.Desired;
        var facts = _domain.Guard.RunWithFallback<object?>(
            desired,
            simulate: () => _domain.GetDecisionFacts(desired, pass.Live, pass.Decision),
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
