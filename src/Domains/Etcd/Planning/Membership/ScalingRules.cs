using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Domains.Etcd.Planning.CommonDecisions;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>Scales the cluster to the accepted size, one member at a time.</summary>
internal static class ScalingRules
{
    public static Decision<EtcdStep>? Grow(EtcdPlanningContext context) => context.Voters.Length >= context.Size ? null : Add(context);

    public static Decision<EtcdStep> Add(EtcdPlanningContext context)
    {
        if (CertificateRules.NewcomerRefused(context) is { } refused)
        {
            return refused;
        }

        var index = context.Record.NextIndex;
        return context.Record.FailedJoins >= EtcdRecord.JoinsBeforePause && !context.Live.JoinIsDue
            ? new Blocked(
                EtcdBlockers.JoinsKeepFailing,
                $"{context.Record.FailedJoins} new members in a row failed to join and were removed",
                (
                    context.Record.Import is null
                        ? ""
                        : "Make sure that the members of both clusters can reach each other at the addresses in etcdctl member list. "
                )
                    + "Check why the new pods did not start (image, storage class, node capacity). The operator retries automatically "
                    + "after a delay that grows from five minutes to one hour. To retry immediately, commit a change to the manifest"
            )
            : Gated(
                context,
                new EtcdStep.AddLearner(index),
                () =>
                    new EtcdStep.WriteRecord(
                        context.Record with
                        {
                            NextIndex = index + 1,
                            Intent = new EtcdIntent.Add(index),
                        },
                        $"{context.Name(index)} will be added"
                    )
            );
    }

    /// <summary>
    /// Updates the voter count in the cluster record if member failures have already reduced the cluster to the requested size.
    /// </summary>
    public static Decision<EtcdStep>? SizeReached(EtcdPlanningContext context) =>
        context.Record is { Intent: null, Import: null } && context.Voters.Length == context.Size && context.Record.Voters > context.Size
            ? Write(context, context.Record with { Voters = context.Size }, $"the cluster already has the desired size of {context.Size}")
            : null;

    public static Decision<EtcdStep>? Shrink(EtcdPlanningContext context)
    {
        if (context.Voters.Length <= context.Size)
        {
            return null;
        }

        // The repair rules have already removed dead members. Remove an unresponsive member before a healthy member.
        var victim = context.Voters.LastOrDefault(m => !MemberHealth.IsHealthyVoter(m)) ?? context.Voters[^1];
        return (MemberHealth.IsUnresponsive(victim) || victim.Pod is { Terminating: true }) && !MemberHealth.IsUnresponsiveForLong(victim)
            ? new Progress($"{context.Name(victim.Index)} to respond or for the grace period to expire")
            : Gated(
                context,
                new EtcdStep.RemoveMember(victim.Index, victim.Entry!.Id),
                () =>
                    new EtcdStep.WriteRecord(
                        context.Record with
                        {
                            Intent = new EtcdIntent.Remove(victim.Index, victim.Entry!.Id, RemovalReason.Shrink),
                        },
                        $"{context.Name(victim.Index)} will be removed"
                    )
            );
    }
}
