using System.Collections.Concurrent;

namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// The cached Kubernetes objects for one type of workload, such as all etcd clusters. Objects that this operator does not own are included
/// to detect name conflicts. Unrelated pods are excluded, because they are numerous. They are also unlikely to conflict, because only
/// StatefulSets and this operator create pods that are named like cluster members.
/// </summary>
public sealed class KubernetesView
{
    private readonly ConcurrentDictionary<ObjectKey, ChangeSignal> _signalsByCluster = [];
    private readonly ConcurrentDictionary<(Type Kind, ObjectKey Key), IKubernetesObject<V1ObjectMeta>> _unreadableObjects = [];
    private readonly CachedKinds _kinds;
    private readonly OwnerId _owner;

    /// <param name="secrets">True to watch Secrets. This requires a permission that not every installation grants.</param>
    /// <param name="networkPolicies">
    /// True to watch NetworkPolicies. Like <paramref name="secrets"/>, this requires an extra permission.
    /// </param>
    /// <param name="claims">
    /// A predicate that selects additional PVCs to fetch in full. A cluster member's PVC can lack the operator's owner label, because the
    /// PVC's labels come from the StatefulSet's template.
    /// </param>
    /// <param name="daemonSets">True to watch DaemonSets. Like <paramref name="secrets"/>, this requires an extra permission.</param>
    public KubernetesView(
        KubernetesCache cache,
        bool secrets = false,
        Predicate<V1ObjectMeta>? claims = null,
        bool networkPolicies = false,
        bool daemonSets = false
    )
    {
        _owner = cache.Owner;
        StatefulSets = cache.RegisterWatch<V1StatefulSet>(ApiResources.StatefulSets, CacheContent.OwnedAndNames, OnChanged);
        Pods = cache.RegisterWatchByLabel<V1Pod>(ApiResources.Pods, ObjectLabels.Member, OnChanged);
        var claimContent = claims is null ? CacheContent.Names : CacheContent.FromPredicate(claims);
        Claims = cache.RegisterWatch<V1PersistentVolumeClaim>(ApiResources.Claims, claimContent, OnChanged);
        ConfigMaps = cache.RegisterWatch<V1ConfigMap>(ApiResources.ConfigMaps, CacheContent.OwnedAndNames, OnChanged);
        Services = cache.RegisterWatch<V1Service>(ApiResources.Services, CacheContent.OwnedAndNames, OnChanged);
        DisruptionBudgets = cache.RegisterWatch<V1PodDisruptionBudget>(
            ApiResources.DisruptionBudgets,
            CacheContent.OwnedAndNames,
            OnChanged
        );
        Secrets = secrets ? cache.RegisterWatch<V1Secret>(ApiResources.Secrets, CacheContent.Owned, OnChanged) : null;
        NetworkPolicies = networkPolicies
            ? cache.RegisterOnDemandWatch<V1NetworkPolicy>(ApiResources.NetworkPolicies, PrunePolicy, OnChanged)
            : null;
        NetworkPolicies?.AcquireWatchHandle();
        DaemonSets = daemonSets ? cache.RegisterWatch<V1DaemonSet>(ApiResources.DaemonSets, CacheContent.OwnedAndNames, OnChanged) : null;
        ICachedKind?[] kinds = [StatefulSets, Pods, Claims, ConfigMaps, Services, DisruptionBudgets, Secrets, NetworkPolicies, DaemonSets];
        _kinds = cache.GroupKinds([.. kinds.OfType<ICachedKind>()]);
    }

    internal KubernetesView(
        OwnerId owner,
        CachedKinds kinds,
        CachedKind<V1StatefulSet> statefulSets,
        CachedKind<V1Pod> pods,
        CachedKind<V1PersistentVolumeClaim> claims,
        CachedKind<V1ConfigMap> configMaps,
        CachedKind<V1Service> services,
        CachedKind<V1PodDisruptionBudget> disruptionBudgets,
        CachedKind<V1Secret>? secrets = null,
        CachedKind<V1NetworkPolicy>? networkPolicies = null
    )
    {
        _owner = owner;
        _kinds = kinds;
        StatefulSets = statefulSets;
        Pods = pods;
        Claims = claims;
        ConfigMaps = configMaps;
        Services = services;
        DisruptionBudgets = disruptionBudgets;
        Secrets = secrets;
        NetworkPolicies = networkPolicies;
    }

    public CachedKind<V1StatefulSet> StatefulSets { get; }

    public CachedKind<V1Pod> Pods { get; }

    public CachedKind<V1PersistentVolumeClaim> Claims { get; }

    public CachedKind<V1ConfigMap> ConfigMaps { get; }

    public CachedKind<V1Service> Services { get; }

    /// <summary>The cached Secrets, or null if they were not requested.</summary>
    public CachedKind<V1Secret>? Secrets { get; }

    public CachedKind<V1PodDisruptionBudget> DisruptionBudgets { get; }

    /// <summary>The cached NetworkPolicies, or null if they were not requested.</summary>
    public CachedKind<V1NetworkPolicy>? NetworkPolicies { get; }

    /// <summary>The cached DaemonSets, or null if they were not requested.</summary>
    public CachedKind<V1DaemonSet>? DaemonSets { get; }

    /// <summary>The kind whose cache exceeds the maximum age, or null if all caches are fresh.</summary>
    public ViewAge? AgeIfStale => _kinds.AgeIfStale;

    /// <exception cref="StaleViewException">The cache of at least one kind is stale.</exception>
    public void EnsureFresh() => _kinds.EnsureFresh();

    /// <param name="application">The value of the <c>app.kubernetes.io/name</c> label on the cluster's objects.</param>
    /// <exception cref="UnreadableObjectException">One of the cluster's objects cannot be deserialized.</exception>
    public void EnsureReadable(string @namespace, string clusterName, string application)
    {
        foreach (var ((kind, key), cachedObject) in _unreadableObjects)
        {
            var belongsToCluster =
                key.Namespace == @namespace
                && FindClusterName(cachedObject) == clusterName
                && cachedObject.GetLabel(ObjectLabels.Application) == application;
            if (belongsToCluster)
            {
                var kindName = kind.Name["V1".Length..];
                throw new UnreadableObjectException(kindName, key, ObjectReading.FindError(cachedObject)!);
            }
        }
    }

    public IEnumerable<V1Pod> ListPods(string @namespace, string clusterName, string application) =>
        Pods.ListByCluster(@namespace, clusterName)
            .Concat(Pods.ListWithoutCluster(@namespace))
            .Where(pod => FindClusterName(pod) == clusterName && pod.GetLabel(ObjectLabels.Application) == application);

    public Task WaitSyncedAsync(CancellationToken cancellationToken) => _kinds.WaitSyncedAsync(cancellationToken);

    public ChangeSignal GetChangeSignal(string @namespace, string clusterName) =>
        _signalsByCluster.GetOrAdd(new(@namespace, clusterName), _ => new());

    internal int SignalCount => _signalsByCluster.Count;

    /// <summary>The StatefulSets and DaemonSets that this operator owns.</summary>
    public IEnumerable<IKubernetesObject<V1ObjectMeta>> OwnedWorkloads =>
        StatefulSets
            .Objects.Values.Cast<IKubernetesObject<V1ObjectMeta>>()
            .Concat(DaemonSets?.Objects.Values ?? [])
            .Where(set => Ownership.IsOwned(set.Metadata, _owner));

    /// <summary>
    /// The Services and ConfigMaps that this operator owns. These objects remain after a cluster's StatefulSets and DaemonSets are deleted.
    /// </summary>
    public IEnumerable<IKubernetesObject<V1ObjectMeta>> ServicesAndConfigMaps =>
        Services
            .Objects.Values.Cast<IKubernetesObject<V1ObjectMeta>>()
            .Concat(ConfigMaps.Objects.Values)
            .Where(cachedObject => Ownership.IsOwned(cachedObject.Metadata, _owner));

    /// <summary>Returns null if the object does not exist, or if this view does not watch its kind.</summary>
    public IKubernetesObject<V1ObjectMeta>? Find(string kind, string @namespace, string name) =>
        kind switch
        {
            V1StatefulSet.KubeKind => StatefulSets.Find(@namespace, name),
            V1DaemonSet.KubeKind => DaemonSets?.Find(@namespace, name),
            V1Pod.KubeKind => Pods.Find(@namespace, name),
            V1PersistentVolumeClaim.KubeKind => Claims.Find(@namespace, name),
            V1Service.KubeKind => Services.Find(@namespace, name),
            V1ConfigMap.KubeKind => ConfigMaps.Find(@namespace, name),
            V1Secret.KubeKind => Secrets?.Find(@namespace, name),
            V1PodDisruptionBudget.KubeKind => DisruptionBudgets.Find(@namespace, name),
            V1NetworkPolicy.KubeKind => NetworkPolicies?.Find(@namespace, name),
            _ => throw new NotSupportedException($"Objects of kind {kind} are not cached"),
        };

    public void NotifyAll()
    {
        foreach (var signal in _signalsByCluster.Values)
        {
            signal.Notify();
        }
    }

    /// <summary>A cluster's NetworkPolicy depends on which pods the other policies select.</summary>
    private V1NetworkPolicy PrunePolicy(V1NetworkPolicy policy)
    {
        var pruned = Pruning.PruneUnlessOwned(policy, _owner);
        pruned.Spec ??= new() { PodSelector = policy.Spec?.PodSelector, PolicyTypes = policy.Spec?.PolicyTypes };
        return pruned;
    }

    private void OnChanged(IKubernetesObject<V1ObjectMeta> cachedObject)
    {
        UpdateUnreadableObjects(cachedObject);

        // Do not create a signal here, because unrelated objects can have the same labels. A cluster's signal is created only when a task
        // waits for changes to that cluster.
        if (
            FindClusterName(cachedObject) is { } clusterName
            && _signalsByCluster.TryGetValue(new(cachedObject.Metadata.NamespaceProperty, clusterName), out var signal)
        )
        {
            signal.Notify();
        }
    }

    /// <summary>
    /// Returns the name of the cluster that an object belongs to. If the operator's cluster label is missing,
    /// <c>app.kubernetes.io/instance</c> is used, so that changes to the object still wake the reconcile loop.
    /// </summary>
    private static string? FindClusterName(IKubernetesObject<V1ObjectMeta> cachedObject) =>
        cachedObject.GetLabel(ObjectLabels.Cluster) ?? cachedObject.GetLabel(ObjectLabels.Instance);

    private void UpdateUnreadableObjects(IKubernetesObject<V1ObjectMeta> cachedObject)
    {
        var kindAndKey = (cachedObject.GetType(), ObjectKey.From(cachedObject));
        if (ObjectReading.FindError(cachedObject) is not null && IsCached(cachedObject))
        {
            _unreadableObjects[kindAndKey] = cachedObject;
        }
        else
        {
            _unreadableObjects.TryRemove(kindAndKey, out _);
        }
    }

    /// <summary>
    /// Returns true if the object still exists in the cache. The lookup is needed because a notification for a deleted object carries the
    /// object's last known state and looks like an update.
    /// </summary>
    private bool IsCached(IKubernetesObject<V1ObjectMeta> cachedObject) =>
        Find(cachedObject.GetKubernetesTypeMetadata().Kind, cachedObject.Namespace(), cachedObject.Name()) is not null;
}
