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
    private SourceSummary? _appliedSources;

    /// <summary>
    /// Loads the Flux, Argo CD and Kustomize sources of the revision that was applied before the restart. Only the first call has an
    /// effect.
    /// </summary>
    /// <exception cref="IOException">The API server does not respond, or the local Git mirror is damaged.</exception>
    public async Task LoadSourcesAsync(string head, CancellationToken cancellationToken)
    {
        if (_appliedSources is not null || mirror.Renderer is null)
        {
            return;
        }

        var baseline = await records.ReadAsync(AdmittedDocuments.GetRecordKey(scope.Name), cancellationToken);
        var files = baseline is not null && baseline != head && mirror.HasCommit(baseline) ? mirror.ReadFiles(baseline) : null;
        _appliedSources = (files as RevisionFiles.Read)?.Sources ?? SourceSummary.Empty;
    }

    public RevisionFiles RejectLostSources(string revision, RevisionFiles files) =>
        files.RejectLostSource(_appliedSources ?? SourceSummary.Empty, path => mirror.HasPath(revision, path));

    public void MarkApplied(RevisionFiles.Read files) => _appliedSources = files.Sources;
}
