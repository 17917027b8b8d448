using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Reconcile.Objects.Writing;

/// <summary>
/// Waits until the watch cache reflects a write, so that the next observation includes the result. If the wait times out, the operator may
/// repeat the step, which is harmless. The operator reports a slow watch separately.
/// </summary>
public sealed class WatchCatchUp(TimeProvider time)
{
    /// <summary>
    /// The maximum time to wait for the watch cache. If the wait times out, the next reconcile pass sees the old object, reports drift and
    /// repeats the write. A busy API server delays watch events by several seconds. This limit must be well below
    /// <see cref="Reconcile.Engine.Loop.Timing.ReconcileTiming.StepLimit"/>.
    /// </summary>
    private static readonly TimeSpan MaxLag = TimeSpan.FromSeconds(10);

    public Task WaitForWriteAsync<T>(CachedKind<T> cache, ObjectKey key, T written, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<V1ObjectMeta> =>
        WaitAsync(
            cache,
            key,
            cachedObject =>
                cachedObject is not null
                && ObjectVersion.IsAtLeast(cachedObject.Metadata.ResourceVersion, written.Metadata.ResourceVersion),
            cancellationToken
        );

    /// <summary>Waits until the cache shows that an object is deleted, replaced or terminating.</summary>
    /// <param name="waitsWhileTerminating">
    /// Whether to keep waiting while the object is terminating. Use this option if the object was already terminating before the write.
    /// </param>
    public Task WaitForDeletionAsync<T>(
        CachedKind<T> cache,
        ObjectKey key,
        string uid,
        CancellationToken cancellationToken,
        bool waitsWhileTerminating = false
    )
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        bool ShowsDeletion(T? cachedObject)
        {
            if (cachedObject is null || cachedObject.Metadata.Uid != uid)
            {
                return true;
            }

            var isTerminating = cachedObject.Metadata.DeletionTimestamp is not null;
            return isTerminating && !waitsWhileTerminating;
        }

        return WaitAsync(cache, key, ShowsDeletion, cancellationToken);
    }

    private async Task WaitAsync<T>(CachedKind<T> cache, ObjectKey key, Func<T?, bool> condition, CancellationToken cancellationToken)
        where T : class, IKubernetesObject<V1ObjectMeta>
    {
        using var timeout = new TimeLimit(MaxLag, time, cancellationToken);
        try
        {
            await cache.WaitAsync(key, condition, timeout.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // Ignore the timeout. The operator reports a lagging watch separately, as a stale cache.
        }
    }
}
