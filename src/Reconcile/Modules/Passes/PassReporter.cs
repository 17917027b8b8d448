using GitOpsOperator.Drift.Ledger;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Loop;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;
using GitOpsOperator.Reconcile.Steps;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Reconcile.Modules;

/// <summary>Reports the reconcile passes of one cluster in the cluster's status, in the log and as Kubernetes Events.</summary>
internal sealed class PassReporter<TDesired, TLive, TStep>(
    ClusterDomain<TDesired, TLive, TStep> domain,
    ClusterKey cluster,
    ClusterStatus status,
    DriftLedger drifts,
    ILogger logger
)
    where TDesired : class, IDesired
    where TLive : class
    where TStep : class, IStep<TLive>
{
    private readonly DecisionReporter<TStep> _decisions = new(cluster, status.AddEvent, logger);
    private readonly RemainingSteps<TDesired, TLive, TStep> _remaining = new();

    /// <summary>The last commit for which the history records that the plan could not be computed.</summary>
    private string? _unplannedCommit;

    public ClusterReport ReportPass(Pass<TDesired, TLive, TStep> pass)
    {
        _decisions.Report(pass.Decision, step => step.Describe(pass.Live), pass.IncompleteReason, pass.Target.Desired.Commit);
        var report = domain.Report(pass.Target.Desired, pass.Live, pass.Decision, pass.IncompleteReason) with { Drifts = ListDrifts(pass) };
        var isChanging = pass.Decision is Decision<TStep>.Act or Decision<TStep>.Progress;
        var willResume = pass.IsPostponed && !pass.WaitsForNewer;
        if (isChanging || willResume)
        {
            report = TrackRemainingSteps(report, pass);
        }
        else
        {
            _remaining.ClearPlan();
        }

        RecordStep(pass, report);
        var hold = ExplainHold(pass);
        status.RecordRefusal(hold);
        return hold is null ? report : report.WithPendingCommit(hold);
    }

    /// <summary>Logs a decision and the planner rule that made it, even if the previous pass made the same decision.</summary>
    public void LogDecision(Pass<TDesired, TLive, TStep> pass, string rule)
    {
        if (logger.IsEnabled(LogLevel.Debug))
        {
            var decision = DecisionText.Format(pass.Decision, step => step.Describe(pass.Live).Sentence);
            logger.LogDebug("{Cluster}: commit {Commit}, rule {Rule}: {Decision}", cluster, pass.Target.Desired.Commit, rule, decision);
        }
    }

    /// <summary>A failed pass keeps the last report, so a step that keeps failing would hide changes in the health.</summary>
    public void ReportHealthChange(Pass<TDesired, TLive, TStep> pass)
    {
        var observed = domain.Report(pass.Target.Desired, pass.Live, pass.Decision, note: null);
        if (Summarize(observed) != Summarize(status.Report))
        {
            status.Publish(observed with { Drifts = ListDrifts(pass) });
        }

        static (string? Outage, string? DataRisk, int Unhealthy) Summarize(ClusterReport? report) =>
            (report?.Outage?.Message, report?.DataRisk?.Message, report?.Members.Count(member => !member.Healthy) ?? 0);
    }

    public void ReportFailure(Exception error, PassTarget<TDesired> target, bool isFirstPass, PassSchedule schedule)
    {
        var commit = target.Desired.Commit;
        _remaining.ClearPlan();
        LogFailure(error, schedule);
        ReconcileMetrics.RecordPass(cluster.Domain, "failed");
        try
        {
            _decisions.ReportFailure(error, commit);
            status.PublishFailure(error, commit, isFirstPass, target.HoldReason);
        }
        catch (Exception exception)
        {
            // An exception that escaped from here would terminate the cluster's loop.
            logger.LogError(exception, "{Cluster}: cannot record the failed reconcile in the status", cluster);
        }
    }

    /// <summary>
    /// Returns the reason why the newest manifest in Git is not active, or null if that manifest is active. If the repository's policy
    /// forbids repairs under the last accepted manifest, the result also lists those repairs.
    /// </summary>
    private Blocker? ExplainHold(Pass<TDesired, TLive, TStep> pass) =>
        pass.Target is { HoldReason: { } hold, Policy: { } policy }
        && domain.ValidateStoredManifest(policy, pass.Target.Desired, pass.Live) is { } violations
            ? ReconcileBlockers.WithForbiddenRepairs(hold, violations)
            : pass.Target.HoldReason;

    /// <summary>Adds the planned steps to the report. If the plan cannot be computed, adds a condition with the reason instead.</summary>
    private ClusterReport TrackRemainingSteps(ClusterReport report, Pass<TDesired, TLive, TStep> pass)
    {
        if (_remaining.AdvancePlan(pass) is { } steps)
        {
            return report with { Remaining = steps };
        }

        var plan = domain.Forecaster.ComputePlan(pass.Target.Desired, pass.Live);
        var failure = plan.Verdict == PlanVerdict.Unknown ? plan.Stop : null;
        if (failure is null)
        {
            return report with { Remaining = _remaining.TrackPlan(pass, plan.Steps) };
        }

        var reason = ConditionReason.FromRule(failure.Rule);
        var message = $"cannot list the remaining steps: {failure.Reason}. The operator continues to reconcile the cluster";
        if (_unplannedCommit != plan.Commit)
        {
            _unplannedCommit = plan.Commit;
            status.AddEvent(new(cluster, ClusterEventKind.Failed, reason, message));
        }

        return report with
        {
            Conditions = report.Conditions.Add(new("Planned", false, reason, message)),
        };
    }

    private ImmutableArray<DriftEntry> ListDrifts(Pass<TDesired, TLive, TStep> pass)
    {
        var entries = domain.ExplainDrift(pass.Target.Desired, [.. drifts.Entries.Where(entry => !entry.Fact.IsInProgress)]);
        return pass.Decision.Blocker is { } blocker && blocker.Kind != ReconcileBlockers.ReportOnly
            ? ClusterReport.ExplainDrift(entries, DriftMode.Correct, $"not corrected while the cluster is blocked by {blocker.Rule}")
            : entries;
    }

    private void RecordStep(Pass<TDesired, TLive, TStep> pass, ClusterReport report)
    {
        switch (pass.Decision)
        {
            case Decision<TStep>.Act(var step):
                var description = step.Describe(pass.Live);
                if (pass.Outcome is StepOutcome.Done && !description.IsMinor)
                {
                    domain.Times.StartMeasurement(cluster, StepKind.GetName(step), description.Subject);
                }

                if (description.IsDisruptive)
                {
                    status.RecordDisruption(description.Subject, report);
                }

                break;
            case Decision<TStep>.Converged:
                domain.Times.EndMeasurement(cluster);
                status.EndDisruption();
                break;
            case Decision<TStep>.Blocked or Decision<TStep>.Refused:
                domain.Times.DiscardMeasurement(cluster);
                break;
        }
    }

    private void LogFailure(Exception error, PassSchedule schedule)
    {
        // Log expected errors without a stack trace, which would only distract from the message.
        var isExpected = ExpectedErrors.Includes(error);
        logger.Log(
            isExpected ? LogLevel.Warning : LogLevel.Error,
            isExpected ? null : error,
            "{Cluster}: reconcile failed ({Failures} in a row): {Message}. Retrying in {Pause}",
            cluster,
            schedule.Failures,
            error.Message,
            schedule.Delay
        );
    }
}
