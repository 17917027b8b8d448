using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Objects.References;

namespace GitOpsOperator.Monitoring.Live.Observing;

/// <summary>
/// Observes a Prometheus or Alertmanager by reading its Kubernetes objects from the watch cache and querying each process. The replicas'
/// error messages may still contain secrets, which <see cref="ProcessOutput"/> must mask.
/// </summary>
public sealed class ServerObserver<TLive>(
    IKubernetes client,
    KubernetesView view,
    StateCodec<TLive> codec,
    ReplicaReader replicaReader,
    TimeProvider time
)
    where TLive : ServersLive
{
    private const string StatefulSet = "StatefulSet";

    private readonly UpstreamSets _upstreamSets = new(client);
    private readonly PodRefusals _podRefusals = new(client, time);
    private readonly OtherBudgets _otherBudgets = new(client, view);

    public ReplicaReader Replicas => replicaReader;

    public async Task<TLive> ObserveAsync(ServersDesired desired, CancellationToken cancellationToken)
    {
        view.EnsureFresh();
        var objects = new OwnObjects(view, desired);
        var (kind, otherKind) = desired.OnEachNode ? (NodeSet.Kind, StatefulSet) : (StatefulSet, NodeSet.Kind);
        var workloads = await FindWorkloadsAsync(desired, objects, kind, cancellationToken);
        var otherModeWorkloads = await FindWorkloadsAsync(desired, objects, otherKind, cancellationToken);
        var service = view.Services.Find(desired.Cluster.Namespace, desired.Names.GoverningService);
        var isServiceUpstream = desired.IsUpstream(service);
        var isServiceForeign = service is not null && !isServiceUpstream && !Ownership.IsOwned(service.Metadata, desired.Owner);
        var names = desired.Names with
        {
            UsesSeparateFileNames = await NeedsSeparateNamesAsync(desired, objects, workloads, isServiceUpstream, cancellationToken),
        };
        var live = new ServerInventory(view, desired, objects).AddTo(ReadStoredState(objects, names));
        var shards = FindShards(desired, objects, names, workloads);
        var budgetNames = shards.Select(shard => shard.Index).Union(Enumerable.Range(0, desired.Shards)).Select(names.GetBudgetName);
        var pods = shards.SelectMany(shard => shard.Pods).Select(numberedPod => numberedPod.Pod).ToList();
        var foreignWorkloads = workloads.Where(workload => workload.IsForeign).Select(workload => $"{kind}/{workload.Set.Metadata.Name}");
        string[] foreignServices = isServiceForeign ? [$"Service/{names.GoverningService}"] : [];
        return live with
        {
            ForeignObjects = [.. foreignWorkloads, .. foreignServices],
            OtherOperator = workloads.Concat(otherModeWorkloads).Max(workload => workload.Upstream?.Hold),
            OtherMode =
            [
                .. otherModeWorkloads.Where(workload => !workload.IsForeign).Select(workload => ToOtherModeLive(otherKind, workload)),
            ],
            IsServiceUpstream = isServiceUpstream,
            ServiceHash = service?.GetAnnotation(ObjectLabels.SpecHashAnnotation),
            ServesDisruptionBudgets = view.DisruptionBudgets.Served,
            HasOtherBudget = await _otherBudgets.HasConflictAsync(desired, budgetNames, pods, cancellationToken),
            Shards = [.. await Task.WhenAll(shards.Select(shard => ReadShardAsync(desired, objects, live, shard, cancellationToken)))],
        };
    }

    private static OtherModeLive ToOtherModeLive(string kind, FoundWorkload workload) =>
        new(kind, workload.Set.Metadata.Name, workload.Set.Metadata.Uid) { IsUpstream = workload.Upstream is not null };

    private TLive ReadStoredState(OwnObjects objects, ServerNames names)
    {
        var live = codec.ReadState(objects, names);
        var secret = objects.ConfirmedSecret;
        var now = time.GetUtcNow();
        return live with
        {
            UsesSeparateFileNames = names.UsesSeparateFileNames,
            Rejected = live.Rejected?.WithRetryDueFlag(now),
            Suspects = SuspectResources.Parse(secret?.Data?.AsReadOnly().GetValueOrDefault(SuspectResources.SecretKey)).WithoutExpired(now),
            ReachedHash = secret?.GetAnnotation(ObjectLabels.DesiredHashAnnotation),
            HeldChange = HeldChange.Parse(secret?.GetAnnotation(HeldChange.Annotation)),
            Approval = ApprovalLive.Parse(secret?.GetAnnotation(ApprovalLive.Annotation)),
        };
    }

    private async Task<List<FoundWorkload>> FindWorkloadsAsync(
        ServersDesired desired,
        OwnObjects objects,
        string kind,
        CancellationToken cancellationToken
    )
    {
        var cachedSets =
            kind == StatefulSet ? view.StatefulSets.Objects.Values : view.DaemonSets?.Objects.Values.Select(NodeSet.AsStatefulSet);
        var workloads = new List<FoundWorkload>();
        foreach (var (index, statefulSet) in ShardSets.IndexByShard(desired, cachedSets ?? []).OrderBy(indexedSet => indexedSet.Key))
        {
            var isUpstream = desired.Names.Upstream.HasCreatedOrAdopted(statefulSet.Metadata);
            var upstream = isUpstream
                ? await _upstreamSets.ReadOperatedSetAsync(desired.Names, kind, statefulSet.Metadata.Name, cancellationToken)
                : null;
            var isForeign = upstream is null && !objects.IsOwned(statefulSet);
            var isDeletedByTakeover = isUpstream && isForeign;
            if (isDeletedByTakeover)
            {
                // The cache still contains the deleted workload.
                continue;
            }

            workloads.Add(new(index, upstream?.Set ?? statefulSet, upstream, isForeign));
        }

        return workloads;
    }

    /// <summary>Once a cluster uses the alternative names, it keeps them.</summary>
    private async Task<bool> NeedsSeparateNamesAsync(
        ServersDesired desired,
        OwnObjects objects,
        List<FoundWorkload> workloads,
        bool isServiceUpstream,
        CancellationToken cancellationToken
    )
    {
        var defaultNames = desired.Names with { UsesSeparateFileNames = false };
        var separateNames = desired.Names with { UsesSeparateFileNames = true };
        var volumes = workloads.SelectMany(workload => workload.Set.Spec?.Template.Spec?.Volumes ?? []);
        var mountedSecretNames = volumes.Select(volume => volume.Secret?.SecretName).OfType<string>();
        var secretNames = objects.Secrets.Keys.Concat(mountedSecretNames);
        var alreadyUsesSeparateNames = secretNames.Any(secretName => separateNames.ParseSecretIndex(secretName) is not null);
        if (alreadyUsesSeparateNames || workloads.Any(workload => workload.Upstream is not null))
        {
            return true;
        }

        return !objects.Secrets.ContainsKey(defaultNames.GetSecretName(0))
            && await codec.HasUpstreamFilesAsync(desired, isServiceUpstream, cancellationToken);
    }

    /// <summary>
    /// Finds the shards that have a workload or a configuration. A desired shard also counts if only its pods or its budget are left.
    /// A removed shard does not, because its configuration would be published again while its pods terminate.
    /// </summary>
    private List<FoundShard> FindShards(ServersDesired desired, OwnObjects objects, ServerNames names, List<FoundWorkload> workloads)
    {
        var secretIndexes = objects.Secrets.Keys.Select(names.ParseSecretIndex).OfType<int>();
        var storedIndexes = workloads.Select(candidate => candidate.Index).Concat(secretIndexes).ToHashSet();
        var shards = new List<FoundShard>();
        foreach (var index in storedIndexes.Union(Enumerable.Range(0, desired.Shards)).Order())
        {
            var workload = workloads.Find(candidate => candidate.Index == index && !candidate.IsForeign);
            var candidatePods = workload?.Upstream?.Pods ?? objects.Pods.Values;
            var pods = ListPodsWithOrdinals(desired, candidatePods, $"{names.GetShardName(index)}-");
            if (storedIndexes.Contains(index) || pods.Count > 0 || objects.Budgets.ContainsKey(names.GetBudgetName(index)))
            {
                shards.Add(new(index, workload, pods));
            }
        }

        return shards;
    }

    /// <summary>Returns a shard's pods by ordinal. DaemonSet pods have no ordinals, so they are numbered by name.</summary>
    private List<(V1Pod Pod, int Ordinal)> ListPodsWithOrdinals(ServersDesired desired, IEnumerable<V1Pod> pods, string namePrefix)
    {
        var shardPods = pods.Where(pod => pod.Metadata.Name.StartsWith(namePrefix, StringComparison.Ordinal))
            .Where(pod => view.DaemonSets is null || NodeSet.IsDaemonSetPod(pod) == desired.OnEachNode)
            .OrderBy(pod => pod.Metadata.Name, StringComparer.Ordinal);
        if (desired.OnEachNode)
        {
            return [.. shardPods.Select((pod, position) => (pod, position))];
        }

        var numberedPods = new List<(V1Pod Pod, int Ordinal)>();
        foreach (var pod in shardPods)
        {
            if (SetReader.ParseOrdinal(pod.Metadata.Name, namePrefix) is { } ordinal)
            {
                numberedPods.Add((pod, ordinal));
            }
        }

        return [.. numberedPods.OrderBy(numberedPod => numberedPod.Ordinal)];
    }

    private async Task<ShardLive> ReadShardAsync(
        ServersDesired desired,
        OwnObjects objects,
        TLive live,
        FoundShard foundShard,
        CancellationToken cancellationToken
    )
    {
        var index = foundShard.Index;
        var namespaceName = desired.Cluster.Namespace;
        var names = live.Names;
        var shard = codec.ReadShard(objects, live, desired, index);
        var pods = foundShard.Pods.Select(numberedPod => numberedPod.Pod);

        ServerLive? InferStatus(V1Pod pod, ReplicaLive replica)
        {
            var assumedServer = AssumedServer.Infer(pod, replica, codec.FindLastWrite(objects, live, index), time.GetUtcNow());
            return assumedServer is null ? null : codec.InferStatus(assumedServer, objects, live, shard, pods) with { IsAssumed = true };
        }

        var filesWrittenAt = SetReader.GetLastApplyTime(objects.Secrets.GetValueOrDefault(names.GetSecretName(index)));
        var liveReplicas = await replicaReader.ReadAsync(desired, foundShard.Pods, filesWrittenAt, InferStatus, cancellationToken);
        var set = foundShard.Set is null ? null : ReadSetWithLayout(foundShard.Set, live);
        if (set is not null && liveReplicas.Length < set.Replicas)
        {
            set = set with { PodRefusal = await _podRefusals.ReadLastErrorAsync(namespaceName, set.Uid, cancellationToken) };
        }

        return shard with
        {
            Set = set,
            DisruptionBudgetHash = FindBudgetHash(objects, names.GetBudgetName(index)),
            Claims = [.. SetReader.ListClaims(view, namespaceName, set?.Claim, $"{names.GetShardName(index)}-")],
            Replicas = [.. liveReplicas.Zip(pods, (replica, pod) => replica with { Layout = codec.ReadLayout(pod.Spec, live) })],
        };
    }

    private ShardSetLive ReadSetWithLayout(FoundWorkload workload, TLive live)
    {
        var liveSet = SetReader.ReadShardSet(workload.Set, replicaReader.Container.Name, isUpstream: workload.Upstream is not null);
        return liveSet with { Layout = codec.ReadLayout(workload.Set.Spec.Template.Spec, live) };
    }

    /// <summary>Returns null if the budget does not exist, and an empty string if the budget has no hash.</summary>
    private static string? FindBudgetHash(OwnObjects objects, string budgetName)
    {
        var budget = objects.Budgets.GetValueOrDefault(budgetName);
        return budget is null ? null : budget.GetAnnotation(ObjectLabels.SpecHashAnnotation) ?? "";
    }

    /// <param name="Upstream">The workload and its pods if prometheus-operator created them, otherwise null.</param>
    /// <param name="IsForeign">True if the workload belongs neither to this cluster nor to prometheus-operator.</param>
    private sealed record FoundWorkload(int Index, V1StatefulSet Set, OperatedSet? Upstream, bool IsForeign);

    private sealed record FoundShard(int Index, FoundWorkload? Set, List<(V1Pod Pod, int Ordinal)> Pods);
}
