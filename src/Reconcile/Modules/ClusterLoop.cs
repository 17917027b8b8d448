using System.Collections.Immutable;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Loop;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Reconcile.Steps;
using GitOpsOperator.Reconcile.Writing;
using GitOpsOperator.Specs;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>
/// The reconcile loop of one cluster. <see cref="PassAsync"/> is one pass from top to bottom;
/// <see cref="ClusterDomain{TDesired, TLive, TStep}"/> documents what follows from each decision.
/// </summary>
internal sealed class ClusterLoop<TDesired, TLive, TStep> : IClusterControl
    where TDesired : class, IDesired
    where TLive : class
    where TStep : class, IStep<TLive>
{
    private readonly ClusterDomain<TDesired, TLive, TStep> _domain;
    private readonly DomainServices _services;
    private readonly ClusterKey _cluster;
    private readonly ILogger _logger;
    private readonly DecisionReporter<TStep> _decisions;
    private readonly ClusterStatus _status;
    private readonly DriftLedger _drifts;
    private readonly ChangeSignal _requests = new();
    private readonly PassSchedule _schedule;
    private readonly Lock _watching = new();
    private IDisposable? _watch;
    private bool _hasEnded;

    /// <summary>The document and source that <see cref="_target"/> was made from. Null if it is from the cluster's record.</summary>
    private (ClusterDocument Document, DocumentSource Source)? _applied;

    /// <summary>What was known beside the document when <see cref="_target"/> was made from the cluster's record.</summary>
    private DocumentSource? _kept;
    private volatile Target? _target;
    private volatile Target? _reported;

    /// <summary>The last pass. Null before the first one, after one that failed, and after the loop has ended.</summary>
    private volatile Pass? _last;
    private TaskCompletionSource? _requestedPass;

    public ClusterLoop(ClusterDomain<TDesired, TLive, TStep> domain, ClusterKey cluster, Action changed)
    {
        _domain = domain;
        _services = domain.Services;
        _cluster = cluster;
        _logger = _services.Loggers.CreateLogger(domain.GetType());
        _status = new(cluster, _services.Notify, changed, _services.Time);
        _decisions = new(cluster, _status.Add, _logger);
        _drifts = new(new(), _services.Time);
        _schedule = new(
            _services.Timing,
            _services.Time,
            _requests,
            domain.View.ChangesOf(cluster.Namespace, cluster.Name),
            _services.Admission.Changes
        );
    }

    /// <inheritdoc/>
    public ClusterReport? Report => _status.Report;

    /// <inheritdoc/>
    public bool IsCurrent => _reported is { } reported && reported == _target;

    /// <summary>The desired state that the loop follows. Null before the first.</summary>
    public TDesired? Desired => _target?.Desired;

    /// <summary>What the last pass observed, for plans of other documents. Null while there is nothing that can be relied on.</summary>
    public TLive? Observed => _last?.Observed;

    /// <inheritdoc/>
    public bool Desire(ClusterDocument document, DocumentSource source)
    {
        // Most commits change other clusters. After a failed pass the cluster is observed again: somebody may have repaired it.
        if (
            IsCurrent
            && _last is not null
            && _target?.Newer == source.Held
            && _applied is var (applied, from)
            && applied.Equals(document)
            && from.SaysTheSame(source)
        )
        {
            return false;
        }

        ResumeStatus(source);
        SetTarget(new(_domain.DesiredOf(document, source, _target?.Desired), source.Held));
        _applied = (document, source.Decisive);
        return true;
    }

    /// <inheritdoc/>
    public bool KeepAccepted(DocumentSource source)
    {
        ResumeStatus(source);

        // The last valid document is known unless the operator has restarted since; then the cluster's record has it.
        var desired = _target?.Desired;
        if (_applied is null && _kept?.SaysTheSame(source) != true)
        {
            desired = _domain.Accepted(_cluster, source) ?? desired;
            _kept = source.Decisive;
        }

        if (desired is null)
        {
            if (source.Held is { } why)
            {
                _status.PublishUndesired(why);
            }

            return false;
        }

        if (desired != _target?.Desired || _target.Newer != source.Held)
        {
            SetTarget(new(desired, source.Held) { Policy = _applied is null ? source.Policy : null });
        }

        return true;
    }

    /// <inheritdoc/>
    public Task LookAgainAsync()
    {
        var requested = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        requested = Interlocked.CompareExchange(ref _requestedPass, requested, null) ?? requested;
        _requests.Notify();
        return requested.Task;
    }

    /// <summary>Explains where the cluster is, from the last pass. Null while there is none.</summary>
    public string? Explain()
    {
        if (_target is not { } target || _last is not { } last)
        {
            return null;
        }

        var text = _domain.Explain(target.Desired, last.Live);
        var postponed = last.IsPostponed ? Postponed(last) : "";
        var newer = target.Newer is { } blocker ? NotInForce(blocker) : "";
        return postponed.Length + newer.Length > 0 ? $"{text.TrimEnd('\n')}{postponed}{newer}\n" : text;
    }

    /// <summary>Plans what is left to be done, from the last pass. Null while there is none.</summary>
    public PlanView? Plan()
    {
        if (_target is not { } target || _last is not { } last)
        {
            return null;
        }

        var plan = _domain.PlanWithNote(target.Desired, last.Live);
        if (target.Newer is { } newer)
        {
            plan = plan.NotNewest(newer);
        }

        var view = PlanView.Create(plan, _applied?.Source ?? new DocumentSource("", ""));
        return last.Decision.Blocker is { } blocker && blocker.Kind == ReconcileBlockers.AcceptedNotAllowed
            ? view.StoppedBy(blocker, PlanVerdict.Waits)
            : view;
    }

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await LoopAsync(cancellationToken);
        }
        finally
        {
            _services.Admission.Release(_cluster);
            _last = null;
            Watch(null);
            Interlocked.Exchange(ref _requestedPass, null)?.TrySetResult();
            _domain.End(_cluster, this);
        }
    }

    private async Task LoopAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            _schedule.Begin();
            if (_target is not { } target)
            {
                await _schedule.WaitForRequestAsync(cancellationToken);
                continue;
            }

            var requested = Interlocked.Exchange(ref _requestedPass, null);
            try
            {
                ScheduleNext(await PassAsync(target, cancellationToken));
            }
            catch (Exception error) when (!cancellationToken.IsCancellationRequested)
            {
                // An error of one cluster ends neither its loop nor the loops of others.
                Fail(target, error);
            }
            finally
            {
                requested?.TrySetResult();
            }

            await _schedule.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Runs one pass: observes, decides, asks for admission, executes the step and reports.</summary>
    private async Task<Pass> PassAsync(Target target, CancellationToken cancellationToken)
    {
        var pass = await ObserveAndDecideAsync(target, cancellationToken);
        using (var turn = await TakeTurnAsync(pass, cancellationToken))
        {
            if (turn is { HasWaited: true })
            {
                // The observation is out of date by now, and a newer document may have arrived.
                pass = await ObserveAndDecideAsync(_target ?? target, cancellationToken);
            }

            pass = AskAdmission(AskPolicy(pass));
            pass = await ExecuteAsync(pass, cancellationToken);
            UpdateSlot(pass);
        }

        ReportPass(pass);
        return pass;
    }

    private async Task<Pass> ObserveAndDecideAsync(Target target, CancellationToken cancellationToken)
    {
        var desired = target.Desired;
        var observedAt = _services.Time.GetTimestamp();
        _domain.EnsureReadable(_cluster);
        var observed = await _domain.ObserveAsync(desired, cancellationToken);
        _services.Connections?.EnsureWay();
        var live = target.Policy is { } policy ? _domain.MarkRefused(policy, desired, observed) : observed;

        // Drift is part of the live state, so that the planner decides on it as on everything else.
        live = _domain.WithDrifts(live, _drifts.Take(_domain.DriftsOf(live)));
        var (decision, rule) = _domain.Decide(desired, live);
        var pass = new Pass(target, observedAt, live, decision) { Observed = observed };
        Record(pass, rule);
        return pass;
    }

    private void Record(Pass pass, string rule) =>
        _services.Recorder?.Record(
            _cluster,
            DecisionText.Format(pass.Decision, rule, step => step.Describe(pass.Live).Sentence),
            _domain.Facts(pass.Target.Desired, pass.Live, pass.Decision)
        );

    /// <summary>Waits until few enough clusters execute a step. Returns null if this pass has none.</summary>
    private async Task<StepTurns.Turn?> TakeTurnAsync(Pass pass, CancellationToken cancellationToken) =>
        pass.Decision is Decision<TStep>.Act ? await _services.Turns.TakeAsync(cancellationToken) : null;

    /// <summary>Blocks a step that the policy forbids. What does not depend on it is done first, such as renewing a certificate.</summary>
    private Pass AskPolicy(Pass pass)
    {
        if (FindViolation(pass, pass.Decision) is not { } violation)
        {
            return pass;
        }

        var step = ((Decision<TStep>.Act)pass.Decision).Step;
        NoteRevert(step, violation.Message);
        if (
            _domain.DecideMeanwhile(pass.Target.Desired, pass.Live, IsAllowed) is (Decision<TStep>.Act upkeep, var rule)
            && IsAllowed(upkeep.Step)
        )
        {
            var other = pass with { Decision = upkeep };
            Record(other, rule);
            return other;
        }

        var blocker = ReconcileBlockers.NotAllowed($"the next step ({step.Describe(pass.Live).Sentence})", violation);
        return pass with { Decision = new Decision<TStep>.Blocked(blocker), Postponed = step };

        bool IsAllowed(TStep candidate) => FindViolation(pass, new Decision<TStep>.Act(candidate)) is null;
    }

    private Finding? FindViolation(Pass pass, Decision<TStep> decision) =>
        pass.Target.Policy is { } policy && decision is Decision<TStep>.Act(var step)
            ? _domain.FindViolation(policy, pass.Target.Desired, pass.Live, step)
            : null;

    /// <summary>Asks whether the step may run now. If not, the pass does something else meanwhile, waits or is blocked.</summary>
    private Pass AskAdmission(Pass pass)
    {
        if (pass.Decision is Decision<TStep>.Act(var step) && _services.Admission.Ask(Request(pass.Live, step)) is { } denied)
        {
            pass = Postpone(pass, step, denied);
        }

        ReconcileMetrics.Passed(_cluster.Domain, MetricOf(pass.Decision));
        return pass;
    }

    /// <summary>Returns the pass with another step that may run meanwhile, or with why the postponed one waits.</summary>
    private Pass Postpone(Pass pass, TStep step, Denied denied)
    {
        var meanwhile = step.Describe(pass.Live).IsDisruptive
            ? _domain.DecideMeanwhile(pass.Target.Desired, pass.Live, other => _services.Admission.Ask(Request(pass.Live, other)) is null)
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
        Record(other, rule);
        return other;
    }

    /// <summary>Keeps the cluster's slot while steps are completed, and frees it once nothing more can be done.</summary>
    private void UpdateSlot(Pass pass)
    {
        if (pass.Outcome is StepOutcome.Done)
        {
            _services.Admission.Renew(_cluster);
        }
        else if (pass.Decision is Decision<TStep>.Converged or Decision<TStep>.Blocked or Decision<TStep>.Refused)
        {
            _services.Admission.Release(_cluster);
        }
    }

    private StepRequest Request(TLive live, TStep step) =>
        new(_cluster, step.Describe(live).IsDisruptive, _domain.IsUrgent(live, step)) { HasBegun = _domain.HasBegun(live, step) };

    /// <param name="beside">
    /// What else keeps the cluster from being as desired, and would be hidden by the wait. Null if nothing does.
    /// </param>
    private static Decision<TStep> WaitFor(Denied denied, Blocker? beside)
    {
        if (denied.Remediation is not { } remediation)
        {
            return new Decision<TStep>.Progress(denied.Reason);
        }

        return beside is null
            ? new Decision<TStep>.Blocked(denied.Rule, denied.Reason, remediation)
            : new Decision<TStep>.Blocked(
                new Blocker(denied.Rule, $"{denied.Reason}; and {beside.Reason}", $"{remediation}. {beside.Remediation}")
                {
                    Cures = beside.Cures,
                    Approval = beside.Approval,
                }
            );
    }

    private async Task<Pass> ExecuteAsync(Pass pass, CancellationToken cancellationToken)
    {
        if (pass.Decision is not Decision<TStep>.Act(var step))
        {
            return pass;
        }

        // Cancelling ends the loop between two steps. A step that has begun runs to its end, unless it waits for a server's work.
        cancellationToken.ThrowIfCancellationRequested();
        try
        {
            var outcome = await ExecuteInTimeAsync(pass, step, cancellationToken);
            NoteRevert(step, failure: (outcome as StepOutcome.NotYet)?.Reason);
            return pass with { Outcome = outcome };
        }
        catch (Exception error)
        {
            NoteRevert(step, error.Message);
            if (RefusalOf(error) is { } refusal)
            {
                return pass with { Decision = new Decision<TStep>.Blocked(refusal) };
            }

            throw;
        }
    }

    /// <exception cref="TimeoutException">The step took longer than its limit.</exception>
    private async Task<StepOutcome> ExecuteInTimeAsync(Pass pass, TStep step, CancellationToken cancellationToken)
    {
        var limit = step.TimeLimit ?? _services.Timing.StepLimit;
        using var timeout = new CancellationTokenSource(limit, _services.Time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(
            timeout.Token,
            step.TimeLimit is null ? CancellationToken.None : cancellationToken
        );
        var begun = _services.Time.GetTimestamp();
        try
        {
            var outcome = await _domain.ExecuteAsync(pass.Target.Desired, pass.Live, pass.ObservedAt, step, stop.Token);
            Measure(outcome is StepOutcome.Done ? "done" : "not-yet");
            return outcome;
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            Measure("not-yet");
            throw new TimeoutException($"{StepKind.GetName(step)} did not come to an end within {limit.TotalSeconds:0} s");
        }
        catch (KubernetesCallException error) when (RefusalOf(error) is not null)
        {
            Measure("refused");
            throw;
        }

        void Measure(string outcome) =>
            ReconcileMetrics.Stepped(_cluster.Domain, StepKind.GetName(step), outcome, _services.Time.GetElapsedTime(begun));
    }

    /// <summary>Returns why the API server refuses a write that the step needs. Null for any other error.</summary>
    private Blocker? RefusalOf(Exception error) =>
        error is KubernetesCallException refused ? RefusedWrite.By(refused, _cluster.Namespace) : null;

    /// <summary>
    /// Notes an attempt to revert drift, so that an object that cannot be reverted does not keep other steps from running.
    /// </summary>
    /// <param name="failure">Why the object was not reverted. Null if it was.</param>
    private void NoteRevert(TStep step, string? failure)
    {
        if (step is not IRevertStep revert)
        {
            return;
        }

        if (failure is null)
        {
            _drifts.NoteRevert(revert.Target);
        }
        else
        {
            _drifts.NoteFailure(revert.Target, failure);
        }
    }

    private void ReportPass(Pass pass)
    {
        _last = pass;
        _decisions.Report(pass.Decision, step => step.Describe(pass.Live), pass.NotYet, pass.Target.Desired.Commit);
        var report = _domain.Report(pass.Target.Desired, pass.Live, pass.Decision, pass.NotYet) with { Drifts = DriftsOf(pass) };
        if (pass.Postponed is { } step)
        {
            report = report with { Remaining = Remaining(pass, step) };
        }

        NoteStep(pass, report);
        _status.NoteRefusal(pass.Target.Newer);
        if (pass.Target.Newer is { } newer)
        {
            report = report.NotNewest(newer);
        }

        _reported = pass.Target;
        _status.Publish(report);
    }

    /// <summary>Returns what is left to be done once the postponed step may run.</summary>
    private ImmutableArray<string> Remaining(Pass pass, TStep postponed) =>
        _domain.Report(pass.Target.Desired, pass.Live, new Decision<TStep>.Act(postponed), note: null).Remaining;

    private ImmutableArray<DriftEntry> DriftsOf(Pass pass)
    {
        var entries = _domain.ExplainDrift(pass.Target.Desired, [.. _drifts.Entries.Where(entry => !entry.Fact.IsUnderWay)]);
        return pass.Decision.Blocker is { } blocker && blocker.Kind != ReconcileBlockers.ReportOnly
            ? ClusterReport.ExplainDrift(entries, DriftMode.Correct, $"nothing for now: {blocker.Rule}")
            : entries;
    }

    /// <summary>Notes how long steps take, and which members they take down.</summary>
    private void NoteStep(Pass pass, ClusterReport report)
    {
        switch (pass.Decision)
        {
            case Decision<TStep>.Act(var step):
                var description = step.Describe(pass.Live);
                if (pass.Outcome is StepOutcome.Done && !description.IsMinor)
                {
                    _domain.Times.Begin(_cluster, StepKind.GetName(step), description.Subject);
                }

                if (description.IsDisruptive)
                {
                    _status.NoteDisruption(description.Subject, report);
                }

                break;
            case Decision<TStep>.Converged:
                _domain.Times.End(_cluster);
                _status.EndDisruption();
                break;
            case Decision<TStep>.Blocked or Decision<TStep>.Refused:
                _domain.Times.Forget(_cluster);
                break;
        }
    }

    private void ScheduleNext(Pass pass)
    {
        if (pass.Outcome is StepOutcome.Done)
        {
            _schedule.AfterStep();
        }
        else if (pass.Decision is Decision<TStep>.Progress || pass.NotYet is not null)
        {
            _schedule.AfterWaiting(_domain.DueIn(pass.Live), pass.IsPostponed);
        }
        else
        {
            _schedule.AfterRest(pass.IsPostponed);
        }
    }

    private void Fail(Target target, Exception error)
    {
        _last = null;
        _schedule.AfterFailure();
        if (_schedule.HasFailedForLong)
        {
            // Others may go first from now on. After a single failed call the cluster finishes the change that it is in the middle of.
            _services.Admission.Release(_cluster);
        }

        LogFailure(error);
        ReconcileMetrics.Passed(_cluster.Domain, "failed");
        try
        {
            _decisions.ReportFailure(error, target.Desired.Commit);
            _status.PublishFailure(error, target.Desired.Commit);
        }
        catch (Exception unreported)
        {
            // Nothing above this method would continue the loop.
            _logger.LogError(unreported, "{Cluster}: the status cannot say that the pass has failed", _cluster);
        }
    }

    private void LogFailure(Exception error)
    {
        // The message of an expected error says everything; a stack trace would only hide it.
        var isExpected =
            error
                is KubernetesCallException
                    or HttpRequestException
                    or IOException
                    or TimeoutException
                    or StaleViewException
                    or UnreadableObjectException
            || TransientWriteError.IsNotYet(error);
        _logger.Log(
            isExpected ? LogLevel.Warning : LogLevel.Error,
            isExpected ? null : error,
            "{Cluster}: pass failed ({Failures} in a row): {Message}; next try in {Pause}",
            _cluster,
            _schedule.Failures,
            error.Message,
            _schedule.Pause
        );
    }

    /// <summary>Continues what the last status in git said, so that the cluster keeps its identity though no pass succeeds.</summary>
    private void ResumeStatus(DocumentSource source)
    {
        if (_status.Report is not null)
        {
            return;
        }

        if (source.Written() is { } written)
        {
            _status.Resume(written);
        }
        else if (source.Known is { } known)
        {
            _status.Resume(ClusterReport.Unseen(_cluster, known.Revision) with { Uid = known.Uid, NextMember = known.NextMember });
        }
    }

    private void SetTarget(Target target)
    {
        _target = target;
        Watch(target.Desired);
        _requests.Notify();
    }

    /// <summary>Watches what the desired state refers to, and nothing any more once the loop has ended.</summary>
    private void Watch(TDesired? desired)
    {
        lock (_watching)
        {
            // The new watch begins before the old one ends, so that no change is missed in between.
            var before = _watch;
            _hasEnded |= desired is null;
            _watch = desired is null || _hasEnded ? null : _domain.WatchReferences(desired);
            before?.Dispose();
        }
    }

    private static string Postponed(Pass pass)
    {
        var decision = DecisionText.Format(pass.Decision, step => step.Describe(pass.Live).Sentence);
        var remediation = pass.Decision.Blocker is { } blocker ? $"\n  what would unblock it: {blocker.Remediation}" : "";
        return $"\n\nNot now\n  {decision}{remediation}";
    }

    private static string NotInForce(Blocker newer) =>
        $"\n\nNot yet\n  git says something newer, and {newer.Reason}\n  what would unblock it: {newer.Remediation}";

    private static string MetricOf(Decision<TStep> decision) =>
        decision switch
        {
            Decision<TStep>.Act => "step",
            Decision<TStep>.Progress => "progress",
            Decision<TStep>.Blocked => "blocked",
            Decision<TStep>.Refused => "refused",
            _ => "converged",
        };

    /// <summary>The state that passes work towards. It is replaced as a whole, so that no pass mixes two documents.</summary>
    /// <param name="desired">Made from the document in force.</param>
    /// <param name="newer">Why a newer document in git is not in force yet. Null if there is none.</param>
    private sealed class Target(TDesired desired, Blocker? newer)
    {
        public TDesired Desired => desired;

        public Blocker? Newer => newer;

        /// <summary>Judges each step for a document that was recalled from the cluster. Null for one that was read from git.</summary>
        public DocumentPolicy? Policy { get; init; }
    }

    /// <summary>One pass, as far as it has come.</summary>
    /// <param name="ObservedAt">Monotonic time just before the cluster was observed.</param>
    private sealed record Pass(Target Target, long ObservedAt, TLive Live, Decision<TStep> Decision)
    {
        /// <summary>The live state before the policy has marked what it refuses of this pass's document.</summary>
        public required TLive Observed { get; init; }

        /// <summary>The step that admission or the policy does not let run now. Null if there is none.</summary>
        public TStep? Postponed { get; init; }

        public bool IsPostponed => Postponed is not null;

        /// <summary>The outcome of the step. Null if none was executed.</summary>
        public StepOutcome? Outcome { get; init; }

        /// <summary>Why the step is not done yet. Null if it is, or if there was none.</summary>
        public string? NotYet => (Outcome as StepOutcome.NotYet)?.Reason;
    }
}
