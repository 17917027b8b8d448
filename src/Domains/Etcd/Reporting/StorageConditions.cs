using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Domains.Etcd.Reporting;

internal static class StorageConditions
{
    /// <summary>Returns the condition for members whose PVCs were deleted or lost, or null if all PVCs are intact.</summary>
    public static Condition? ReportDataAtRisk(EtcdPlanningContext context)
    {
        if (context.Live.Record is not { ClusterId: not null, Deleted: null } record || record.Successor is { IsRestored: true })
        {
            return null;
        }

        // The operator itself deletes the PVCs of members that have left the etcd member list.
        bool IsVoter(MemberLive member) =>
            context.Live.Membership is null ? !context.IsLeaving(member) : member.Entry is { IsLearner: false };
        var affected = context
            .Live.Members.Where(member => IsVoter(member) && !context.IsDiscarded(member) && VolumeHealth.FindProblem(member) is not null)
            .ToArray();
        if (affected is [var first, ..])
        {
            var errors = affected.Select(member =>
                $"PVC {context.Names.GetClaimName(member.Index)} {VolumeHealth.Describe(VolumeHealth.FindProblem(member)!.Value)}"
            );
            return new(
                Condition.DataAtRisk,
                true,
                GetReason(VolumeHealth.FindProblem(first)!.Value),
                string.Join(". ", errors) + SuggestAction(context)
            );
        }

        var intactCount = HibernationRules.CountIntactVolumes(context);
        var message = $"Only {intactCount} of the {context.Size} PVCs of the hibernating cluster are intact";
        return record.Hibernates && intactCount < context.Size
            ? new(Condition.DataAtRisk, true, GetReason(VolumeProblem.Missing), message)
            : null;
    }

    public static string GetReason(VolumeProblem error) => $"Volume{error}";

    public static string[] ListIntact(EtcdLive live, IEnumerable<RetainedVolumeLive> volumes) =>
        [
            .. volumes
                .Where(volume => VolumeHealth.FindProblem(volume.Claim) is null)
                .Select(volume => new EtcdNames(live.Cluster).GetClaimName(volume.Index)),
        ];

    public static ImmutableArray<Condition> ReportRetained(EtcdLive live)
    {
        const string Explanation =
            "PVCs from replaced members are kept until the cluster is back to full size and all voting members are healthy";
        return ListIntact(live, live.RetainedVolumes) is [_, ..] claims
            ? [new("VolumesRetained", true, "Replacing", $"{Explanation}: {string.Join(", ", claims)}")]
            : [];
    }

    public static ImmutableArray<Condition> ReportFormerVolumes(EtcdLive live)
    {
        var claims = ListIntact(live, live.FormerVolumes);
        var message =
            $"These unused PVCs still contain the data from before the restore: {string.Join(", ", claims)}. "
            + "Delete them when you no longer need that data";
        return claims.Length > 0 ? [new("FormerVolumesKept", true, "Restored", message)] : [];
    }

    private static string SuggestAction(EtcdPlanningContext context)
    {
        var endangered = context.Live.Members.Where(VolumeHealth.IsEndangered).ToArray();
        if (endangered.Length == 0)
        {
            return "";
        }

        var action = context switch
        {
            { Desired.Spec.Suspend: true } => "Set spec.suspend to false, so that the operator replaces the affected members",
            _ when DriftRules.IsReportOnly(context) => "Set spec.mode to \"correct\", so that the operator replaces the affected members",
            _ => "Unless the emergency stop is active, the operator replaces the affected members before it makes other changes",
        };
        return $". Do not delete the pod of {context.JoinNames(endangered)}, because a member's data is lost with its pod. {action}";
    }
}
