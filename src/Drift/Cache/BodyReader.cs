using GitOpsOperator.Specs;
using k8s;
using k8s.Models;
using Microsoft.Extensions.Logging;

namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// Reads objects by name, one at a time, of which the watch contains only metadata. These are few: objects whose owner label somebody has
/// removed.
/// </summary>
/// <param name="arrived">Called with each object that was read.</param>
public sealed partial class BodyReader<T>(ReflectorFactory reflectors, ApiResource resource, Action<ObjectKey, T> arrived)
    where T : class, IKubernetesObject<V1ObjectMeta>
{
    private static readonly Backoff Pause = new(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(30));

    private readonly ILogger _logger = reflectors.Logger;
    private readonly Lock _lock = new();
    private readonly ChangeSignal _changed = new();
    private readonly Dictionary<ObjectKey, Body> _read = [];

    /// <summary>Objects to read, with the oldest version that will do.</summary>
    private readonly Dictionary<ObjectKey, string> _desired = [];
    private (long Since, string Reason)? _error;

    /// <summary>How long reading has failed. Null while it works.</summary>
    public ViewAge? Age
    {
        get
        {
            lock (_lock)
            {
                return _error is var (since, reason) ? new(resource.Kind, reflectors.Time.GetElapsedTime(since), reason) : null;
            }
        }
    }

    /// <summary>Returns the object, or requests it and returns null.</summary>
    public T? FindOrRead(ObjectKey key, string version)
    {
        lock (_lock)
        {
            if (_read.TryGetValue(key, out var read) && read.IsFor(version))
            {
                return read.Item;
            }

            _desired[key] = version;
        }

        _changed.Notify();
        return null;
    }

    public void Forget(ObjectKey key)
    {
        lock (_lock)
        {
            _read.Remove(key);
            if (!_desired.Remove(key))
            {
                return;
            }
        }

        _changed.Notify();
    }

    public async Task WhenAllReadAsync()
    {
        while (true)
        {
            var seen = _changed.Count;
            lock (_lock)
            {
                if (_desired.Count == 0)
                {
                    return;
                }
            }

            await _changed.WaitAsync(seen, CancellationToken.None);
        }
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var failures = 0;
        while (true)
        {
            var seen = _changed.Count;
            var desired = ListDesired();
            var isAllRead = true;
            foreach (var (key, version) in desired)
            {
                // One that cannot be read does not keep the others waiting.
                isAllRead &= await TryReadAsync(key, version, cancellationToken);
            }

            if (!isAllRead)
            {
                await Task.Delay(Pause.After(++failures), reflectors.Time, cancellationToken);
                continue;
            }

            failures = 0;
            lock (_lock)
            {
                _error = null;
            }

            if (desired.Count == 0)
            {
                await _changed.WaitAsync(seen, cancellationToken);
            }
        }
    }

    private List<KeyValuePair<ObjectKey, string>> ListDesired()
    {
        lock (_lock)
        {
            return [.. _desired];
        }
    }

    private async Task<bool> TryReadAsync(ObjectKey key, string version, CancellationToken cancellationToken)
    {
        try
        {
            Take(key, version, await reflectors.Reader.FindAsync<T>(resource, key, cancellationToken));
            return true;
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested && ApiErrors.IsTransient(e))
        {
            LogFailed(resource.Kind, key, e.Message);
            lock (_lock)
            {
                _error = (_error?.Since ?? reflectors.Time.GetTimestamp(), $"{key} cannot be read: {e.Message}");
            }

            return false;
        }
    }

    /// <param name="item">The object. Null if it is gone, which the watch reports.</param>
    private void Take(ObjectKey key, string version, T? item)
    {
        lock (_lock)
        {
            if (item is not null && _desired.ContainsKey(key))
            {
                _read[key] = new(Pruning.Whole(item), version);
            }
        }

        if (item is not null)
        {
            arrived(key, item);
        }

        // The object counts as read only after it was shown.
        lock (_lock)
        {
            if (
                _desired.TryGetValue(key, out var desired)
                && (desired == version || (_read.TryGetValue(key, out var read) && read.IsFor(desired)))
            )
            {
                _desired.Remove(key);
            }
        }

        _changed.Notify();
    }

    /// <param name="Version">Version that the watch had reported. The object has this version or a newer one.</param>
    private sealed record Body(T Item, string Version)
    {
        public bool IsFor(string version) => Version == version || ObjectVersion.IsAtLeast(Item.Metadata.ResourceVersion, version);
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Kind} {Key} cannot be read: {Reason}")]
    private partial void LogFailed(string kind, ObjectKey key, string reason);
}
