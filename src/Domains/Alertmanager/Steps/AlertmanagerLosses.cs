using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Decisions.Approvals;
using GitOpsOperator.Reconcile.Status.Health;

namespace GitOpsOperator.Domains.Alertmanager.Steps;

/// <summary>
/// Finds changes that would lose the silences and the notification log. This data is lost if no PVC stores it and no remaining replica can
/// receive it. A takeover from prometheus-operator can also lose receivers.
/// </summary>
internal static class AlertmanagerLosses
{
    public static ImmutableArray<DataEffect> FindDataLosses(AlertmanagerComparison context) =>
        [.. context.Takeover.Losses, .. FindSilenceLosses(context)];

    /// <summary>
    /// Returns true if the operator copies the silences of a single replica that cannot write to its PVC, or that prometheus-operator runs
    /// without gossip. An approval of their loss takes precedence.
    /// </summary>
    public static bool WillCopySilences(AlertmanagerComparison context)
    {
        if (context.Live.Replicas is not [var onlyReplica])
        {
            return false;
        }

        if (HasUnsavedSilences(context))
        {
            return context.Desired is { Replicas: > 0, ListensLocally: false } && !IsLossApproved(context);
        }

        var isUpstreamPodWithoutVolume = onlyReplica is { TemplateHash: null, DataInPod: true };
        if (!isUpstreamPodWithoutVolume || !onlyReplica.GetGossipGroup().IsAlone)
        {
            return false;
        }

        var canBeQueried = onlyReplica is { Server.IsAssumed: false } or { Terminating: true };
        return canBeQueried && WantsOneReachableReplicaWithoutVolume(context) && !IsLossApproved(context);
    }

    private static bool HasUnsavedSilences(AlertmanagerComparison context) =>
        context.Live.FindShard(0) is { } shard
        && shard.Replicas.Any(replica => !replica.DataInPod && UnsavedData.IsUnsaved(context.Live, shard, replica, HealthCheck.Silences));

    private static bool WantsOneReachableReplicaWithoutVolume(AlertmanagerComparison context) =>
        context.Desired is { Replicas: 1, ListensLocally: false } && context.Pods.DesiredClaim is null;

    public static string ComputeSilenceApproval(AlertmanagerComparison context) =>
        context.ComputeApprovalDigest([.. context.Takeover.Losses, .. FindLossesWithoutVolumes(context)]);

    private static bool IsLossApproved(AlertmanagerComparison context) =>
        FindLossesWithoutVolumes(context).Any(loss => context.Live.Approval.Effects.Contains(loss.Name))
        || context.Desired.Source.Approvals.Contains(ComputeSilenceApproval(context));

    public static Blocker CreateApprovalBlocker(AlertmanagerComparison context, ImmutableArray<DataEffect> losses, string digest)
    {
        var approvalBlocker = ApprovalRules.CreateBlocker(context.Desired.Manifest, losses, digest);
        if (FindSilenceLosses(context).IsEmpty)
        {
            return approvalBlocker;
        }

        return new(
            AlertmanagerBlockers.SilencesInPod,
            string.Join(". ", losses.Select(loss => loss.Loss).Distinct()),
            $"To keep the silences, export them (amtool silence query -o json), then delete StatefulSet {context.Names.Set}. "
                + "When the new pods are ready, import the silences (amtool silence import). "
                + $"Alternatively, revert the change. {approvalBlocker.Remediation}"
        )
        {
            Approval = digest,
        };
    }

    private static ImmutableArray<DataEffect> FindSilenceLosses(AlertmanagerComparison context)
    {
        var set = context.Live.Set;
        if (set is null || WillCopySilences(context))
        {
            return [];
        }

        if (HasUnsavedSilences(context))
        {
            const string Loss = "the replicas cannot save their silences, and no peer keeps the silences during this change";
            return [.. FindLossesWithoutVolumes(context).Select(effect => effect with { Loss = Loss })];
        }

        var lossesWithoutVolumes = set.Claim is null ? FindLossesWithoutVolumes(context) : [];
        return [.. lossesWithoutVolumes, .. FindLossesFromAddingVolume(context, set)];
    }

    private static IEnumerable<DataEffect> FindLossesWithoutVolumes(AlertmanagerComparison context)
    {
        var startedReplicas = context.Live.Replicas.RemoveAll(replica => replica.HasNeverStarted);
        if (context.Desired.Replicas == 0)
        {
            if (startedReplicas.IsEmpty)
            {
                return [];
            }

            return
            [
                CreateSilenceLoss(
                    "no replicas",
                    "spec.replicas is 0 and the replicas have no persistent volumes, so silences and the notification log would be lost"
                ),
            ];
        }

        // A data loss approval identifies this loss by the desired gossip settings. The approval therefore remains valid throughout the
        // rollout and does not cover any other change.
        var desiredGossip = GossipGroup.FromArguments(context.Pods.Arguments);
        var outdatedGossip = startedReplicas.Select(replica => replica.GetGossipGroup()).FirstOrDefault(group => group != desiredGossip);
        return outdatedGossip is null
            ? []
            : [CreateGossipLoss(desiredGossip, DescribeGossipChange(context, outdatedGossip, desiredGossip))];
    }

    public static DataEffect CreateGossipLoss(GossipGroup desiredGossip, string reason) =>
        CreateSilenceLoss(FormatDigestKey(desiredGossip.Label, desiredGossip.IsEncrypted), reason);

    /// <summary>
    /// Returns the text that identifies the gossip settings in an approval digest. Do not reuse this text in messages, because rewording it
    /// would invalidate existing approvals.
    /// </summary>
    private static string FormatDigestKey(string label, bool isEncrypted)
    {
        var labelText = label.Length == 0 ? "no cluster label" : $"cluster label '{label}'";
        return isEncrypted ? $"{labelText}, encrypted" : labelText;
    }

    private static DataEffect CreateSilenceLoss(string cause, string reason) => new($"silences in the pods: {cause}", "kept", reason);

    /// <summary>
    /// Explains the data loss when the gossip settings change. Replicas can communicate only if they have the same cluster label and TLS
    /// mode. After such a change, a restarted replica can recover its state only from its own volume.
    /// </summary>
    private static string DescribeGossipChange(AlertmanagerComparison context, GossipGroup liveGossip, GossipGroup desiredGossip)
    {
        if (liveGossip.IsAlone)
        {
            return $"silences and the notification log would be lost, because {context.Names.GetPodName(0)} "
                + "has no persistent volume and no peers";
        }

        var tlsChange = desiredGossip.IsEncrypted ? "enabled" : "disabled";
        var reason =
            liveGossip.IsEncrypted != desiredGossip.IsEncrypted
                ? $"spec.clusterTLS is being {tlsChange}"
                : $"the replicas are switching from {DescribeLabel(liveGossip.Label)} to {DescribeLabel(desiredGossip.Label)}";
        return $"{reason}, so restarted replicas cannot synchronize with the old replicas. The replicas have no persistent volumes, "
            + "so silences and the notification log would be lost";
    }

    /// <summary>
    /// Reports the data loss when a single replica gets its first PVC. A temporary second replica cannot be created in this case, so the
    /// state cannot be copied.
    /// </summary>
    private static IEnumerable<DataEffect> FindLossesFromAddingVolume(AlertmanagerComparison context, ShardSetLive set)
    {
        if (context.Pods.DesiredClaim is null || context.Desired.Replicas == 0 || !HasOnlyOneCopyOfData(context.Live, set))
        {
            return [];
        }

        return
        [
            CreateSilenceLoss(
                "first volume",
                $"adding a persistent volume restarts the only replica, {context.Names.GetPodName(0)}, so silences and the "
                    + "notification log would be lost. To keep them, first set replicas: 2 in a separate change"
            ),
        ];
    }

    private static bool HasOnlyOneCopyOfData(AlertmanagerLive live, ShardSetLive set)
    {
        var remainingReplicas = live.Replicas.Where(replica => !replica.Terminating).ToList();
        if (set.Claim is null)
        {
            return set.Replicas == 1 && remainingReplicas.Exists(replica => replica.HoldsData);
        }

        return remainingReplicas is [{ Ordinal: 0, HoldsData: true } onlyReplica] && set.RequiresClaimMissingFrom(onlyReplica);
    }

    private static string DescribeLabel(string label) => label.Length == 0 ? "no cluster label" : $"cluster label '{label}'";
}
