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
internal sealed class ClusterLoop<TDesired, TLive, TStep> : IClusterControl
    where TDesired : class, IDesired
    where TLive : class
    where TStep : class, IStep<TLive>
{
    private readonly ClusterDomain<TDesired, TLive, TStep> _domain;
    private readonly DomainServices _services;
    private readonly ClusterKey _cluster;
    private readonly ClusterStatus _status;
    private readonly DriftLedger _drifts;
    private readonly StepAdmission<TDesired, TLive, TStep> _admission;
    private readonly StepRunner<TDesired, TLive, TStep> _runner;
    private readonly PassReporter<TDesired, TLive, TStep> _reporter;
    private readonly PassExplainer<TDesired, TLive, TStep> _explainer;
    private readonly ChangeSignal _requests = new();
    private readonly PassSchedule _schedule;
    private readonly Lock _watchLock = new();
    private IDisposable? _watch;
    private bool _hasEnded;

    /// <summary>
    /// The manifest and source that <see cref="_target"/> was built from. Null if the target was rebuilt from the last accepted manifest
    /// that is stored in Kubernetes.
    /// </summary>
    private (ClusterDocument Document, DocumentSource Source)? _applied;

    /// <summary>
    /// The Git revision that was current when the operator rebuilt <see cref="_target"/> from the last accepted manifest.
    /// </summary>
    private DocumentSource? _acceptedSource;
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
        _admission = new(domain, cluster, _drifts, RecordDecision);
        _runner = new(domain, cluster, _drifts);
        _reporter = new(domain, cluster, _status, _drifts, _services.Loggers.CreateLogger(domain.GetType()));
        _explainer = new(domain);
        _schedule = new(
            _services.Timing,
            _services.Time,
            _requests,
            domain.View.GetChangeSignal(cluster.Namespace, cluster.Name),
            _services.Admission.Changes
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

    public bool SetDesired(ClusterDocument document, DocumentSource source)
    {
        // Skip the reconcile pass if the commit does not affect this cluster, which is the usual case. After a failed pass, run a pass
        // anyway, because the cause of the failure may have been fixed.
        if (IsCurrent && _lastPass is not null && HasSameInputs(document, source))
        {
            return false;
        }

        ResumeStatus(source);
        SetTarget(new(_domain.BuildDesired(document, source, _target?.Desired), source.HoldReason));
        _applied = (document, source.DecisionInputs);
        return true;
    }

    private bool HasSameInputs(ClusterDocument document, DocumentSource source) =>
        _target?.HoldReason == source.HoldReason
        && _applied is var (appliedDocument, appliedSource)
        && appliedDocument.Equals(document)
        && appliedSource.LeadsToSameDecisions(source);

    public bool KeepAccepted(DocumentSource source)
    {
        ResumeStatus(source);

        // The last valid manifest is in memory unless the operator has restarted. After a restart, read the copy that is stored in
        // Kubernetes.
        var desired = _target?.Desired;
        var isInMemory = _applied is not null || _acceptedSource?.LeadsToSameDecisions(source) == true;
        if (!isInMemory)
        {
            desired = _domain.LoadAccepted(_cluster, source) ?? desired;
            _acceptedSource = source.DecisionInputs;
        }
        else if (
            _applied is var (document, appliedSource)
            && !source.Approvals.Union(document.Approvals).SequenceEqual(appliedSource.Approvals)
        )
        {
            // A repair may need the approval, so it must not wait for the newer manifest.
            var approvedSource = appliedSource with
            {
                Approvals = [.. source.Approvals.Union(document.Approvals)],
                ReadStoredReport = source.ReadStoredReport,
                RecordedStatus = source.RecordedStatus,
            };
            desired = _domain.BuildDesired(document, approvedSource, desired);
            _applied = (document, approvedSource.DecisionInputs);
        }

        if (desired is null)
        {
            if (source.HoldReason is { } blocker)
            {
                _status.PublishMissingManifest(blocker);
            }

            return false;
        }

        var isSameTarget = _target is { } target && target.Desired == desired && target.HoldReason == source.HoldReason;
        if (!isSameTarget)
        {
            SetTarget(new(desired, source.HoldReason) { Policy = _applied is null ? source.Policy : null });
        }

        return true;
    }

    public Task ReconcileNowAsync()
    {
        _domain.ExpireReferences();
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
            ? _explainer.Plan(target.ChoosePlannableTarget(lastPass.Target), lastPass, _applied?.Source ?? new DocumentSource("", ""))
            : null;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await RunLoopAsync(cancellationToken);
        }
        finally
        {
            _services.Admission.ReleaseSlot(_cluster);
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

            var admittedPass = _admission.Admit(decidedPass);
            try
            {
                executedPass = await _runner.ExecuteAsync(admittedPass, cancellationToken);
            }
            catch (Exception) when (!cancellationToken.IsCancellationRequested)
            {
                _reporter.ReportHealthChange(admittedPass);
                throw;
            }

            _admission.UpdateSlot(executedPass);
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
            _services.Admission.ReleaseSlot(_cluster);
        }

        var isFirstPass = _reportedTarget != target;
        _reportedTarget = target;
        _reporter.ReportFailure(error, target, isFirstPass, _schedule);
    }

    /// <summary>
    /// Initializes the status from the last status in Git, so that the cluster's UID is preserved even if no reconcile pass succeeds.
    /// </summary>
    private void ResumeStatus(DocumentSource source)
    {
        if (_status.Report is not null)
        {
            return;
        }

        if (source.ReadStoredReport() is { } storedReport)
        {
            _status.Restore(storedReport);
        }
        else if (source.RecordedStatus is { } recordedStatus)
        {
            _status.Restore(
                ClusterReport.CreateUnobserved(_cluster, recordedStatus.Revision) with
                {
                    Uid = recordedStatus.Uid,
                    NextMember = recordedStatus.NextMember,
                }
            );
        }
    }

    private void SetTarget(PassTarget<TDesired> target)
    {
        _target = target;
        WatchReferences(target.Desired);
        _requests.Notify();
    }

    /// <summary>Watches the objects that the desired state references. Passing null stops watching permanently.</summary>
    private void WatchReferences(TDesired? desired)
    {
        lock (_watchLock)
        {
            // Start the new watch before stopping the old watch, so that no change is missed in between.
            var previousWatch = _watch;
            _hasEnded |= desired is null;
            _watch = desired is null || _hasEnded ? null : _domain.WatchReferences(desired);
            previousWatch?.Dispose();
        }
    }
}
