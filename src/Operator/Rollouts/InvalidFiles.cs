using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>Finds out from the Git history whether a revision edits files whose content cannot be compared.</summary>
internal sealed class InvalidFiles(GitMirror mirror, string revision, ImmutableArray<Finding> findings)
{
    /// <inheritdoc cref="InvalidFilesChanged"/>
    public bool HaveChanged(ClusterKey cluster, ClusterManifest? lastValidManifest, string sinceRevision)
    {
        if (lastValidManifest is null || !mirror.HasCommit(sinceRevision))
        {
            return true;
        }

        var resourcePaths = lastValidManifest.ResourceFiles.ToHashSet();
        var files = findings
            .Where(finding => finding.Severity == FindingSeverity.Error)
            .Where(finding => finding.Subject == cluster || resourcePaths.Contains(finding.Location.Path))
            .Select(finding => new ManifestFiles(finding.Location.Path, null))
            .Append(lastValidManifest.Files)
            .ToHashSet();
        var earlierCommitsByFile = mirror.FindLastChanges(sinceRevision, files);
        var currentCommitsByFile = mirror.FindLastChanges(revision, files);
        return files.Any(file => earlierCommitsByFile.GetValueOrDefault(file) != currentCommitsByFile.GetValueOrDefault(file));
    }
}
