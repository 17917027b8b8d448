using k8s;
using k8s.Models;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// Fetches full objects one at a time when a watch provides only their metadata. Such fetches are rare and are mainly needed for objects
/// whose owner label was removed.
/// </summary>
public sealed partial class BodyReader<T>(ReflectorFactory reflectors, ApiResource resource, Action<ObjectKey, T> onFetched)
    where T : class, IKubernetesObject<V1ObjectMeta>
{
    private static readonly Backoff Pause = new(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(30));

    private readonly ILogger _logger = reflectors.Logger;
    private readonly Lock _lock = new();
    private readonly ChangeSignal _changed = new();
    private readonly Dictionary<ObjectKey, Body> _bodies = [];

    /// <summary>The objects to fetch, each with its minimum acceptable resource version and the time of the first request.</summary>
    private readonly Dictionary<ObjectKey, (string Version, long Since)> _requests = [];
    private (long Since, string Reason)? _error;

    /// <summary>
    /// The time since fetches began to fail, or else the longest time that an object has waited for its fetch. A waiting object may be
    /// missing from the cache. Null if no fetch is pending.
    /// </summary>
    public ViewAge? Age
    {
        get
        {
            lock (_lock)
            {
                var delay = _error;
                if (delay is null && _requests.Count > 0)
                {
                    delay = (_requests.Values.Min(request => request.Since), "some objects have not been fetched yet");
                }

                return delay is var (since, reason) ? new(resource.Kind, reflectors.Time.GetElapsedTime(since), reason) : null;
            }
        }
    }

    /// <summary>Returns the object if it has been fetched. Otherwise, schedules a fetch and returns null.</summary>
    public T? FindOrRequest(ObjectKey key, string version)
    {
        lock (_lock)
        {
            if (_bodies.TryGetValue(key, out var body) && body.CoversVersion(version))
            {
                return body.Item;
            }

            var requestedAt = _requests.TryGetValue(key, out var pending) ? pending.Since : reflectors.Time.GetTimestamp();
            _requests[key] = (version, requestedAt);
        }

        _changed.Notify();
        return null;
    }

    public void Forget(ObjectKey key)
    {
        lock (_lock)
        {
            _bodies.Remove(key);
            if (!_requests.Remove(key))
            {
                return;
            }
        }

        _changed.Notify();
    }

    public async Task WaitForReadsAsync()
    {
        while (true)
        {
            var changeCount = _changed.Count;
            lock (_lock)
            {
                if (_requests.Count == 0)
                {
                    return;
                }
            }

            await _changed.WaitAsync(changeCount, CancellationToken.None);
        }
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var failures = 0;
        while (true)
        {
            var changeCount = _changed.Count;
            var requests = ListRequests();
            var isAllRead = true;
            foreach (var (key, version) in requests)
            {
                // Continue after a failure, so that one unreadable object does not delay the rest.
                isAllRead &= await TryReadAsync(key, version, cancellationToken);
            }

            if (!isAllRead)
            {
                await Task.Delay(Pause.GetDelay(++failures), reflectors.Time, cancellationToken);
                continue;
            }

            failures = 0;
            lock (_lock)
            {
                _error = null;
            }

            if (requests.Count == 0)
            {
                await _changed.WaitAsync(changeCount, cancellationToken);
            }
        }
    }

    private List<(ObjectKey Key, string Version)> ListRequests()
    {
        lock (_lock)
        {
            return [.. _requests.Select(request => (request.Key, request.Value.Version))];
        }
    }

    private async Task<bool> TryReadAsync(ObjectKey key, string version, CancellationToken cancellationToken)
    {
        try
        {
            StoreBody(key, version, await reflectors.Reader.FindAsync<T>(resource, key, cancellationToken));
            return true;
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested && ApiErrors.IsTransient(exception))
        {
            LogFailed(resource.Kind, key, exception.Message);
            lock (_lock)
            {
                _error = (_error?.Since ?? reflectors.Time.GetTimestamp(), $"cannot read {key}: {exception.Message}");
            }

            return false;
        }
    }

    /// <param name="item">
    /// The fetched object, or null if the object was deleted. This method does not report deletions, because the watch reports them.
    /// </param>
    private void StoreBody(ObjectKey key, string version, T? item)
    {
        lock (_lock)
        {
            if (item is not null && _requests.ContainsKey(key))
            {
                _bodies[key] = new(Pruning.KeepFullObject(item), version);
            }
        }

        if (item is not null)
        {
            onFetched(key, item);
        }

        // Mark the object as fetched only after the callback has published it.
        lock (_lock)
        {
            bool IsFetched(string requestedVersion) =>
                requestedVersion == version || _bodies.GetValueOrDefault(key)?.CoversVersion(requestedVersion) == true;
            if (_requests.TryGetValue(key, out var request) && IsFetched(request.Version))
            {
                _requests.Remove(key);
            }
        }

        _changed.Notify();
    }

    /// <param name="Version">The resource version that the watch reported. The fetched object has this version or a newer one.</param>
    private sealed record Body(T Item, string Version)
    {
        public bool CoversVersion(string version) => Version == version || ObjectVersion.IsAtLeast(Item.Metadata.ResourceVersion, version);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Cannot read {Kind} {Key}: {Reason}")]
    private partial void LogFailed(string kind, ObjectKey key, string reason);
}
