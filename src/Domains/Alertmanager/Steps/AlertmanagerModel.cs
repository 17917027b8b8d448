using GitOpsOperator.Domains.Alertmanager.Rendering;

namespace GitOpsOperator.Domains.Alertmanager.Steps;

/// <summary>Simulates how an Alertmanager changes when every step succeeds.</summary>
public sealed class AlertmanagerModel(AlertmanagerDesired desired, AlertmanagerHashes hashes) : ServerModel<AlertmanagerLive>
{
    public override AlertmanagerComparison Compare(ServersLive live) => new(desired, (AlertmanagerLive)live, hashes);

    public override ServersLive SimulatePublish(ServersLive live, ServerStep.Publish step) =>
        WithShard(live, 0, shard =>
            shard with
            {
                ConfigurationDigest = step.Files.Digest,
                Replicas = [.. shard.Replicas.Select(replica => replica with { CreatedAfterFiles = false })],
            }
        );

    protected override AlertmanagerProcess SimulateStatus(ServersLive live, ShardLive shard, ReplicaLive replica) =>
        new(
            desired.Version.ToString(),
            Compare(live).Files.Published?.LoadedHash ?? 0,
            ReloadSucceeded: true,
            replica.GetProcess()?.Peers ?? []
        )
        {
            HasSettled = true,
            AlertCount = replica.GetProcess()?.AlertCount,
            IsAssumed = replica.Server?.IsAssumed ?? desired.ListensLocally,
        };

    protected override AlertmanagerProcess SimulateStatusAfterReload(ServersLive live, ShardLive shard, ReplicaLive replica) =>
        SimulateStatus(live, shard, replica) with
        {
            Version = replica.Server!.Version,
        };

    protected override IEnumerable<ReplicaLive> SimulatePeers(ImmutableArray<ReplicaLive> replicas)
    {
        ImmutableSortedSet<string> podIps = [.. replicas.Select(replica => replica.PodIp).OfType<string>()];
        var maxAlertCount = replicas.Max(replica => replica.GetProcess()?.AlertCount);
        return replicas.Select(replica => SimulateCatchUp(replica, podIps, maxAlertCount));
    }

    private static ReplicaLive SimulateCatchUp(ReplicaLive replica, ImmutableSortedSet<string> peerIps, long? alertCount)
    {
        if (replica.GetProcess() is not { } process)
        {
            return replica;
        }

        var isBehind = process.HasStartedRecently || !process.Peers.SetEquals(peerIps);
        if (!isBehind)
        {
            return replica;
        }

        return replica with
        {
            Server = process with { Peers = peerIps, HasStartedRecently = false, AlertCount = alertCount },
        };
    }
}
