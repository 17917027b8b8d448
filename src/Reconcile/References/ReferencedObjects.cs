using System.Collections.Concurrent;
using System.Net;
using System.Text;
using GitOpsOperator.Reconcile.Writing;
using GitOpsOperator.Specs.Reading;
using k8s;
using k8s.Autorest;

namespace GitOpsOperator.Reconcile.References;

/// <summary>Reads Secrets and ConfigMaps of others that documents refer to.</summary>
public interface IReferencedObjects
{
    /// <summary>Returns the entries by key. Null if the object does not exist.</summary>
    /// <exception cref="KubernetesCallException">The API server refused the call.</exception>
    Task<IReadOnlyDictionary<string, string>?> ReadAsync(ReferencedObject reference, CancellationToken cancellationToken);
}

/// <param name="IsSecret">Whether it is a Secret. Otherwise it is a ConfigMap.</param>
public readonly record struct ReferencedObject(bool IsSecret, string Namespace, string Name)
{
    public override string ToString() => $"{(IsSecret ? "Secret" : "ConfigMap")} {Namespace}/{Name}";
}

/// <summary>
/// Reads objects by name and caches them for a short time, since the operator does not watch Secrets of others. A new password is known
/// sooner than a kubelet would update it. A missing object is read again each time.
/// </summary>
public sealed class ReferencedObjects(IKubernetes client, TimeProvider time) : IReferencedObjects
{
    /// <summary>
    /// How long an object is cached. A kubelet takes a minute or more
    /// (https://kubernetes.io/docs/concepts/configuration/secret/#mounted-secrets-are-updated-automatically).
    /// </summary>
    private static readonly TimeSpan Freshness = TimeSpan.FromSeconds(30);

    /// <summary>What was read, keyed by the account that has read it: another account may have no right to it.</summary>
    private readonly ConcurrentDictionary<
        (string? Account, ReferencedObject Reference),
        (long ReadAt, IReadOnlyDictionary<string, string> Entries)
    > _read = [];

    public async Task<IReadOnlyDictionary<string, string>?> ReadAsync(ReferencedObject reference, CancellationToken cancellationToken)
    {
        var key = (Impersonation.Account, reference);
        if (_read.TryGetValue(key, out var known) && IsFresh(known.ReadAt))
        {
            return known.Entries;
        }

        // Entries that nobody reads any more are dropped: they may contain passwords.
        foreach (var (stale, entry) in _read)
        {
            if (!IsFresh(entry.ReadAt))
            {
                _read.TryRemove(stale, out _);
            }
        }

        var readAt = time.GetTimestamp();
        var entries = await FetchAsync(reference, cancellationToken);
        if (entries is not null)
        {
            _read[key] = (readAt, entries);
        }

        return entries;
    }

    /// <summary>Reads one entry. Returns null if it does not exist, or if the operator may not read it.</summary>
    public async Task<string?> ReadAsync(ReferencedObject reference, string key, CancellationToken cancellationToken)
    {
        try
        {
            return (await ReadAsync(reference, cancellationToken))?.GetValueOrDefault(key);
        }
        catch (KubernetesCallException refused) when (refused.StatusCode == HttpStatusCode.Forbidden)
        {
            return null;
        }
    }

    private bool IsFresh(long readAt) => time.GetElapsedTime(readAt) < Freshness;

    private async Task<Dictionary<string, string>?> FetchAsync(ReferencedObject reference, CancellationToken cancellationToken)
    {
        // The client puts names into the URL as they are, where ../ would lead to another namespace.
        if (!MetadataStyle.Object.IsName(reference.Name) || !MetadataStyle.Object.IsName(reference.Namespace))
        {
            return null;
        }

        try
        {
            if (!reference.IsSecret)
            {
                var map = await client.CoreV1.ReadNamespacedConfigMapAsync(
                    reference.Name,
                    reference.Namespace,
                    cancellationToken: cancellationToken
                );
                return map.Data is { } texts ? new(texts) : [];
            }

            var secret = await client.CoreV1.ReadNamespacedSecretAsync(
                reference.Name,
                reference.Namespace,
                cancellationToken: cancellationToken
            );
            return secret.Data is { } data ? data.ToDictionary(entry => entry.Key, entry => Encoding.UTF8.GetString(entry.Value)) : [];
        }
        catch (HttpOperationException missing) when (missing.Response.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }
        catch (HttpOperationException refused)
        {
            throw new KubernetesCallException($"read {reference}", refused);
        }
    }
}
