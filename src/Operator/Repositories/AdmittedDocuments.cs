using System.Collections.Immutable;
using GitOpsOperator.Operator.Records;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>
/// The documents of a repository that last passed the limit for bulk changes, also those of other shards' clusters. A commit is compared
/// with them, so that each shard, and an operator that was restarted, finds the same changes in it.
/// </summary>
/// <param name="records">Remember the revision. Null if it need not outlive the process.</param>
internal sealed class AdmittedDocuments(string repository, RepositoryRecords? records)
{
    private readonly string _key = KeyFor(repository);
    private ImmutableDictionary<ClusterKey, ClusterDocument>? _documents;

    /// <summary>What passed the limit while nothing could be written down. Null if there is no such revision.</summary>
    private (string Revision, ImmutableDictionary<ClusterKey, ClusterDocument> Documents)? _unwritten;

    /// <summary>Returns the key of the record that has their revision.</summary>
    public static string KeyFor(string repository) => $"{repository}.admitted";

    /// <summary>Returns them by cluster. Clusters are missing whose documents are not known.</summary>
    /// <exception cref="IOException">The API server does not answer.</exception>
    public async Task<IReadOnlyDictionary<ClusterKey, ClusterDocument>> ReadAsync(DocumentsAt at, CancellationToken cancellationToken)
    {
        await RetryAsync(cancellationToken);
        return _documents ??=
            records is not null && await records.ReadAsync(_key, cancellationToken) is { } revision
                ? at(revision).ToImmutableDictionary(document => document.Key, document => document.Value.Document)
                : ImmutableDictionary<ClusterKey, ClusterDocument>.Empty;
    }

    /// <summary>Replaces them by those of a revision. While nothing may be written down, changes add up.</summary>
    /// <param name="documents">Those that can be used.</param>
    /// <param name="gone">Clusters that no document defines any more.</param>
    /// <exception cref="IOException">The API server does not answer.</exception>
    public async Task AdmitAsync(
        string revision,
        IEnumerable<ClusterDocument> documents,
        IEnumerable<ClusterKey> gone,
        CancellationToken cancellationToken
    )
    {
        _unwritten = null;
        var admitted = (_documents ?? ImmutableDictionary<ClusterKey, ClusterDocument>.Empty)
            .RemoveRange(gone)
            .SetItems(documents.Select(document => KeyValuePair.Create(document.Key, document)));
        if (await TryWriteAsync(revision, cancellationToken))
        {
            _documents = admitted;
        }
        else
        {
            _unwritten = (revision, admitted);
        }
    }

    /// <summary>Admits the last revision again if it could not be written down, as while the operator was stopped.</summary>
    /// <exception cref="IOException">The API server does not answer.</exception>
    public async Task RetryAsync(CancellationToken cancellationToken)
    {
        if (_unwritten is var (revision, documents) && await TryWriteAsync(revision, cancellationToken))
        {
            _documents = documents;
            _unwritten = null;
        }
    }

    /// <summary>Gives up a revision that could not be written down, since a later one is held and its clusters stay as they were.</summary>
    public void DropUnwritten() => _unwritten = null;

    private async Task<bool> TryWriteAsync(string revision, CancellationToken cancellationToken) =>
        records is null || await records.WriteAsync(_key, revision, cancellationToken);
}
