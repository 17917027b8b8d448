using System.Text;
using GitOpsOperator.Specs.Yaml;
using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Rendering.Inputs;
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
    private readonly Dictionary<string, RenderedSource> _rendered = new(StringComparer.Ordinal);

    /// <summary>
    /// Registers the names of the ConfigMaps and Secrets that provide Flux variables, so that rendering searches for those objects. Returns
    /// true if any name is new. In that case, the folders must be rendered again.
    /// </summary>
    public bool AddVariableSources(IReadOnlySet<string> names)
    {
        if (names.IsSubsetOf(relevance.VariableSourceNames))
        {
            return false;
        }

        relevance.VariableSourceNames.UnionWith(names);
        _rendered.Clear();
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
        var rendered = new RenderedSource();
        try
        {
            if (!_rendered.TryAdd(source.Key, rendered))
            {
                return _rendered[source.Key];
            }

            RenderFolder(source, rendered);
        }
        catch (BuildException failure)
        {
            rendered.Failure = failure.Finding;
        }

        return rendered;
    }

    /// <summary>Finds the Flux and Argo CD manifests in a plain file.</summary>
    /// <exception cref="BuildException">One of these manifests is malformed, so some of its settings would be lost.</exception>
    public List<DeliveryManifest> FindDeliveryManifests(SourceFile file, YamlScalar? defaultNamespace)
    {
        var text = tree.Decode(file.Content.Span).TrimStart('\uFEFF');
        if (!MayBeNeeded(text))
        {
            return [];
        }

        var isTemplate = tree.Filter.IsForeignHelmTemplate(file.Path, text);
        return
        [
            .. from part in DocumentSplitter.Split(text)
            where MayBeNeeded(part.Text)
            from manifest in YamlTrees.Flatten(DeliveryManifests.Parse(tree.ToDisplay(file.Path), part, isTemplate, !tree.IsKustomizeV1))
            where DeliveryManifests.IsDelivery(manifest) || manifest.GetText("kind") is "ConfigMap" or "Secret" or TemplatedSources.HelmKind
            select new DeliveryManifest(DefaultNamespace.Apply(manifest, defaultNamespace), [file.Path], []),
        ];

        bool MayBeNeeded(string part) =>
            DeliveryManifests.MayContain(part, tree.Filter)
            || relevance.VariableSourceNames.Any(name => part.Contains(name, StringComparison.Ordinal));
    }

    private void RenderFolder(ManifestSource source, RenderedSource rendered)
    {
        var (kind, folder) = tree.Resolve("", source.Folder, rendered.Inputs);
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
            AddBuild(_loader.Load(folder, source.Location, source.Overrides), source, rendered);
            return;
        }

        var scan = source.Directory is { } selection ? scanner.ScanForArgo(folder, selection) : scanner.ScanForFlux(folder);
        var files = RecordScannedFiles(scan, source, rendered).ToList();
        if (!source.IsPlain)
        {
            // Flux fails on a file that is not a manifest. The operator excludes such a file from the build and validates it like any plain
            // file.
            var manifests = files.FindAll(file => file.Content.Span.IndexOf("apiVersion"u8) >= 0);
            files = [.. files.Except(manifests)];
            AddBuild(_loader.Generate(source, manifests.Select(file => file.Path).Concat(scan.BuildFolders)), source, rendered);
        }
        else
        {
            foreach (var subfolder in scan.BuildFolders)
            {
                AddBuild(_loader.Load(subfolder, source.Location), source, rendered);
            }
        }

        files.ForEach(file => AddFile(file, source.DefaultNamespace, rendered));
    }

    private IEnumerable<SourceFile> RecordScannedFiles(FolderScan scan, ManifestSource source, RenderedSource rendered)
    {
        if (scan.Files is RevisionFiles.TooLarge tooLarge)
        {
            throw new BuildException(source.Location, tooLarge.Message.TrimEnd('.'));
        }

        if (scan.Files is not RevisionFiles.Read result)
        {
            return [];
        }

        // Without an unreadable override, an earlier source's definition would take effect.
        if (source.ArgoSource?.Index > 0)
        {
            rendered.Failure = result.Findings.Select(tree.ToDisplay).FirstOrDefault(finding => finding.Severity == FindingSeverity.Error);
        }

        rendered.Findings.AddRange(result.Findings.Select(tree.ToDisplay));
        rendered.Refused.AddRange(result.Refused);
        rendered.Inputs.UnionWith(result.Files.Select(file => file.Path).Concat(result.Refused));
        var marker = Encoding.UTF8.GetBytes(ArgoSkipMarker);
        var skippedFiles = result.Files.RemoveAll(file => source.Directory is null || file.Content.Span.IndexOf(marker) < 0);
        var reason = $"it contains {ArgoSkipMarker}. To manage it, remove that comment";
        rendered.Findings.AddRange(
            from file in skippedFiles
            where tree.Filter.ContainsOwnManifest(tree.Decode(file.Content.Span))
            select OmittedManifests.CreateWarning(tree.GetStart(file.Path), reason)
        );
        return result.Files.Except(skippedFiles);
    }

    private void AddFile(SourceFile file, YamlScalar? defaultNamespace, RenderedSource rendered)
    {
        rendered.DeliveryManifests.AddRange(FindDeliveryManifests(file, defaultNamespace));
        rendered.Files.Add(
            new(file.Path, file.Content, $"{file.BlobId} {defaultNamespace?.Text}", [])
            {
                Complete = manifest => DefaultNamespace.Apply(manifest, defaultNamespace),
            }
        );
    }

    private void AddBuild(Kustomization root, ManifestSource source, RenderedSource rendered)
    {
        var resources = root.All.SelectMany(kustomization => kustomization.Resources).Distinct().ToList();
        rendered.Inputs.UnionWith(root.Inputs);
        rendered.Skipped.AddRange(root.All.SelectMany(kustomization => kustomization.Skipped));
        rendered.Files.AddRange(resources.Where(file => !relevance.MentionsOwnKind(file)).Select(RenderedFile.WithoutManifests));
        if (!relevance.IsRelevant(root))
        {
            return;
        }

        if (root.All.Select(kustomization => kustomization.SettingsError).FirstOrDefault(error => error is not null) is { } settingsError)
        {
            throw settingsError;
        }

        var input = new BuildInput(tree, root);
        var converter = new BuiltManifestConverter(tree, new(tree, input), source, rendered);
        foreach (var manifest in builder.Build(input))
        {
            converter.Add(manifest);
        }
    }
}
