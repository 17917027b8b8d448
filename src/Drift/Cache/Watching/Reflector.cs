using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Drift.Cache.Watching;

/// <summary>
/// Maintains a local copy of one collection of Kubernetes objects. This class lists the collection in pages, then watches it, and resumes
/// the watch whenever the watch ends. The collection is listed again if the resource version has expired (410), or if the watch was down
/// for as long as the maximum cache age. If the API server does not serve an optional kind, the collection counts as empty and is requested
/// again periodically.
/// </summary>
/// <param name="prune">Returns the part of an object to keep. Called as soon as the object is received.</param>
/// <param name="onChanged">Called for each added, changed or deleted object, after the copy has been updated.</param>
public sealed partial class Reflector<T>(
    ApiReader reader,
    ApiLiveness liveness,
    ApiCollection collection,
    Func<T, T> prune,
    Action<T> onChanged,
    TimeSpan maxAge,
    TimeProvider time,
    MissingKinds missingKinds,
    ILogger logger
)
    where T : class, IKubernetesObject<V1ObjectMeta>
{
    private const int MaxPageAttempts = 5;

    private static readonly TimeSpan MaxRetryDelay = TimeSpan.FromSeconds(30);
    private static readonly Backoff RetryBackoff = new(TimeSpan.FromMilliseconds(200), MaxRetryDelay);

    private readonly ILogger _logger = logger;
    private readonly TaskCompletionSource _synced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly WatchTimeouts _timeouts = new(maxAge);
    private readonly StreamFreshness _freshness = new(liveness, time);
    private volatile CollectionSnapshot _snapshot = new(ImmutableDictionary<ObjectKey, T>.Empty, null);
    private volatile bool _isKindServed = true;

    /// <summary>The resource version from which to resume the watch, or null if the collection must be listed first.</summary>
    private string? _resumeVersion;
    private bool _hasReceivedEvent;

    /// <summary>
    /// Completes after the collection has been listed for the first time, or when the API server reports that it does not serve the kind.
    /// </summary>
    public Task Synced => _synced.Task;

    /// <summary>False if this optional kind is unavailable, because its CRD or the permission to list it is missing.</summary>
    public bool Served => _isKindServed;

    public CollectionSnapshot Snapshot => _snapshot;

    /// <summary>The age of the cached objects. If the API server does not serve the kind, the cache always counts as up to date.</summary>
    public ViewAge Age
    {
        get
        {
            var (age, reason) = _freshness.Current;
            return _isKindServed ? new(collection.ToString(), age, reason) : new(collection.ToString(), TimeSpan.Zero, null);
        }
    }

    /// <summary>Watches the collection until canceled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var failureCount = 0;
        while (true)
        {
            _hasReceivedEvent = false;

            RequireListIfStale();

            try
            {
                if (NeedsList)
                {
                    await ListAndReplaceSnapshotAsync(cancellationToken);
                    failureCount = 0;
                }

                await WatchAsync(cancellationToken);
                _freshness.RecordClosed(reason: null);
                if (_hasReceivedEvent)
                {
                    failureCount = 0;
                }
                else
                {
                    // Avoid a tight loop if the server closes every watch immediately.
                    await BackOffAsync(failureCount: 1, cancellationToken);
                }
            }
            catch (ApiResponseException exception) when (IsOptionalKindNotFound(exception))
            {
                missingKinds.ReportMissing(collection.Resource, collection.Resource.MissingRetryDelay);
                MarkKindMissing();
                failureCount = 0;
                await Task.Delay(collection.Resource.MissingRetryDelay, time, cancellationToken);
            }
            catch (ApiResponseException exception) when (IsOptionalKindForbidden(exception))
            {
                // The permission often follows within seconds, because an installation applies its objects one at a time.
                MarkKindForbidden(exception.Message);
                failureCount++;
                await BackOffAsync(failureCount, cancellationToken);
            }
            catch (Exception exception) when (cancellationToken.IsCancellationRequested && ApiErrors.IsTransient(exception))
            {
                // Errors are expected during shutdown.
                throw new OperationCanceledException(exception.Message, exception, cancellationToken);
            }
            catch (Exception exception) when (ApiErrors.IsExpired(exception))
            {
                RecordExpiryAndRequireList();
                await BackOffAsync(failureCount, cancellationToken);
                failureCount++;
            }
            catch (Exception exception) when (ApiErrors.IsTransient(exception))
            {
                failureCount = _hasReceivedEvent ? 1 : failureCount + 1;
                RecordWatchFailure(exception, failureCount);
                await BackOffAsync(failureCount, cancellationToken, exception);
            }
        }
    }

    private bool NeedsList => _resumeVersion is null;

    private void RequireListIfStale()
    {
        // List again after a long outage. A resumed watch would replay the missed changes without signaling when it has caught up.
        if (_freshness.Current.Age >= maxAge)
        {
            _resumeVersion = null;
        }
    }

    private void RecordExpiryAndRequireList()
    {
        LogExpired(collection, _resumeVersion);
        _freshness.RecordClosed("the watch expired");
        _resumeVersion = null;
    }

    /// <summary>
    /// A list request returns 404 only if the API server does not serve the kind. If there are no objects, the response is an empty list,
    /// even for a namespace that does not exist.
    /// </summary>
    private bool IsOptionalKindNotFound(ApiResponseException exception) =>
        exception.Code == HttpStatusCode.NotFound && collection.Resource.MayBeMissing && NeedsList;

    private bool IsOptionalKindForbidden(ApiResponseException exception) =>
        exception.Code == HttpStatusCode.Forbidden && collection.Resource.MayBeForbidden && NeedsList;

    private void RecordWatchFailure(Exception exception, int failureCount)
    {
        _freshness.RecordClosed(exception.Message);
        if (exception is ApiResponseException { Code: HttpStatusCode.Forbidden })
        {
            LogForbidden(collection, exception.Message);
        }
        else
        {
            LogFailed(collection, failureCount, exception.Message);
        }
    }

    private void MarkKindForbidden(string reason)
    {
        if (_isKindServed)
        {
            LogOptionalForbidden(collection, reason);
        }

        MarkKindMissing();
    }

    private void MarkKindMissing()
    {
        // During startup, an API server returns 404 until it has loaded the CRDs. Discard the cached objects only after a second 404.
        var wasAlreadyMissing = !_isKindServed;
        // Set the flag before the collection is marked as synced, because waiting tasks read the flag as soon as they resume.
        _isKindServed = false;
        var mayDiscardObjects = wasAlreadyMissing || _snapshot.Objects.IsEmpty;
        if (mayDiscardObjects)
        {
            ReplaceSnapshot(new(ImmutableDictionary<ObjectKey, T>.Empty, Version: null));
        }
    }

    private Task BackOffAsync(int failureCount, CancellationToken cancellationToken, Exception? failure = null)
    {
        var delay = failureCount <= 0 ? TimeSpan.Zero : RetryBackoff.GetDelay(failureCount);
        var requestedDelay = (failure as ApiResponseException)?.RetryAfter ?? TimeSpan.Zero;
        var cappedDelay = requestedDelay < MaxRetryDelay ? requestedDelay : MaxRetryDelay;
        return Task.Delay(cappedDelay > delay ? cappedDelay : delay, time, cancellationToken);
    }

    /// <summary>Retries a later page, because a busy server might never serve all pages of a large list without an error.</summary>
    private async Task<ApiPage<T>> ReadPageAsync(string? continueToken, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await reader.ListAsync<T>(collection, continueToken, cancellationToken);
            }
            catch (Exception exception)
                when (continueToken is not null
                    && attempt < MaxPageAttempts
                    && ApiErrors.IsTransient(exception)
                    && !ApiErrors.IsExpired(exception)
                )
            {
                await BackOffAsync(attempt, cancellationToken, exception);
            }
        }
    }

    /// <summary>
    /// Lists the collection. If the continue token expires (410), listing restarts from the first page, because pages from different
    /// resource versions are inconsistent.
    /// </summary>
    private async Task ListAndReplaceSnapshotAsync(CancellationToken cancellationToken)
    {
        var objects = ImmutableDictionary.CreateBuilder<ObjectKey, T>();
        string? continueToken = null;
        string? version;
        do
        {
            var page = await ReadPageAsync(continueToken, cancellationToken);
            foreach (var item in page.Items)
            {
                objects[ObjectKey.From(item)] = ObjectReading.Prune(item, prune);
            }

            version = page.Version;
            continueToken = page.Continue;
        } while (continueToken is not null);

        _resumeVersion = version
            ?? throw new ApiResponseException(HttpStatusCode.OK, $"Cannot watch {collection}: the list response has no resourceVersion");
        missingKinds.ReportServed(collection.Resource);
        _isKindServed = true;
        _freshness.RecordListed();
        ReplaceSnapshot(new(objects.ToImmutable(), version));
    }

    private void ReplaceSnapshot(CollectionSnapshot snapshot)
    {
        var previousObjects = _snapshot.Objects;
        _snapshot = snapshot;
        foreach (var (key, cachedObject) in snapshot.Objects)
        {
            var previousObject = previousObjects.GetValueOrDefault(key);
            if (previousObject is null || previousObject.Metadata.ResourceVersion != cachedObject.Metadata.ResourceVersion)
            {
                onChanged(cachedObject);
            }
        }

        foreach (var (key, cachedObject) in previousObjects)
        {
            if (!snapshot.Objects.ContainsKey(key))
            {
                onChanged(cachedObject);
            }
        }

        _synced.TrySetResult();
    }

    private async Task WatchAsync(CancellationToken cancellationToken)
    {
        using var idleTimeout = new TimeLimit(_timeouts.OpenTimeout, time, cancellationToken);

        void RestartIdleTimeout() => idleTimeout.Restart(_timeouts.GetIdleTimeout(_freshness.HasHttp2Pings));

        var isVerifiedByPings = false;
        void OnOpened(Version protocol)
        {
            _freshness.RecordOpened(protocol);
            isVerifiedByPings = _freshness.HasHttp2Pings;
            RestartIdleTimeout();
        }

        try
        {
            var watchDuration = _timeouts.GetDuration(_freshness.HasHttp2Pings);
            var watchEvents = reader.WatchAsync<T>(collection, _resumeVersion!, watchDuration, OnOpened, idleTimeout.Token);
            await foreach (var watchEvent in watchEvents)
            {
                RestartIdleTimeout();
                _freshness.RecordResponse();
                ApplyEvent(watchEvent);
            }
        }
        catch (OperationCanceledException) when (idleTimeout.HasExpired && !cancellationToken.IsCancellationRequested)
        {
            // An idle watch on a working connection is normal. It is reopened in case it has stalled.
            if (!isVerifiedByPings)
            {
                throw new TimeoutException("the watch timed out without receiving data");
            }
        }
    }

    private void ApplyEvent(WatchLine<T> watchEvent)
    {
        _hasReceivedEvent = true;
        _resumeVersion = watchEvent.Item.Metadata.ResourceVersion ?? _resumeVersion;
        if (watchEvent.Type == WatchEventType.Bookmark)
        {
            _snapshot = _snapshot with { Version = _resumeVersion };
            return;
        }

        var key = ObjectKey.From(watchEvent.Item);
        var prunedObject = ObjectReading.Prune(watchEvent.Item, prune);
        var objects = _snapshot.Objects;
        var updatedObjects = watchEvent.Type == WatchEventType.Deleted ? objects.Remove(key) : objects.SetItem(key, prunedObject);
        _snapshot = new(updatedObjects, _resumeVersion);
        onChanged(prunedObject);
    }

    /// <param name="Version">The resource version of the last event, or null if the collection has never been listed.</param>
    public sealed record CollectionSnapshot(ImmutableDictionary<ObjectKey, T> Objects, string? Version);

    [LoggerMessage(
        Level = LogLevel.Information,
        Message = "{Collection}: watch expired at resource version {Version}. Listing the objects again"
    )]
    private partial void LogExpired(ApiCollection collection, string? version);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Collection}: watch failed ({Failures} in a row): {Reason}")]
    private partial void LogFailed(ApiCollection collection, int failures, string reason);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Collection}: waiting for permission to list and watch these objects: {Reason}. "
            + "Run `gitops-operator check` to find out which RBAC manifest to apply"
    )]
    private partial void LogForbidden(ApiCollection collection, string reason);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Collection}: cannot list these optional objects: {Reason}. The operator continues without them. "
            + "Run `gitops-operator check` to find out which RBAC manifest to apply"
    )]
    private partial void LogOptionalForbidden(ApiCollection collection, string reason);
}
