using GitOpsOperator.Operator.Records;
using GitOpsOperator.Operator.Rollouts;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>
/// The baseline for the bulk change limit, which restricts how many clusters one commit may change. The baseline consists of the manifests
/// of the last revision that passed the limit. The baseline includes the manifests of all shards, so that every shard counts the same
/// changes, even after a restart.
/// </summary>
internal sealed class BulkChangeBaseline(string repository, RepositoryRecords records)
{
    private readonly string _key = GetRecordKey(repository);
    private ImmutableDictionary<ClusterKey, ClusterManifest>? _manifests;

    /// <summary>
    /// A revision that passed the bulk change limit but could not be written to the repository records ConfigMap. Null if no write is
    /// pending.
    /// </summary>
    private (string Revision, ImmutableDictionary<ClusterKey, ClusterManifest> Manifests)? _pendingWrite;

    public static string GetRecordKey(string repository) => $"{repository}.admitted";

    /// <summary>
    /// Returns the manifests that last passed the bulk change limit, keyed by cluster. Clusters whose manifests are unknown are omitted.
    /// </summary>
    /// <exception cref="IOException">The API server does not respond.</exception>
    public async Task<IReadOnlyDictionary<ClusterKey, ClusterManifest>> RetryWriteAndReadAsync(
        RevisionManifestReader readManifests,
        CancellationToken cancellationToken
    )
    {
        await RetryWriteAsync(cancellationToken);
        if (_manifests is null)
        {
            var revision = await records.ReadAsync(_key, cancellationToken);
            _manifests = revision is not null
                ? readManifests(revision).ToImmutableDictionary(manifest => manifest.Key, manifest => manifest.Value.Manifest)
                : ImmutableDictionary<ClusterKey, ClusterManifest>.Empty;
        }

        return _manifests;
    }

    /// <summary>
    /// Makes a revision the new baseline for the bulk change limit. If the revision cannot be written to the repository records ConfigMap,
    /// later commits are still compared with the old baseline.
    /// </summary>
    /// <param name="manifests">The valid manifests of the revision.</param>
    /// <exception cref="IOException">The API server does not respond.</exception>
    public async Task SetBaselineAsync(
        string revision,
        IEnumerable<ClusterManifest> manifests,
        IEnumerable<ClusterKey> removedClusters,
        CancellationToken cancellationToken
    )
    {
        _pendingWrite = null;
        var baseline = (_manifests ?? ImmutableDictionary<ClusterKey, ClusterManifest>.Empty)
            .RemoveRange(removedClusters)
            .SetItems(manifests.Select(manifest => KeyValuePair.Create(manifest.Key, manifest)));
        if (await records.WriteOptionalAsync(_key, revision, cancellationToken))
        {
            _manifests = baseline;
        }
        else
        {
            _pendingWrite = (revision, baseline);
        }
    }

    /// <summary>
    /// Retries writing the baseline revision to the repository records ConfigMap. The first write may have been skipped, for example
    /// because a user had stopped the operator.
    /// </summary>
    /// <exception cref="IOException">The API server does not respond.</exception>
    public async Task RetryWriteAsync(CancellationToken cancellationToken)
    {
        if (_pendingWrite is null)
        {
            return;
        }

        var (revision, manifests) = _pendingWrite.Value;
        var isWritten = await records.WriteOptionalAsync(_key, revision, cancellationToken);
        if (isWritten)
        {
            _manifests = manifests;
            _pendingWrite = null;
        }
    }

    /// <summary>
    /// Discards the revision that could not be written to the repository records ConfigMap. Call this method when the bulk change limit
    /// blocks a newer revision. The blocked clusters do not change, so the baseline must not change either.
    /// </summary>
    public void DropPendingWrite() => _pendingWrite = null;
}
