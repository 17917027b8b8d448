using GitOpsOperator.Sync.Rendering.Kustomize;

namespace GitOpsOperator.Sync.Rendering;

/// <summary>Combines the results of all rendered folders into the list of files that <see cref="ManifestReader"/> reads.</summary>
internal sealed class RenderedFiles(SourceTree tree)
{
    private readonly Dictionary<(ReachedSource Source, IReadOnlyList<string> Inputs), (ManifestOrigin Origin, string Digest)> _origins = [];

    /// <param name="scannedFiles">
    /// The plain files in the configured folder, including files that were also rendered through Kustomize, Flux or Argo CD.
    /// </param>
    /// <param name="skippedSources">The Flux and Argo CD sources that the operator skipped.</param>
    public RevisionFiles.Read Combine(
        RevisionFiles.Read scannedFiles,
        List<ReachedSource> sources,
        IReadOnlyList<Finding> warnings,
        IEnumerable<SkippedSource> skippedSources
    )
    {
        var inputs = sources.SelectMany(source => source.Rendered.Inputs).ToHashSet();
        var plainFiles = sources.Select(source => source.Rendered.PlainFile).OfType<SourceFile>().Select(tree.ToDisplay).ToList();

        // Remove duplicates, because two Flux or Argo CD sources may apply the same file with the same result.
        var renderedFiles = CollectDistinctFiles(sources);
        if (renderedFiles.Count > tree.Limits.MaxFiles)
        {
            throw new RenderLimitException($"renders more than {tree.Limits.MaxFiles} manifests and files");
        }

        var findings = scannedFiles
            .Findings.Where(finding => !inputs.Contains(finding.Location.Path))
            .Select(tree.ToDisplay)
            .Concat(sources.SelectMany(source => source.Rendered.Findings))
            .Concat(sources.SelectMany(source => source.Rendered.Skipped, (_, skippedSource) => skippedSource.Warning))
            .Concat(warnings);
        var refusedPaths = scannedFiles
            .Refused.Where(path => !inputs.Contains(path))
            .Concat(sources.SelectMany(source => source.Rendered.Refused));
        var entryPaths = sources.Where(IncludesOtherFiles).Select(source => source.Entry.Path);
        return new(
            [.. plainFiles, .. renderedFiles],
            [.. WarningGroups.Combine(HelmCharts.WithoutRepeatedAdvice(findings))],
            [.. refusedPaths.Distinct().Select(tree.ToDisplay)]
        )
        {
            Inputs = [.. inputs.Select(tree.ToDisplay)],
            Entries = [.. entryPaths],
            RenderedPrerequisites = sources.SelectMany(source => source.Rendered.PrerequisiteReaders).ToList().SelectMany(read => read()),
            Sources = SummarizeSources(sources, plainFiles, warnings, skippedSources),
        };
    }

    private List<SourceFile> CollectDistinctFiles(List<ReachedSource> sources) =>
        sources
            .SelectMany(source => source.Rendered.Files, (source, file) => (Source: source, File: file))
            .DistinctBy(output => (output.File.Path, output.File.Identity, output.Source.Environment))
            .Select(output => ToSourceFile(output.Source, output.File))
            .ToList();

    private static bool IncludesOtherFiles(ReachedSource source) =>
        source.Rendered.PlainFile is null
        || source.Rendered.DeliveryManifests.Exists(delivery => DeliveryManifests.IsDelivery(delivery.Manifest));

    private SourceSummary SummarizeSources(
        List<ReachedSource> sources,
        List<SourceFile> plainFiles,
        IReadOnlyList<Finding> warnings,
        IEnumerable<SkippedSource> skippedSources
    )
    {
        var skippedBuildInputs = sources.SelectMany(source => source.Rendered.Skipped);
        var claimWarnings = warnings.Where(warning => warning.Cause == OmittedManifests.ClaimedReason);
        var plainManifestFiles = plainFiles.Where(file => tree.Filter.MentionsOwnKind(YamlText.Decode(file.Content.Span)));
        return new(CountManifestsByOwner(sources), [.. skippedSources, .. skippedBuildInputs])
        {
            ReaderCounts = sources.SelectMany(ListManifestPaths).CountBy(path => path).ToImmutableDictionary(),
            ClaimedFiles = claimWarnings.ToImmutableDictionary(warning => warning.Location.Path),
            PlainFiles = [.. plainManifestFiles.Select(file => file.Path)],
        };
    }

    private IEnumerable<string> ListManifestPaths(ReachedSource source) =>
        source.Rendered.Files.Where(HasManifests).Select(file => file.Path).Distinct();

    private ImmutableDictionary<string, int> CountManifestsByOwner(List<ReachedSource> sources)
    {
        var countsByOwner = ImmutableDictionary.CreateBuilder<string, int>();
        foreach (var source in sources)
        {
            foreach (var file in source.Rendered.Files.Where(HasManifests))
            {
                var kustomizationFiles = source.Inputs.Union(file.Inputs).Where(IsKustomization);
                foreach (var owner in source.Owners.Concat(kustomizationFiles))
                {
                    countsByOwner[owner] = countsByOwner.GetValueOrDefault(owner) + 1;
                }
            }
        }

        return countsByOwner.ToImmutable();
    }

    private bool HasManifests(RenderedFile file) => file.IsBuilt || tree.Filter.MentionsOwnKind(YamlText.Decode(file.Content.Span));

    private static bool IsKustomization(string path) => Kustomization.FileNames.Contains(TreePath.GetName(path));

    private SourceFile ToSourceFile(ReachedSource source, RenderedFile file)
    {
        if (!_origins.TryGetValue((source, file.Inputs), out var originAndDigest))
        {
            var inputs = source.Inputs.Union(file.Inputs).ToList();
            var digest = BuildInput.ComputeDigest([
                $"{source.Entry}{source.Environment}",
                .. inputs.SelectMany(path => (string[])[path, tree.GetBlobId(path)]),
            ]);
            originAndDigest = (
                new ManifestOrigin(source.Entry, new(inputs.Select(tree.ToDisplay))) { Environment = source.Environment },
                digest
            );
            _origins[(source, file.Inputs)] = originAndDigest;
        }

        // ManifestReader uses the blob ID as its cache key. Compute the ID from the source files as well as the rendered text, because
        // moving a line in a source file changes the line numbers in findings.
        var blobId = file.Content.IsEmpty || tree.Find(file.Path) is null ? "" : tree.GetBlobId(file.Path);
        return new(tree.ToDisplay(file.Path), BuildInput.ComputeDigest([file.Identity, blobId, originAndDigest.Digest]), file.Content)
        {
            Rendering = new Rendering(originAndDigest.Origin, file) { ArgoSource = source.ArgoSource },
        };
    }

    private sealed class Rendering(ManifestOrigin origin, RenderedFile file) : IManifestRendering
    {
        public ManifestOrigin Origin => origin;

        public (int Application, int Index)? ArgoSource { get; init; }

        public bool IsBuilt => file.IsBuilt;

        public bool IsSubstituted => file.IsSubstituted;

        public void ApplyTo(YamlDocument manifest) => file.Complete(manifest);
    }
}
