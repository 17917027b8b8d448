using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.Repositories;

internal sealed class MissingManifestCheck(RepositoryScope scope, GitMirror mirror, ClusterSupervisor clusters)
{
    /// <param name="managedPaths">The repository's clusters, each with its file, or null if the file is unknown.</param>
    public IEnumerable<Finding> FindMissingManifestErrors(
        string revision,
        RevisionFiles.Read files,
        RevisionManifests manifests,
        IReadOnlyDictionary<ClusterKey, string?> managedPaths,
        RepositoryManifests manifestReader
    )
    {
        bool IsReleased(ClusterKey cluster) => !managedPaths.ContainsKey(cluster) && !manifestReader.WasManaged(cluster);

        ImmutableArray<ClusterManifest> validManifests = [.. manifests.Manifests.Select(manifest => manifest.Manifest)];
        var previousPaths = FindPreviousPaths(validManifests, managedPaths, manifestReader);
        var lostManifestErrors = LostManifests
            .FindLostManifestErrors(
                previousPaths,
                scope,
                new RevisionPaths(files),
                validManifests,
                manifests.Findings,
                exists: file => mirror.HasPath(revision, file),
                IsReleased,
                manifestReader.CreateTruncationCheck(revision),
                clusters.FindManifestOrigin
            )
            .ToList();

        // Check only the clusters whose manifests this process has never read. The other clusters need no check, because the operator keeps
        // managing them while any file is unreadable.
        var unreadKeys = previousPaths.Keys.Where(cluster => managedPaths.GetValueOrDefault(cluster) is null && !IsReleased(cluster));
        var movedManifestErrors = LostManifests.FindMovedManifestErrors(
            unreadKeys,
            validManifests,
            manifests.Findings.AddRange(lostManifestErrors)
        );
        return lostManifestErrors.Concat(movedManifestErrors);
    }

    private Dictionary<ClusterKey, string> FindPreviousPaths(
        ImmutableArray<ClusterManifest> validManifests,
        IReadOnlyDictionary<ClusterKey, string?> managedPaths,
        RepositoryManifests manifestReader
    )
    {
        Dictionary<ClusterKey, string> pathsByCluster = [];
        var definedKeys = validManifests.Select(manifest => manifest.Key);
        foreach (
            var (cluster, origin) in clusters.ListRunningClusters(scope.Name).ExceptBy(definedKeys, runningCluster => runningCluster.Key)
        )
        {
            // An orphan has no manifest that could be lost, regardless of what its former file contains now.
            if (managedPaths.ContainsKey(cluster) || !IsKnownOrphan(cluster, manifestReader))
            {
                pathsByCluster.Add(cluster, origin.Path);
            }
        }

        foreach (var (cluster, file) in managedPaths)
        {
            pathsByCluster[cluster] = file ?? pathsByCluster.GetValueOrDefault(cluster, "");
        }

        return pathsByCluster;
    }

    /// <summary>This requires evidence. If a cluster has no recorded status after a restart, it may still have been managed.</summary>
    private bool IsKnownOrphan(ClusterKey cluster, RepositoryManifests manifestReader) =>
        clusters.IsOrphaned(scope.Name, cluster) || manifestReader.WasOrphaned(cluster);
}
