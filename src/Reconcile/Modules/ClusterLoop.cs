using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Loop;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Reconcile.Steps;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>
/// The reconcile loop of one cluster. <see cref="RunPassAsync"/> shows all phases of a pass in order.
/// <see cref="ClusterDomain{TDesired, TLive, TStep}"/> documents how the loop handles each decision.
/// </summary>
internal sealed partial class ClusterLoop<TDesired, TLive, TStep> : IClusterControl
    where TDesired : class, IDesired
    where TLive : class
    where TStep : class, IStep<TLive>
{
    private readonly ClusterDomain<TDesired, TLive, TStep> _domain;
    private readonly DomainServices _services;
    private readonly ClusterKey _cluster;
    private readonly ClusterStatus _status;
    private readonly DriftLedger _drifts;
    private readonly RestartGate _restartGate;
    private readonly StepClearance<TDesired, TLive, TStep> _clearance;
    private readonly StepRunner<TDesired, TLive, TStep> _runner;
    private readonly PassReporter<TDesired, TLive, TStep> _reporter;
    private readonly PassExplainer<TDesired, TLive, TStep> _explainer;
    private readonly ExternalChanges<TDesired, TLive, TStep> _externalChanges;
    private readonly ChangeSignal _requests = new();
    private readonly PassSchedule _schedule;
    private volatile PassTarget<TDesired>? _target;
    private volatile PassTarget<TDesired>? _reportedTarget;

    /// <summary>The last reconcile pass. Null before the first pass, after a failed pass and after the loop has ended.</summary>
    private volatile Pass<TDesired, TLive, TStep>? _lastPass;
    private TaskCompletionSource? _requestedPass;

    public ClusterLoop(ClusterDomain<TDesired, TLive, TStep> domain, ClusterKey cluster, Action onChanged)
    {
        _domain = domain;
        _services = domain.Services;
        _cluster = cluster;
        _status = new(cluster, _services.Notify, onChanged, _services.Time);
        _drifts = new(new(), _services.Time);
        _restartGate = new(_services, domain.View, domain.Preflight, _status.AddEvent);
        _clearance = new(domain, cluster, _drifts, _restartGate, RecordDecision);
        _runner = new(domain, cluster, _drifts);
        _reporter = new(domain, cluster, _status, _drifts, _services.Loggers.CreateLogger(domain.GetType()));
        _explainer = new(domain);
        _externalChanges = new(domain, cluster, _status.AddEvent);
        _schedule = new(
            _services.Timing,
            _services.Time,
            _requests,
            domain.View.GetChangeSignal(cluster.Namespace, cluster.Name),
            _services.ChangeControl.Changes
        );
    }

    public ClusterReport? Report => _status.Report;

    public bool IsCurrent => _reportedTarget is { } reported && reported == _target;

    /// <summary>The active desired state, or null if it has not been set yet.</summary>
    public TDesired? Desired => _target?.Desired;

    /// <summary>
    /// The last observation of the cluster. The operator reuses this observation to compute plans for pull requests. Null if there is no
    /// reliable observation.
    /// </summary>
    public TLive? Observed => _lastPass?.Observed;

    public Task ReconcileNowAsync()
    {
        _domain.ExpireReferences();
        _restartGate.RequestRetry();
        var newRequest = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var requestedPass = Interlocked.CompareExchange(ref _requestedPass, newRequest, null) ?? newRequest;
        _requests.Notify();
        return requestedPass.Task;
    }

    /// <summary>Explains the cluster's state as of the last reconcile pass. Returns null if no pass is available.</summary>
    public string? Explain(Predicate<string> omitsWarning) =>
        _target is { } target && _lastPass is { } lastPass
            ? _explainer.Explain(target.ChoosePlannableTarget(lastPass.Target), lastPass, omitsWarning)
            : null;

    /// <summary>Plans the remaining steps as of the last reconcile pass. Returns null if no pass is available.</summary>
    public PlanView? Plan() =>
        _target is { } target && _lastPass is { } lastPass
            ? _explainer.Plan(target.ChoosePlannableTarget(lastPass.Target), lastPass, _applied?.Source ?? new ManifestRevision("", ""))
            : null;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await RunLoopAsync(cancellationToken);
        }
        finally
        {
            _services.ChangeControl.ReleaseSlot(_cluster);
            _lastPass = null;
            WatchReferences(null);
            Interlocked.Exchange(ref _requestedPass, null)?.TrySetResult();
            _domain.RemoveLoop(_cluster, this);
        }
    }

    private async Task RunLoopAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await _domain.Pacer.WaitAsync(cancellationToken);
            _schedule.BeginPass();
            if (_target is not { } target)
            {
                await _schedule.WaitForRequestAsync(cancellationToken);
                continue;
            }

            var requestedPass = Interlocked.Exchange(ref _requestedPass, null);
            try
            {
                ScheduleNextPass(await RunPassAsync(target, cancellationToken));
            }
            catch (Exception error) when (!cancellationToken.IsCancellationRequested)
            {
                // An error must not terminate the reconcile loop of this cluster or of any other cluster.
                HandleFailure(target, error);
            }
            catch (Exception error) when (error is not OperationCanceledException)
            {
                // The pass failed while the loop was stopping. Callers expect a stopped loop to end with a cancellation.
                throw new OperationCanceledException($"{_cluster}: the reconcile loop was stopped", error, cancellationToken);
            }
            finally
            {
                requestedPass?.TrySetResult();
            }

            if (Report is { } report)
            {
                await _domain.ExportStatusAsync((_lastPass?.Target ?? target).Desired, _lastPass?.Live, report, cancellationToken);
            }

            await _schedule.WaitAsync(cancellationToken);
        }
    }

    private async Task<Pass<TDesired, TLive, TStep>> RunPassAsync(PassTarget<TDesired> target, CancellationToken cancellationToken)
    {
        var decidedPass = await ObserveAndDecideAsync(target, cancellationToken);
        Pass<TDesired, TLive, TStep> executedPass;
        using (var permit = await AcquireStepPermitAsync(decidedPass, cancellationToken))
        {
            if (permit is { HasWaited: true })
            {
                // The cluster or its manifest may have changed while the pass waited for the concurrency limiter.
                var latestTarget = _target ?? target;
                decidedPass = await ObserveAndDecideAsync(latestTarget, cancellationToken);
            }

            var clearedPass = await _clearance.ClearAsync(decidedPass, cancellationToken);
            await _externalChanges.HandleAsync(clearedPass, cancellationToken);
            try
            {
                executedPass = await _runner.ExecuteAsync(clearedPass, cancellationToken);
            }
            catch (Exception) when (!cancellationToken.IsCancellationRequested)
            {
                _reporter.ReportHealthChange(clearedPass);
                throw;
            }

            _clearance.UpdateSlot(executedPass);
        }

        ReportPass(executedPass);
        return executedPass;
    }

    private async Task<Pass<TDesired, TLive, TStep>> ObserveAndDecideAsync(PassTarget<TDesired> target, CancellationToken cancellationToken)
    {
        var desired = await _domain.CompleteDesiredAsync(target.Desired, cancellationToken);
        target = target.WithResolvedSpec(desired, desired.SpecRejection);
        var observedAt = _services.Time.GetTimestamp();
        _domain.EnsureReadable(_cluster);
        var observed = await _domain.ObserveAsync(desired, cancellationToken);
        _services.Connections?.EnsurePortForwardingWorks(_cluster.Namespace);
        var live = target.Policy is { } policy ? _domain.WithPolicyViolations(policy, desired, observed) : observed;

        // Add the detected drift to the live state, because the planner reads all observations from the live state.
        live = _domain.WithDrifts(live, _drifts.RecordObservation(_domain.GetDrifts(live)));
        var (decision, rule) = _domain.Decide(desired, live);
        var pass = new Pass<TDesired, TLive, TStep>(target, observedAt, live, decision) { Observed = observed };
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
        var facts = _domain.Guard.Run<object?>(desired, () => _domain.GetDecisionFacts(desired, pass.Live, pass.Decision), _ => null);
        if (facts is not null)
        {
            recorder.Record(_cluster, DecisionText.Format(pass.Decision, rule, step => step.Describe(pass.Live).Sentence), facts);
        }
    }

    /// <summary>Waits until the concurrency limiter allows a step. Returns null if the pass has no step.</summary>
    private async Task<StepConcurrencyLimiter.Permit?> AcquireStepPermitAsync(
        Pass<TDesired, TLive, TStep> pass,
        CancellationToken cancellationToken
    ) => pass.Decision is Decision<TStep>.Act ? await _services.StepLimiter.AcquireAsync(cancellationToken) : null;

    private void ReportPass(Pass<TDesired, TLive, TStep> pass)
    {
        _lastPass = pass;
        var report = _reporter.ReportPass(pass);
        _reportedTarget = pass.Target.Declared;
        _status.Publish(report);
    }

    private void ScheduleNextPass(Pass<TDesired, TLive, TStep> pass)
    {
        if (pass.Outcome is StepOutcome.Done)
        {
            _schedule.ScheduleAfterStep();
        }
        else if (pass.Decision is Decision<TStep>.Progress || pass.IncompleteReason is not null || _domain.NeedsPolling(pass.Live))
        {
            _schedule.ScheduleAfterWait(_domain.GetNextTimeout(pass.Live), pass.IsPostponed);
        }
        else
        {
            _schedule.ScheduleResync(pass.IsPostponed);
        }
    }

    private void HandleFailure(PassTarget<TDesired> target, Exception error)
    {
        _lastPass = null;
        _schedule.ScheduleRetry();
        if (_schedule.HasReachedMaxBackoff)
        {
            // Let another cluster start a disruptive change only after this cluster has failed repeatedly. After a single failure, this
            // cluster keeps its disruption slot so that it can finish its change.
            _services.ChangeControl.ReleaseSlot(_cluster);
        }

        var isFirstPass = _reportedTarget != target;
        _reportedTarget = target;
        _reporter.ReportFailure(error, target, isFirstPass, _schedule);
    }
}
