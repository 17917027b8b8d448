using GitOpsOperator.Drift.Owners;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// Combines two watches of one kind. The metadata watch provides the metadata of all objects. The full watch provides complete objects, but
/// only if they have this operator's owner label. Other objects are fetched in full when needed. The two watches are not synchronized, so
/// they can disagree about an object. In that case, this class uses the newer state, or keeps the previous state until the slower watch
/// catches up. An existing object therefore never appears to be missing.
/// </summary>
/// <remarks>
/// The newer state is determined by resourceVersion. If a user removes the owner label from a managed object, the full watch no longer
/// reports the object, so the object is fetched by name instead.
/// </remarks>
public sealed class JoinedSource<T> : IObjectSource
    where T : class, IKubernetesObject<V1ObjectMeta>, new()
{
    private readonly Lock _lock = new();
    private readonly Dictionary<ObjectKey, T> _publishedObjects = [];
    private readonly Reflector<T> _names;
    private readonly Reflector<T>? _owned;
    private readonly BodyReader<T> _bodies;
    private readonly string _ownerLabel;
    private readonly CacheContent _content;
    private readonly Action<ObjectKey, T?, T> _publish;

    public JoinedSource(
        ReflectorFactory reflectors,
        ApiCollection collection,
        OwnerId owner,
        CacheContent content,
        Action<ObjectKey, T?, T> publish
    )
    {
        _ownerLabel = owner.Label;
        _content = content;
        _publish = publish;
        var metadataCollection = collection with { MetadataOnly = true };
        void OnChanged(T item) => PublishIfChanged(ObjectKey.From(item), item);
        _names = reflectors.Create<T>(metadataCollection, Pruning.KeepNameAndOwner, OnChanged);
        _owned = content.OwnedObjects ? reflectors.Create<T>(collection.WithOwner(owner), Pruning.KeepFullObject, OnChanged) : null;
        _bodies = new(reflectors, collection.Resource, (key, item) => PublishIfChanged(key, item));
        Synced = WaitSyncedAsync();
    }

    public Task Synced { get; }

    public bool Served => _names.Served && _owned is not { Served: false };

    public ViewAge Age => new[] { _names.Age, _owned?.Age, _bodies.Age }.OfType<ViewAge>().MaxBy(age => age.Age)!;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        List<Task> tasks = [_names.RunAsync(cancellation.Token), _bodies.RunAsync(cancellation.Token)];
        if (_owned is not null)
        {
            tasks.Add(_owned.RunAsync(cancellation.Token));
        }

        var completedTask = await Task.WhenAny(tasks);
        await cancellation.CancelAsync();
        await Task.WhenAll(tasks).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await completedTask;
    }

    private async Task WaitSyncedAsync()
    {
        await _names.Synced;
        await (_owned?.Synced ?? Task.CompletedTask);
        await _bodies.WaitForReadsAsync();
    }

    private void PublishIfChanged(ObjectKey key, T item)
    {
        lock (_lock)
        {
            var before = _publishedObjects.GetValueOrDefault(key);
            var after = ResolveObject(key, before);
            if (ReferenceEquals(after, before))
            {
                return;
            }

            if (after is null)
            {
                _publishedObjects.Remove(key);
            }
            else
            {
                _publishedObjects[key] = after;
            }

            _publish(key, after, item);
        }
    }

    private T? ResolveObject(ObjectKey key, T? before)
    {
        var names = _names.Snapshot;
        var owned = _owned?.Snapshot;
        var stub = names.Objects.GetValueOrDefault(key);
        var fullObject = owned?.Objects.GetValueOrDefault(key);
        bool IsFullObjectNewerThan(string? version) => ObjectVersion.IsNewer(fullObject?.Metadata.ResourceVersion, version);
        if (stub is null)
        {
            // The metadata watch does not have the object, but the full watch might. If the full watch's copy is newer than the metadata
            // watch's resource version, the object was just created. Otherwise, the object was deleted.
            _bodies.Forget(key);
            return IsFullObjectNewerThan(names.Version) ? fullObject : null;
        }

        var isOwned = stub.GetLabel(ObjectLabels.Owner) == _ownerLabel;
        var prefersFullObject = isOwned || IsFullObjectNewerThan(stub.Metadata.ResourceVersion);
        if (prefersFullObject && fullObject is not null)
        {
            _bodies.Forget(key);
            return fullObject;
        }

        if (isOwned && owned is not null)
        {
            // Keep the previous state until the full watch delivers the object or the metadata watch reports its deletion.
            return before;
        }

        bool HasLeftFullWatch() => owned is not null && Ownership.HasLostOwnerLabel(stub.Metadata);
        if (_content.Desired?.Invoke(stub.Metadata) == true || HasLeftFullWatch())
        {
            return _bodies.FindOrRequest(key, stub.Metadata.ResourceVersion) ?? before;
        }

        _bodies.Forget(key);
        return stub;
    }
}
