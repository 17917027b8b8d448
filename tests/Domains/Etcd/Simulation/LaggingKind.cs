using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Drift.Cache.Watching;
using GitOpsOperator.Sandbox.Api;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>A simulated watch for one resource kind. The watch can lag behind the API server.</summary>
internal interface ILaggingKind : IDisposable
{
    /// <summary>Delivers the next change to the cache. Returns false if no change is pending.</summary>
    bool ShowNext();
}

/// <summary>The operator's cached copy of the objects of one kind.</summary>
internal sealed class LaggingKind<T> : ILaggingKind, IObjectSource
    where T : class, IKubernetesObject<V1ObjectMeta>
{
    private readonly Store.Subscription _changes;
    private readonly TimeProvider _time;
    private readonly ResourceKind _kind;
    private Action<ObjectKey, T?, T> _show = (_, _, _) => { };
    private long _current;

    public LaggingKind(Store store, ResourceKind kind, TimeProvider time)
    {
        _kind = kind;
        _time = time;
        _current = time.GetTimestamp();
        Copy = new(
            kind.Kind,
            show =>
            {
                _show = show;
                return [this];
            },
            time
        );
        Copy.AcquireWatchHandle();
        _ = ((ICachedKind)Copy).RunAsync(CancellationToken.None);
        _changes = store.Subscribe(kind, null, null);
        foreach (var present in _changes.Present)
        {
            Show(present, deleted: false);
        }
    }

    public CachedKind<T> Copy { get; }

    public Task Synced => Task.CompletedTask;

    public bool Served => true;

    public ViewAge Age
    {
        get
        {
            if (!_changes.Changes.TryPeek(out _))
            {
                _current = _time.GetTimestamp();
            }

            return new(_kind.Kind, _time.GetElapsedTime(_current), null);
        }
    }

    /// <summary>Returns a task that never completes. <see cref="ShowNext"/> delivers the changes instead.</summary>
    public Task RunAsync(CancellationToken cancellationToken) => new TaskCompletionSource().Task;

    public bool ShowNext()
    {
        if (!_changes.Changes.TryRead(out var change))
        {
            _current = _time.GetTimestamp();
            return false;
        }

        Show(change.Object, change.Deleted);
        return true;
    }

    public void Dispose() => _changes.Dispose();

    private void Show(StoredObject stored, bool deleted)
    {
        var item = KubernetesJson.Deserialize<T>(new MemoryStream(stored.Json));
        _show(new(stored.Namespace, stored.Name), deleted ? null : item, item);
    }
}
