using GitOpsOperator.Sync.Files;

namespace GitOpsOperator.Operator.Repositories;

/// <summary>
/// Finds clusters whose manifest may have been removed by accident. A removal is suspicious if the file that contained the manifest still
/// exists. If the file is deleted, the operator stops managing the file's clusters. If the file is truncated, invalid or outside the
/// configured folder, the operator keeps managing them. The operator also keeps managing them if the file's content was replaced by a
/// pointer or template.
/// </summary>
internal static class LostManifests
{
    /// <param name="previousPaths">
    /// The file that defined each of the repository's clusters. The path is empty if the file is unknown.
    /// </param>
    /// <param name="findings">The findings for those files. An invalid manifest still counts as defining its cluster.</param>
    /// <param name="exists">Returns whether a file exists in the revision, including outside the configured folder.</param>
    /// <param name="isReleased">Returns true if the operator had already stopped managing a cluster before this revision.</param>
    /// <param name="findOrigin">
    /// Returns the Kustomize, Flux or Argo CD source that included a cluster's last manifest. Returns null if the manifest was a plain file
    /// or is unknown.
    /// </param>
    public static IEnumerable<Finding> FindLostManifestErrors(
        IReadOnlyDictionary<ClusterKey, string> previousPaths,
        RepositoryScope scope,
        RevisionPaths revisionPaths,
        ImmutableArray<ClusterManifest> manifests,
        ImmutableArray<Finding> findings,
        Func<string, bool> exists,
        Func<ClusterKey, bool> isReleased,
        TruncatedFiles truncations,
        Func<ClusterKey, ManifestOrigin?> findOrigin
    )
    {
        var fileErrors = findings.Where(IsUnreadableFile).DistinctBy(finding => finding.Location.Path).ToList();
        var manifestPaths = manifests.Select(manifest => manifest.Location.Path).ToHashSet();
        var definedKeys = manifests
            .Select(manifest => manifest.Key)
            .Concat(findings.Select(finding => finding.Subject).OfType<ClusterKey>());
        var undefinedClusters = previousPaths.Keys.Except(definedKeys).Where(cluster => previousPaths[cluster].Length > 0);
        foreach (var cluster in undefinedClusters.Order())
        {
            var file = previousPaths[cluster];
            var sources = revisionPaths.FindSources(file, searchesIncluded: !isReleased(cluster));
            var origin = findOrigin(cluster);
            if (revisionPaths.IsFullyRead(file) && !manifestPaths.Contains(file))
            {
                yield return FindWhyFileIsIgnored(file, findings) is { } reason
                    ? CreateInvalidFileError(cluster, file, reason)
                    : CreateEmptyFileError(cluster, file);
            }
            else if (FindTruncatedSource(cluster, sources, truncations, isReleased) is { } truncatedFile)
            {
                yield return CreateTruncationError(cluster, truncatedFile);
            }
            else if (!isReleased(cluster) && FindTruncatedIncluder(file, origin, truncations) is { } includer)
            {
                yield return CreateTruncationError(cluster, includer);
            }
            else if (FindErrorInSources(file, sources, fileErrors, findings) is { } cause && !isReleased(cluster))
            {
                yield return CreateInvalidFileError(cluster, file, cause);
            }
            else if (origin is null && !scope.Contains(file) && exists(file))
            {
                // A Kustomize base is normally outside the configured folder, and it remains in the repository after an overlay stops
                // including it.
                yield return CreateOutsidePathError(cluster, file, scope.Path);
            }
        }
    }

    private static string? FindTruncatedSource(
        ClusterKey cluster,
        IReadOnlyCollection<string> sources,
        TruncatedFiles truncations,
        Func<ClusterKey, bool> isReleased
    )
    {
        foreach (var source in sources)
        {
            // Treat a managed cluster as affected if the truncated file lost any manifest of the same workload type. The names do not
            // have to match, because a Kustomize overlay can override the name and namespace.
            var lostClusters = truncations.FindLostClusters(source);
            var mayBeLostUnderOtherName = lostClusters.Any(lostCluster => lostCluster.Domain == cluster.Domain) && !isReleased(cluster);
            if (lostClusters.Contains(cluster) || mayBeLostUnderOtherName)
            {
                return source;
            }
        }

        return null;
    }

    private static string? FindTruncatedIncluder(string file, ManifestOrigin? origin, TruncatedFiles truncations)
    {
        var includerPaths = origin?.Inputs.Paths ?? [file];
        return includerPaths.FirstOrDefault(truncations.EndsAbruptly);
    }

    private static Finding? FindErrorInSources(
        string file,
        IReadOnlyCollection<string> sources,
        List<Finding> fileErrors,
        ImmutableArray<Finding> findings
    ) =>
        FindMainError(findings.Where(finding => finding.Location.Path == file))
        ?? fileErrors.Find(error => CoversFile(error, file))
        ?? FindMainError(findings.Where(finding => sources.Contains(finding.Location.Path)));

    /// <summary>A kind or an API group that is far from the correct one causes only a warning.</summary>
    private static Finding? FindWhyFileIsIgnored(string file, ImmutableArray<Finding> findings)
    {
        var fileFindings = findings.Where(finding => finding.Location.Path == file).ToList();
        return FindMainError(fileFindings)
            ?? fileFindings.Find(finding => finding.IsOfUnknownManifest || finding.Rule == ManifestRules.OtherOperator.Id);
    }

    /// <summary>An error that hides a manifest's identity comes first, because the other errors concern other clusters.</summary>
    private static Finding? FindMainError(IEnumerable<Finding> findings) =>
        findings
            .Where(finding => finding.Severity == FindingSeverity.Error)
            .GroupBy(error => error.Subject)
            .Select(Finding.SelectMainError)
            .MinBy(error => error.Subject is not null);

    private static string DescribeCause(Finding cause) =>
        cause.Field.Length == 0 ? $"{cause.Location}: {cause.Message}" : $"{cause.Location}: {cause.Field}: {cause.Message}";

    /// <summary>Finds clusters whose manifests may have moved to an unreadable file, for example during a rename.</summary>
    /// <param name="clusters">The previously managed clusters whose manifests this process has never read.</param>
    public static IEnumerable<Finding> FindMovedManifestErrors(
        IEnumerable<ClusterKey> clusters,
        ImmutableArray<ClusterManifest> manifests,
        ImmutableArray<Finding> findings
    )
    {
        if (FindMainError(findings.Where(finding => finding.Subject is null)) is not { } fileError)
        {
            return [];
        }

        var errors = findings.Where(finding => finding.Severity == FindingSeverity.Error);
        return clusters
            .Except(manifests.Select(manifest => manifest.Key))
            .Except(errors.Select(error => error.Subject).OfType<ClusterKey>())
            .Order()
            .Select(cluster => CreateMovedError(cluster, fileError));
    }

    private static bool IsUnreadableFile(Finding finding) =>
        finding is { Severity: FindingSeverity.Error, Subject: null } || RevisionFiles.Read.IsSkipped(finding);

    private static bool CoversFile(Finding error, string file) =>
        $"{file}/".StartsWith($"{error.Location.Path}/", StringComparison.Ordinal);

    private static Finding CreateMovedError(ClusterKey cluster, Finding cause) =>
        new(
            FindingSeverity.Error,
            new(cause.Location.Path, 1, 1),
            "",
            $"the manifest for {cluster} is missing and might be in this file, which cannot be read. "
                + $"The cluster keeps its last accepted manifest. Correct the error at {DescribeCause(cause)}",
            RepositoryValidationRules.NothingDefined.Id,
            cluster
        );

    private static Finding CreateEmptyFileError(ClusterKey cluster, string file) =>
        new(
            FindingSeverity.Error,
            new(file, 1, 1),
            "",
            $"this file used to define {cluster}, but no longer defines any cluster. The cluster keeps its last accepted manifest. "
                + "Restore the manifest, or delete the file to stop managing the cluster",
            RepositoryValidationRules.NothingDefined.Id,
            cluster
        );

    private static Finding CreateTruncationError(ClusterKey cluster, string file) =>
        new(
            FindingSeverity.Error,
            new(file, 1, 1),
            "",
            $"the file appears to be truncated and no longer defines {cluster}. The cluster keeps its last accepted manifest. "
                + "Restore the file. If you meant to stop managing the cluster, remove the trailing --- or add a comment as the first "
                + "line, so that the file no longer looks truncated",
            RepositoryValidationRules.FileTruncated.Id,
            cluster
        );

    private static Finding CreateInvalidFileError(ClusterKey cluster, string file, Finding cause) =>
        new(
            FindingSeverity.Error,
            new(file, 1, 1),
            "",
            $"the file that defined {cluster} now has an error, so the cluster keeps its last accepted manifest. Correct the error at "
                + DescribeCause(cause),
            RepositoryValidationRules.NothingDefined.Id,
            cluster
        );

    private static Finding CreateOutsidePathError(ClusterKey cluster, string file, string folder) =>
        new(
            FindingSeverity.Error,
            new(file, 1, 1),
            "",
            $"the file that defines {cluster} is outside the configured path '{folder}'. The cluster keeps its last accepted manifest. "
                + "Correct the configured path or move the file. To stop managing the cluster, delete the file",
            RepositoryValidationRules.OutsidePath.Id,
            cluster
        );
}
