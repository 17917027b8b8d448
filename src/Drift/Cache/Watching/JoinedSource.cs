namespace GitOpsOperator.Drift.Cache.Watching;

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
    private readonly Reflector<T> _metadataWatch;
    private readonly Reflector<T>? _ownedObjectsWatch;
    private readonly BodyReader<T> _bodyReader;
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
        void OnChanged(T changedObject) => PublishIfChanged(ObjectKey.From(changedObject), changedObject);
        _metadataWatch = reflectors.Create<T>(metadataCollection, Pruning.CreateMetadataStub, OnChanged);
        _ownedObjectsWatch = content.IncludesOwnedObjects
            ? reflectors.Create<T>(collection.WithOwner(owner), Pruning.PruneAndInternFullObject, OnChanged)
            : null;
        _bodyReader = new(reflectors, collection.Resource, (key, changedObject) => PublishIfChanged(key, changedObject));
        Synced = WaitSyncedAsync();
    }

    public Task Synced { get; }

    public bool Served => _metadataWatch.Served && _ownedObjectsWatch is not { Served: false };

    public ViewAge Age => new[] { _metadataWatch.Age, _ownedObjectsWatch?.Age, _bodyReader.Age }.OfType<ViewAge>().MaxBy(age => age.Age)!;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        List<Task> tasks = [_metadataWatch.RunAsync(cancellation.Token), _bodyReader.RunAsync(cancellation.Token)];
        if (_ownedObjectsWatch is not null)
        {
            tasks.Add(_ownedObjectsWatch.RunAsync(cancellation.Token));
        }

        var completedTask = await Task.WhenAny(tasks);
        await cancellation.CancelAsync();
        await Task.WhenAll(tasks).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await completedTask;
    }

    private async Task WaitSyncedAsync()
    {
        await _metadataWatch.Synced;
        await (_ownedObjectsWatch?.Synced ?? Task.CompletedTask);
        await _bodyReader.WaitForReadsAsync();
    }

    private void PublishIfChanged(ObjectKey key, T changedObject)
    {
        lock (_lock)
        {
            var previousObject = _publishedObjects.GetValueOrDefault(key);
            var currentObject = ResolveObjectAndUpdateFetches(key, previousObject);
            if (ReferenceEquals(currentObject, previousObject))
            {
                return;
            }

            if (currentObject is null)
            {
                _publishedObjects.Remove(key);
            }
            else
            {
                _publishedObjects[key] = currentObject;
            }

            _publish(key, currentObject, changedObject);
        }
    }

    private T? ResolveObjectAndUpdateFetches(ObjectKey key, T? publishedObject)
    {
        var metadataSnapshot = _metadataWatch.Snapshot;
        var fullObject = _ownedObjectsWatch?.Snapshot.Objects.GetValueOrDefault(key);
        var metadataOnlyObject = metadataSnapshot.Objects.GetValueOrDefault(key);
        if (metadataOnlyObject is null)
        {
            // The metadata watch does not have the object, but the full watch might. If the full watch's copy is newer than the metadata
            // watch's resource version, the object was just created. Otherwise, the object was deleted.
            _bodyReader.Forget(key);
            var wasJustCreated = IsNewerThan(fullObject, metadataSnapshot.Version);
            return wasJustCreated ? fullObject : null;
        }

        var isOwned = metadataOnlyObject.GetLabel(ObjectLabels.Owner) == _ownerLabel;
        var prefersFullObject = isOwned || IsNewerThan(fullObject, metadataOnlyObject.Metadata.ResourceVersion);
        if (prefersFullObject && fullObject is not null)
        {
            _bodyReader.Forget(key);
            return fullObject;
        }

        var isFullWatchBehind = isOwned && _ownedObjectsWatch is not null;
        if (isFullWatchBehind)
        {
            // Keep the previous state until the full watch delivers the object or the metadata watch reports its deletion.
            return publishedObject;
        }

        return ResolveWithoutFullWatch(key, metadataOnlyObject, publishedObject);
    }

    private T? ResolveWithoutFullWatch(ObjectKey key, T metadataOnlyObject, T? publishedObject)
    {
        if (NeedsIndividualFetch(metadataOnlyObject.Metadata))
        {
            return _bodyReader.FindOrRequest(key, metadataOnlyObject.Metadata.ResourceVersion) ?? publishedObject;
        }

        _bodyReader.Forget(key);
        return metadataOnlyObject;
    }

    private static bool IsNewerThan(T? cachedObject, string? version) =>
        ObjectVersion.IsNewer(cachedObject?.Metadata.ResourceVersion, version);

    private bool NeedsIndividualFetch(V1ObjectMeta metadata)
    {
        if (_content.ShouldFetchInFull is { } shouldFetch && shouldFetch(metadata))
        {
            return true;
        }

        // The full watch selects objects by their owner label.
        return _ownedObjectsWatch is not null && Ownership.HasLostOwnerLabel(metadata);
    }
}
