namespace GitOpsOperator.Domains.Alertmanager.Tests.ModelChecks;

/// <summary>Models the behavior of Alertmanager processes for the model check.</summary>
internal sealed class AlertmanagerTransitions(ImmutableArray<ServerDesiredModel> wishes) : ServerTransitions(wishes)
{
    private const int Silence = 1;

    /// <summary>
    /// Returns whether a settled process has the silence, as a flag. The process gets the silence from its volume or from a peer with
    /// compatible gossip settings. If no silence exists yet, the model creates one.
    /// </summary>
    protected override int GetWork(ServerWorld world, ShardLive shard, ReplicaLive replica)
    {
        var isOnVolume = !replica.DataInPod && world.Stored.ContainsKey($"{shard.Index}-{replica.Ordinal}");
        var isReplicated = shard.Replicas.Any(other =>
            world.Serves(other) && other.GetGossipGroup() == replica.GetGossipGroup() && world.Work.GetValueOrDefault(other.PodUid) > 0
        );
        return world.Done == 0 || isOnVolume || isReplicated ? Silence : 0;
    }

    protected override ServerLive CreateResponse(ServerWorld world, ServerDesiredModel podWish, ShardLive shard, ReplicaLive replica)
    {
        var published = ((AlertmanagerComparison)world.Wish.Model.Compare(world.Live)).Files.Published;
        return new AlertmanagerProcess(
            ((AlertmanagerDesired)podWish.Desired).Version.ToString(),
            published?.LoadedHash ?? 0,
            ReloadSucceeded: true,
            Peers: []
        )
        {
            // A reload does not affect the silences, so the process remains settled.
            HasSettled = replica.Server?.HasSettled ?? false,
        };
    }
}
