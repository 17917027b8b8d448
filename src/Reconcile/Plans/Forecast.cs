using System.Collections.Immutable;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Steps;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Reconcile.Plans;

/// <summary>
/// The steps that result from running a planner repeatedly against a model of the cluster. The reconcile loop uses the same planner
/// function, so a plan and its execution cannot disagree.
/// </summary>
/// <param name="Steps">The description of each step, with values such as the quorum size before and after the step.</param>
/// <param name="Actions">The steps as data.</param>
/// <param name="End">The state after the last step.</param>
/// <param name="Stop">The reason why the plan does not reach the desired state, or null if it does.</param>
public sealed record Forecast<TLive, TStep>(
    ImmutableArray<PlannedStep> Steps,
    ImmutableArray<TStep> Actions,
    TLive End,
    PlanVerdict Verdict,
    Blocker? Stop
)
    where TLive : class
    where TStep : IStep<TLive>;

/// <summary>Computes plans by simulating a planner's decisions.</summary>
public static class Forecast
{
    /// <summary>
    /// The maximum number of planner decisions in one plan, before the allowance for large clusters is added. A change to a cluster with 1
    /// to 7 members takes about 100 decisions, so exceeding the limit indicates a bug in the planner.
    /// </summary>
    private const int MaxDecisions = 5000;

    /// <summary>
    /// The number of additional decisions that a plan may make for each member of a large cluster. This number is enough for one restart
    /// and several waits.
    /// </summary>
    private const int MaxDecisionsForEach = 20;

    /// <param name="apply">Returns the state immediately after a step.</param>
    /// <param name="advance">
    /// Returns the state after the next change that occurs without the operator, or the same instance if no such change is pending.
    /// </param>
    /// <param name="figures">Returns the values to show before and after a step, such as the quorum size.</param>
    /// <param name="size">The number of members or replicas. Set this parameter if a cluster can have thousands of them.</param>
    /// <param name="isSuspended">Whether the manifest suspends all changes to the cluster.</param>
    /// <exception cref="InvalidOperationException">The planner exceeded the limit on decisions.</exception>
    public static Forecast<TLive, TStep> Unfold<TLive, TStep>(
        ClusterKey cluster,
        TLive live,
        Func<TLive, Decision<TStep>> decide,
        Func<TLive, TStep, TLive> apply,
        Func<TLive, TLive> advance,
        Func<TLive, TLive, ImmutableArray<PlanFigure>> figures,
        int size = 0,
        bool isSuspended = false
    )
        where TLive : class
        where TStep : IStep<TLive>
    {
        var steps = ImmutableArray.CreateBuilder<PlannedStep>();
        var actions = ImmutableArray.CreateBuilder<TStep>();
        string? waited = null;
        var limit = MaxDecisions + (MaxDecisionsForEach * size);
        for (var decisions = 0; decisions < limit; decisions++)
        {
            switch (decide(live))
            {
                case Decision<TStep>.Act { Step: var step }:
                    var after = apply(live, step);
                    steps.Add(PlannedStep.FromStep(step, live, figures(live, after)));
                    actions.Add(step);
                    live = after;
                    break;
                case Decision<TStep>.Progress progress when advance(live) is var later && ReferenceEquals(later, live):
                    return End(PlanVerdict.Waits, Waiting(progress.Expected));
                case Decision<TStep>.Progress progress:
                    waited ??= progress.Expected;
                    live = advance(live);
                    break;
                case Decision<TStep>.Blocked blocked:
                    return End(Classify(blocked.By, isSuspended), blocked.By);
                case Decision<TStep>.Refused refused:
                    return End(PlanVerdict.Refused, refused.By);
                case Decision<TStep>.Converged:
                    // The simulated cluster may converge without any step, just by waiting. In that case, the plan must report that the
                    // operator is waiting, because the real cluster has not converged yet.
                    if (steps.Count > 0)
                    {
                        return End(PlanVerdict.Changes, null);
                    }

                    return waited is null ? End(PlanVerdict.NothingToDo, null) : End(PlanVerdict.Waits, Waiting(waited));
                default:
                    throw new InvalidOperationException("Unknown decision type");
            }
        }

        throw new InvalidOperationException(
            $"The plan for {cluster} did not finish after {limit} decisions. This is a bug in the planner. Last steps: "
                + string.Join("; ", steps.TakeLast(4).Select(step => step.Sentence))
        );

        static Blocker Waiting(string expected) =>
            new(ReconcileBlockers.Waiting, $"waiting for {expected}", "The operator resumes automatically");

        Forecast<TLive, TStep> End(PlanVerdict verdict, Blocker? stop) =>
            new(steps.ToImmutable(), actions.ToImmutable(), live, verdict, stop);
    }

    /// <summary>Distinguishes a stop that the user requested from a stop at which the change waits for an external condition.</summary>
    private static PlanVerdict Classify(Blocker stop, bool isSuspended)
    {
        if (isSuspended && !stop.NeedsApproval())
        {
            return PlanVerdict.Suspended;
        }

        return stop.Kind == ReconcileBlockers.ReportOnly ? PlanVerdict.ReportOnly : PlanVerdict.Waits;
    }
}
