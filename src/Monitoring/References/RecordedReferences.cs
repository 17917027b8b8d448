using System.Collections.Concurrent;
using GitOpsOperator.Reconcile.References;
using GitOpsOperator.Reconcile.Writing;

namespace GitOpsOperator.Monitoring.References;

/// <summary>Records the Secrets and ConfigMaps that a rendering reads, so that the rendering can be reused until one changes.</summary>
public sealed class RecordedReferences(IReferencedObjects source) : IReferencedObjects
{
    private const int MaxParallelReads = 8;

    /// <summary>The value is null if the object was missing or could not be read.</summary>
    private readonly ConcurrentDictionary<ReferencedObject, IReadOnlyDictionary<string, string>?> _reads = [];

    public async Task<IReadOnlyDictionary<string, string>?> ReadAsync(ReferencedObject reference, CancellationToken cancellationToken)
    {
        // If the object changes during the rendering, the first value makes the result outdated.
        var isFirstRead = _reads.TryAdd(reference, null);
        var entries = await source.ReadAsync(reference, cancellationToken);
        return isFirstRead ? _reads[reference] = entries : entries;
    }

    public async Task<bool> AreUnchangedAsync(CancellationToken cancellationToken)
    {
        foreach (var batch in _reads.Keys.Chunk(MaxParallelReads))
        {
            var results = await Task.WhenAll(batch.Select(reference => IsUnchangedAsync(reference, cancellationToken)));
            if (results.Contains(false))
            {
                return false;
            }
        }

        return true;
    }

    private async Task<bool> IsUnchangedAsync(ReferencedObject reference, CancellationToken cancellationToken)
    {
        try
        {
            return _reads[reference] is { } recorded
                && await source.ReadAsync(reference, cancellationToken) is { } current
                && current.Count == recorded.Count
                && current.All(entry => recorded.GetValueOrDefault(entry.Key) == entry.Value);
        }
        catch (KubernetesCallException)
        {
            // The new rendering repeats the read and reports its error.
            return false;
        }
    }
}
