using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Decides which work can proceed while a disruptive step is postponed. For example, the step may wait days for a maintenance window.
/// Scaling up and routine maintenance do not wait for the postponed step.
/// </summary>
internal static class PostponedRules
{
    /// <summary>
    /// The planner rules that stop the whole cluster. While the step of such a rule is postponed, the cluster keeps running and all other
    /// rules still apply.
    /// </summary>
    internal static readonly ImmutableHashSet<string> Stopping = ["tombstone", "hibernate"];

    /// <summary>The rules that can run regardless of pending restarts or removals.</summary>
    internal static readonly ImmutableHashSet<string> Independent = DriftRules.Duties.Add(Growth);

    private const string Growth = "grow";

    /// <param name="postponed">The planner rule whose step is postponed.</param>
    /// <param name="decisions">The decisions of all later rules, in evaluation order.</param>
    /// <param name="mayRun">Returns whether a step may run now.</param>
    /// <returns>
    /// A different step that may run now. If the other work cannot proceed, the result is a decision to wait or block. Null if there is no
    /// other work.
    /// </returns>
    public static (Decision<EtcdStep> Decision, string Rule)? Decide(
        EtcdPlanningContext context,
        string postponed,
        IEnumerable<(Decision<EtcdStep> Decision, string Rule)> decisions,
        Func<EtcdStep, bool> mayRun
    )
    {
        var isAsEver = Stopping.Contains(postponed);
        if (!isAsEver && IsUnderWay(context))
        {
            return null;
        }

        foreach (var (decision, rule) in decisions)
        {
            if (decision is not Decision<EtcdStep>.Act { Step: var step })
            {
                return (decision, rule);
            }

            if ((isAsEver || IsIndependent(context, rule)) && mayRun(step))
            {
                return (decision, rule);
            }

            if (IsUnderWay(context))
            {
                return null;
            }

            isAsEver = false;
        }

        return null;
    }

    /// <summary>Returns whether a member change or a restore is in progress. Such a change takes precedence over all other work.</summary>
    private static bool IsUnderWay(EtcdPlanningContext context) => context.Intent is not null || context.Record.Successor is not null;

    /// <summary>
    /// Returns whether the given rule may act while another rule's step is postponed. Once a new member has failed to join, scaling up is
    /// paused. Another attempt could delay the restarts when the maintenance window opens.
    /// </summary>
    private static bool IsIndependent(EtcdPlanningContext context, string rule) =>
        Independent.Contains(rule) && (rule != Growth || context.Record.FailedJoins == 0);
}
