using System.Net;
using GitOpsOperator.Monitoring.References;
using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>
/// Reads and caches the Secrets and ConfigMaps that one configuration references. If the API server denies access to an object, the object
/// is not treated as missing, because it may still exist.
/// </summary>
internal sealed class ReferencedContents(IReferencedObjects referencedObjects)
{
    private readonly Dictionary<ReferencedObject, IReadOnlyDictionary<string, string>?> _cache = [];
    private readonly Dictionary<ReferencedObject, string> _readErrors = [];

    public SharedFiles Files { get; } = new();

    /// <summary>
    /// Reads the given Secrets and ConfigMaps. The result is null for an object that is missing or could not be read.
    /// <see cref="FindReadError"/> distinguishes the two cases.
    /// </summary>
    public async Task<Dictionary<ReferencedObject, IReadOnlyDictionary<string, string>?>> ReadAsync(
        IEnumerable<ReferencedObject> objects,
        CancellationToken cancellationToken
    )
    {
        var contents = new Dictionary<ReferencedObject, IReadOnlyDictionary<string, string>?>();
        foreach (var reference in objects)
        {
            if (!_cache.TryGetValue(reference, out var entries))
            {
                entries = await FetchOrRecordErrorAsync(reference, cancellationToken);
                _cache[reference] = entries;
            }

            contents[reference] = entries;
        }

        return contents;
    }

    /// <summary>Reads objects on which the entire configuration depends.</summary>
    /// <exception cref="InvalidDataException">The API server refused to return one of the objects.</exception>
    public async Task<Dictionary<ReferencedObject, IReadOnlyDictionary<string, string>?>> ReadOrThrowAsync(
        IEnumerable<ReferencedObject> objects,
        CancellationToken cancellationToken
    )
    {
        var contents = await ReadAsync(objects, cancellationToken);
        var readError = FindReadError(contents.Keys);
        return readError is null ? contents : throw new InvalidDataException(readError);
    }

    /// <summary>Returns the first read error among the given objects, or null if no read failed.</summary>
    public string? FindReadError(IEnumerable<ReferencedObject> objects) =>
        objects.Select(reference => _readErrors.GetValueOrDefault(reference)).FirstOrDefault(readError => readError is not null);

    private async Task<IReadOnlyDictionary<string, string>?> FetchOrRecordErrorAsync(
        ReferencedObject reference,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await referencedObjects.ReadAsync(reference, cancellationToken);
        }
        catch (KubernetesCallException exception)
        {
            _readErrors[reference] =
                exception.StatusCode == HttpStatusCode.Forbidden
                    ? $"{DeniedRead.Describe(reference, "gitops-operator-alertmanager")} ({exception.Message})"
                    : exception.Message;
            return null;
        }
    }
}
