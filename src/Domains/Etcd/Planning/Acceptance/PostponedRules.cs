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
    /// The rules that stop the whole cluster. While such a rule is postponed, the cluster keeps running and all other rules apply.
    /// </summary>
    internal static readonly ImmutableHashSet<string> Stopping = ["tombstone", "hibernate"];

    /// <summary>The rules that can run regardless of pending restarts or removals.</summary>
    internal static readonly ImmutableHashSet<string> Independent = DriftRules.Duties.Add(Growth);

    private const string Growth = "grow";

    /// <param name="postponed">The rule whose step is postponed.</param>
    /// <param name="decisions">The decisions of the rules after the postponed rule, in rule order.</param>
    /// <param name="mayRun">Returns whether a step may run now.</param>
    /// <returns>Another step that may run now, or the wait or blocker that prevents other work. Null if there is no other work.</returns>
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
    /// Returns whether a rule may act while a step is postponed. Scaling up stops after a failed join, because another attempt could delay
    /// the restarts when the maintenance window opens.
    /// </summary>
    private static bool IsIndependent(EtcdPlanningContext context, string rule) =>
        Independent.Contains(rule) && (rule != Growth || context.Record.FailedJoins == 0);
}
