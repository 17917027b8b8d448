using GitOpsOperator.Operator.Records;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>Rejects a revision that loses manifests because a Flux, Argo CD or Kustomize source can no longer be resolved.</summary>
/// <param name="records">
/// The store that provides the last admitted revision after a restart, or null if the revision is not persisted.
/// </param>
internal sealed class LostSourceGuard(string repository, GitMirror mirror, RepositoryRecords? records)
{
    private SourceSummary? _applied;

    /// <summary>Loads the sources of the last admitted revision on the first call after startup.</summary>
    /// <exception cref="IOException">The API server does not respond, or the mirror is damaged.</exception>
    public async Task RecallAsync(string newest, CancellationToken cancellationToken)
    {
        if (_applied is not null || records is null || mirror.Renderer is null)
        {
            return;
        }

        var admitted = await records.ReadAsync(AdmittedDocuments.KeyFor(repository), cancellationToken);
        var files = admitted is not null && admitted != newest && mirror.Has(admitted) ? mirror.ReadFiles(admitted) : null;
        _applied = (files as RevisionFiles.Read)?.Sources ?? SourceSummary.Empty;
    }

    /// <summary>Returns the files unchanged, or a failure if a source was lost.</summary>
    public RevisionFiles Check(RevisionFiles files) => files.RejectLostSource(_applied ?? SourceSummary.Empty);

    public void MarkApplied(RevisionFiles.Read read) => _applied = read.Sources;
}
