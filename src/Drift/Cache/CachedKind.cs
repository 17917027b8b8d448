using System.Collections.Concurrent;
using GitOpsOperator.Drift.Cache.Watching;

namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// The cached objects of one Kubernetes kind, across all namespaces that the operator can access. The kind is watched while at least one
/// caller uses it. If the kind is unused for 10 minutes, its objects are evicted from the cache.
/// </summary>
public sealed class CachedKind<T> : ICachedKind
    where T : class, IKubernetesObject<V1ObjectMeta>
{
    /// <summary>
    /// How long the watch continues after the kind was last used. Without this delay, occasional callers would have to list all objects of
    /// the kind every time.
    /// </summary>
    private static readonly TimeSpan EvictionDelay = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new();
    private readonly ChangeSignal _usesChanged = new();

    /// <summary>
    /// The signals that wake waiting tasks when an object changes. A hash of the object's namespace and name selects the signal. One commit
    /// can change thousands of clusters, and with a single signal, every changed object would wake all waiting tasks.
    /// </summary>
    private readonly ImmutableArray<ChangeSignal> _signals = [.. Enumerable.Range(0, 256).Select(_ => new ChangeSignal())];

    /// <summary>The objects by namespace and cluster label, so that a cluster's cost does not depend on its neighbors.</summary>
    private readonly ConcurrentDictionary<ObjectKey, ObjectsByName<T>> _objectsByCluster = [];

    private readonly Func<Action<ObjectKey, T?, T>, IEnumerable<IObjectSource>> _openSources;
    private readonly TimeProvider _time;
    private ImmutableArray<Action<T>> _subscribers = [];
    private volatile ObjectsByName<T> _objects = ObjectsByName<T>.Empty;
    private volatile TaskCompletionSource _synced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile IReadOnlyList<IObjectSource>? _sources;
    private int _useCount;
    private int _generation;

    /// <param name="openSources">
    /// A function that starts the watches and receives a callback for changes. The callback's arguments are the object's key, the current
    /// object (null if deleted) and the last known object.
    /// </param>
    internal CachedKind(string kind, Func<Action<ObjectKey, T?, T>, IEnumerable<IObjectSource>> openSources, TimeProvider time) =>
        (Kind, _openSources, _time) = (kind, openSources, time);

    public string Kind { get; }

    public Task Synced => _synced.Task;

    /// <summary>False if this optional kind is unavailable, because its CRD or the permission to list it is missing.</summary>
    public bool Served => _sources?.All(source => source.Served) ?? true;

    public ViewAge? Age => _sources?.Select(source => source.Age).MaxBy(age => age.Age);

    public ObjectsByName<T> Objects => _objects;

    public T? Find(string @namespace, string name) => _objects.GetValueOrDefault(new(@namespace, name));

    /// <summary>Lists the objects with this cluster label, sorted by name. Clusters of different kinds can share a name.</summary>
    public IEnumerable<T> ListByCluster(string @namespace, string clusterName) =>
        _objectsByCluster.GetValueOrDefault(new(@namespace, clusterName))?.Values ?? [];

    public IEnumerable<T> ListWithoutCluster(string @namespace) => ListByCluster(@namespace, "");

    /// <summary>Keeps the watch running until the returned handle is disposed of.</summary>
    public IDisposable AcquireWatchHandle()
    {
        AdjustUseCount(1);
        return new Usage(this);
    }

    /// <param name="onChanged">
    /// Called on any thread for each added, changed or deleted object, after <see cref="Objects"/> has been updated.
    /// </param>
    internal void Subscribe(Action<T> onChanged) =>
        ImmutableInterlocked.Update(ref _subscribers, subscribers => subscribers.Add(onChanged));

    /// <summary>Waits until an object meets a condition, such as having the version that was just written.</summary>
    /// <param name="condition">The condition. Called with null if the object does not exist.</param>
    public async Task WaitAsync(ObjectKey key, Func<T?, bool> condition, CancellationToken cancellationToken)
    {
        var signal = GetChangeSignal(key);
        while (true)
        {
            var changeCount = signal.Count;
            if (condition(_objects.GetValueOrDefault(key)))
            {
                return;
            }

            await signal.WaitAsync(changeCount, cancellationToken);
        }
    }

    private bool IsUsed
    {
        get
        {
            lock (_lock)
            {
                return _useCount > 0;
            }
        }
    }

    async Task ICachedKind.RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await WaitUntilUsageIsAsync(isUsed: true, cancellationToken);
            using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var sources = OpenSources();
            List<Task> tasks = [.. sources.Select(source => source.RunAsync(cancellation.Token)), EvictWhenUnusedAsync(cancellation.Token)];
            var allSourcesSynced = Task.WhenAll(sources.Select(source => source.Synced));
            var completedTask = await Task.WhenAny([.. tasks, allSourcesSynced]);
            if (completedTask == allSourcesSynced)
            {
                _synced.TrySetResult();
                completedTask = await Task.WhenAny(tasks);
            }

            await cancellation.CancelAsync();
            await Task.WhenAll(tasks).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await completedTask;
        }
    }

    /// <summary>Waits until the kind has been unused for <c>EvictionDelay</c>, and then evicts the cached objects.</summary>
    private async Task EvictWhenUnusedAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await WaitUntilUsageIsAsync(isUsed: false, cancellationToken);
            var changeCount = _usesChanged.Count;
            using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var evictionDelay = Task.Delay(EvictionDelay, _time, cancellation.Token);
            var usesChanged = _usesChanged.WaitAsync(changeCount, cancellation.Token);
            await Task.WhenAny(evictionDelay, usesChanged);
            await cancellation.CancelAsync();
            cancellationToken.ThrowIfCancellationRequested();
            if (!evictionDelay.IsCompletedSuccessfully)
            {
                continue;
            }

            var wasEvicted = TryEvictObjects();
            if (wasEvicted)
            {
                return;
            }
        }
    }

    private List<IObjectSource> OpenSources()
    {
        var generation = ++_generation;
        var sources = _openSources((key, currentObject, lastKnownObject) => ApplyChange(generation, key, currentObject, lastKnownObject))
            .ToList();
        _sources = sources;
        return sources;
    }

    /// <summary>
    /// Evicts the objects unless the kind is in use. After an eviction, the next caller must wait until the objects have been listed again.
    /// </summary>
    private bool TryEvictObjects()
    {
        ObjectsByName<T> evictedObjects;
        lock (_lock)
        {
            if (_useCount > 0)
            {
                return false;
            }

            evictedObjects = _objects;
            _generation++;
            _sources = null;
            _synced = new(TaskCreationOptions.RunContinuationsAsynchronously);
            _objects = ObjectsByName<T>.Empty;
            _objectsByCluster.Clear();
        }

        foreach (var evictedObject in evictedObjects.Values)
        {
            NotifySubscribers(evictedObject);
        }

        return true;
    }

    private async Task WaitUntilUsageIsAsync(bool isUsed, CancellationToken cancellationToken)
    {
        while (true)
        {
            var changeCount = _usesChanged.Count;
            if (IsUsed == isUsed)
            {
                return;
            }

            await _usesChanged.WaitAsync(changeCount, cancellationToken);
        }
    }

    private void AdjustUseCount(int delta)
    {
        lock (_lock)
        {
            _useCount += delta;
        }

        _usesChanged.Notify();
    }

    private void ApplyChange(int generation, ObjectKey key, T? currentObject, T lastKnownObject)
    {
        lock (_lock)
        {
            if (generation != _generation)
            {
                return;
            }

            UpdateClusterIndex(key, currentObject);
            _objects = currentObject is null ? _objects.Without(key) : _objects.With(key, currentObject);
        }

        NotifySubscribers(currentObject ?? lastKnownObject);
    }

    /// <summary>Adds before it removes, because readers take no lock and must never miss an object that exists.</summary>
    private void UpdateClusterIndex(ObjectKey key, T? currentObject)
    {
        ObjectKey? FindCluster(T? item) => item is null ? null : new(key.Namespace, item.GetLabel(ObjectLabels.Cluster) ?? "");

        var (previousCluster, currentCluster) = (FindCluster(_objects.GetValueOrDefault(key)), FindCluster(currentObject));
        if (currentCluster is { } current)
        {
            _objectsByCluster[current] = _objectsByCluster.GetValueOrDefault(current, ObjectsByName<T>.Empty).With(key, currentObject!);
        }

        if (previousCluster is { } previous && previous != currentCluster)
        {
            var remainingObjects = _objectsByCluster[previous] = _objectsByCluster[previous].Without(key);
            if (remainingObjects.Count == 0)
            {
                _objectsByCluster.TryRemove(previous, out _);
            }
        }
    }

    private void NotifySubscribers(T changedObject)
    {
        foreach (var subscriber in _subscribers)
        {
            subscriber(changedObject);
        }

        GetChangeSignal(ObjectKey.From(changedObject)).Notify();
    }

    private ChangeSignal GetChangeSignal(ObjectKey key) => _signals[(int)((uint)key.GetHashCode() % (uint)_signals.Length)];

    private sealed class Usage(CachedKind<T> kind) : IDisposable
    {
        private int _disposedFlag;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _disposedFlag, 1) == 0)
            {
                kind.AdjustUseCount(-1);
            }
        }
    }
}
