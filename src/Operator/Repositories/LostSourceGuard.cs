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
    private RevisionFiles.Unusable? _baselineFailure;

    /// <summary>
    /// Loads the Flux, Argo CD and Kustomize sources of the revision that was applied before the restart. A failed build is
    /// retried by the next call.
    /// </summary>
    /// <exception cref="IOException">The API server does not respond, or the local Git mirror is damaged.</exception>
    public async Task LoadAppliedSourcesAsync(string head, CancellationToken cancellationToken)
    {
        if (_appliedSources is not null || mirror.Renderer is null)
        {
            return;
        }

        var baselineFiles = await ReadOlderBaselineFilesAsync(head, cancellationToken);
        if (baselineFiles is RevisionFiles.Unusable failure and (RevisionFiles.BuildFailed or RevisionFiles.TooLarge))
        {
            _baselineFailure = failure;
            return;
        }

        _baselineFailure = null;
        _appliedSources = (baselineFiles as RevisionFiles.Read)?.Sources ?? SourceSummary.Empty;
    }

    private async Task<RevisionFiles?> ReadOlderBaselineFilesAsync(string head, CancellationToken cancellationToken)
    {
        var revision = await records.ReadAsync(BulkChangeBaseline.GetRecordKey(scope.Name), cancellationToken);
        return revision is not null && revision != head && mirror.HasCommit(revision) ? mirror.ReadFiles(revision) : null;
    }

    public RevisionFiles RejectLostSources(string revision, RevisionFiles files)
    {
        if (_appliedSources is not null)
        {
            return files.RejectLostSource(_appliedSources, path => mirror.HasPath(revision, path));
        }

        var skippedSourceWarning = files is RevisionFiles.Read { Sources.Skipped: [var skippedSource, ..] } ? skippedSource.Warning : null;
        if (_baselineFailure is null || skippedSourceWarning is null || mirror.IsEmptyCommit(revision))
        {
            return files;
        }

        var message =
            "cannot check whether this skipped source used to provide manifests, because the last applied revision is unreadable. "
            + $"If no manifest is missing, confirm with git commit --allow-empty. Cause: {_baselineFailure.Message}";
        return new RevisionFiles.BuildFailed(skippedSourceWarning with { Severity = FindingSeverity.Error, Message = message });
    }

    public void MarkApplied(RevisionFiles.Read files) => _appliedSources = files.Sources;
}
