using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Rollouts;

namespace GitOpsOperator.Operator.Repositories;

internal static class UnusedPatterns
{
    /// <param name="manifests">The valid manifests.</param>
    public static IEnumerable<Finding> FindWarnings(
        Waves waves,
        MaintenanceWindows windows,
        ImmutableArray<ClusterManifest> manifests,
        ImmutableArray<ClusterKey> invalidKeys
    )
    {
        var clusters = manifests.Select(manifest => manifest.Key).Concat(invalidKeys).ToHashSet();
        foreach (var pattern in FindUnusedPatterns(windows.Patterns, clusters))
        {
            yield return CreateWarning("maintenanceWindows.clusters", $"pattern '{pattern}' in a maintenance window matches no cluster");
        }

        var configuredWaves = waves.All.SkipLast(1);
        foreach (var wave in configuredWaves)
        {
            var unusedPatterns = FindUnusedPatterns(wave.Clusters, clusters).ToList();
            foreach (var pattern in unusedPatterns)
            {
                yield return CreateWarning("waves.clusters", $"pattern '{pattern}' in wave '{wave.Name}' matches no cluster");
            }

            // The labels of an invalid manifest are unknown, so its cluster may belong to this wave.
            var mayHaveInvalidCluster = invalidKeys.Any(cluster => ClusterPatterns.Match(wave.Clusters, cluster));
            var occupiedWaves = manifests.Select(manifest => waves.All[waves.IndexOf(manifest)]);
            if (unusedPatterns.Count == 0 && !mayHaveInvalidCluster && !occupiedWaves.Contains(wave))
            {
                yield return CreateWarning(
                    "waves",
                    $"wave '{wave.Name}' is empty: either no cluster matches its labels, or all matching clusters are in earlier waves"
                );
            }
        }
    }

    private static IEnumerable<string> FindUnusedPatterns(IEnumerable<string> patterns, HashSet<ClusterKey> clusters) =>
        patterns.Distinct().Where(pattern => clusters.Count > 0 && !clusters.Any(cluster => ClusterPatterns.Match(pattern, cluster)));

    /// <summary>Creates a warning at the repository root, because the operator's configuration is not a file in the repository.</summary>
    private static Finding CreateWarning(string option, string message) =>
        new(
            FindingSeverity.Warning,
            new(".", 1, 1),
            $"repositories.{option}",
            $"{message}. Correct the operator's configuration",
            RepositoryValidationRules.PatternUnused.Id
        );
}
