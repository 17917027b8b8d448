using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.Rollouts;

/// <summary>Finds out from the Git history whether a revision edits files whose content cannot be compared.</summary>
internal sealed class InvalidFiles(GitMirror mirror, string revision, ImmutableArray<Finding> findings)
{
    /// <inheritdoc cref="InvalidFilesChanged"/>
    public bool HaveChanged(ClusterKey cluster, ClusterManifest? lastValid, string since)
    {
        if (lastValid is null || !mirror.HasCommit(since))
        {
            return true;
        }

        var resourcePaths = lastValid.ResourceFiles.ToHashSet();
        var files = findings
            .Where(finding => finding.Severity == FindingSeverity.Error)
            .Where(finding => finding.Subject == cluster || resourcePaths.Contains(finding.Location.Path))
            .Select(finding => new ManifestFiles(finding.Location.Path, null))
            .Append(lastValid.Files)
            .ToHashSet();
        var before = mirror.FindLastChanges(since, files);
        var after = mirror.FindLastChanges(revision, files);
        return files.Any(file => before.GetValueOrDefault(file) != after.GetValueOrDefault(file));
    }
}
