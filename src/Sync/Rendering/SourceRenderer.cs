using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Sync.Rendering.Kustomize;

namespace GitOpsOperator.Sync.Rendering;

/// <summary>
/// Renders one folder with the settings of a <c>ManifestSource</c>. If the folder contains Flux or Argo CD manifests, this class returns
/// them but does not render the folders that they refer to.
/// </summary>
internal sealed class SourceRenderer(SourceTree tree, FolderScanner scanner, BuildRelevance relevance, KustomizeBuilder builder)
{
    private const string ArgoSkipMarker = "+argocd:skip-file-rendering";

    private readonly KustomizationLoader _loader = new(tree);
    private readonly Dictionary<string, RenderedSource> _renderedSourcesByKey = new(StringComparer.Ordinal);

    /// <summary>
    /// Registers the names of the ConfigMaps and Secrets that provide Flux variables, so that rendering searches for those objects. Returns
    /// true if any name is new. In that case, the folders must be rendered again.
    /// </summary>
    public bool TryAddVariableSourcesAndClearCache(IReadOnlySet<string> names)
    {
        if (names.IsSubsetOf(relevance.VariableSourceNames))
        {
            return false;
        }

        relevance.VariableSourceNames.UnionWith(names);
        _renderedSourcesByKey.Clear();
        return true;
    }

    /// <inheritdoc cref="KustomizationLoader.TryLoad"/>
    public Kustomization? TryLoad(string folder) => _loader.TryLoad(folder);

    /// <summary>
    /// Renders a source. A failure is returned instead of thrown, because the repository is rendered in several passes, and the final pass
    /// may no longer need this source.
    /// </summary>
    public RenderedSource Render(ManifestSource source)
    {
        var renderedSource = new RenderedSource { Source = source };
        try
        {
            if (!_renderedSourcesByKey.TryAdd(source.Key, renderedSource))
            {
                return _renderedSourcesByKey[source.Key];
            }

            RenderFolder(source, renderedSource);
        }
        catch (BuildException failure)
        {
            renderedSource.Failure = failure.Finding;
        }

        return renderedSource;
    }

    /// <summary>Finds the Flux and Argo CD manifests in a plain file.</summary>
    /// <exception cref="BuildException">One of these manifests is malformed, so some of its settings would be lost.</exception>
    public List<DeliveryManifest> FindDeliveryManifests(SourceFile file, YamlScalar? defaultNamespace)
    {
        var text = YamlText.Decode(file.Content.Span);
        if (!MayDefineSourceOrVariables(text))
        {
            return [];
        }

        var isTemplate = tree.Filter.IsForeignHelmTemplate(file.Path, text);
        var deliveryManifests = new List<DeliveryManifest>();
        foreach (var part in DocumentSplitter.Split(text).Where(part => MayDefineSourceOrVariables(part.Text)))
        {
            var root = DeliveryManifests.ParseOrWrapTemplate(tree.ToDisplay(file.Path), part, isTemplate);
            foreach (var manifest in YamlTrees.ListManifests(root).Where(DefinesSourceOrVariables))
            {
                deliveryManifests.Add(
                    new(DefaultNamespace.Apply(manifest, defaultNamespace), Inputs: [file.Path], UnresolvedExpressions: [])
                );
            }
        }

        return deliveryManifests;
    }

    private bool MayDefineSourceOrVariables(string text) =>
        DeliveryManifests.MayContain(text, tree.Filter)
        || relevance.VariableSourceNames.Any(name => text.Contains(name, StringComparison.Ordinal));

    private static bool DefinesSourceOrVariables(YamlMapping manifest) =>
        DeliveryManifests.IsDelivery(manifest) || manifest.GetText("kind") is "ConfigMap" or "Secret" or TemplatedSources.HelmKind;

    private void RenderFolder(ManifestSource source, RenderedSource renderedSource)
    {
        var (kind, folder) = tree.Resolve("", source.Folder, renderedSource.Inputs);
        if (kind != PathKind.Folder)
        {
            throw new BuildException(
                source.Location,
                $"cannot render {DisplayText.Quote($"/{source.Folder}")}: no such folder in this repository. Correct the path, or "
                    + "skip the folder by adding it to .gitopsignore in the repository root"
            );
        }

        source = source with { Folder = folder };
        if (source.Directory is null && scanner.IsBuildFolder(folder))
        {
            AddBuild(_loader.Load(folder, source.Location, source.Overrides), source, renderedSource);
            return;
        }

        var scan = source.Directory is { } selection ? scanner.ScanForArgo(folder, selection) : scanner.ScanForFlux(folder);
        var files = RecordScanAndSelectFiles(scan, source, renderedSource).ToList();
        if (source.IsPlain)
        {
            foreach (var buildFolder in scan.BuildFolders)
            {
                AddBuild(_loader.Load(buildFolder, source.Location), source, renderedSource);
            }
        }
        else
        {
            // Flux fails on a file that is not a manifest. The operator excludes such a file from the build and validates it like any plain
            // file.
            var manifestFiles = files.FindAll(file => file.Content.Span.IndexOf("apiVersion"u8) >= 0);
            files = [.. files.Except(manifestFiles)];
            AddBuild(_loader.Generate(source, manifestFiles.Select(file => file.Path).Concat(scan.BuildFolders)), source, renderedSource);
        }

        files.ForEach(file => AddFile(file, source, renderedSource));
    }

    private IEnumerable<SourceFile> RecordScanAndSelectFiles(FolderScan scan, ManifestSource source, RenderedSource renderedSource)
    {
        if (scan.Files is RevisionFiles.TooLarge tooLarge)
        {
            throw new BuildException(source.Location, tooLarge.Message.TrimEnd('.'));
        }

        if (scan.Files is not RevisionFiles.Read scannedFiles)
        {
            return [];
        }

        // Without an unreadable override, an earlier source's definition would take effect.
        var mayOverrideEarlierSource = source.ArgoSource?.Index > 0;
        if (mayOverrideEarlierSource)
        {
            renderedSource.Failure = scannedFiles
                .Findings.Select(tree.ToDisplay)
                .FirstOrDefault(finding => finding.Severity == FindingSeverity.Error);
        }

        renderedSource.Findings.AddRange(scannedFiles.Findings.Select(tree.ToDisplay));
        renderedSource.Refused.AddRange(scannedFiles.Refused);
        renderedSource.Inputs.UnionWith(scannedFiles.Files.Select(file => file.Path).Concat(scannedFiles.Refused));
        return OmitFilesWithArgoSkipMarker(scannedFiles, source, renderedSource);
    }

    private IEnumerable<SourceFile> OmitFilesWithArgoSkipMarker(
        RevisionFiles.Read scannedFiles,
        ManifestSource source,
        RenderedSource renderedSource
    )
    {
        var marker = Encoding.UTF8.GetBytes(ArgoSkipMarker);
        var isArgoDirectory = source.Directory is not null;
        var skippedFiles = scannedFiles.Files.Where(file => isArgoDirectory && file.Content.Span.IndexOf(marker) >= 0).ToList();
        var reason = $"it contains {ArgoSkipMarker}. To manage it, remove that comment";
        foreach (var file in skippedFiles.Where(file => tree.Filter.ContainsOwnManifest(YamlText.Decode(file.Content.Span))))
        {
            renderedSource.Findings.Add(OmittedManifests.CreateWarning(tree.GetStartLocation(file.Path), reason));
        }
        return scannedFiles.Files.Except(skippedFiles);
    }

    private void AddFile(SourceFile file, ManifestSource source, RenderedSource renderedSource)
    {
        var (defaultNamespace, hold) = (source.DefaultNamespace, source.Hold);
        renderedSource.DeliveryManifests.AddRange(FindDeliveryManifests(file, defaultNamespace));
        renderedSource.PrerequisiteReaders.Add(() =>
            RevisionFiles.Read.ReadPrerequisites(file).Select(item => item.WithDefaultNamespace(defaultNamespace?.Text))
        );
        renderedSource.Files.Add(
            new(file.Path, file.Content, $"{file.BlobId} {defaultNamespace?.Text} {hold?.Reason}", [])
            {
                Complete = manifest =>
                {
                    DefaultNamespace.Apply(manifest, defaultNamespace);
                    hold?.AddErrorTo(manifest);
                },
            }
        );
    }

    /// <summary>Reads the resources of a build that the operator does not run. Only the outermost namespace setting is applied.</summary>
    private void AddUnbuiltPrerequisites(Kustomization root, ManifestSource source, RenderedSource renderedSource)
    {
        foreach (var file in root.All.SelectMany(kustomization => kustomization.Resources).Distinct())
        {
            Add(relevance.ReadPrerequisites(file), layer => layer.Includes(file));
        }

        foreach (var (secret, origin) in GeneratedSecrets.Read(tree, root))
        {
            Add([secret], layer => layer.All.Contains(origin));
        }

        void Add(IEnumerable<Prerequisite> prerequisites, Func<Kustomization, bool> includesThem)
        {
            var namespaces = root.All.Where(includesThem).Select(layer => layer.Fields.GetText("namespace"));
            renderedSource.PrerequisiteReaders.Add(() =>
                prerequisites.Select(item =>
                    item.WithNamespace(namespaces.FirstOrDefault(name => name.Length > 0))
                        .WithDefaultNamespace(source.DefaultNamespace?.Text)
                )
            );
        }
    }

    private void AddBuild(Kustomization root, ManifestSource source, RenderedSource renderedSource)
    {
        var resources = root.All.SelectMany(kustomization => kustomization.Resources).Distinct().ToList();
        renderedSource.Builds.Add(root);
        renderedSource.Inputs.UnionWith(root.Inputs);
        renderedSource.Skipped.AddRange(root.All.SelectMany(kustomization => kustomization.Skipped));
        renderedSource.Files.AddRange(resources.Where(file => !relevance.MentionsOwnKind(file)).Select(RenderedFile.WithoutManifests));
        if (!relevance.IsRelevant(root))
        {
            AddUnbuiltPrerequisites(root, source, renderedSource);
            return;
        }

        BuiltManifestConverter.AddBuild(tree, builder, root, source, renderedSource);
    }
}
