using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Specs;

/// <summary>
/// Parses the files of one Git revision into cluster manifests, validation errors and warnings. Invalid content never causes an exception.
/// Use one instance for each repository, because the reader caches unchanged files between reads.
/// </summary>
public sealed class ManifestReader
{
    private readonly ReadingLimits _limits;
    private readonly ImmutableArray<ManifestKind> _kinds;
    private readonly ManifestPolicy _policy;
    private readonly FileReader _files;

    // The cache holds only the files of the last read, so it does not grow with the repository's history.
    private ImmutableDictionary<(string Path, string BlobId), FileContent> _lastRead = ImmutableDictionary<
        (string Path, string BlobId),
        FileContent
    >.Empty;

    /// <param name="policy">The repository's policy, or null for the default policy.</param>
    public ManifestReader(IEnumerable<ManifestKind> kinds, ReadingLimits? limits = null, ManifestPolicy? policy = null)
    {
        _limits = limits ?? new();
        _kinds = [.. kinds];
        _policy = policy ?? ManifestPolicy.Everything;
        _files = new(_kinds, _limits);
    }

    public ManifestPolicy Policy => _policy;

    public bool MayDefine(ClusterKey cluster) =>
        _kinds.FirstOrDefault(kind => kind.Domain == cluster.Domain) is { } clusterKind
        && _policy.Allows(clusterKind.Name, cluster.Namespace);

    /// <summary>Returns the clusters that are defined in one file, including clusters whose manifests have errors.</summary>
    public IEnumerable<ClusterKey> ListClusters(SourceFile file) =>
        _files
            .Read(file)
            .Manifests.Where(manifest => !manifest.IsRequest)
            .Select(manifest => manifest.Key)
            .OfType<ClusterKey>()
            .Where(key => _kinds.Any(kind => kind.DefinesCluster && kind.Domain == key.Domain));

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
    ) => Read(files, refusedPaths ?? [], skippedPaths ?? [], meter, updatesCache: true);

    /// <summary>Uses the file cache without updating it, for a revision such as a pull request.</summary>
    /// <returns>The desired state. Its memory estimate covers only the files that were not cached.</returns>
    public DesiredState ReadWithoutCaching(
        IReadOnlyCollection<SourceFile> files,
        IReadOnlyCollection<string> refusedPaths,
        IReadOnlyCollection<string> skippedPaths,
        IReadingMeter? meter
    ) => Read(files, refusedPaths, skippedPaths, meter, updatesCache: false);

    private DesiredState Read(
        IReadOnlyCollection<SourceFile> files,
        IReadOnlyCollection<string> refusedPaths,
        IReadOnlyCollection<string> skippedPaths,
        IReadingMeter? meter,
        bool updatesCache
    )
    {
        var yamlFiles = files
            .Where(file => file.IsExplicit || file.Rendering is not null || IsDocumentFile(file.Path) || IsJsonFile(file.Path))
            .OrderBy(file => file.Path, StringComparer.Ordinal)
            .ToArray();
        if (CheckSizeLimits(yamlFiles) is { } refusal)
        {
            return new([], [refusal]);
        }

        var cache = _lastRead;
        Action<long>? trackMemory = meter is null ? null : meter.TrackMemory;
        FileContent ReadFile(SourceFile file) =>
            cache.GetValueOrDefault((file.Path, file.BlobId)) ?? AddPolicyFindings(_files.Read(file, trackMemory));
        var contents = yamlFiles.Select(file => KeyValuePair.Create((file.Path, file.BlobId), ReadFile(file))).ToArray();

        // If the last manifest in a file is invalid, the file may be truncated. Keep the resources that the file previously defined.
        string[] truncatedPaths = [.. contents.Where(content => EndsInInvalidManifest(content.Value)).Select(content => content.Key.Path)];
        var state = CombineFiles(
            DeliverySemantics.RemoveOverridden(yamlFiles, [.. contents.Select(content => content.Value)]),
            findings => FindUnreadFiles(findings, refusedPaths, skippedPaths, truncatedPaths, yamlFiles),
            meter
        );
        var countedFiles = contents.Where(content => updatesCache || !cache.ContainsKey(content.Key));
        var fileBytes = countedFiles.Sum(content => content.Value.Bytes);
        state = state with { Bytes = updatesCache ? state.Bytes + fileBytes : fileBytes };
        meter?.Finish(state);
        if (updatesCache)
        {
            _lastRead = contents.Where(content => content.Key.BlobId.Length > 0).DistinctBy(content => content.Key).ToImmutableDictionary();
        }

        return state;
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
        ImmutableSortedSet<string> unread =
        [
            .. findings.Where(finding => finding.IsOfUnknownManifest).Select(finding => finding.Location.Path),
            .. refusedPaths,
        ];
        return unread.IsEmpty && truncatedPaths.Length == 0
            ? UnreadFiles.None
            : new(unread.Union(truncatedPaths), [.. files.Select(file => file.Path)], [.. skippedPaths, .. truncatedPaths.Except(unread)]);
    }

    /// <summary>Adds policy violations to a file's findings. The result is cached until the file changes.</summary>
    private FileContent AddPolicyFindings(FileContent content)
    {
        var manifests = content.Manifests.Select(manifest => manifest.Manifest).OfType<ClusterManifest>();
        var policyFindings = manifests.SelectMany(manifest =>
            _policy.FindViolations(manifest, GetKind(manifest).Name).Concat(DeliverySemantics.WarnOfSkipAnnotations(manifest))
        );
        return content with { Findings = [.. content.Findings, .. policyFindings] };
    }

    private DesiredState CombineFiles(FileContent[] contents, Func<IEnumerable<Finding>, UnreadFiles> findUnread, IReadingMeter? meter)
    {
        var manifests = contents.SelectMany(content => content.Manifests).ToArray();
        var findings = contents.SelectMany(content => content.Findings).ToList();
        findings.AddRange(FindDuplicates(manifests));
        var rejectedKeys = ListRejectedKeys(findings).ToHashSet();
        var valid = manifests
            .Select(manifest => manifest.Manifest)
            .OfType<ClusterManifest>()
            .Where(manifest => !rejectedKeys.Contains(manifest.Key))
            .OrderBy(manifest => manifest.Key)
            .ToArray();
        var bytes = 0L;
        var crossFindings = valid.SelectMany(FindConflicts).Concat(SharedNames.FindConflicts(valid)).ToArray();
        findings.AddRange(crossFindings);
        rejectedKeys.UnionWith(ListRejectedKeys(crossFindings));
        valid = [.. valid.Where(manifest => !rejectedKeys.Contains(manifest.Key))];
        var invalidKeys = rejectedKeys.OfType<ClusterKey>().ToHashSet();
        var unread = findUnread(findings);
        var resourceDomains = _kinds.Where(kind => !kind.DefinesCluster).Select(kind => kind.Domain).ToHashSet();
        return new([.. valid.Where(manifest => !resourceDomains.Contains(manifest.Key.Domain)).Select(Assemble)], GroupAndSort(findings))
        {
            Resources = [.. valid.Where(manifest => resourceDomains.Contains(manifest.Key.Domain))],
            Bytes = bytes,
        };

        // These two functions compare each manifest with every other manifest, so they can use much more memory than parsing does.
        Finding[] FindConflicts(ClusterManifest manifest)
        {
            Finding[] conflicts = [.. GetKind(manifest).ValidateAcrossManifests(manifest, valid)];
            TrackMemory(conflicts.Sum(MemoryEstimate.MeasureFinding));
            return conflicts;
        }

        ClusterManifest Assemble(ClusterManifest manifest)
        {
            var assembled = GetKind(manifest).Assemble(manifest, valid, invalidKeys, unread) with
            {
                Policy = _policy,
                Origin = manifest.Origin,
            };
            var fileCount = meter is null ? 0 : assembled.ResourceFiles.Count();
            if (fileCount > 0)
            {
                TrackMemory((fileCount * (long)IntPtr.Size) + MemoryEstimate.MeasurePaths(assembled.Fields.Keys));
            }

            return assembled;
        }

        void TrackMemory(long extraBytes)
        {
            meter?.TrackMemory(extraBytes);
            bytes += extraBytes;
        }
    }

    /// <summary>An invalid manifest also counts, because the author may have intended it to replace the valid manifest.</summary>
    private static IEnumerable<Finding> FindDuplicates(ParsedManifest[] manifests)
    {
        var definitions = manifests.Where(manifest => manifest is { Key: not null, IsRequest: false });
        foreach (var group in definitions.GroupBy(manifest => manifest.Key!.Value).Where(group => group.Count() > 1))
        {
            var descriptions = group.Select(DescribeLocation).ToArray();
            var ellipsis = descriptions.Length > 4 ? ", …" : "";
            foreach (var (position, duplicate) in group.Index())
            {
                var others = string.Join(", ", descriptions.Where((_, index) => index != position).Take(3)) + ellipsis;
                var message = $"{group.Key} is also defined at {others}. All definitions are rejected until you remove the duplicates";
                yield return new(
                    FindingSeverity.Error,
                    duplicate.Location,
                    "metadata.name",
                    message,
                    ManifestRules.DefinedTwice.Id,
                    group.Key
                );
            }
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

    private Finding? CheckSizeLimits(SourceFile[] files)
    {
        if (files.Length > _limits.Files)
        {
            return CreateError(
                $"too many YAML files: found {files.Length}, but the limit is {_limits.Files}. Point the operator to a smaller folder",
                ManifestRules.TooManyFiles
            );
        }

        var bytes = files.Sum(file => (long)file.Content.Length);
        return bytes > _limits.TotalBytes
            ? CreateError(
                $"the YAML files add up to {bytes} bytes, but the limit is {_limits.TotalBytes}. Point the operator to a smaller folder",
                ManifestRules.TooManyBytes
            )
            : null;

        static Finding CreateError(string message, Rule rule) => new(FindingSeverity.Error, new(".", 1, 1), "", message, rule.Id);
    }
}
