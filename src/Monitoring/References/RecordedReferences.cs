using System.Collections.Concurrent;
using GitOpsOperator.Reconcile.Objects.References;
using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Monitoring.References;

/// <summary>Records the Secrets and ConfigMaps that a rendering reads, so that the rendering can be reused until one changes.</summary>
public sealed class RecordedReferences(IReferencedObjects source) : IReferencedObjects
{
    private const int MaxParallelReads = 8;

    /// <summary>The value is null if the object was missing or could not be read.</summary>
    private readonly ConcurrentDictionary<ReferencedObject, IReadOnlyDictionary<string, string>?> _recordedEntriesByReference = [];

    public async Task<IReadOnlyDictionary<string, string>?> ReadAsync(ReferencedObject reference, CancellationToken cancellationToken)
    {
        // If the object changes during the rendering, the first value makes the result outdated.
        var isFirstRead = _recordedEntriesByReference.TryAdd(reference, null);
        var entries = await source.ReadAsync(reference, cancellationToken);
        if (isFirstRead)
        {
            _recordedEntriesByReference[reference] = entries;
        }

        return entries;
    }

    public async Task<bool> AreUnchangedAsync(CancellationToken cancellationToken)
    {
        foreach (var batch in _recordedEntriesByReference.Keys.Chunk(MaxParallelReads))
        {
            var unchangedFlags = await Task.WhenAll(batch.Select(reference => IsUnchangedAsync(reference, cancellationToken)));
            if (unchangedFlags.Contains(false))
            {
                return false;
            }
        }

        return true;
    }

    private async Task<bool> IsUnchangedAsync(ReferencedObject reference, CancellationToken cancellationToken)
    {
        var recordedEntries = _recordedEntriesByReference[reference];
        if (recordedEntries is null)
        {
            return false;
        }

        try
        {
            var currentEntries = await source.ReadAsync(reference, cancellationToken);
            return currentEntries is not null
                && currentEntries.Count == recordedEntries.Count
                && currentEntries.All(entry => recordedEntries.GetValueOrDefault(entry.Key) == entry.Value);
        }
        catch (KubernetesCallException)
        {
            // The new rendering repeats the read and reports its error.
            return false;
        }
    }
}
