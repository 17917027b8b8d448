using GitOpsOperator.Operator.Clusters;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.Repositories;

internal sealed class MissingManifestCheck(RepositoryScope scope, GitMirror mirror, ClusterSupervisor clusters)
{
    /// <param name="managedPaths">The repository's clusters, each with its file, or null if the file is unknown.</param>
    public IEnumerable<Finding> FindLost(
        string revision,
        RevisionFiles.Read files,
        RevisionManifests manifests,
        IReadOnlyDictionary<ClusterKey, string?> managedPaths,
        RepositoryManifests documents
    )
    {
        var findings = manifests.Findings;

        // An orphan has no manifest that could be lost, regardless of what its former file contains now.
        ImmutableArray<ClusterManifest> validManifests = [.. manifests.Manifests.Select(manifest => manifest.Manifest)];
        var paths = clusters
            .ListRunning(scope.Name)
            .ExceptBy(validManifests.Select(manifest => manifest.Key), entry => entry.Key)
            .Where(entry => !IsOrphan(entry.Key))
            .ToDictionary(entry => entry.Key, entry => entry.Value.Path);
        foreach (var (cluster, file) in managedPaths)
        {
            paths[cluster] = file ?? paths.GetValueOrDefault(cluster, "");
        }

        ImmutableArray<Finding> errors =
        [
            .. LostManifests.Find(
                paths,
                scope,
                new(files),
                validManifests,
                findings,
                file => mirror.HasPath(revision, file),
                IsReleased,
                documents.FindTruncatedFiles(revision),
                clusters.FindManifestOrigin
            ),
        ];

        // Check only the clusters whose manifests this process has never read. The other clusters need no check, because the operator keeps
        // managing them while any file is unreadable.
        var unreadKeys = paths.Keys.Where(cluster => managedPaths.GetValueOrDefault(cluster) is null && !IsReleased(cluster));
        return errors.Concat(LostManifests.FindMoved(unreadKeys, validManifests, findings.AddRange(errors)));

        bool IsReleased(ClusterKey cluster) => !managedPaths.ContainsKey(cluster) && !documents.WasManaged(cluster);

        // Unlike IsReleased, this requires evidence. If a cluster has no recorded status after a restart, it may still have been managed.
        bool IsOrphan(ClusterKey cluster) =>
            !managedPaths.ContainsKey(cluster) && (clusters.IsOrphaned(scope.Name, cluster) || documents.WasOrphaned(cluster));
    }
}
