using System.Text;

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
        var configurations = live.ListKnownConfigurationTexts(shard);
        if (secret?.Data is { } files && files.TryGetValue(configurationKey, out var mountedFile))
        {
            configurations = configurations.Prepend(Encoding.UTF8.GetString(mountedFile));
        }

        var maskedMessage = message;
        foreach (var configuration in configurations.DefaultIfEmpty("").Distinct())
        {
            maskedMessage = maskSecrets(maskedMessage, configuration);
        }

        return maskedMessage;
    }

    public TLive Mask<TLive>(TLive live)
        where TLive : ServersLive => live with { Shards = [.. live.Shards.Select(shard => MaskShardErrors(shard, live))] };

    private ShardLive MaskShardErrors(ShardLive shard, ServersLive live) =>
        shard with
        {
            Replicas = [.. shard.Replicas.Select(replica => MaskReplicaErrors(replica, live, shard.Index))],
        };

    private ReplicaLive MaskReplicaErrors(ReplicaLive replica, ServersLive live, int shardIndex)
    {
        var maskedReason = replica.NotReadyReason is { } reason ? Mask(reason, live, shardIndex) : null;
        var maskedError = replica.StartError is { } error ? Mask(error, live, shardIndex) : null;
        return replica with { NotReadyReason = maskedReason, StartError = maskedError };
    }
}
