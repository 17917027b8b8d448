using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using static GitOpsOperator.Domains.Etcd.Planning.RuleAnswers;
using static GitOpsOperator.Reconcile.Deciding.Decision<GitOpsOperator.Domains.Etcd.Steps.EtcdStep>;

namespace GitOpsOperator.Domains.Etcd.Planning;

/// <summary>The size that is accepted, reached one member at a time.</summary>
internal static class ScalingRules
{
    public static Decision<EtcdStep>? Grow(EtcdPlanningContext s) => s.Voters.Length >= s.Size ? null : Add(s);

    public static Decision<EtcdStep> Add(EtcdPlanningContext s)
    {
        if (CertificateRules.NewcomerRefused(s) is { } refused)
        {
            return refused;
        }

        var index = s.Record.NextIndex;
        return s.Record.FailedJoins >= EtcdRecord.JoinsBeforePause && !s.Live.JoinIsDue
            ? new Blocked(
                EtcdBlockers.JoinsKeepFailing,
                $"{s.Record.FailedJoins} new members in a row never joined and were removed again",
                (
                    s.Record.Import is null
                        ? ""
                        : "Have the members of both clusters reach each other at the addresses that etcdctl member list shows. "
                )
                    + "Look at why their pods did not start (image, storage class, room on the nodes). Another one is tried automatically "
                    + "after a pause, of five minutes at first and of an hour in the end; a new commit to the document is tried at once"
            )
            : Gated(
                s,
                new EtcdStep.AddLearner(index),
                () =>
                    new EtcdStep.WriteRecord(
                        s.Record with
                        {
                            NextIndex = index + 1,
                            Intent = new EtcdIntent.Add(index),
                        },
                        $"{s.Name(index)} joins"
                    )
            );
    }

    /// <summary>Notes that no voter is missing where the size was reached by members that were lost, and not by removing any.</summary>
    public static Decision<EtcdStep>? SizeReached(EtcdPlanningContext s) =>
        s.Record is { Intent: null, Import: null } && s.Voters.Length == s.Size && s.Record.Voters > s.Size
            ? Write(s, s.Record with { Voters = s.Size }, $"no voter is missing: the size is {s.Size}")
            : null;

    public static Decision<EtcdStep>? Shrink(EtcdPlanningContext s)
    {
        if (s.Voters.Length <= s.Size)
        {
            return null;
        }

        // The rules of repair have taken the dead by now; one that is merely silent still goes before a healthy one.
        var victim = s.Voters.LastOrDefault(m => !MemberHealth.IsHealthyVoter(m)) ?? s.Voters[^1];
        return (MemberHealth.IsSilent(victim) || victim.Pod is { Terminating: true }) && !MemberHealth.IsSilentForLong(victim)
            ? new Progress($"{s.Name(victim.Index)} to answer again, or to be out of the grace period")
            : Gated(
                s,
                new EtcdStep.RemoveMember(victim.Index, victim.Entry!.Id),
                () =>
                    new EtcdStep.WriteRecord(
                        s.Record with
                        {
                            Intent = new EtcdIntent.Remove(victim.Index, victim.Entry!.Id, RemovalReason.Shrink),
                        },
                        $"{s.Name(victim.Index)} leaves"
                    )
            );
    }
}
