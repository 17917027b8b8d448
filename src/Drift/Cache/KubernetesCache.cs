using System.Collections.Immutable;
using GitOpsOperator.Drift.Owners;
using k8s;
using k8s.Models;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// The objects of Kubernetes that this process knows, kept up to date by watches, so that observing needs no call. Kinds are requested
/// before the cache runs; requests for the same kind share its watches. The cache contains complete objects only if they belong to this
/// operator or were requested, and otherwise at most their names.
/// </summary>
public sealed class KubernetesCache
{
    private readonly Dictionary<string, CacheContent> _contents = [];
    private readonly Dictionary<string, ICachedKind> _kinds = [];
    private readonly ReflectorFactory _reflectors;
    private readonly ApiProbe _probe;
    private readonly CacheOptions _options;
    private bool _running;

    public KubernetesCache(ApiConnection connection, OwnerId owner, CacheOptions options, TimeProvider time, ILoggerFactory loggers)
    {
        var logger = loggers.CreateLogger<KubernetesCache>();
        Owner = owner;
        _options = options;
        _reflectors = new(connection.Reader, connection.Liveness, options.MaxAge, time, logger);
        _probe = new(connection.Reader, connection.Liveness, options.MaxAge, time, logger);
    }

    public OwnerId Owner { get; }

    /// <summary>Whether cluster-wide requests are not allowed.</summary>
    public bool IsNamespaced => _options.IsNamespaced;

    /// <summary>Greatest age of a view that decisions may be based on.</summary>
    public TimeSpan MaxAge => _options.MaxAge;

    public IEnumerable<ICachedKind> Kinds => _kinds.Values;

    /// <summary>
    /// Requests the complete objects of this operator and the names of all others. They are watched as long as the cache runs.
    /// </summary>
    /// <param name="changed">Called from any thread for each object that was added, changed or deleted.</param>
    public CachedKind<T> Request<T>(ApiResource resource, CacheContent content, Action<T> changed)
        where T : class, IKubernetesObject<V1ObjectMeta>, new()
    {
        _contents[resource.Kind] = _contents.TryGetValue(resource.Kind, out var known) ? known.And(content) : content;
        return Add(
            resource,
            changed,
            isAlwaysWatched: true,
            (all, show) =>
                _contents[resource.Kind] is { AllNames: true } joined
                    ? new JoinedSource<T>(_reflectors, all, Owner, joined, show)
                    : new CollectionSource<T>(_reflectors, all.OwnedBy(Owner), Pruning.Whole, show)
        );
    }

    /// <summary>
    /// Requests the objects with a label, complete if they belong to this operator or have no owner. They are watched as long as the cache
    /// runs.
    /// </summary>
    public CachedKind<T> RequestLabelled<T>(ApiResource resource, string label, Action<T> changed)
        where T : class, IKubernetesObject<V1ObjectMeta>, new() =>
        Add(
            resource,
            changed,
            isAlwaysWatched: true,
            (all, show) =>
                new CollectionSource<T>(_reflectors, all with { LabelSelector = label }, item => Pruning.OfOwner(item, Owner), show)
        );

    /// <summary>Requests all objects of a kind. They are watched while somebody uses the kind.</summary>
    /// <param name="keep">Returns the part of an object to keep.</param>
    public CachedKind<T> RequestOnDemand<T>(ApiResource resource, Func<T, T> keep, Action<T> changed, bool metadataOnly = false)
        where T : class, IKubernetesObject<V1ObjectMeta> =>
        Add(
            resource,
            changed,
            isAlwaysWatched: false,
            (all, show) => new CollectionSource<T>(_reflectors, all with { MetadataOnly = metadataOnly }, keep, show)
        );

    /// <summary>Combines kinds that decisions are based on together.</summary>
    public CachedKinds Together(IReadOnlyList<ICachedKind> kinds) => new(kinds, MaxAge, _reflectors.Time);

    /// <summary>Watches one ConfigMap of any owner.</summary>
    public WatchedConfigMap Watch(string @namespace, string name, Action changed) => new(_reflectors, @namespace, name, changed);

    /// <summary>Watches until cancelled. If a defect ends one watch, all end, and its exception is thrown.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        _running = true;
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        List<Task> running = [.. _kinds.Values.Select(kind => kind.RunAsync(stop.Token)), _probe.RunAsync(stop.Token)];
        var first = await Task.WhenAny(running);
        await stop.CancelAsync();
        await Task.WhenAll(running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first;
    }

    private CachedKind<T> Add<T>(
        ApiResource resource,
        Action<T> changed,
        bool isAlwaysWatched,
        Func<ApiCollection, Action<ObjectKey, T?, T>, IObjectSource> open
    )
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        if (_running)
        {
            throw new InvalidOperationException($"{resource.Kind} is requested of a cache that runs already");
        }

        if (!_kinds.TryGetValue(resource.Kind, out var known))
        {
            var added = new CachedKind<T>(
                resource.Kind,
                show => ScopesOf(resource).Select(scope => open(new(resource, scope), show)),
                _reflectors.Time
            );
            if (isAlwaysWatched)
            {
                // This is never disposed of: the kind is watched as long as the cache runs.
                added.Watch();
            }

            _kinds.Add(resource.Kind, known = added);
        }

        var kind = (CachedKind<T>)known;
        kind.Subscribe(changed);
        return kind;
    }

    /// <summary>Returns the namespaces to watch, or null for a cluster-wide watch.</summary>
    private ImmutableArray<string?> ScopesOf(ApiResource resource)
    {
        if (!IsNamespaced)
        {
            return [null];
        }

        if (resource.IsClusterScoped)
        {
            throw new InvalidOperationException($"{resource.Kind} belongs to no namespace, and this cache sees only some");
        }

        return [.. _options.Namespaces];
    }
}
