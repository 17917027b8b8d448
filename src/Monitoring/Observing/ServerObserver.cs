using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Monitoring.Live;
using GitOpsOperator.Reconcile.References;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Monitoring.Observing;

/// <summary>
/// Observes a Prometheus or Alertmanager by reading its Kubernetes objects from the watch cache and querying each process. The replicas'
/// error messages may still contain secrets, which <see cref="ProcessOutput"/> must mask.
/// </summary>
public sealed class ServerObserver<TLive>(
    IKubernetes client,
    KubernetesView view,
    StateCodec<TLive> codec,
    ReplicaReader replicas,
    TimeProvider time
)
    where TLive : ServersLive
{
    private const string StatefulSet = "StatefulSet";

    private readonly UpstreamSets _upstream = new(client);
    private readonly PodRefusals _refusals = new(client, time);
    private readonly OtherBudgets _budgets = new(client, view);

    public ReplicaReader Replicas => replicas;

    public async Task<TLive> ObserveAsync(ServersDesired desired, CancellationToken cancellationToken)
    {
        view.EnsureFresh();
        var objects = new OwnObjects(view, desired);
        var (kind, otherKind) = desired.OnEachNode ? (NodeSet.Kind, StatefulSet) : (StatefulSet, NodeSet.Kind);
        var sets = await FindSetsAsync(desired, objects, kind, cancellationToken);
        var otherModeWorkloads = await FindSetsAsync(desired, objects, otherKind, cancellationToken);
        var service = view.Services.Find(desired.Cluster.Namespace, desired.Names.GoverningService);
        var isServiceUpstream = desired.IsUpstream(service);
        var serviceIsForeign = service is not null && !isServiceUpstream && !Ownership.IsOwned(service.Metadata, desired.Owner);
        var names = desired.Names with
        {
            UsesSeparateFileNames = await NeedsSeparateNamesAsync(desired, objects, sets, isServiceUpstream, cancellationToken),
        };
        var live = ReadStoredState(objects, names);
        var shards = FindShards(desired, objects, names, sets);
        var budgetNames = shards.Select(shard => shard.Index).Union(Enumerable.Range(0, desired.Shards)).Select(names.GetBudgetName);
        var pods = shards.SelectMany(shard => shard.Pods).Select(entry => entry.Pod).ToList();
        return live with
        {
            ForeignObjects =
            [
                .. sets.Where(set => set.IsForeign).Select(set => $"{kind}/{set.Set.Metadata.Name}"),
                .. serviceIsForeign ? new[] { $"Service/{names.GoverningService}" } : [],
            ],
            OtherOperator = sets.Concat(otherModeWorkloads).Max(set => set.Upstream?.Hold),
            OtherMode =
            [
                .. from set in otherModeWorkloads
                where !set.IsForeign
                select new OtherModeLive(otherKind, set.Set.Metadata.Name, set.Set.Metadata.Uid) { IsUpstream = set.Upstream is not null },
            ],
            IsServiceUpstream = isServiceUpstream,
            ServiceHash = service?.GetAnnotation(ObjectLabels.SpecHashAnnotation),
            ServesDisruptionBudgets = view.DisruptionBudgets.Served,
            HasOtherBudget = await _budgets.HasConflictAsync(desired, budgetNames, pods, cancellationToken),
            Shards = [.. await Task.WhenAll(shards.Select(shard => ReadShardAsync(desired, objects, live, shard, cancellationToken)))],
        };
    }

    private TLive ReadStoredState(OwnObjects objects, ServerNames names)
    {
        var live = codec.ReadState(objects, names);
        var secret = objects.ConfirmedSecret;
        var now = time.GetUtcNow();
        return live with
        {
            UsesSeparateFileNames = names.UsesSeparateFileNames,
            Rejected = live.Rejected?.WithRetryState(now),
            Suspects = SuspectResources.Parse(secret?.Data?.AsReadOnly().GetValueOrDefault(SuspectResources.SecretKey)).WithoutExpired(now),
            ReachedHash = secret?.GetAnnotation(ObjectLabels.DesiredHashAnnotation),
            HeldChange = HeldChange.Parse(secret?.GetAnnotation(HeldChange.Annotation)),
            Approval = ApprovalLive.Parse(secret?.GetAnnotation(ApprovalLive.Annotation)),
        };
    }

    private async Task<List<FoundSet>> FindSetsAsync(
        ServersDesired desired,
        OwnObjects objects,
        string kind,
        CancellationToken cancellationToken
    )
    {
        var cachedSets =
            kind == StatefulSet ? view.StatefulSets.Objects.Values : view.DaemonSets?.Objects.Values.Select(NodeSet.AsStatefulSet);
        var sets = new List<FoundSet>();
        foreach (var (index, set) in ShardSets.IndexByShard(desired, cachedSets ?? []).OrderBy(entry => entry.Key))
        {
            var isUpstream = desired.Names.Upstream.IsCreator(set.Metadata);
            var upstream = isUpstream ? await _upstream.ReadAsync(desired.Names, kind, set.Metadata.Name, cancellationToken) : null;
            if (isUpstream && upstream is null && !objects.IsOwned(set))
            {
                // A takeover has deleted the workload, but the cache still contains it.
                continue;
            }

            sets.Add(new(index, upstream?.Set ?? set, upstream, IsForeign: upstream is null && !objects.IsOwned(set)));
        }

        return sets;
    }

    /// <summary>Once a cluster uses the alternative names, it keeps them.</summary>
    private async Task<bool> NeedsSeparateNamesAsync(
        ServersDesired desired,
        OwnObjects objects,
        List<FoundSet> sets,
        bool isServiceUpstream,
        CancellationToken cancellationToken
    )
    {
        var defaultNames = desired.Names with { UsesSeparateFileNames = false };
        var separateNames = desired.Names with { UsesSeparateFileNames = true };
        var mountedSecrets = sets.SelectMany(set => set.Set.Spec?.Template.Spec?.Volumes ?? []).Select(volume => volume.Secret?.SecretName);
        var secretNames = objects.Secrets.Keys.Concat(mountedSecrets.OfType<string>());
        var usesSeparateNames = secretNames.Any(secret => separateNames.ParseSecretIndex(secret) is not null);
        if (usesSeparateNames || sets.Any(set => set.Upstream is not null))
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
    private List<FoundShard> FindShards(ServersDesired desired, OwnObjects objects, ServerNames names, List<FoundSet> sets)
    {
        var storedIndexes = sets.Select(set => set.Index)
            .Concat(objects.Secrets.Keys.Select(names.ParseSecretIndex).OfType<int>())
            .ToHashSet();
        return
        [
            .. from index in storedIndexes.Union(Enumerable.Range(0, desired.Shards)).Order()
            let set = sets.Find(set => set.Index == index && !set.IsForeign)
            let pods = FindPods(desired, set?.Upstream?.Pods ?? objects.Pods.Values, $"{names.GetShardName(index)}-")
            where storedIndexes.Contains(index) || pods.Count > 0 || objects.Budgets.ContainsKey(names.GetBudgetName(index))
            select new FoundShard(index, set, pods),
        ];
    }

    /// <summary>Returns a shard's pods by ordinal. DaemonSet pods have no ordinals, so they are numbered by name.</summary>
    private List<(V1Pod Pod, int Ordinal)> FindPods(ServersDesired desired, IEnumerable<V1Pod> pods, string prefix) =>
        [
            .. pods.Where(pod => pod.Metadata.Name.StartsWith(prefix, StringComparison.Ordinal))
                .Where(pod => view.DaemonSets is null || NodeSet.IsDaemonSetPod(pod) == desired.OnEachNode)
                .OrderBy(pod => pod.Metadata.Name, StringComparer.Ordinal)
                .Select(
                    (pod, index) =>
                        (Pod: pod, Ordinal: desired.OnEachNode ? index : SetReader.ParseOrdinal(pod.Metadata.Name, prefix) ?? -1)
                )
                .Where(entry => entry.Ordinal >= 0)
                .OrderBy(entry => entry.Ordinal),
        ];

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
        var writtenAt = SetReader.GetLastApplyTime(objects.Secrets.GetValueOrDefault(names.GetSecretName(index)));
        var liveReplicas = await replicas.ReadAsync(desired, foundShard.Pods, writtenAt, InferStatus, cancellationToken);
        var set = foundShard.Set is { Set: var workload, Upstream: var upstream }
            ? SetReader.Read(workload, replicas.Container.Name, isUpstream: upstream is not null) with
            {
                Layout = codec.ReadLayout(workload.Spec.Template.Spec, live),
            }
            : null;
        if (set is not null && liveReplicas.Length < set.Replicas)
        {
            set = set with { PodRefusal = await _refusals.ReadAsync(namespaceName, set.Uid, cancellationToken) };
        }

        var budget = objects.Budgets.GetValueOrDefault(names.GetBudgetName(index));
        return shard with
        {
            Set = set,
            DisruptionBudgetHash = budget is null ? null : budget.GetAnnotation(ObjectLabels.SpecHashAnnotation) ?? "",
            Claims = [.. SetReader.ListClaims(view, namespaceName, set?.Claim, $"{names.GetShardName(index)}-")],
            Replicas =
            [
                .. liveReplicas.Zip(foundShard.Pods, (replica, entry) => replica with { Layout = codec.ReadLayout(entry.Pod.Spec, live) }),
            ],
        };

        ServerLive? InferStatus(V1Pod pod, ReplicaLive replica) =>
            AssumedServer.Infer(pod, replica, codec.FindLastWrite(objects, live, index), time.GetUtcNow()) is { } server
                ? codec.InferStatus(server, objects, live, shard, foundShard.Pods.Select(entry => entry.Pod)) with
                {
                    IsAssumed = true,
                }
                : null;
    }

    /// <param name="Upstream">The workload and its pods if prometheus-operator created them, otherwise null.</param>
    /// <param name="IsForeign">True if the workload belongs neither to this cluster nor to prometheus-operator.</param>
    private sealed record FoundSet(int Index, V1StatefulSet Set, OperatedSet? Upstream, bool IsForeign);

    private sealed record FoundShard(int Index, FoundSet? Set, List<(V1Pod Pod, int Ordinal)> Pods);
}
