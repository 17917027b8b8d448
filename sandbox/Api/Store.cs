using System.Threading.Channels;

namespace GitOpsOperator.Sandbox.Api;

/// <summary>
/// A change that is delivered to watches. A watch with a selector uses <paramref name="Previous"/> to detect objects that start or stop
/// matching.
/// </summary>
internal sealed record StoreEvent(StoredObject Object, StoredObject? Previous, bool Deleted)
{
    public long Revision => Object.Revision;
}

/// <summary>
/// Stores all objects with one lock and one revision counter, and retains recent changes for watches. Callers must hold <see cref="Gate"/>
/// during a read-modify-write operation, so that the object cannot change in between.
/// </summary>
internal sealed class Store(int historyLimit, int watchBuffer)
{
    private readonly Dictionary<string, SortedDictionary<(string Namespace, string Name), StoredObject>> _objects = new(
        StringComparer.Ordinal
    );

    private readonly Dictionary<string, StoredObject> _byUid = new(StringComparer.Ordinal);
    private readonly Queue<StoreEvent> _history = new();
    private readonly List<Subscription> _subscriptions = [];

    private static Comparer<(string Namespace, string Name)> ByKey { get; } = Comparer<(string Namespace, string Name)>.Create(Compare);

    public Lock Gate { get; } = new();

    public long Revision { get; private set; } = 1;

    /// <summary>The newest revision that has been dropped from the history.</summary>
    public long Compacted { get; private set; }

    public StoredObject? Get(ResourceKind kind, string ns, string name)
    {
        lock (Gate)
        {
            return Of(kind).GetValueOrDefault((ns, name));
        }
    }

    /// <summary>Finds an object by the UID in an owner reference.</summary>
    public StoredObject? Find(string uid)
    {
        lock (Gate)
        {
            return _byUid.GetValueOrDefault(uid);
        }
    }

    /// <summary>Compares keys in list order: by namespace, then by name.</summary>
    public static int Compare((string Namespace, string Name) left, (string Namespace, string Name) right)
    {
        var order = string.CompareOrdinal(left.Namespace, right.Namespace);
        return order != 0 ? order : string.CompareOrdinal(left.Name, right.Name);
    }

    /// <summary>Returns the objects in key order, and the revision at which they were read.</summary>
    /// <param name="at">An earlier revision, or null for the current revision.</param>
    /// <exception cref="ApiException">410 if the revision was compacted.</exception>
    public (IReadOnlyList<StoredObject> Objects, long Revision) List(ResourceKind kind, string? ns, long? at = null)
    {
        lock (Gate)
        {
            var objects = at is { } revision && revision < Revision ? Before(kind, revision) : Of(kind);
            return ([.. objects.Values.Where(stored => ns is null || stored.Namespace == ns)], at ?? Revision);
        }
    }

    public IReadOnlyList<StoredObject> Everything()
    {
        lock (Gate)
        {
            return [.. _objects.Values.SelectMany(ofKind => ofKind.Values)];
        }
    }

    public StoredObject Put(ResourceKind kind, System.Text.Json.Nodes.JsonObject node)
    {
        lock (Gate)
        {
            var stored = StoredObject.From(kind, node, ++Revision);
            var key = (stored.Namespace, stored.Name);
            var previous = Of(kind).GetValueOrDefault(key);
            Forget(previous);
            Of(kind)[key] = _byUid[stored.Uid] = stored;
            Publish(new StoreEvent(stored, previous, Deleted: false));
            return stored;
        }
    }

    public StoredObject Remove(StoredObject stored)
    {
        lock (Gate)
        {
            // Read the previous state from the store, because the caller may pass a modified copy of the object.
            var key = (stored.Namespace, stored.Name);
            var previous = Of(stored.Kind).GetValueOrDefault(key);
            Of(stored.Kind).Remove(key);
            Forget(previous);
            var last = stored.At(++Revision);
            Publish(new StoreEvent(last, previous ?? stored, Deleted: true));
            return last;
        }
    }

    /// <summary>
    /// Subscribes to the changes after the revision <paramref name="after"/>. If it is null, the subscription starts with the current
    /// objects.
    /// </summary>
    /// <exception cref="ApiException">410 if the revision was compacted.</exception>
    public Subscription Subscribe(ResourceKind? kind, string? ns, long? after)
    {
        lock (Gate)
        {
            if (after < Compacted)
            {
                throw ApiException.Expired(after.Value, Compacted + 1);
            }

            var subscription = new Subscription(this, kind, ns, watchBuffer)
            {
                Present = after is null && kind is not null ? List(kind, ns).Objects : [],
                Missed = after is null ? [] : [.. _history.Where(change => change.Revision > after)],
                Revision = Revision,
            };
            _subscriptions.Add(subscription);
            return subscription;
        }
    }

    /// <summary>Closes all subscriptions to a kind whose CRD was deleted.</summary>
    public void EndSubscriptions(ResourceKind kind)
    {
        lock (Gate)
        {
            foreach (var subscription in _subscriptions)
            {
                subscription.EndFor(kind);
            }
        }
    }

    /// <summary>Reconstructs the objects at an earlier revision by undoing later changes, newest first.</summary>
    private SortedDictionary<(string Namespace, string Name), StoredObject> Before(ResourceKind kind, long revision)
    {
        if (revision < Compacted)
        {
            throw ApiException.Expired(revision, Compacted + 1);
        }

        var objects = new SortedDictionary<(string Namespace, string Name), StoredObject>(Of(kind), ByKey);
        foreach (
            var change in _history.Where(change => change.Revision > revision && change.Object.Kind.Qualified == kind.Qualified).Reverse()
        )
        {
            var key = (change.Object.Namespace, change.Object.Name);
            if (change.Previous is { } previous)
            {
                objects[key] = previous;
            }
            else
            {
                objects.Remove(key);
            }
        }

        return objects;
    }

    private void Forget(StoredObject? previous)
    {
        if (previous is not null)
        {
            _byUid.Remove(previous.Uid);
        }
    }

    /// <summary>
    /// Returns the objects of a kind. The lookup uses the kind's name, so that the objects survive an update of their CRD.
    /// </summary>
    private SortedDictionary<(string Namespace, string Name), StoredObject> Of(ResourceKind kind) =>
        _objects.TryGetValue(kind.Qualified, out var known) ? known : _objects[kind.Qualified] = new(ByKey);

    private void Publish(StoreEvent change)
    {
        _history.Enqueue(change);
        while (_history.Count > historyLimit)
        {
            Compacted = _history.Dequeue().Revision;
        }

        foreach (var subscription in _subscriptions)
        {
            subscription.Offer(change);
        }
    }

    /// <summary>A subscription to changes. Its channel completes if the subscriber falls too far behind.</summary>
    internal sealed class Subscription(Store store, ResourceKind? kind, string? ns, int buffer) : IDisposable
    {
        private readonly Channel<StoreEvent> _channel = Channel.CreateBounded<StoreEvent>(
            new BoundedChannelOptions(buffer) { SingleReader = true, FullMode = BoundedChannelFullMode.Wait }
        );

        public required IReadOnlyList<StoredObject> Present { get; init; }
        public required IReadOnlyList<StoreEvent> Missed { get; init; }
        public required long Revision { get; init; }
        public ChannelReader<StoreEvent> Changes => _channel.Reader;

        public bool Concerns(StoreEvent change) =>
            (kind is null || change.Object.Kind.Qualified == kind.Qualified) && (ns is null || change.Object.Namespace == ns);

        public void EndFor(ResourceKind deletedKind)
        {
            if (kind?.Qualified == deletedKind.Qualified)
            {
                _channel.Writer.TryComplete();
            }
        }

        public void Offer(StoreEvent change)
        {
            if (Concerns(change) && !_channel.Writer.TryWrite(change))
            {
                _channel.Writer.TryComplete();
            }
        }

        public void Dispose()
        {
            lock (store.Gate)
            {
                store._subscriptions.Remove(this);
            }
        }
    }
}
