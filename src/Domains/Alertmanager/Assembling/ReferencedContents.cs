using System.Net;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Reconcile.Writing;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>
/// Reads and caches the Secrets and ConfigMaps that one configuration references. If the API server denies access to an object, the object
/// is not treated as missing, because it may still exist.
/// </summary>
internal sealed class ReferencedContents(IReferencedObjects referenced)
{
    private readonly Dictionary<ReferencedObject, IReadOnlyDictionary<string, string>?> _read = [];
    private readonly Dictionary<ReferencedObject, string> _refusals = [];

    /// <summary>The names of the files that store referenced values.</summary>
    public SharedFiles Files { get; } = new();

    /// <summary>
    /// Reads the given Secrets and ConfigMaps. The result is null for an object that is missing or could not be read.
    /// <see cref="RefusalOf"/> distinguishes the two cases.
    /// </summary>
    public async Task<Dictionary<ReferencedObject, IReadOnlyDictionary<string, string>?>> ReadAsync(
        IEnumerable<ReferencedObject> objects,
        CancellationToken cancellationToken
    )
    {
        var found = new Dictionary<ReferencedObject, IReadOnlyDictionary<string, string>?>();
        foreach (var item in objects)
        {
            if (!_read.TryGetValue(item, out var entries))
            {
                _read[item] = entries = await ReadAsync(item, cancellationToken);
            }

            found[item] = entries;
        }

        return found;
    }

    /// <summary>Reads objects on which the entire configuration depends.</summary>
    /// <exception cref="InvalidDataException">The API server refused to return one of the objects.</exception>
    public async Task<Dictionary<ReferencedObject, IReadOnlyDictionary<string, string>?>> RequireAsync(
        IEnumerable<ReferencedObject> objects,
        CancellationToken cancellationToken
    )
    {
        var found = await ReadAsync(objects, cancellationToken);
        return RefusalOf(found.Keys) is { } refusal ? throw new InvalidDataException(refusal) : found;
    }

    /// <summary>Returns the first read error among the given objects, or null if no read failed.</summary>
    public string? RefusalOf(IEnumerable<ReferencedObject> objects) =>
        objects.Select(item => _refusals.GetValueOrDefault(item)).FirstOrDefault(refusal => refusal is not null);

    private async Task<IReadOnlyDictionary<string, string>?> ReadAsync(ReferencedObject item, CancellationToken cancellationToken)
    {
        try
        {
            return await referenced.ReadAsync(item, cancellationToken);
        }
        catch (KubernetesCallException refused)
        {
            _refusals[item] =
                refused.StatusCode == HttpStatusCode.Forbidden
                    ? $"{DeniedRead.Describe(item, "gitops-operator-alertmanager")} ({refused.Message})"
                    : refused.Message;
            return null;
        }
    }
}
