using System.Collections.Concurrent;
using System.Net;
using System.Text;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Reconcile.Objects.Writing;
using GitOpsOperator.Specs.Reading;
using k8s.Autorest;

namespace GitOpsOperator.Monitoring.References;

/// <summary>Reads the user-managed Secrets and ConfigMaps that manifests reference.</summary>
public interface IReferencedObjects
{
    /// <summary>Returns the data of a Secret or ConfigMap by key, or null if the object does not exist.</summary>
    /// <exception cref="KubernetesCallException">The API server refused the call.</exception>
    Task<IReadOnlyDictionary<string, string>?> ReadAsync(ReferencedObject reference, CancellationToken cancellationToken);
}

/// <summary>
/// Reads user-managed Secrets and ConfigMaps by name, because the operator does not watch these objects. Results are cached briefly. Even
/// with this cache, the operator sees a changed password sooner than the kubelet would update a mounted Secret. Missing objects are not
/// cached.
/// </summary>
public sealed class ReferencedObjects(IKubernetes client, TimeProvider time) : IReferencedObjects
{
    /// <summary>
    /// How long an object is cached. For comparison, the kubelet takes a minute or more to update a mounted Secret
    /// (https://kubernetes.io/docs/concepts/configuration/secret/#mounted-secrets-are-updated-automatically).
    /// </summary>
    private static readonly TimeSpan CacheLifetime = TimeSpan.FromSeconds(30);

    /// <summary>
    /// The cached objects. The cache key includes the service account that read the object, because another account may lack permission to
    /// read it.
    /// </summary>
    private readonly ConcurrentDictionary<
        (string? Account, ReferencedObject Reference),
        (long ReadAt, IReadOnlyDictionary<string, string> Entries)
    > _cache = [];

    public async Task<IReadOnlyDictionary<string, string>?> ReadAsync(ReferencedObject reference, CancellationToken cancellationToken)
    {
        var key = (Impersonation.Account, reference);
        if (_cache.TryGetValue(key, out var cachedObject) && IsFresh(cachedObject.ReadAt))
        {
            return cachedObject.Entries;
        }

        // Evict expired entries, because they may contain passwords.
        EvictExpiredObjects();

        var readAt = time.GetTimestamp();
        var entries = await FetchAsync(reference, cancellationToken);
        if (entries is not null)
        {
            _cache[key] = (readAt, entries);
        }

        return entries;
    }

    /// <summary>Reads one key of a Secret or ConfigMap. Returns null if the key does not exist or access is denied.</summary>
    public async Task<string?> ReadAsync(ReferencedObject reference, string key, CancellationToken cancellationToken)
    {
        try
        {
            return (await ReadAsync(reference, cancellationToken))?.GetValueOrDefault(key);
        }
        catch (KubernetesCallException exception) when (exception.StatusCode == HttpStatusCode.Forbidden)
        {
            return null;
        }
    }

    public void Clear() => _cache.Clear();

    private bool IsFresh(long readAt) => time.GetElapsedTime(readAt) < CacheLifetime;

    private void EvictExpiredObjects()
    {
        foreach (var (cacheKey, cachedObject) in _cache)
        {
            if (!IsFresh(cachedObject.ReadAt))
            {
                _cache.TryRemove(cacheKey, out _);
            }
        }
    }

    private async Task<Dictionary<string, string>?> FetchAsync(ReferencedObject reference, CancellationToken cancellationToken)
    {
        // Reject invalid names. The client library does not escape names in URLs, so "../" could reach another namespace.
        if (!MetadataStyle.Object.IsValidName(reference.Name) || !MetadataStyle.Object.IsValidName(reference.Namespace))
        {
            return null;
        }

        try
        {
            return reference.IsSecret
                ? await FetchSecretDataAsync(reference, cancellationToken)
                : await FetchConfigMapDataAsync(reference, cancellationToken);
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
        catch (HttpOperationException exception)
        {
            throw new KubernetesCallException($"read {reference}", exception);
        }
    }

    private async Task<Dictionary<string, string>> FetchSecretDataAsync(ReferencedObject reference, CancellationToken cancellationToken)
    {
        var secret = await client.CoreV1.ReadNamespacedSecretAsync(
            reference.Name,
            reference.Namespace,
            cancellationToken: cancellationToken
        );
        return secret.Data?.ToDictionary(entry => entry.Key, entry => Encoding.UTF8.GetString(entry.Value)) ?? [];
    }

    private async Task<Dictionary<string, string>> FetchConfigMapDataAsync(ReferencedObject reference, CancellationToken cancellationToken)
    {
        var configMap = await client.CoreV1.ReadNamespacedConfigMapAsync(
            reference.Name,
            reference.Namespace,
            cancellationToken: cancellationToken
        );
        return configMap.Data is null ? [] : new(configMap.Data);
    }
}
