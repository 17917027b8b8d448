using GitOpsOperator.Domains.Alertmanager.Rendering;
using GitOpsOperator.Monitoring.Steps.Comparison;

namespace GitOpsOperator.Domains.Alertmanager.Steps;

public sealed class AlertmanagerPodComparison(AlertmanagerComparison context, AlertmanagerHashes hashes)
    : PodComparison(context.Desired, context.Live, hashes)
{
    public override string DesiredVersion => context.Desired.Version.ToString();

    public override string? ConfirmedVersion => context.Live.KeptVersion?.ToString();

    public ImmutableArray<string> Arguments => [.. AlertmanagerArguments.Render(context.Desired)];

    public override ShardSetLive PredictSet(int shard, int replicas, string uid) =>
        base.PredictSet(shard, replicas, uid) with
        {
            DesiredHash = DesiredHash,
            Arguments = Arguments,
        };

    /// <summary>
    /// Returns the number of replicas to run now, which is normally the desired count. A single replica without a PVC gets a temporary
    /// second replica, so that silences and the notification log survive a restart. The second replica is not added if the data loss has
    /// been approved, or if the first replica has gossip disabled.
    /// </summary>
    public override int GetReplicaCount(ShardLive shard)
    {
        if (context.Desired.Replicas != 1 || shard.Set is null || context.Live.Approval.IsActive)
        {
            return context.Desired.Replicas;
        }

        bool IsAheadOfTemplate(ReplicaLive replica) =>
            shard.Set.Replicas == 1
            && !replica.IsRestartDue
            && replica.TemplateHash == GetTemplateHash(shard.Index)
            && !IsTemplateAsDesired(shard);

        var needsTemporaryPeer =
            OutdatedReplicas.Any(pod => CanHandOverData(pod.Replica) && !IsAheadOfTemplate(pod.Replica)) || IsFirstReplicaUnsynchronized;
        return needsTemporaryPeer ? 2 : 1;
    }

    private static bool CanHandOverData(ReplicaLive replica) => replica.DataInPod && !replica.GetGossipGroup().IsAlone;

    public override bool IsSecondReplicaDue
    {
        get
        {
            var isSingleReplicaCluster = context.Desired.Replicas == 1 && context.Live.Set is { Replicas: 1 or 2 };
            if (!isSingleReplicaCluster || !context.Live.Replicas.Any(replica => replica.DataInPod))
            {
                return false;
            }

            return !IsRolledOut || OutdatedReplicas.Any();
        }
    }

    public override ServerStep.Restart CreateRestartStep(ShardLive shard, ReplicaLive replica) =>
        new AlertmanagerStep.RestartMember(shard.Index, replica.Ordinal, replica.PodUid)
        {
            SavesSilences = AlertmanagerLosses.WillCopySilences(context),
        };

    public override ServerStep.ApplySet CreateApplyStep(int shard, int replicas, bool isNew) =>
        new AlertmanagerStep.ApplyStatefulSet(shard, replicas, isNew);

    protected override bool IsAppliedAsDesired(ShardSetLive set) => set.DesiredHash == DesiredHash;

    /// <summary>
    /// True if a second replica exists and the first replica has not synchronized with it yet. The second replica counts even if it is
    /// about to be removed.
    /// </summary>
    private bool IsFirstReplicaUnsynchronized =>
        context.Live.Replicas.Any(replica => replica is { Ordinal: > 0, Terminating: false })
        && !context.Live.Replicas.Any(replica => replica.Ordinal == 0 && context.Processes.IsOperational(replica));
}
