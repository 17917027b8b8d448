using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Specs.Manifests;

/// <summary>
/// Parses the files of one Git revision into cluster manifests, validation errors and warnings. Invalid content never causes an exception.
/// Use one instance for each repository, because the reader caches unchanged files between reads.
/// </summary>
public sealed class ManifestReader
{
    private readonly ReadingLimits _limits;
    private readonly ImmutableArray<ManifestKind> _kinds;
    private readonly ManifestPolicy _policy;
    private readonly FileReader _fileReader;

    // The cache holds only the files of the last read, so it does not grow with the repository's history.
    private ImmutableDictionary<(string Path, string BlobId), FileContent> _cachedContents = ImmutableDictionary<
        (string Path, string BlobId),
        FileContent
    >.Empty;

    /// <param name="policy">The repository's policy, or null for the default policy.</param>
    public ManifestReader(IEnumerable<ManifestKind> kinds, ReadingLimits? limits = null, ManifestPolicy? policy = null)
    {
        _limits = limits ?? new();
        _kinds = [.. kinds];
        _policy = policy ?? ManifestPolicy.Everything;
        _fileReader = new(_kinds, _limits, _policy.DisabledKinds);
    }

    public ManifestPolicy Policy => _policy;

    public bool MayDefine(ClusterKey cluster) =>
        _kinds.FirstOrDefault(kind => kind.Domain == cluster.Domain) is { } clusterKind
        && _policy.Allows(clusterKind.Name, cluster.Namespace);

    /// <summary>Returns the clusters that are defined in one file, including clusters whose manifests have errors.</summary>
    public IEnumerable<ClusterKey> ListClusters(SourceFile file)
    {
        var definitions = _fileReader.Read(file).Manifests.Where(manifest => !manifest.IsRequest);
        return definitions.Select(manifest => manifest.Key).OfType<ClusterKey>().Where(key => IsClusterDomain(key.Domain));
    }

    private bool IsClusterDomain(string domain) => _kinds.Any(kind => kind.DefinesCluster && kind.Domain == domain);

    public static bool IsDocumentFile(string path) =>
        path.EndsWith(".yaml", StringComparison.OrdinalIgnoreCase) || path.EndsWith(".yml", StringComparison.OrdinalIgnoreCase);

    public static bool IsJsonFile(string path) => path.EndsWith(".json", StringComparison.OrdinalIgnoreCase);

    /// <param name="files">
    /// The files to read. A file without a YAML or JSON extension is skipped, unless the user or a kustomization refers to it explicitly.
    /// </param>
    /// <param name="refusedPaths">The paths of unreadable files and folders. These paths are not in <c>files</c>.</param>
    /// <param name="skippedPaths">The paths in <c>refusedPaths</c> that are not errors, such as a symbolic link to a README.</param>
    public DesiredState Read(
        IReadOnlyCollection<SourceFile> files,
        IReadOnlyCollection<string>? refusedPaths = null,
        IReadOnlyCollection<string>? skippedPaths = null,
        IReadingMeter? meter = null
    ) => Read(files, refusedPaths ?? [], skippedPaths ?? [], meter, shouldUpdateCache: true);

    /// <summary>Uses the file cache without updating it, for a revision such as a pull request.</summary>
    /// <returns>The desired state. Its memory estimate covers only the files that were not cached.</returns>
    public DesiredState ReadWithoutCaching(
        IReadOnlyCollection<SourceFile> files,
        IReadOnlyCollection<string> refusedPaths,
        IReadOnlyCollection<string> skippedPaths,
        IReadingMeter? meter
    ) => Read(files, refusedPaths, skippedPaths, meter, shouldUpdateCache: false);

    private DesiredState Read(
        IReadOnlyCollection<SourceFile> files,
        IReadOnlyCollection<string> refusedPaths,
        IReadOnlyCollection<string> skippedPaths,
        IReadingMeter? meter,
        bool shouldUpdateCache
    )
    {
        var yamlFiles = files.Where(MayContainManifests).OrderBy(file => file.Path, StringComparer.Ordinal).ToArray();
        if (FindSizeLimitError(yamlFiles) is { } sizeError)
        {
            return new(Manifests: [], Findings: [sizeError]);
        }

        var cache = _cachedContents;
        var parsedFiles = yamlFiles.Select(file => GetOrParseFile(file, cache, meter)).ToArray();

        // If the last manifest in a file is invalid, the file may be truncated. Keep the resources that the file previously defined.
        string[] truncatedPaths = [.. parsedFiles.Where(file => EndsInInvalidManifest(file.Content)).Select(file => file.CacheKey.Path)];
        var effectiveContents = DeliverySemantics.RemoveOverriddenManifestsInPlace(
            yamlFiles,
            [.. parsedFiles.Select(file => file.Content)]
        );
        var combinedState = CombineFiles(
            effectiveContents,
            findings => FindUnreadFiles(findings, refusedPaths, skippedPaths, truncatedPaths, yamlFiles),
            meter
        );

        var estimatedBytes = shouldUpdateCache
            ? combinedState.Bytes + parsedFiles.Sum(file => file.Content.Bytes)
            : parsedFiles.Where(file => !cache.ContainsKey(file.CacheKey)).Sum(file => file.Content.Bytes);
        var desiredState = combinedState with { Bytes = estimatedBytes };
        meter?.FinishReading(desiredState);
        if (shouldUpdateCache)
        {
            ReplaceCache(parsedFiles);
        }

        return desiredState;
    }

    private void ReplaceCache(ParsedFile[] parsedFiles)
    {
        var cacheableFiles = parsedFiles.Where(file => file.CacheKey.BlobId.Length > 0).DistinctBy(file => file.CacheKey);
        _cachedContents = cacheableFiles.ToImmutableDictionary(file => file.CacheKey, file => file.Content);
    }

    private static bool MayContainManifests(SourceFile file) =>
        file.IsExplicit || file.Rendering is not null || IsDocumentFile(file.Path) || IsJsonFile(file.Path);

    private ParsedFile GetOrParseFile(
        SourceFile file,
        ImmutableDictionary<(string Path, string BlobId), FileContent> cache,
        IReadingMeter? meter
    )
    {
        var cacheKey = (file.Path, file.BlobId);
        if (cache.TryGetValue(cacheKey, out var cachedContent))
        {
            return new(cacheKey, cachedContent);
        }

        Action<long>? trackMemory = meter is null ? null : meter.TrackMemory;
        return new(cacheKey, AddPolicyAndSkipAnnotationFindings(_fileReader.Read(file, trackMemory)));
    }

    private static bool EndsInInvalidManifest(FileContent content) => content.Manifests is [.., { Key: not null, Manifest: null }];

    private static UnreadFiles FindUnreadFiles(
        IEnumerable<Finding> findings,
        IEnumerable<string> refusedPaths,
        IEnumerable<string> skippedPaths,
        string[] truncatedPaths,
        IEnumerable<SourceFile> files
    )
    {
        ImmutableSortedSet<string> unreadPaths =
        [
            .. findings.Where(finding => finding.IsOfUnknownManifest).Select(finding => finding.Location.Path),
            .. refusedPaths,
        ];
        if (unreadPaths.IsEmpty && truncatedPaths.Length == 0)
        {
            return UnreadFiles.None;
        }

        ImmutableHashSet<string> presentPaths = [.. files.Select(file => file.Path)];
        ImmutableHashSet<string> unlikelyMoveTargets = [.. skippedPaths, .. truncatedPaths.Except(unreadPaths)];
        return new(unreadPaths.Union(truncatedPaths), presentPaths, unlikelyMoveTargets);
    }

    /// <summary>Adds policy violations to a file's findings. The result is cached until the file changes.</summary>
    private FileContent AddPolicyAndSkipAnnotationFindings(FileContent content)
    {
        var findings = content.Findings.ToList();
        foreach (var manifest in content.Manifests.Select(parsedManifest => parsedManifest.Manifest).OfType<ClusterManifest>())
        {
            findings.AddRange(_policy.FindViolations(manifest, GetKind(manifest).Name));
            findings.AddRange(DeliverySemantics.FindSkipAnnotationWarnings(manifest));
        }

        return content with
        {
            Findings = [.. findings],
        };
    }

    private DesiredState CombineFiles(FileContent[] contents, Func<IEnumerable<Finding>, UnreadFiles> findUnreadFiles, IReadingMeter? meter)
    {
        var parsedManifests = contents.SelectMany(content => content.Manifests).ToArray();
        var findings = contents.SelectMany(content => content.Findings).ToList();
        findings.AddRange(FindDuplicateDefinitionErrors(parsedManifests));
        var rejectedKeys = ListRejectedKeys(findings).ToHashSet();
        var individuallyValidManifests = ListAcceptedManifests(parsedManifests, rejectedKeys);

        // Validation across manifests and assembly compare each manifest with every other manifest, so they can use much more memory than
        // parsing does.
        var memory = new MemoryTally(meter);
        var conflicts = FindConflictsAndTrackMemory(individuallyValidManifests, memory);
        findings.AddRange(conflicts);
        rejectedKeys.UnionWith(ListRejectedKeys(conflicts));

        var validManifests = individuallyValidManifests.Where(manifest => !rejectedKeys.Contains(manifest.Key)).ToArray();
        var invalidKeys = rejectedKeys.OfType<ClusterKey>().ToHashSet();
        var unreadFiles = findUnreadFiles(findings);
        var resourceDomains = _kinds.Where(kind => !kind.DefinesCluster).Select(kind => kind.Domain).ToHashSet();
        var clusters = new List<ClusterManifest>();
        foreach (var manifest in validManifests.Where(manifest => !resourceDomains.Contains(manifest.Key.Domain)))
        {
            var cluster = AssembleCluster(manifest, validManifests, invalidKeys, unreadFiles);
            memory.AddAssembledCluster(cluster);
            clusters.Add(cluster);
        }

        return new([.. clusters], GroupAndSort(findings))
        {
            Resources = [.. validManifests.Where(manifest => resourceDomains.Contains(manifest.Key.Domain))],
            Bytes = memory.TotalBytes,
        };
    }

    private ClusterManifest AssembleCluster(
        ClusterManifest manifest,
        ClusterManifest[] validManifests,
        HashSet<ClusterKey> invalidKeys,
        UnreadFiles unreadFiles
    )
    {
        var cluster = GetKind(manifest).Assemble(manifest, validManifests, invalidKeys, unreadFiles);
        return cluster with { Policy = _policy, Origin = manifest.Origin };
    }

    private static ClusterManifest[] ListAcceptedManifests(ParsedManifest[] parsedManifests, HashSet<ClusterKey?> rejectedKeys) =>
        [
            .. parsedManifests
                .Select(parsedManifest => parsedManifest.Manifest)
                .OfType<ClusterManifest>()
                .Where(manifest => !rejectedKeys.Contains(manifest.Key))
                .OrderBy(manifest => manifest.Key),
        ];

    private List<Finding> FindConflictsAndTrackMemory(ClusterManifest[] manifests, MemoryTally memory)
    {
        var conflicts = new List<Finding>();
        foreach (var manifest in manifests)
        {
            Finding[] manifestConflicts = [.. GetKind(manifest).ValidateAcrossManifests(manifest, manifests)];
            memory.AddBytes(manifestConflicts.Sum(MemoryEstimate.MeasureFinding));
            conflicts.AddRange(manifestConflicts);
        }

        conflicts.AddRange(SharedNames.FindConflicts(manifests));
        return conflicts;
    }

    /// <summary>An invalid manifest also counts, because the author may have intended it to replace the valid manifest.</summary>
    private static IEnumerable<Finding> FindDuplicateDefinitionErrors(ParsedManifest[] manifests) =>
        manifests
            .Where(manifest => manifest is { Key: not null, IsRequest: false })
            .GroupBy(manifest => manifest.Key)
            .Where(definitions => definitions.Count() > 1)
            .SelectMany(definitions => CreateDuplicateDefinitionErrors([.. definitions]));

    private static IEnumerable<Finding> CreateDuplicateDefinitionErrors(ParsedManifest[] duplicates)
    {
        const int MaxListedLocations = 3;
        var locations = duplicates.Select(DescribeLocation).ToArray();
        var otherLocationCount = locations.Length - 1;
        var ellipsis = otherLocationCount > MaxListedLocations ? ", …" : "";
        foreach (var (duplicateIndex, duplicate) in duplicates.Index())
        {
            var otherLocations = locations.Where((_, index) => index != duplicateIndex).Take(MaxListedLocations);
            var locationList = string.Join(", ", otherLocations) + ellipsis;
            var message =
                $"{duplicate.Key} is also defined at {locationList}. All definitions are rejected until you remove the duplicates";
            yield return new(
                FindingSeverity.Error,
                duplicate.Location,
                "metadata.name",
                message,
                ManifestRules.DefinedTwice.Id,
                duplicate.Key
            );
        }
    }

    private static IEnumerable<ClusterKey?> ListRejectedKeys(IEnumerable<Finding> findings) =>
        findings.Where(finding => finding.Severity == FindingSeverity.Error).Select(finding => finding.Subject);

    private static ImmutableArray<Finding> GroupAndSort(List<Finding> findings) =>
        [
            .. WarningGroups
                .Combine(findings)
                .OrderBy(finding => finding.Location.Path, StringComparer.Ordinal)
                .ThenBy(finding => finding.Location.Line)
                .ThenBy(finding => finding.Location.Column)
                .ThenBy(finding => finding.Rule, StringComparer.Ordinal),
        ];

    /// <summary>Also names the including file, because two Kustomize overlays can include the same base.</summary>
    private static string DescribeLocation(ParsedManifest manifest) =>
        manifest.Manifest?.Origin is { } origin ? $"{manifest.Location} (included by {origin.Entry.Path})" : $"{manifest.Location}";

    private ManifestKind GetKind(ClusterManifest manifest) => _kinds.First(kind => kind.Domain == manifest.Key.Domain);

    private Finding? FindSizeLimitError(SourceFile[] files)
    {
        if (files.Length > _limits.Files)
        {
            return CreateFolderError(
                $"too many YAML files: found {files.Length}, but the limit is {_limits.Files}. Point the operator to a smaller folder",
                ManifestRules.TooManyFiles
            );
        }

        var totalBytes = files.Sum(file => (long)file.Content.Length);
        if (totalBytes > _limits.TotalBytes)
        {
            return CreateFolderError(
                $"the YAML files add up to {totalBytes} bytes, but the limit is {_limits.TotalBytes}. "
                    + "Point the operator to a smaller folder",
                ManifestRules.TooManyBytes
            );
        }

        return null;
    }

    private static Finding CreateFolderError(string message, Rule rule) =>
        new(FindingSeverity.Error, new(Path: ".", Line: 1, Column: 1), Field: "", message, rule.Id);

    private readonly record struct ParsedFile((string Path, string BlobId) CacheKey, FileContent Content);

    /// <summary>Adds up the estimated memory use, and reports each addition to the meter, which can abort the read.</summary>
    private sealed class MemoryTally(IReadingMeter? meter)
    {
        public long TotalBytes { get; private set; }

        public void AddBytes(long bytes)
        {
            meter?.TrackMemory(bytes);
            TotalBytes += bytes;
        }

        public void AddAssembledCluster(ClusterManifest cluster)
        {
            if (meter is null)
            {
                return;
            }

            var resourceFileCount = cluster.ResourceFiles.Count();
            if (resourceFileCount > 0)
            {
                var referenceBytes = resourceFileCount * (long)IntPtr.Size;
                AddBytes(referenceBytes + MemoryEstimate.MeasurePaths(cluster.Fields.Keys));
            }
        }
    }
}
