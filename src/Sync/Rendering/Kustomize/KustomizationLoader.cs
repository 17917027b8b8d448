namespace GitOpsOperator.Sync.Rendering.Kustomize;

/// <summary>Loads the kustomizations of one revision. If several overlays share a base, the base is loaded only once.</summary>
internal sealed class KustomizationLoader(SourceTree tree)
{
    private readonly Dictionary<string, Kustomization> _kustomizationsByFolder = new(StringComparer.Ordinal);
    private readonly HashSet<string> _foldersBeingLoaded = new(StringComparer.Ordinal);

    public static string DescribeMissingFile(string folder) =>
        $"cannot build: the folder {DisplayText.Quote(folder)} has no kustomization.yaml. "
        + "Add one, or replace this entry with the paths of the individual files";

    /// <param name="reference">The field that names the folder.</param>
    /// <exception cref="BuildException">The kustomization or an included kustomization is invalid.</exception>
    public Kustomization Load(string folder, SourceLocation reference, YamlMapping? overrides = null)
    {
        var isCacheable = overrides is null || overrides.Entries.Count == 0;
        if (isCacheable && _kustomizationsByFolder.TryGetValue(folder, out var cachedKustomization))
        {
            return cachedKustomization;
        }

        var name = Kustomization.FindFileName(tree.Find(folder)!)
            ?? throw new BuildException(reference, DescribeMissingFile(tree.ToDisplay(folder)));
        var links = new List<string>();
        var (kind, file) = tree.Resolve(folder, name, links);
        if (kind != PathKind.File)
        {
            throw new BuildException(reference, $"cannot build: {name} is a broken symbolic link. Replace it with a file");
        }

        var fields = KustomizationFile.Override(KustomizationFile.Parse(tree.ToDisplay(file), tree.ReadText(file)), overrides);
        var kustomization = new Kustomization(TreePath.GetChild(folder, name), fields);
        kustomization.Settings.UnionWith([file, .. links]);
        ResolveReferences(kustomization, reference);
        if (isCacheable)
        {
            _kustomizationsByFolder[folder] = kustomization;
        }

        return kustomization;
    }

    /// <summary>
    /// Loads a kustomization for inspection, or returns null if it is invalid. The error is reported later if the folder is built.
    /// </summary>
    public Kustomization? TryLoad(string folder)
    {
        try
        {
            return Load(folder, tree.GetStartLocation(folder));
        }
        catch (BuildException)
        {
            return null;
        }
    }

    /// <summary>Creates a kustomization for a folder that has no kustomization file, in the same way as Flux.</summary>
    public Kustomization Generate(ManifestSource source, IEnumerable<string> resources)
    {
        var entries = resources.Select(path => YamlTrees.ToScalar(source.Location, TreePath.GetRelative(source.Folder, path)));
        var fields = YamlTrees.ToMapping(source.Location, ("resources", YamlTrees.ToSequence(source.Location, entries)));
        var kustomization = new Kustomization(
            TreePath.GetChild(source.Folder, Kustomization.FileNames[0]),
            KustomizationFile.Override(fields, source.Overrides)
        );
        ResolveReferences(kustomization, source.Location);
        return kustomization;
    }

    private void ResolveReferences(Kustomization kustomization, SourceLocation reference)
    {
        if (_foldersBeingLoaded.Count >= tree.Limits.MaxTreeDepth)
        {
            throw new RenderLimitException($"has more than {tree.Limits.MaxTreeDepth} levels of nested kustomizations");
        }

        if (!_foldersBeingLoaded.Add(kustomization.Folder))
        {
            throw new BuildException(
                reference,
                $"cannot build: {DisplayText.Quote(tree.ToDisplay(kustomization.Path))} includes itself. Remove this entry"
            );
        }

        try
        {
            new ReferenceResolver(tree, kustomization, (folder, location) => Load(folder, location)).ResolveAll();
        }
        finally
        {
            _foldersBeingLoaded.Remove(kustomization.Folder);
        }
    }
}
