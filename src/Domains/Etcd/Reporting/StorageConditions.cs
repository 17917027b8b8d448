using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Domains.Etcd.Planning.Lifecycle;
using GitOpsOperator.Domains.Etcd.Planning.Ownership;
using GitOpsOperator.Reconcile.Members.Hibernation;
using GitOpsOperator.Reconcile.Status;

namespace GitOpsOperator.Domains.Etcd.Reporting;

internal static class StorageConditions
{
    /// <summary>Returns the condition for members whose PVCs were deleted or lost, or null if all PVCs are intact.</summary>
    public static Condition? ReportDataAtRisk(EtcdPlanningContext context)
    {
        var isSwitchingToRestoredData = context.Live.Record is { Successor.IsRestored: true };
        if (isSwitchingToRestoredData || context.Live.Record is not { ClusterId: not null, Deleted: null } record)
        {
            return null;
        }

        var affectedMembers = context.Live.Members.Where(member => IsVoterWithVolumeProblem(context, member)).ToArray();
        if (affectedMembers.Length > 0)
        {
            var errors = affectedMembers.Select(member => DescribeVolumeProblem(context, member));
            var reason = GetReason(VolumeHealth.FindProblem(affectedMembers[0])!.Value);
            return new(Condition.DataAtRisk, true, reason, string.Join(". ", errors) + SuggestAction(context));
        }

        return record.Hibernates
            ? new HibernatingVolumes(HibernationRules.CountIntactVolumes(context), context.Size).ReportDataAtRisk()
            : null;
    }

    private static bool IsVoterWithVolumeProblem(EtcdPlanningContext context, MemberLive member)
    {
        // The operator itself deletes the PVCs of members that have left the etcd member list.
        var isVoter = context.Live.Membership is null ? !context.IsLeaving(member) : member.Entry is { IsLearner: false };
        return isVoter && !context.IsDiscarded(member) && VolumeHealth.FindProblem(member) is not null;
    }

    private static string DescribeVolumeProblem(EtcdPlanningContext context, MemberLive member) =>
        $"PVC {context.Names.GetClaimName(member.Index)} {VolumeHealth.Describe(VolumeHealth.FindProblem(member)!.Value)}";

    public static string GetReason(VolumeProblem error) => $"Volume{error}";

    public static string[] ListIntactClaimNames(EtcdLive live, IEnumerable<RetainedVolumeLive> volumes) =>
        [
            .. volumes
                .Where(volume => VolumeHealth.FindProblem(volume.Claim) is null)
                .Select(volume => new EtcdNames(live.Cluster).GetClaimName(volume.Index)),
        ];

    public static ImmutableArray<Condition> ReportRetainedVolumes(EtcdLive live)
    {
        const string Explanation =
            "PVCs from replaced members are kept until the cluster is back to full size and all voting members are healthy";
        return ListIntactClaimNames(live, live.RetainedVolumes) is [_, ..] claimNames
            ? [new("VolumesRetained", true, "Replacing", $"{Explanation}: {string.Join(", ", claimNames)}")]
            : [];
    }

    public static ImmutableArray<Condition> ReportFormerVolumes(EtcdLive live)
    {
        var claimNames = ListIntactClaimNames(live, live.FormerVolumes);
        var message =
            $"These unused PVCs still contain the data from before the restore: {string.Join(", ", claimNames)}. "
            + "Delete them when you no longer need that data";
        return claimNames.Length > 0 ? [new("FormerVolumesKept", true, "Restored", message)] : [];
    }

    private static string SuggestAction(EtcdPlanningContext context)
    {
        var endangeredMembers = context.Live.Members.Where(VolumeHealth.WouldLoseDataWithPod).ToArray();
        if (endangeredMembers.Length == 0)
        {
            return "";
        }

        var action = context switch
        {
            { Desired.Spec.Suspend: true } => "Set spec.suspend to false, so that the operator replaces the affected members",
            _ when DriftRules.IsReportOnly(context) => "Set spec.mode to \"correct\", so that the operator replaces the affected members",
            _ => "Unless the emergency stop is active, the operator replaces the affected members before it makes other changes",
        };
        return $". Do not delete the pod of {context.JoinNames(endangeredMembers)}, because a member's data is lost with its pod. {action}";
    }
}
