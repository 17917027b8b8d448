using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Operator.Records;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>
/// Rejects a revision if manifests are missing from it because a Flux, Argo CD or Kustomize source can no longer be resolved.
/// </summary>
internal sealed class LostSourceGuard(RepositoryScope scope, GitMirror mirror, RepositoryRecords records)
{
    private SourceSummary? _applied;

    /// <summary>
    /// Loads the Flux, Argo CD and Kustomize sources of the revision that was applied before the restart. Only the first call has an
    /// effect.
    /// </summary>
    /// <exception cref="IOException">The API server does not respond, or the local Git mirror is damaged.</exception>
    public async Task RecallAsync(string newest, CancellationToken cancellationToken)
    {
        if (_applied is not null || mirror.Renderer is null)
        {
            return;
        }

        var admitted = await records.ReadAsync(AdmittedDocuments.KeyFor(scope.Name), cancellationToken);
        var files = admitted is not null && admitted != newest && mirror.Has(admitted) ? mirror.ReadFiles(admitted) : null;
        _applied = (files as RevisionFiles.Read)?.Sources ?? SourceSummary.Empty;
    }

    /// <summary>
    /// Returns a failure if a source from the applied revision can no longer be resolved. Otherwise, returns the given files.
    /// </summary>
    public RevisionFiles Check(string revision, RevisionFiles files) =>
        files.RejectLostSource(_applied ?? SourceSummary.Empty, path => mirror.Has(revision, path));

    public void MarkApplied(RevisionFiles.Read read) => _applied = read.Sources;
}
