using GitOpsOperator.Operator.Records;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>
/// Stores the last accepted revision of each repository in a ConfigMap, because the local Git mirror may be lost with the pod. Without the
/// stored revision, the operator would not detect a force push that happened while it was restarting.
/// </summary>
internal sealed class AcceptedRevisions(RepositoryRecords records)
{
    /// <param name="repository">The repository's name in the configuration.</param>
    /// <param name="urlAndRef">The repository URL and ref. A revision that was stored for a different source is ignored.</param>
    /// <returns>The revision, or null if the record is missing or unreadable.</returns>
    /// <exception cref="IOException">The API server does not respond.</exception>
    public async Task<string?> ReadAsync(string repository, string urlAndRef, CancellationToken cancellationToken)
    {
        var record = await records.ReadAsync(repository, cancellationToken);
        if (record?.Split(' ', 2) is [var revision, var storedSource] && storedSource == urlAndRef)
        {
            return revision;
        }

        return null;
    }

    /// <inheritdoc cref="ReadAsync"/>
    public Task WriteAsync(string repository, string urlAndRef, string revision, CancellationToken cancellationToken) =>
        records.WriteOptionalAsync(repository, $"{revision} {urlAndRef}", cancellationToken);
}
