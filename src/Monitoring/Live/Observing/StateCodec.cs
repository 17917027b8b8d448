namespace GitOpsOperator.Monitoring.Live.Observing;

/// <summary>
/// Decodes the Secrets and ConfigMaps of one kind of server. Prometheus and Alertmanager store their files in different formats, and
/// <see cref="ServerObserver{TLive}"/> reads everything else.
/// </summary>
public abstract class StateCodec<TLive>
    where TLive : ServersLive
{
    public abstract TLive ReadState(OwnObjects objects, ServerNames names);

    public abstract ShardLive ReadShard(OwnObjects objects, TLive live, ServersDesired desired, int index);

    public virtual FileLayout ReadLayout(V1PodSpec? pod, TLive live) =>
        new(RuleMaps: 0, JobSecrets: 0) { UsesSeparateFileNames = live.UsesSeparateFileNames };

    /// <summary>Returns the time at which the operator last wrote any file that a shard mounts, or null if no file exists.</summary>
    public virtual DateTime? FindLastWrite(OwnObjects objects, TLive live, int shard) =>
        SetReader.GetLastApplyTime(objects.Secrets.GetValueOrDefault(live.Names.GetSecretName(shard)));

    public abstract ServerLive InferStatus(AssumedServer server, OwnObjects objects, TLive live, ShardLive shard, IEnumerable<V1Pod> pods);

    /// <summary>Returns true if prometheus-operator has left Secrets or ConfigMaps with the names that this operator would use.</summary>
    /// <param name="isServiceUpstream">True if the governing Service belongs to prometheus-operator.</param>
    public abstract Task<bool> HasUpstreamFilesAsync(ServersDesired desired, bool isServiceUpstream, CancellationToken cancellationToken);
}
