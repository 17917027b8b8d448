using System.Net;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Reconcile.Writing;

namespace GitOpsOperator.Domains.Alertmanager.Assembling;

/// <summary>
/// The Secrets and ConfigMaps that one configuration is made from, each read once. Whether one exists that the API server does not show is
/// not known, so it is never taken for missing.
/// </summary>
internal sealed class ReferencedContents(IReferencedObjects referenced)
{
    private readonly Dictionary<ReferencedObject, IReadOnlyDictionary<string, string>?> _read = [];
    private readonly Dictionary<ReferencedObject, string> _refusals = [];

    /// <summary>Names of the files that hold some of them.</summary>
    public SharedFiles Files { get; } = new();

    /// <summary>Reads objects. Null for one that does not exist, and for one of which <see cref="RefusalOf"/> says more.</summary>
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

    /// <summary>Reads objects that the whole configuration needs.</summary>
    /// <exception cref="InvalidDataException">The API server refused to show one; the message says why.</exception>
    public async Task<Dictionary<ReferencedObject, IReadOnlyDictionary<string, string>?>> RequireAsync(
        IEnumerable<ReferencedObject> objects,
        CancellationToken cancellationToken
    )
    {
        var found = await ReadAsync(objects, cancellationToken);
        return RefusalOf(found.Keys) is { } refusal ? throw new InvalidDataException(refusal) : found;
    }

    /// <summary>Returns why the first of some objects could not be read. Null if all were.</summary>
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
                refused.StatusCode == HttpStatusCode.Forbidden ? $"{refused.Message}; {item} {DeniedRead.Words}" : refused.Message;
            return null;
        }
    }
}
