using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Drift.Cache.Watching;

/// <summary>
/// Fetches full objects one at a time when a watch provides only their metadata. Such fetches are rare and are mainly needed for objects
/// whose owner label was removed.
/// </summary>
public sealed partial class BodyReader<T>(ReflectorFactory reflectors, ApiResource resource, Action<ObjectKey, T> onFetched)
    where T : class, IKubernetesObject<V1ObjectMeta>
{
    private static readonly Backoff RetryBackoff = new(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(30));

    private readonly ILogger _logger = reflectors.Logger;
    private readonly Lock _lock = new();
    private readonly ChangeSignal _requestsChanged = new();
    private readonly Dictionary<ObjectKey, Body> _bodiesByKey = [];

    /// <summary>The objects to fetch, each with its minimum acceptable resource version and the time of the first request.</summary>
    private readonly Dictionary<ObjectKey, (string Version, long Since)> _requestsByKey = [];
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
                if (_error is { } error)
                {
                    return new(resource.Kind, reflectors.Time.GetElapsedTime(error.Since), error.Reason);
                }

                if (_requestsByKey.Count == 0)
                {
                    return null;
                }

                var firstRequestedAt = _requestsByKey.Values.Min(request => request.Since);
                return new(resource.Kind, reflectors.Time.GetElapsedTime(firstRequestedAt), "some objects have not been fetched yet");
            }
        }
    }

    /// <summary>Returns the object if it has been fetched. Otherwise, schedules a fetch and returns null.</summary>
    public T? FindOrRequest(ObjectKey key, string version)
    {
        lock (_lock)
        {
            if (_bodiesByKey.TryGetValue(key, out var body) && body.CoversVersion(version))
            {
                return body.Item;
            }

            var requestedAt = _requestsByKey.TryGetValue(key, out var pendingRequest)
                ? pendingRequest.Since
                : reflectors.Time.GetTimestamp();
            _requestsByKey[key] = (version, requestedAt);
        }

        _requestsChanged.Notify();
        return null;
    }

    public void Forget(ObjectKey key)
    {
        bool wasRequested;
        lock (_lock)
        {
            _bodiesByKey.Remove(key);
            wasRequested = _requestsByKey.Remove(key);
        }

        if (wasRequested)
        {
            _requestsChanged.Notify();
        }
    }

    public async Task WaitForReadsAsync()
    {
        while (true)
        {
            var changeCount = _requestsChanged.Count;
            lock (_lock)
            {
                if (_requestsByKey.Count == 0)
                {
                    return;
                }
            }

            await _requestsChanged.WaitAsync(changeCount, CancellationToken.None);
        }
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var failureCount = 0;
        while (true)
        {
            var changeCount = _requestsChanged.Count;
            var requests = ListPendingFetches();
            var haveAllSucceeded = true;
            foreach (var (key, version) in requests)
            {
                // Continue after a failure, so that one unreadable object does not delay the rest.
                haveAllSucceeded &= await TryFetchAndPublishAsync(key, version, cancellationToken);
            }

            if (!haveAllSucceeded)
            {
                failureCount++;
                await Task.Delay(RetryBackoff.GetDelay(failureCount), reflectors.Time, cancellationToken);
                continue;
            }

            failureCount = 0;
            lock (_lock)
            {
                _error = null;
            }

            if (requests.Count == 0)
            {
                await _requestsChanged.WaitAsync(changeCount, cancellationToken);
            }
        }
    }

    private List<PendingFetch> ListPendingFetches()
    {
        lock (_lock)
        {
            return [.. _requestsByKey.Select(request => new PendingFetch(request.Key, request.Value.Version))];
        }
    }

    private async Task<bool> TryFetchAndPublishAsync(ObjectKey key, string version, CancellationToken cancellationToken)
    {
        try
        {
            var fetchedObject = await reflectors.Reader.FindAsync<T>(resource, key, cancellationToken);

            // A missing object was deleted, and the watch reports the deletion.
            if (fetchedObject is not null)
            {
                StoreIfStillRequested(key, version, fetchedObject);
                onFetched(key, fetchedObject);
            }

            // Mark the object as fetched only after the callback has published it.
            RemoveFulfilledRequest(key, version);
            return true;
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested && ApiErrors.IsTransient(exception))
        {
            LogFailed(resource.Kind, key, exception.Message);
            lock (_lock)
            {
                var failingSince = _error?.Since ?? reflectors.Time.GetTimestamp();
                _error = (failingSince, $"cannot read {key}: {exception.Message}");
            }

            return false;
        }
    }

    /// <summary>Stores a fetched object, unless its request was withdrawn during the fetch.</summary>
    private void StoreIfStillRequested(ObjectKey key, string version, T fetchedObject)
    {
        lock (_lock)
        {
            if (_requestsByKey.ContainsKey(key))
            {
                _bodiesByKey[key] = new(ObjectReading.Prune(fetchedObject, Pruning.PruneAndInternFullObject), version);
            }
        }
    }

    private void RemoveFulfilledRequest(ObjectKey key, string fetchedVersion)
    {
        lock (_lock)
        {
            if (_requestsByKey.TryGetValue(key, out var request))
            {
                var isFulfilled = request.Version == fetchedVersion || HasBodyForVersion(key, request.Version);
                if (isFulfilled)
                {
                    _requestsByKey.Remove(key);
                }
            }
        }

        _requestsChanged.Notify();
    }

    private bool HasBodyForVersion(ObjectKey key, string version) =>
        _bodiesByKey.TryGetValue(key, out var body) && body.CoversVersion(version);

    private readonly record struct PendingFetch(ObjectKey Key, string Version);

    /// <param name="Version">The resource version that the watch reported. The fetched object has this version or a newer one.</param>
    private sealed record Body(T Item, string Version)
    {
        public bool CoversVersion(string version) => Version == version || ObjectVersion.IsAtLeast(Item.Metadata.ResourceVersion, version);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "Cannot read {Kind} {Key}: {Reason}")]
    private partial void LogFailed(string kind, ObjectKey key, string reason);
}
