using GitOpsOperator.Operator.Records;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>
/// Stores the list of running clusters that are suspended or no longer defined in Git. The operator must not change these clusters. If Git
/// is unreadable at startup, the operator keeps reconciling every cluster that is not on this list.
/// </summary>
internal sealed class SuspendedOrOrphanedClusters(RepositoryRecords records)
{
    /// <param name="repository">The repository's name in the configuration.</param>
    /// <returns>The clusters, or null if the record is missing or unreadable.</returns>
    /// <exception cref="IOException">The API server does not respond.</exception>
    public async Task<IReadOnlySet<ClusterKey>?> ReadAsync(string repository, CancellationToken cancellationToken)
    {
        var record = await records.ReadAsync(GetRecordKey(repository), cancellationToken);
        if (record is null)
        {
            return null;
        }

        var clusters = new HashSet<ClusterKey>();
        foreach (var line in record.Split('\n'))
        {
            if (ClusterKey.TryParse(line, out var cluster))
            {
                clusters.Add(cluster);
            }
        }

        return clusters;
    }

    /// <inheritdoc cref="ReadAsync"/>
    public Task WriteAsync(string repository, IEnumerable<ClusterKey> clusters, CancellationToken cancellationToken) =>
        records.WriteOptionalAsync(GetRecordKey(repository), string.Join('\n', clusters), cancellationToken);

    private static string GetRecordKey(string repository) => $"{repository}.left-alone";
}
