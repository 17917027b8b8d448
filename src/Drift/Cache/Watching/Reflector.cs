using System.Net;
using k8s;
using k8s.Models;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Drift.Cache;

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
    private static readonly TimeSpan MissingPause = TimeSpan.FromMinutes(5);
    private static readonly Backoff Pause = new(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(30));

    private readonly ILogger _logger = logger;
    private readonly TaskCompletionSource _synced = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly WatchTimeouts _timeouts = new(maxAge);
    private readonly StreamFreshness _freshness = new(liveness, time);
    private volatile CollectionSnapshot _snapshot = new(ImmutableDictionary<ObjectKey, T>.Empty, null);
    private volatile bool _served = true;

    /// <summary>The resource version from which to resume the watch, or null if the collection must be listed first.</summary>
    private string? _resumeVersion;
    private bool _receivedEvent;

    /// <summary>
    /// Completes after the collection has been listed for the first time, or when the API server reports that it does not serve the kind.
    /// </summary>
    public Task Synced => _synced.Task;

    /// <summary>False if this optional kind is unavailable, because its CRD or the permission to list it is missing.</summary>
    public bool Served => _served;

    public CollectionSnapshot Snapshot => _snapshot;

    /// <summary>The age of the cached objects. If the API server does not serve the kind, the cache always counts as up to date.</summary>
    public ViewAge Age
    {
        get
        {
            var (age, reason) = _freshness.Current;
            return _served ? new(collection.ToString(), age, reason) : new(collection.ToString(), TimeSpan.Zero, null);
        }
    }

    /// <summary>Watches the collection until canceled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var failures = 0;
        while (true)
        {
            _receivedEvent = false;

            // List again after a long outage. A resumed watch would replay the missed changes without signaling when it has caught up.
            _resumeVersion = _freshness.Current.Age < maxAge ? _resumeVersion : null;
            try
            {
                if (_resumeVersion is null)
                {
                    await ListAsync(cancellationToken);
                    failures = 0;
                }

                await WatchAsync(cancellationToken);
                _freshness.RecordClosed(null);
                failures = _receivedEvent ? 0 : failures;

                // Avoid a tight loop if the server closes every watch immediately.
                await PauseAsync(_receivedEvent ? 0 : 1, cancellationToken);
            }
            catch (ApiResponseException exception)
                when (exception.Code == HttpStatusCode.NotFound && collection.Resource.MayBeMissing && _resumeVersion is null)
            {
                // A list request returns 404 only if the API server does not serve the kind. If there are no objects, the response is an
                // empty list, even for a namespace that does not exist.
                missingKinds.Report(collection.Resource, MissingPause);
                MarkKindMissing();
                failures = 0;
                await Task.Delay(MissingPause, time, cancellationToken);
            }
            catch (ApiResponseException exception)
                when (exception.Code == HttpStatusCode.Forbidden && collection.Resource.MayBeForbidden && _resumeVersion is null)
            {
                if (_served)
                {
                    LogOptionalForbidden(collection, exception.Message);
                }

                // The permission often follows within seconds, because an installation applies its objects one at a time.
                MarkKindMissing();
                failures++;
                await PauseAsync(failures, cancellationToken);
            }
            catch (Exception exception) when (cancellationToken.IsCancellationRequested && ApiErrors.IsTransient(exception))
            {
                // Errors are expected during shutdown.
                throw new OperationCanceledException(exception.Message, exception, cancellationToken);
            }
            catch (Exception exception) when (ApiErrors.IsExpired(exception))
            {
                LogExpired(collection, _resumeVersion);
                _freshness.RecordClosed("the watch expired");
                _resumeVersion = null;
                await PauseAsync(failures, cancellationToken);
                failures++;
            }
            catch (Exception exception) when (ApiErrors.IsTransient(exception))
            {
                failures = _receivedEvent ? 1 : failures + 1;
                _freshness.RecordClosed(exception.Message);
                if (exception is ApiResponseException { Code: HttpStatusCode.Forbidden })
                {
                    LogForbidden(collection, exception.Message);
                }
                else
                {
                    LogFailed(collection, failures, exception.Message);
                }

                await PauseAsync(failures, cancellationToken);
            }
        }
    }

    private void MarkKindMissing()
    {
        // During startup, an API server returns 404 until it has loaded the CRDs. Discard the cached objects only after a second 404.
        var wasMissing = !_served;
        // Set _served before the collection is marked as synced, because waiting tasks read _served as soon as they resume.
        _served = false;
        if (wasMissing || _snapshot.Objects.IsEmpty)
        {
            ReplaceSnapshot(new(ImmutableDictionary<ObjectKey, T>.Empty, null));
        }
    }

    private Task PauseAsync(int failures, CancellationToken cancellationToken) =>
        failures <= 0 ? Task.CompletedTask : Task.Delay(Pause.GetDelay(failures), time, cancellationToken);

    /// <summary>
    /// Lists the collection. If the continue token expires (410), listing restarts from the first page, because pages from different
    /// resource versions are inconsistent.
    /// </summary>
    private async Task ListAsync(CancellationToken cancellationToken)
    {
        var objects = ImmutableDictionary.CreateBuilder<ObjectKey, T>();
        string? continueToken = null;
        string? version;
        do
        {
            var page = await reader.ListAsync<T>(collection, continueToken, cancellationToken);
            foreach (var item in page.Items)
            {
                objects[ObjectKey.From(item)] = prune(item);
            }

            version = page.Version;
            continueToken = page.Continue;
        } while (continueToken is not null);

        _resumeVersion =
            version
            ?? throw new ApiResponseException(HttpStatusCode.OK, $"Cannot watch {collection}: the list response has no resourceVersion");
        missingKinds.ReportServed(collection.Resource);
        _served = true;
        _freshness.RecordListed();
        ReplaceSnapshot(new(objects.ToImmutable(), version));
    }

    private void ReplaceSnapshot(CollectionSnapshot snapshot)
    {
        var before = _snapshot.Objects;
        _snapshot = snapshot;
        foreach (var (key, item) in snapshot.Objects)
        {
            if (!before.TryGetValue(key, out var old) || old.Metadata.ResourceVersion != item.Metadata.ResourceVersion)
            {
                onChanged(item);
            }
        }

        foreach (var (key, item) in before)
        {
            if (!snapshot.Objects.ContainsKey(key))
            {
                onChanged(item);
            }
        }

        _synced.TrySetResult();
    }

    private async Task WatchAsync(CancellationToken cancellationToken)
    {
        using var idleTimeout = new CancellationTokenSource(_timeouts.OpenTimeout, time);
        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, idleTimeout.Token);
        var hasPings = _freshness.IsPinged;
        try
        {
            var lines = reader.WatchAsync<T>(collection, _resumeVersion!, _timeouts.GetDuration(hasPings), OnOpened, cancellation.Token);
            await foreach (var line in lines)
            {
                idleTimeout.CancelAfter(_timeouts.GetIdleTimeout(hasPings));
                _freshness.RecordResponse();
                ApplyEvent(line);
            }
        }
        catch (OperationCanceledException) when (idleTimeout.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException("the watch timed out without receiving data");
        }

        void OnOpened(Version protocol)
        {
            _freshness.RecordOpened(protocol);
            hasPings = _freshness.IsPinged;
            idleTimeout.CancelAfter(_timeouts.GetIdleTimeout(hasPings));
        }
    }

    private void ApplyEvent(WatchLine<T> line)
    {
        _receivedEvent = true;
        _resumeVersion = line.Item.Metadata.ResourceVersion ?? _resumeVersion;
        if (line.Type == WatchEventType.Bookmark)
        {
            _snapshot = _snapshot with { Version = _resumeVersion };
            return;
        }

        var key = ObjectKey.From(line.Item);
        var item = prune(line.Item);
        var objects = _snapshot.Objects;
        _snapshot = new(line.Type == WatchEventType.Deleted ? objects.Remove(key) : objects.SetItem(key, item), _resumeVersion);
        onChanged(item);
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
