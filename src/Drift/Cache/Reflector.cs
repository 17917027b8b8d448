using System.Collections.Immutable;
using System.Net;
using GitOpsOperator.Specs;
using k8s;
using k8s.Models;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// Keeps a copy of one collection: lists it page by page, then watches it. A watch that ends is resumed. If its version has expired (410),
/// or it could not be resumed for the greatest age of a view, the collection is listed again. A kind that may be missing counts as empty,
/// and is requested again from time to time.
/// </summary>
/// <param name="keep">Returns the part of an object to keep. Called as soon as the object has arrived.</param>
/// <param name="changed">Called for each object that was added, changed or deleted, after the copy shows it.</param>
/// <param name="maxAge">Greatest age of a view.</param>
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

    /// <summary>Version to resume the watch from. Null if the collection has to be listed first.</summary>
    private string? _resumeAt;
    private bool _heard;

    /// <summary>Completes when the collection was listed for the first time, or the server has said that it lacks the kind.</summary>
    public Task Synced => _synced.Task;

    /// <summary>Whether the API server has this kind.</summary>
    public bool Served => _served;

    /// <summary>An immutable snapshot of all objects.</summary>
    public Copy Now => _copy;

    /// <summary>Age of the copy. A missing kind counts as known.</summary>
    public ViewAge Age
    {
        get
        {
            var (age, reason) = _freshness.Now;
            return _served ? new(collection.ToString(), age, reason) : new(collection.ToString(), TimeSpan.Zero, null);
        }
    }

    /// <summary>Watches until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var failures = 0;
        while (true)
        {
            _heard = false;

            // After a long outage the watch would deliver the changes one by one, and nobody would know when they are complete.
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

                // A server that ends every watch at once must not be asked in a tight loop.
                await PauseAsync(_heard ? 0 : 1, cancellationToken);
            }
            catch (ApiAnswerException absent)
                when (absent.Code == HttpStatusCode.NotFound && collection.Resource.MayBeMissing && _resumeAt is null)
            {
                // A collection answers 404 only if the kind is missing. An empty one, also in an unknown namespace, is an empty list.
                TakeAsMissing();
                failures = 0;
                await Task.Delay(MissingPause, time, cancellationToken);
            }
            catch (Exception e) when (cancellationToken.IsCancellationRequested && ApiErrors.IsTransient(e))
            {
                // An error while the program stops is expected.
                throw new OperationCanceledException(e.Message, e, cancellationToken);
            }
            catch (Exception e) when (ApiErrors.IsExpired(e))
            {
                LogExpired(collection, _resumeAt);
                _freshness.Closed("its watch has expired");
                _resumeAt = null;
                await PauseAsync(++failures - 1, cancellationToken);
            }
            catch (Exception e) when (ApiErrors.IsTransient(e))
            {
                failures = _heard ? 1 : failures + 1;
                _freshness.Closed(e.Message);
                if (e is ApiAnswerException { Code: HttpStatusCode.Forbidden })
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

        // An API server that starts answers so for a moment, before it has read its definitions: what is known is given up when it says
        // so again.
        var again = !_served;
        // Call this before the collection counts as known: those who wait for that read this next.
        _served = false;
        if (again || _copy.Objects.IsEmpty)
        {
            Replace(new(ImmutableDictionary<ObjectKey, T>.Empty, null));
        }
    }

    private Task PauseAsync(int failures, CancellationToken cancellationToken) =>
        failures <= 0 ? Task.CompletedTask : Task.Delay(Pause.After(failures), time, cancellationToken);

    /// <summary>
    /// Lists the collection. If the list expires between two pages (410), it begins again, since pages of different versions do not fit
    /// together.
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
            ?? throw new ApiAnswerException(
                HttpStatusCode.OK,
                $"The list of {collection} came without a resourceVersion, so it cannot be watched"
            );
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
                silence.CancelAfter(_timeouts.Silence(pinged));
                _freshness.Heard();
                Take(line);
            }
        }
        catch (OperationCanceledException) when (silence.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            throw new TimeoutException("the watch has fallen silent");
        }

        void Opened(Version protocol)
        {
            _freshness.Opened(protocol);
            pinged = _freshness.IsPinged;
            silence.CancelAfter(_timeouts.Silence(pinged));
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

    /// <summary>The content of a collection at one moment.</summary>
    /// <param name="Version">Version of the last event. Null if the collection was never listed.</param>
    public sealed record Copy(ImmutableDictionary<ObjectKey, T> Objects, string? Version);

    [LoggerMessage(Level = LogLevel.Information, Message = "{Collection}: watch has expired at version {Version}; listing again")]
    private partial void LogExpired(ApiCollection collection, string? version);

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Collection}: watch failed ({Failures} in a row): {Reason}")]
    private partial void LogFailed(ApiCollection collection, int failures, string reason);

    [LoggerMessage(
        Level = LogLevel.Warning,
        Message = "{Collection}: this operator has no right to list and watch them, and waits for it: {Reason}. `gitops-operator check` "
            + "names the file that gives it"
    )]
    private partial void LogForbidden(ApiCollection collection, string reason);
}
