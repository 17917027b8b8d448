using GitOpsOperator.Monitoring.Live.Observing;
using k8s.Models;

namespace GitOpsOperator.Domains.Alertmanager.Live;

/// <summary>Decodes the configuration Secret and the last known good state of an Alertmanager.</summary>
internal sealed class AlertmanagerCodec : StateCodec<AlertmanagerLive>
{
    /// <summary>
    /// The time allowed for joining the peers. Gossip settles within ten seconds, and Alertmanager searches for peers every ten seconds
    /// (cluster/cluster.go).
    /// </summary>
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(30);

    public override AlertmanagerLive ReadState(OwnObjects objects, ServerNames names) =>
        new()
        {
            Cluster = names.Cluster,
            HasSavedSilences = ReadSilences(objects.Secrets.GetValueOrDefault(((AlertmanagerNames)names).Silences)) is not null,
            Confirmed = objects.ConfirmedSecret is null ? null : ConfirmedConfiguration.Read(objects.ConfirmedSecret),
            Rejected = objects.ConfirmedSecret is null ? null : ConfirmedConfiguration.ReadRejection(objects.ConfirmedSecret),
            KeptVersion = ConfirmedConfiguration.ReadKeptVersion(objects.ConfirmedSecret),
        };

    public override ShardLive ReadShard(OwnObjects objects, AlertmanagerLive live, ServersDesired desired, int index) =>
        new(index) { ConfigurationDigest = FindConfigurationSecret(objects, live)?.GetAnnotation(AlertmanagerNames.DigestAnnotation) };

    /// <summary>After a delay, the process is also assumed to have joined all its peers.</summary>
    public override ServerLive InferStatus(
        AssumedServer server,
        OwnObjects objects,
        AlertmanagerLive live,
        ShardLive shard,
        IEnumerable<V1Pod> pods
    )
    {
        var configurationBytes = FindConfigurationSecret(objects, live)
            ?.Data?.AsReadOnly()
            .GetValueOrDefault(ConfigurationFiles.ConfigurationKey);
        var loadedHash = server.HasLoaded && configurationBytes is not null ? ConfigurationFiles.ComputeLoadedHash(configurationBytes) : 0;
        return new AlertmanagerProcess(
            server.Version,
            loadedHash,
            ReloadSucceeded: true,
            [.. pods.Select(pod => pod.Status?.PodIP).OfType<string>()]
        )
        {
            HasSettled = server.ReadyFor >= SettleTime,
        };
    }

    /// <summary>
    /// The operator watches only its own Secrets, so prometheus-operator's configuration Secret is not in the cache. Assume that the Secret
    /// exists if prometheus-operator's Service still exists.
    /// </summary>
    public override Task<bool> HasUpstreamFilesAsync(ServersDesired desired, bool isServiceUpstream, CancellationToken cancellationToken) =>
        Task.FromResult(isServiceUpstream);

    public static byte[]? ReadSilences(V1Secret? secret) => secret?.Data?.AsReadOnly().GetValueOrDefault(AlertmanagerNames.SilencesKey);

    private static V1Secret? FindConfigurationSecret(OwnObjects objects, AlertmanagerLive live) =>
        objects.Secrets.GetValueOrDefault(live.Names.GetSecretName(0));
}
