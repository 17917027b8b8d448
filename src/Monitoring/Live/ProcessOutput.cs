using System.Text;
using GitOpsOperator.Drift.Cache;

namespace GitOpsOperator.Monitoring.Live;

/// <summary>
/// Masks secrets in a server's error messages, which may quote the configuration. The masking covers every configuration that the process
/// may have read, including a manual edit of the mounted Secret.
/// </summary>
/// <param name="configurationKey">The key of the main file in the configuration Secret.</param>
/// <param name="maskSecrets">Takes a message and the text of a configuration, and masks the secrets of that configuration.</param>
public sealed class ProcessOutput(KubernetesView view, string configurationKey, Func<string, string, string> maskSecrets)
{
    public string Mask(string message, ServersLive live, int shard)
    {
        var secret = view.Secrets?.Find(live.Cluster.Namespace, live.Names.GetSecretName(shard));
        string[] mountedTexts =
            secret?.Data?.TryGetValue(configurationKey, out var content) == true ? [Encoding.UTF8.GetString(content)] : [];
        return mountedTexts.Concat(live.ListKnownTexts(shard)).DefaultIfEmpty("").Distinct().Aggregate(message, maskSecrets);
    }

    public TLive Mask<TLive>(TLive live)
        where TLive : ServersLive
    {
        return live with { Shards = [.. live.Shards.Select(MaskShard)] };

        ShardLive MaskShard(ShardLive shard) =>
            shard with
            {
                Replicas = [.. shard.Replicas.Select(replica => MaskReplica(replica, shard.Index))],
            };

        ReplicaLive MaskReplica(ReplicaLive replica, int shard) =>
            replica with
            {
                NotReadyReason = replica.NotReadyReason is { } reason ? Mask(reason, live, shard) : null,
                StartError = replica.StartError is { } error ? Mask(error, live, shard) : null,
            };
    }
}
