using GitOpsOperator.Reconcile.Engine.Loop;

namespace GitOpsOperator.Domains.Etcd.Steps;

/// <summary>Determines whether a disruptive step must wait for a maintenance window.</summary>
internal static class EtcdUrgency
{
    /// <returns>The values of <see cref="StepRequest.Urgent"/> and <see cref="StepRequest.HasStarted"/> for the step.</returns>
    public static (bool Urgent, bool? HasStarted) Classify(EtcdLive live, EtcdStep step)
    {
        switch (step)
        {
            // A fault never makes a pending change urgent. The planner offers a limited repair instead.
            case EtcdStep.WriteRecord { Purpose: RecordPurpose.PlannedDisruption } or EtcdStep.EnableDowngrade:
                var isRollingOut = IsRollingOut(live);
                return (Urgent: isRollingOut && IsDegraded(live), HasStarted: isRollingOut);

            // Stopping the cluster needs its own maintenance window, even during a rollout. A restore can also cure the loss of quorum.
            case EtcdStep.WriteRecord { Purpose: RecordPurpose.Deletion or RecordPurpose.Hibernation }:
                return (Urgent: false, HasStarted: false);
            case EtcdStep.WriteRecord { Purpose: RecordPurpose.Restore } or EtcdStep.EndRestore:
                return (Urgent: HasLostQuorum(live), HasStarted: false);
            case EtcdStep.UpdateMember { IsRepair: true }:
                return (Urgent: true, HasStarted: false);

            // A restart or removal passed the maintenance window when it was recorded.
            default:
                bool? hasStarted = HasRecordedDisruption(live) ? true : null;

                // Outside its schedule, a defragmentation runs only if the database has almost reached its quota.
                return (Urgent: IsDegraded(live) || step is EtcdStep.Defragment, HasStarted: hasStarted);
        }
    }

    private static bool HasRecordedDisruption(EtcdLive live) =>
        live.Record is { Intent: EtcdIntent.Update or EtcdIntent.Remove } or { HasStarted: true };

    /// <summary>Returns true if another failure could cause a loss of quorum or data, or if an alarm blocks writes.</summary>
    private static bool IsDegraded(EtcdLive live) =>
        live.Voters.Any(member => !MemberHealth.IsHealthyVoter(member) || VolumeHealth.WouldLoseDataWithPod(member))
        || live.ForeignVoters.Any(member => !member.IsHealthy)
        || live.Alarms.Any();

    /// <summary>A downgrade starts with the migration of the data, before the first restart is recorded.</summary>
    private static bool IsRollingOut(EtcdLive live) => live.Record is { HasStarted: true } || IsDowngrading(live);

    private static bool IsDowngrading(EtcdLive live) =>
        live.Record?.DowngradedFrom is not null && live.Voters.Any(voter => MemberHealth.GetStatus(voter)?.DowngradeTarget is not null);

    /// <summary>A member with a ready pod is not counted, because it may serve clients although the operator cannot reach it.</summary>
    private static bool HasLostQuorum(EtcdLive live)
    {
        var servesQuorumReads = live.Membership is not null;
        if (servesQuorumReads || live.Record?.Successor is not { } successor)
        {
            return false;
        }

        var members = live.Members.Where(member => member.Index != successor.Seed).ToArray();
        var downCount = members.Count(MemberHealth.IsDown);
        var possiblyServingCount = members.Length - downCount;
        return successor.OnlyWithoutQuorum || possiblyServingCount < Quorum.GetMajority(members.Length);
    }
}
