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
    private readonly Dictionary<ObjectKey, T> _shown = [];
    private readonly Reflector<T> _names;
    private readonly Reflector<T>? _owned;
    private readonly BodyReader<T> _bodies;
    private readonly string _ownerLabel;
    private readonly CacheContent _content;
    private readonly Action<ObjectKey, T?, T> _show;

    public JoinedSource(ReflectorFactory reflectors, ApiCollection all, OwnerId owner, CacheContent content, Action<ObjectKey, T?, T> show)
    {
        _ownerLabel = owner.Label;
        _content = content;
        _show = show;
        _names = reflectors.Create<T>(all with { MetadataOnly = true }, Pruning.Name, item => Decide(ObjectKey.From(item), item));
        _owned = content.OwnedObjects
            ? reflectors.Create<T>(all.OwnedBy(owner), Pruning.Whole, item => Decide(ObjectKey.From(item), item))
            : null;
        _bodies = new(reflectors, all.Resource, (key, item) => Decide(key, item));
        Synced = SyncedAsync();
    }

    public Task Synced { get; }

    public bool Served => _names.Served && _owned is not { Served: false };

    public ViewAge Age => new[] { _names.Age, _owned?.Age, _bodies.Age }.OfType<ViewAge>().MaxBy(age => age.Age)!;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        List<Task> running = [_names.RunAsync(stop.Token), _bodies.RunAsync(stop.Token)];
        if (_owned is not null)
        {
            running.Add(_owned.RunAsync(stop.Token));
        }

        var ended = await Task.WhenAny(running);
        await stop.CancelAsync();
        await Task.WhenAll(running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ended;
    }

    private async Task SyncedAsync()
    {
        await _names.Synced;
        await (_owned?.Synced ?? Task.CompletedTask);
        await _bodies.WhenAllReadAsync();
    }

    private void Decide(ObjectKey key, T item)
    {
        lock (_lock)
        {
            var before = _shown.GetValueOrDefault(key);
            var now = Now(key, before);
            if (ReferenceEquals(now, before))
            {
                return;
            }

            if (now is null)
            {
                _shown.Remove(key);
            }
            else
            {
                _shown[key] = now;
            }

            _show(key, now, item);
        }
    }

    private T? Now(ObjectKey key, T? before)
    {
        var names = _names.Now;
        var owned = _owned?.Now;
        var name = names.Objects.GetValueOrDefault(key);
        var whole = owned?.Objects.GetValueOrDefault(key);
        if (name is null)
        {
            // The metadata watch does not have the object, but the full watch might. If the full watch's copy is newer than the metadata
            // watch's resource version, the object was just created. Otherwise, the object was deleted.
            _bodies.Forget(key);
            return whole is not null && ObjectVersion.IsNewer(whole.Metadata.ResourceVersion, names.Version) ? whole : null;
        }

        var isOurs = name.GetLabel(ObjectLabels.Owner) == _ownerLabel;
        if (whole is not null && (isOurs || ObjectVersion.IsNewer(whole.Metadata.ResourceVersion, name.Metadata.ResourceVersion)))
        {
            _bodies.Forget(key);
            return whole;
        }

        if (isOurs && owned is not null)
        {
            // Keep the previous state until the full watch delivers the object or the metadata watch reports its deletion.
            return before;
        }

        if (_content.Desired?.Invoke(name.Metadata) == true || (owned is not null && Ownership.IsStripped(name.Metadata)))
        {
            return _bodies.FindOrRead(key, name.Metadata.ResourceVersion) ?? before;
        }

        _bodies.Forget(key);
        return name;
    }
}
