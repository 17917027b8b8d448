using GitOpsOperator.Reconcile.Members.Writes;

namespace GitOpsOperator.Monitoring.Steps;

/// <summary>Predicts the effect of the writes that the member layer's steps list.</summary>
internal static class WritePrediction
{
    public static ServersLive Predict(ServersLive live, Write write, ServerModel model) =>
        write switch
        {
            Write.ExpandClaim(var index, _, var uid, var size) => ServerModel.WithShard(live, index, shard =>
                shard with
                {
                    Claims =
                    [
                        .. shard.Claims.Select(claim => claim.Uid == uid ? claim with { Size = size, ExpansionError = null } : claim),
                    ],
                }
            ),
            Write.KeepPod(var index, var pod) => ServerModel.WithShard(live, index, shard =>
                shard with
                {
                    Replicas =
                    [
                        .. shard.Replicas.Select(replica =>
                            replica.PodUid == pod.Uid ? replica with { TemplateHash = pod.SpecHash } : replica
                        ),
                    ],
                }
            ),
            Write.Orphan(var index, _, _) => ServerModel.WithShard(live, index, shard => shard with { Set = null }),
            Write.Revert(var target) => PredictRevert(live, target, model),
            _ => throw new NotSupportedException($"The model cannot predict {write}"),
        };

    private static ServersLive PredictRevert(ServersLive live, string target, ServerModel model)
    {
        var markedShards = live.ListShardsWithRestartMarks(drift => drift.Workload == target, replica => replica.IsRestartDue);
        var revertedState = SimulateRevert(live with { Shards = markedShards }, target, model);
        return revertedState with { Drifts = live.Drifts.RemoveAll(drift => drift.Target == target) };
    }

    /// <summary>
    /// Returns the simulated state after the revert. If the operator reverts any field of a StatefulSet, the StatefulSet's replica
    /// count is restored too.
    /// </summary>
    private static ServersLive SimulateRevert(ServersLive live, string target, ServerModel model)
    {
        if (HasEditedFiles(live, target))
        {
            return model.WithNextGeneration(live, target);
        }

        var driftedShard = live.Shards.FirstOrDefault(shard =>
            shard.Set is not null && target == $"StatefulSet/{live.Names.GetShardName(shard.Index)}"
        );
        if (driftedShard is null)
        {
            return live;
        }

        var context = model.Compare(live);
        var replicaCount = context.Pods.GetReplicaCount(driftedShard);

        // If an older operator version rendered the pod template, the revert keeps that template.
        var keepsTemplate = live.Drifts.Any(drift => drift.Target == target && drift.IsOlderRendering);
        var liveSet = driftedShard.Set!;
        var revertedSet = keepsTemplate
            ? liveSet with
            {
                Replicas = replicaCount,
            }
            : context.Pods.PredictSet(driftedShard.Index, replicaCount, liveSet.Uid);
        return ServerModel.WithShard(live, driftedShard.Index, shard => shard with { Set = revertedSet });
    }

    /// <summary>
    /// Returns true if a user edited the data of the Secret or ConfigMap. A server may have loaded the edited files. The restored files
    /// therefore get a new generation ID, which makes the operator reload all servers.
    /// </summary>
    public static bool HasEditedFiles(ServersLive live, string target) =>
        live.Drifts.Any(drift => drift.Target == target && drift.Path == "data");
}
