using System.Collections.Immutable;
using System.Net;
using GitOpsOperator.Specs;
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
/// <param name="keep">Returns the part of an object to keep. Called as soon as the object is received.</param>
/// <param name="changed">Called for each added, changed or deleted object, after the copy has been updated.</param>
/// <param name="maxAge">The maximum cache age.</param>
public sealed partial class Reflector<T>(
    ApiReader reader,
    ApiLiveness liveness,
    ApiCollection collection,
    Func<T, T> keep,
    Action<T> changed,
    TimeSpan maxAge,
    TimeProvider time,
    MissingKinds missing,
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
    private volatile Copy _copy = new(ImmutableDictionary<ObjectKey, T>.Empty, null);
    private volatile bool _served = true;

    /// <summary>The resource version from which to resume the watch, or null if the collection must be listed first.</summary>
    private string? _resumeAt;
    private bool _heard;

    /// <summary>
    /// Completes after the collection has been listed for the first time, or when the API server reports that it does not serve the kind.
    /// </summary>
    public Task Synced => _synced.Task;

    /// <summary>False if the API server does not serve this kind, for example because its CRD is not installed.</summary>
    public bool Served => _served;

    /// <summary>An immutable snapshot of all objects.</summary>
    public Copy Now => _copy;

    /// <summary>The age of the cached objects. If the API server does not serve the kind, the cache always counts as up to date.</summary>
    public ViewAge Age
    {
        get
        {
            var (age, reason) = _freshness.Now;
            return _served ? new(collection.ToString(), age, reason) : new(collection.ToString(), TimeSpan.Zero, null);
        }
    }

    /// <summary>Watches the collection until canceled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var failures = 0;
        while (true)
        {
            _heard = false;

            // List again after a long outage. A resumed watch would replay the missed changes without signaling when it has caught up.
            _resumeAt = _freshness.Now.Age < maxAge ? _resumeAt : null;
            try
            {
                if (_resumeAt is null)
                {
                    await ListAsync(cancellationToken);
                    failures = 0;
                }

                await WatchAsync(cancellationToken);
                _freshness.Closed(null);
                failures = _heard ? 0 : failures;

                // Avoid a tight loop if the server closes every watch immediately.
                await PauseAsync(_heard ? 0 : 1, cancellationToken);
            }
            catch (ApiResponseException absent)
                when (absent.Code == HttpStatusCode.NotFound && collection.Resource.MayBeMissing && _resumeAt is null)
            {
                // A list request returns 404 only if the API server does not serve the kind. If there are no objects, the response is an
                // empty list, even for a namespace that does not exist.
                TakeAsMissing();
                failures = 0;
                await Task.Delay(MissingPause, time, cancellationToken);
            }
            catch (Exception e) when (cancellationToken.IsCancellationRequested && ApiErrors.IsTransient(e))
            {
                // Errors are expected during shutdown.
                throw new OperationCanceledException(e.Message, e, cancellationToken);
            }
            catch (Exception e) when (ApiErrors.IsExpired(e))
            {
                LogExpired(collection, _resumeAt);
                _freshness.Closed("the watch expired");
                _resumeAt = null;
                await PauseAsync(++failures - 1, cancellationToken);
            }
            catch (Exception e) when (ApiErrors.IsTransient(e))
            {
                failures = _heard ? 1 : failures + 1;
                _freshness.Closed(e.Message);
                if (e is ApiResponseException { Code: HttpStatusCode.Forbidden })
                {
                    LogForbidden(collection, e.Message);
                }
                else
                {
                    LogFailed(collection, failures, e.Message);
                }

                await PauseAsync(failures, cancellationToken);
            }
        }
    }

    private void TakeAsMissing()
    {
        missing.Report(collection.Resource, MissingPause);

        // During startup, an API server returns 404 until it has loaded the CRDs. Discard the cached objects only after a second 404.
        var again = !_served;
        // Set _served before the collection is marked as synced, because waiting tasks read _served as soon as they resume.
        _served = false;
        if (again || _copy.Objects.IsEmpty)
        {
            Replace(new(ImmutableDictionary<ObjectKey, T>.Empty, null));
        }
    }

    private Task PauseAsync(int failures, CancellationToken cancellationToken) =>
        failures <= 0 ? Task.CompletedTask : Task.Delay(Pause.After(failures), time, cancellationToken);

    /// <summary>
    /// Lists the collection. If the continue token expires (410), listing restarts from the first page, because pages from different
    /// resource versions are inconsistent.
    /// </summary>
    private async Task ListAsync(CancellationToken cancellationToken)
    {
        var found = ImmutableDictionary.CreateBuilder<ObjectKey, T>();
        string? next = null;
        string? version;
        do
        {
            var page = await reader.ListAsync<T>(collection, next, cancellationToken);
            foreach (var item in page.Items)
            {
                found[ObjectKey.From(item)] = keep(item);
            }

            version = page.Version;
            next = page.Continue;
        } while (next is not null);

        _resumeAt =
            version
            ?? throw new ApiResponseException(HttpStatusCode.OK, $"Cannot watch {collection}: the list response has no resourceVersion");
        missing.ReportServed(collection.Resource);
        _served = true;
        _freshness.Listed();
        Replace(new(found.ToImmutable(), version));
    }

    private void Replace(Copy copy)
    {
        var before = _copy.Objects;
        _copy = copy;
        foreach (var (key, item) in copy.Objects)
        {
            if (!before.TryGetValue(key, out var old) || old.Metadata.ResourceVersion != item.Metadata.ResourceVersion)
            {
                changed(item);
            }
        }

        foreach (var (key, item) in before)
        {
            if (!copy.Objects.ContainsKey(key))
            {
                changed(item);
            }
        }

        _synced.TrySetResult();
    }

    private async Task WatchAsync(CancellationToken cancellationToken)
    {
        using var silence = new CancellationTokenSource(_timeouts.Opening, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, silence.Token);
        var pinged = _freshness.IsPinged;
        try
        {
            await foreach (var line in reader.WatchAsync<T>(collection, _resumeAt!, _timeouts.Length(pinged), Opened, either.Token))
            {
                silence.CancelAfter(_timeouts.GetIdleTimeout(pinged));
                _freshness.RecordResponse();
                Take(line);
            }
        }
        catch (OperationCanceledException) when (silence.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException("the watch timed out without receiving data");
        }

        void Opened(Version protocol)
        {
            _freshness.Opened(protocol);
            pinged = _freshness.IsPinged;
            silence.CancelAfter(_timeouts.GetIdleTimeout(pinged));
        }
    }

    private void Take(WatchLine<T> line)
    {
        _heard = true;
        _resumeAt = line.Item.Metadata.ResourceVersion ?? _resumeAt;
        if (line.Type == WatchEventType.Bookmark)
        {
            _copy = _copy with { Version = _resumeAt };
            return;
        }

        var key = ObjectKey.From(line.Item);
        var kept = keep(line.Item);
        var objects = _copy.Objects;
        _copy = new(line.Type == WatchEventType.Deleted ? objects.Remove(key) : objects.SetItem(key, kept), _resumeAt);
        changed(kept);
    }

    /// <summary>The content of a collection at one point in time.</summary>
    /// <param name="Version">The resource version of the last event, or null if the collection has never been listed.</param>
    public sealed record Copy(ImmutableDictionary<ObjectKey, T> Objects, string? Version);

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
}
