using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Planning;
using GitOpsOperator.Domains.Etcd.Steps;
using GitOpsOperator.Reconcile.Deciding;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Domains.Etcd.Reporting;

/// <summary>Builds the status conditions of an etcd cluster. A condition that cannot be determined is reported as unknown.</summary>
internal static class EtcdConditions
{
    public static ImmutableArray<Condition> Create(EtcdPlanningContext context, ClusterPhase phase, Decision<EtcdStep> decision) =>
        [
            HealthConditions.ReportReady(context),
            .. Condition.ReportOutage(HealthConditions.ReportReady(context), ShouldServe(context.Live.Record)),
            new(
                "Progressing",
                phase == ClusterPhase.Progressing,
                phase.ToString(),
                phase == ClusterPhase.Progressing ? "A change is in progress" : "No change is in progress"
            ),
            HealthConditions.ReportDegraded(context),
            FindRefusal(context, decision) is { } refusal
                ? new("Accepted", false, refusal.Rule, refusal.Reason)
                : new("Accepted", true, "Accepted", "The manifest in Git is accepted"),
            .. StorageConditions.ReportDataAtRisk(context) is { } risk ? [risk] : ImmutableArray<Condition>.Empty,
            .. PlacementConditions.ReportSpread(context),
            .. ReportProtection(context.Live),
            .. SnapshotConditions.ReportSnapshot(context.Live),
            .. SnapshotConditions.ReportBackup(context),
            .. ReportCaOverlap(context),
            .. ReportImport(context),
            .. StorageConditions.ReportRetained(context.Live),
            .. StorageConditions.ReportFormerVolumes(context.Live),
            .. ReportDeletion(context),
        ];

    private static bool ShouldServe(EtcdRecord? record) =>
        record
            is { ClusterId: not null, Hibernates: false, Deleted: null }
                or { Intent: EtcdIntent.Bootstrap { IsSuccessor: true }, Deleted: null };

    /// <summary>
    /// Returns the reason why the operator rejects the latest manifest or defers it during hibernation, or else null. A rejection is
    /// reported even while the planner is handling a more urgent problem.
    /// </summary>
    private static Blocker? FindRefusal(EtcdPlanningContext context, Decision<EtcdStep> decision)
    {
        if (decision is Decision<EtcdStep>.Refused refusal)
        {
            return refusal.Cause;
        }

        var hasNewManifest = context.Desired.IsFromGit && context.Live.Record?.Accepted != context.Desired.Source;
        if (!hasNewManifest || context.Live.Record is not { ClusterId: not null, Accepted: { } accepted } record)
        {
            return null;
        }

        var isHibernating = decision is Decision<EtcdStep>.Converged && record is { Hibernates: true, Deleted: null };
        var deferral = isHibernating && accepted.Spec != context.Desired.Spec ? HibernationRules.ChangeDeferred : null;
        return VersionChangeRules.FindRefusal(context)?.Cause ?? deferral;
    }

    /// <summary>
    /// Returns a status condition if PodDisruptionBudgets are unavailable, because a node drain could then break quorum. Otherwise the
    /// result is empty.
    /// </summary>
    private static ImmutableArray<Condition> ReportProtection(EtcdLive live)
    {
        if (live.ServesDisruptionBudgets)
        {
            return [];
        }

        return
        [
            new(
                "Protected",
                false,
                "NoDisruptionBudgets",
                "No PodDisruptionBudget protects the members, because policy/v1 requires Kubernetes 1.21 or later. "
                    + "Drain one node at a time"
            ),
        ];
    }

    private static ImmutableArray<Condition> ReportCaOverlap(EtcdPlanningContext context)
    {
        if (context.Accepted.Transport.Trust is null || context.Live.Certificates is not { Authority.OverlapEnds: { } end })
        {
            return [];
        }

        return
        [
            new(
                "FormerAuthorityTrusted",
                true,
                "Overlap",
                $"Certificates from the previous CA are accepted until {RestoreRequest.FormatTime(end)}. Each member then restarts to stop "
                    + $"trusting that CA. {DescribeSwitch(context)}To stop trusting it now, set spec.tls.overlap to 0s"
            ),
        ];
    }

    private static ImmutableArray<Condition> ReportImport(EtcdPlanningContext context)
    {
        if (context.Live.Record is not { Import: { } import })
        {
            return [];
        }

        var joinedCount = context.Voters.Length;
        var size = context.Size;
        var endpoint = import.From.Endpoint;
        var originalNames = string.Join(", ", import.Members.Select(member => member.Name));
        if (ImportRules.IsReverting(context))
        {
            var message =
                $"Reverting the import. {Plural.Format(joinedCount, "member")} must still leave the etcd cluster at {endpoint}, "
                + $"which will keep running with these original members: {originalNames}";
            return [new("TakenOver", false, "GivingBack", message)];
        }

        var progress = $"have joined the etcd cluster at {endpoint}. Original members still to be removed: {originalNames}";
        return joinedCount < size
            ? [new("TakenOver", false, "Joining", $"{joinedCount} of {size} new members {progress}")]
            : [new("TakenOver", false, "Leaving", $"All new members {progress}")];
    }

    /// <summary>
    /// Reports the members and volumes that the operator deleted because of a tombstone annotation. The condition is reported for as long
    /// as the annotation remains in Git.
    /// </summary>
    private static ImmutableArray<Condition> ReportDeletion(EtcdPlanningContext context)
    {
        if (context.Live.Record is not { Deleted: { } deletion })
        {
            return [];
        }

        var retainedClaims = context
            .Live.Members.Where(member =>
                VolumeHealth.FindProblem(member.Claim) is null && !deletion.Volumes.Contains(context.Names.GetClaimName(member.Index))
            )
            .Select(member => context.Names.GetClaimName(member.Index))
            .ToArray();
        return
        [
            new(
                "Deleted",
                !context.Live.Members.Any(EtcdReport.HasWorkload),
                deletion.IsRecreated ? "DataLost" : "Tombstone",
                $"Deleted members: {string.Join(", ", deletion.Members)}"
                    + (deletion.Volumes.Count > 0 ? $". Deleted volumes: {string.Join(", ", deletion.Volumes)}" : "")
                    + (retainedClaims.Length > 0 ? $". Retained volumes: {string.Join(", ", retainedClaims)}" : "")
            ),
        ];
    }

    private static string DescribeSwitch(EtcdPlanningContext context) =>
        context is { Live.Certificates: { OverlapSigner: { } signer, Authority: { } authority }, Accepted.Spec.Tls: { } tls }
            ? $"Clients must load the new ca.crt before the members switch their certificates at "
                + $"{RestoreRequest.FormatTime(authority.Replaced[signer] + tls.EffectiveOverlap)}. A further rotation waits until then. "
            : "";
}
