using System.Collections.Concurrent;
using System.Security.Cryptography;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Monitoring.Live.Observing;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>Reads the state of a Prometheus from its stored objects.</summary>
internal sealed class PrometheusCodec(KubernetesView view, UpstreamSets upstream, TimeProvider time) : StateCodec<PrometheusLive>
{
    /// <summary>
    /// The decompressed files by the digest of their stored bytes. The files can take many megabytes, and most writes of their Secret leave
    /// them unchanged. An entry is kept while an observation uses it.
    /// </summary>
    private readonly ConcurrentDictionary<string, WeakReference<PrometheusFiles>> _filesByDigest = [];

    public override PrometheusLive ReadState(OwnObjects objects, ServerNames names)
    {
        var ruleMaps = FindRuleMaps(objects, (PrometheusNames)names);
        var live = new PrometheusLive
        {
            Cluster = names.Cluster,
            RuleDigests = [.. ruleMaps.Select(map => map?.GetAnnotation(PrometheusLimits.DigestAnnotation))],
            RuleGenerations = [.. ruleMaps.Select(map => map?.GetAnnotation(PrometheusLimits.GenerationAnnotation))],
        };
        if (objects.ConfirmedSecret is not { } stateSecret)
        {
            return live;
        }

        return live with
        {
            Confirmed = ReadConfirmedFiles(stateSecret, objects.Secrets.GetValueOrDefault),
            Rejected = ConfirmedFiles.ReadRejection(stateSecret),
            ReportedDigests = ConfirmedFiles.ReadReportedDigests(stateSecret),
            Removed = ShardRetention.ParseRemovalTimes(stateSecret.GetAnnotation(ShardRetention.Annotation)),
            KeptHistory = KeptHistory.Read(stateSecret.GetAnnotation(KeptHistory.Annotation)) is { } history
                ? history with
                {
                    Raise = RetentionRaise.Read(stateSecret.GetAnnotation(RetentionRaise.Annotation), time.GetUtcNow()),
                }
                : null,
        };
    }

    /// <summary>Spares the next observation from decompressing the files that the operator is about to store.</summary>
    public void CacheStoredFiles(PrometheusFiles files) => AddToCache(ComputeDigest(ConfirmedFiles.Pack(files)), files);

    private PrometheusFiles? ReadConfirmedFiles(V1Secret secret, Func<string, V1Secret?> findSecret)
    {
        var digest = ComputeDigest(ChunkedSecret.Read(secret, ConfirmedFiles.FilesKey, findSecret) ?? []);
        if (_filesByDigest.TryGetValue(digest, out var weakFiles) && weakFiles.TryGetTarget(out var cachedFiles))
        {
            return cachedFiles;
        }

        var files = ConfirmedFiles.Read(secret, findSecret);
        if (files is not null)
        {
            AddToCache(digest, files);
        }

        return files;
    }

    private void AddToCache(string digest, PrometheusFiles files)
    {
        foreach (var collectedEntry in _filesByDigest.Where(candidate => !candidate.Value.TryGetTarget(out _)))
        {
            _filesByDigest.TryRemove(collectedEntry);
        }

        _filesByDigest[digest] = new(files);
    }

    private static string ComputeDigest(byte[] storedBytes) => Convert.ToHexString(SHA256.HashData(storedBytes));

    public override ShardLive ReadShard(OwnObjects objects, PrometheusLive live, ServersDesired desired, int index)
    {
        var configurationSecret = objects.Secrets.GetValueOrDefault(live.Names.GetSecretName(index));
        var jobs = JobSecrets.ReadIfComplete(configurationSecret, secretIndex =>
            objects.Secrets.GetValueOrDefault(live.Names.GetJobSecret(index, secretIndex))
        );
        var hasAllJobFiles = jobs is not null;
        return new(index)
        {
            ConfigurationDigest = hasAllJobFiles ? configurationSecret?.GetAnnotation(PrometheusLimits.DigestAnnotation) : null,
            ConfigurationGeneration = configurationSecret?.GetAnnotation(PrometheusLimits.GenerationAnnotation),
            AdditionalFiles = jobs ?? [],
            IsRetentionOver =
                index >= desired.Shards
                && live.Removed.TryGetValue(index, out var removedAt)
                && time.GetUtcNow() - removedAt >= ShardRetention.FromSpec(desired.Spec).Period,
        };
    }

    public override FileLayout ReadLayout(V1PodSpec? pod, PrometheusLive live) => PrometheusLayout.FromPod(pod, live.Names);

    public override DateTime? FindLastWrite(OwnObjects objects, PrometheusLive live, int shard) =>
        FindRuleMaps(objects, live.Names).Select(SetReader.GetLastApplyTime).Append(base.FindLastWrite(objects, live, shard)).Max();

    public override ServerLive InferStatus(
        AssumedServer server,
        OwnObjects objects,
        PrometheusLive live,
        ShardLive shard,
        IEnumerable<V1Pod> pods
    )
    {
        var process = new PrometheusProcess(
            server.Version,
            Ready: true,
            ConfigurationDigest: null,
            [],
            ReloadSucceeded: true,
            RuleGroups: 0
        )
        {
            HasSettled = server.ReadyFor >= ReplicaObserver.SettleTime,
        };
        return !server.HasLoaded
            ? process
            : process with
            {
                ConfigurationDigest = shard.ConfigurationDigest,
                ConfigurationGeneration = shard.ConfigurationGeneration,
                RuleMarks = [.. live.RuleMarks],
                JobMarks = [.. shard.ListJobMarks()],
            };
    }

    /// <summary>
    /// For servers, looks up the rule ConfigMap in the watch cache, which needs no API call. Agents have no rules, so their configuration
    /// Secret is read from the API server.
    /// </summary>
    public override async Task<bool> HasUpstreamFilesAsync(
        ServersDesired desired,
        bool isServiceUpstream,
        CancellationToken cancellationToken
    )
    {
        var names = new PrometheusNames(desired.Cluster);
        return names.Mode.IsAgent
            ? await upstream.HasCreatedSecretAsync(names, names.GetSecretName(0), cancellationToken)
            : desired.IsUpstream(view.ConfigMaps.Find(names.Cluster.Namespace, names.GetRuleMap(0)));
    }

    /// <summary>Returns the rule ConfigMaps by index. An entry is null if the ConfigMap does not exist.</summary>
    private static List<V1ConfigMap?> FindRuleMaps(OwnObjects objects, PrometheusNames names)
    {
        var highestIndex = objects.ConfigMaps.Keys.Max(name => names.ParseRuleMapIndex(name)) ?? -1;
        var count = Math.Max(highestIndex + 1, PrometheusLayout.GetSmallest(names.Cluster).RuleMaps);
        return [.. Enumerable.Range(0, count).Select(index => objects.ConfigMaps.GetValueOrDefault(names.GetRuleMap(index)))];
    }
}
