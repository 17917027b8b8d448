using GitOpsOperator.Drift.Cache.Watching;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// The operator's shared cache of Kubernetes objects. Watches keep the cache up to date, so observing a cluster needs no API request. Kinds
/// must be registered before the cache starts, and registrations for the same kind share their watches. An object is cached in full only if
/// this operator owns the object or has explicitly requested it. For other objects, the cache holds at most basic metadata.
/// </summary>
/// <remarks>The operator needs the metadata of other objects to detect that a name is already in use.</remarks>
public sealed class KubernetesCache
{
    private readonly Dictionary<string, CacheContent> _contentByKind = [];
    private readonly Dictionary<string, ICachedKind> _cachedKindsByName = [];
    private readonly ReflectorFactory _reflectors;
    private readonly ApiProbe _probe;
    private readonly CacheOptions _options;
    private bool _hasStarted;

    public KubernetesCache(ApiConnection connection, OwnerId owner, CacheOptions options, TimeProvider time, ILoggerFactory loggers)
    {
        var logger = loggers.CreateLogger<KubernetesCache>();
        Owner = owner;
        _options = options;
        _reflectors = new(connection.Reader, connection.Liveness, options.MaxAge, time, logger);
        _probe = new(connection.Reader, connection.Liveness, options.MaxAge, time, logger);
    }

    public OwnerId Owner { get; }

    public bool IsNamespaced => _options.IsNamespaced;

    public TimeSpan MaxAge => _options.MaxAge;

    public IEnumerable<ICachedKind> Kinds => _cachedKindsByName.Values;

    /// <summary>Registers a kind to cache. The kind is watched for as long as the cache runs.</summary>
    /// <param name="onChanged">Called on any thread for each added, changed or deleted object.</param>
    public CachedKind<T> RegisterWatch<T>(ApiResource resource, CacheContent content, Action<T> onChanged)
        where T : class, IKubernetesObject<V1ObjectMeta>, new()
    {
        var registeredContent = _contentByKind.GetValueOrDefault(resource.Kind);
        _contentByKind[resource.Kind] = registeredContent?.Combine(content) ?? content;
        return RegisterKind(resource, onChanged, isAlwaysWatched: true, CreateSourceForRegisteredContent<T>);
    }

    private IObjectSource CreateSourceForRegisteredContent<T>(ApiCollection collection, Action<ObjectKey, T?, T> publish)
        where T : class, IKubernetesObject<V1ObjectMeta>, new()
    {
        var content = _contentByKind[collection.Resource.Kind];
        if (content.IncludesAllNames)
        {
            return new JoinedSource<T>(_reflectors, collection, Owner, content, publish);
        }

        return new CollectionSource<T>(_reflectors, collection.WithOwner(Owner), Pruning.PruneAndInternFullObject, publish);
    }

    /// <summary>
    /// Watches the objects that have the given label. The watch continues for as long as the cache runs. An object is cached in full if
    /// this operator owns the object or if the object's owner label was removed.
    /// </summary>
    public CachedKind<T> RegisterWatchByLabel<T>(ApiResource resource, string label, Action<T> onChanged)
        where T : class, IKubernetesObject<V1ObjectMeta>, new()
    {
        CollectionSource<T> OpenSource(ApiCollection collection, Action<ObjectKey, T?, T> publish)
        {
            var labelledCollection = collection with { LabelSelector = label };
            return new(_reflectors, labelledCollection, liveObject => Pruning.PruneUnlessOwned(liveObject, Owner), publish);
        }

        return RegisterKind(resource, onChanged, isAlwaysWatched: true, OpenSource);
    }

    /// <summary>Registers a kind whose objects are cached regardless of their owner. The kind is watched only while it is in use.</summary>
    /// <param name="prune">Returns the part of an object to keep in the cache.</param>
    public CachedKind<T> RegisterOnDemandWatch<T>(ApiResource resource, Func<T, T> prune, Action<T> onChanged, bool metadataOnly = false)
        where T : class, IKubernetesObject<V1ObjectMeta> =>
        RegisterKind(resource, onChanged, isAlwaysWatched: false, (collection, publish) =>
            new CollectionSource<T>(_reflectors, collection with { MetadataOnly = metadataOnly }, prune, publish)
        );

    public CachedKinds GroupKinds(IReadOnlyList<ICachedKind> kinds) => new(kinds, MaxAge, _reflectors.Time);

    /// <summary>Watches one ConfigMap, regardless of its owner.</summary>
    public WatchedConfigMap WatchConfigMap(string @namespace, string name, Action onChanged) =>
        new(_reflectors, @namespace, name, onChanged);

    /// <summary>Reports each change of one Secret until canceled. The watch receives only metadata.</summary>
    public Task WatchSecretAsync(string @namespace, string name, Action onChanged, CancellationToken cancellationToken)
    {
        var collection = new ApiCollection(ApiResources.Secrets, @namespace)
        {
            FieldSelector = $"metadata.name={name}",
            MetadataOnly = true,
        };
        return _reflectors.Create<V1Secret>(collection, Pruning.CreateMetadataStub, _ => onChanged()).RunAsync(cancellationToken);
    }

    /// <summary>
    /// Runs the watches until canceled. If one watch throws an unexpected exception, all watches stop and the exception is rethrown.
    /// </summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        _hasStarted = true;
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        List<Task> tasks =
        [
            .. _cachedKindsByName.Values.Select(kind => kind.RunAsync(cancellation.Token)),
            _probe.RunAsync(cancellation.Token),
        ];
        var completedTask = await Task.WhenAny(tasks);
        await cancellation.CancelAsync();
        await Task.WhenAll(tasks).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await completedTask;
    }

    private CachedKind<T> RegisterKind<T>(
        ApiResource resource,
        Action<T> onChanged,
        bool isAlwaysWatched,
        Func<ApiCollection, Action<ObjectKey, T?, T>, IObjectSource> openSource
    )
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        if (_hasStarted)
        {
            throw new InvalidOperationException($"Cannot register {resource.Kind} after the cache has started");
        }

        var cachedKind = GetOrAddKind(resource, isAlwaysWatched, openSource);
        cachedKind.Subscribe(onChanged);
        return cachedKind;
    }

    private CachedKind<T> GetOrAddKind<T>(
        ApiResource resource,
        bool isAlwaysWatched,
        Func<ApiCollection, Action<ObjectKey, T?, T>, IObjectSource> openSource
    )
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        if (_cachedKindsByName.TryGetValue(resource.Kind, out var existingKind))
        {
            return (CachedKind<T>)existingKind;
        }

        IEnumerable<IObjectSource> OpenSources(Action<ObjectKey, T?, T> publish) =>
            ListWatchedNamespaces(resource).Select(@namespace => openSource(new ApiCollection(resource, @namespace), publish));

        var newKind = new CachedKind<T>(resource.Kind, OpenSources, _reflectors.Time);
        if (isAlwaysWatched)
        {
            // The handle is never disposed of, so the kind is watched for as long as the cache runs.
            newKind.AcquireWatchHandle();
        }

        _cachedKindsByName.Add(resource.Kind, newKind);
        return newKind;
    }

    /// <summary>Returns the namespaces to watch. A null entry means a cluster-wide watch.</summary>
    private ImmutableArray<string?> ListWatchedNamespaces(ApiResource resource)
    {
        if (!IsNamespaced)
        {
            return [null];
        }

        if (resource.IsClusterScoped)
        {
            throw new InvalidOperationException($"A namespace-scoped cache cannot watch the cluster-scoped kind {resource.Kind}");
        }

        return [.. _options.Namespaces];
    }
}
