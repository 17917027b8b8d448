using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Steps;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Reconcile.Reporting;

/// <summary>Reports the decisions of a cluster's loop as log lines and events, and suppresses consecutive duplicates.</summary>
public sealed partial class DecisionReporter<TStep>(ClusterKey cluster, Action<ClusterEvent> notify, ILogger logger)
    where TStep : notnull
{
    private const int ShortCommitLength = 7;
    private readonly ILogger _logger = logger;
    private (string Text, string Commit)? _lastReported;

    /// <param name="waitReason">The reason why the step is incomplete, or null if it completed.</param>
    /// <param name="commit">The commit of the manifest that the decision is based on.</param>
    public void Report(Decision<TStep> decision, Func<TStep, StepDescription> describe, string? waitReason, string commit) =>
        Report(CreateEvent(decision, describe, waitReason, commit), commit);

    /// <summary>
    /// Reports a failed reconcile pass. The first decision after a failure is always reported, even if it repeats the last decision before
    /// the failure.
    /// </summary>
    public void ReportFailure(Exception error, string commit) =>
        Report(new(cluster, ClusterEventKind.Failed, ConditionReason.FromRule(ReconcileBlockers.PassFailed.Id), error.Message), commit);

    private void Report(ClusterEvent clusterEvent, string commit)
    {
        if (
            _lastReported is { } last
            && (
                last.Text == clusterEvent.Text
                || (last.Commit == commit && VolatileText.EqualIgnoringVolatileParts(last.Text, clusterEvent.Text))
            )
        )
        {
            return;
        }

        _lastReported = (clusterEvent.Text, commit);
        if (clusterEvent.Kind != ClusterEventKind.Failed)
        {
            LogDecision(cluster, clusterEvent.Text);
        }

        notify(clusterEvent);
    }

    private ClusterEvent CreateEvent(Decision<TStep> decision, Func<TStep, StepDescription> describe, string? waitReason, string commit)
    {
        switch (decision)
        {
            case Decision<TStep>.Act { Step: var step }:
                var description = describe(step);
                if (waitReason is null && description.Warning is { } warning)
                {
                    return new(cluster, ClusterEventKind.Warning, warning.Reason, warning.Text);
                }

                return waitReason is not null
                    ? new(
                        cluster,
                        ClusterEventKind.Waiting,
                        StepKind.GetName(step),
                        $"{description.Sentence}: not complete yet: {waitReason}"
                    )
                    : new(
                        cluster,
                        description.IsMinor ? ClusterEventKind.Bookkeeping : ClusterEventKind.Step,
                        StepKind.GetName(step),
                        description.Sentence
                    );
            case Decision<TStep>.Progress progress:
                return new(cluster, ClusterEventKind.Waiting, "Waiting", $"waiting for {progress.Expected}");
            case Decision<TStep>.Blocked { Cause: var blocker }:
                return new(
                    cluster,
                    ClusterEventKind.Blocked,
                    ConditionReason.FromRule(blocker.Rule),
                    $"blocked by {blocker.Rule}: {blocker.Reason}. {blocker.Remediation}"
                );
            case Decision<TStep>.Refused { Cause: var blocker }:
                return new(
                    cluster,
                    ClusterEventKind.Refused,
                    ConditionReason.FromRule(blocker.Rule),
                    $"refused by {blocker.Rule}: {blocker.Reason}. {blocker.Remediation}"
                );
            default:
                return new(
                    cluster,
                    ClusterEventKind.Converged,
                    "Converged",
                    $"converged at {commit[..Math.Min(ShortCommitLength, commit.Length)]}"
                );
        }
    }

    [LoggerMessage(Level = LogLevel.Information, Message = "{Cluster}: {Decision}")]
    private partial void LogDecision(ClusterKey cluster, string decision);
}
