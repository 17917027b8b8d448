using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Steps;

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
    where TStep : IStep<TLive>
{
    public ImmutableArray<SimulatedStep> Trace { get; init; } = [];
}

/// <summary>A step of any domain, with the live state from which the planner chose it.</summary>
public readonly record struct SimulatedStep(object Before, object Step);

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
    private const int MaxDecisionsPerMember = 20;

    /// <param name="advance">
    /// Returns the state after the next change that occurs without the operator, or the same instance if no such change is pending.
    /// </param>
    /// <param name="figures">Returns the values to show before and after a step, such as the quorum size.</param>
    /// <param name="size">The number of members or replicas. Set this parameter if a cluster can have thousands of them.</param>
    /// <exception cref="InvalidOperationException">The planner exceeded the limit on decisions.</exception>
    public static Forecast<TLive, TStep> Simulate<TLive, TStep>(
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
        var trace = ImmutableArray.CreateBuilder<SimulatedStep>();
        string? firstWait = null;
        var limit = MaxDecisions + (MaxDecisionsPerMember * size);
        for (var decisions = 0; decisions < limit; decisions++)
        {
            switch (decide(live))
            {
                case Decision<TStep>.Act { Step: var step }:
                    var after = apply(live, step);
                    steps.Add(PlannedStep.FromStep(step, live, figures(live, after)));
                    trace.Add(new(live, step));
                    live = after;
                    break;
                case Decision<TStep>.Progress progress when ReferenceEquals(advance(live), live):
                    return CreateForecast(PlanVerdict.Waits, CreateWaitBlocker(progress.Expected));
                case Decision<TStep>.Progress progress:
                    firstWait ??= progress.Expected;
                    live = advance(live);
                    break;
                case Decision<TStep>.Blocked blocked:
                    return CreateForecast(ClassifyBlocker(blocked.Cause, isSuspended), blocked.Cause);
                case Decision<TStep>.Refused refused:
                    return CreateForecast(PlanVerdict.Refused, refused.Cause);
                case Decision<TStep>.Converged:
                    // The simulated cluster may converge without any step, just by waiting. In that case, the plan must report that the
                    // operator is waiting, because the real cluster has not converged yet.
                    if (steps.Count > 0)
                    {
                        return CreateForecast(PlanVerdict.Changes, null);
                    }

                    return firstWait is null
                        ? CreateForecast(PlanVerdict.NothingToDo, null)
                        : CreateForecast(PlanVerdict.Waits, CreateWaitBlocker(firstWait));
                default:
                    throw new InvalidOperationException("Unknown decision type");
            }
        }

        throw new InvalidOperationException(
            $"The plan for {cluster} did not finish after {limit} decisions. This is a bug in the planner. Last steps: "
                + string.Join("; ", steps.TakeLast(4).Select(step => step.Sentence))
        );

        static Blocker CreateWaitBlocker(string expected) =>
            new(ReconcileBlockers.Waiting, $"waiting for {expected}", "The operator resumes automatically");

        Forecast<TLive, TStep> CreateForecast(PlanVerdict verdict, Blocker? blocker) =>
            new(steps.ToImmutable(), [.. trace.Select(entry => (TStep)entry.Step)], live, verdict, blocker) { Trace = trace.ToImmutable() };
    }

    /// <summary>Distinguishes a stop that the user requested from a stop at which the change waits for an external condition.</summary>
    private static PlanVerdict ClassifyBlocker(Blocker blocker, bool isSuspended)
    {
        if (isSuspended && !blocker.NeedsApproval())
        {
            return PlanVerdict.Suspended;
        }

        return blocker.Kind == ReconcileBlockers.ReportOnly ? PlanVerdict.ReportOnly : PlanVerdict.Waits;
    }
}
