using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>
/// Decides what is done while a disruptive step waits for its time, such as for a maintenance window that opens in days. What only adds,
/// and what the cluster needs from its operator, does not wait with it.
/// </summary>
internal static class PostponedRules
{
    /// <summary>Rules that stop the whole cluster. Until then it runs, and all other rules hold.</summary>
    internal static readonly ImmutableHashSet<string> Stopping = ["tombstone", "hibernate"];

    /// <summary>Rules that give the same answer whether or not members are restarted or removed before.</summary>
    internal static readonly ImmutableHashSet<string> Independent = DriftRules.Duties.Add(Growth);

    private const string Growth = "grow";

    /// <param name="postponed">The rule whose step waits.</param>
    /// <param name="decisions">What the rules after it decide, in their order.</param>
    /// <param name="mayRun">Whether a step may run now.</param>
    /// <returns>Another step that may run, or what keeps the cluster from one. Null if there is neither.</returns>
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

    /// <summary>A member that joins, leaves or is restarted comes before anything else.</summary>
    private static bool IsUnderWay(EtcdPlanningContext context) => context.Intent is not null || context.Record.Successor is not null;

    /// <summary>
    /// Returns whether a rule may act while a step is postponed. After a failed join, the next new member would delay the restarts once
    /// their time has come.
    /// </summary>
    private static bool IsIndependent(EtcdPlanningContext context, string rule) =>
        Independent.Contains(rule) && (rule != Growth || context.Record.FailedJoins == 0);
}
