using GitOpsOperator.Sync.Files;
using GitOpsOperator.Sync.Rendering.Inputs;
using GitOpsOperator.Sync.Rendering.Kustomize;

namespace GitOpsOperator.Sync.Rendering;

/// <summary>
/// Renders the configured folder of a repository. Rendering starts from the plain files and the outermost Kustomize folders. A file or
/// folder is not rendered on its own if a Kustomize build, Flux Kustomization or Argo CD Application already includes it. For example, a
/// Kustomize base next to its overlay does not define a second set of clusters.
/// </summary>
internal sealed class FolderRenderer(
    SourceTree tree,
    FolderScanner scanner,
    SourceRenderer sources,
    RepositoryIdentity identity,
    string path
)
{
    /// <summary>
    /// The maximum number of rendering passes over the folder. A ConfigMap that provides Flux variables can itself use variables from
    /// another ConfigMap. Each pass resolves one level of such dependencies.
    /// </summary>
    private const int MaxPasses = 10;

    /// <summary>
    /// The files that are already rendered through a Flux Kustomization or Argo CD Application, and are therefore not read directly.
    /// </summary>
    private readonly HashSet<string> _included = new(StringComparer.Ordinal);

    /// <summary>
    /// The files that must be read directly even though another file includes them. If two files include each other, skipping both would
    /// lose their manifests.
    /// </summary>
    private readonly HashSet<string> _alwaysRead = new(StringComparer.Ordinal);

    private readonly FolderClaims _claims = new(tree, path);

    public RevisionFiles Render()
    {
        var scan = scanner.ScanConfigured(path);
        return scan.Files switch
        {
            RevisionFiles.Read files => RenderUntilStable(files, scan.BuildFolders),
            RevisionFiles.Empty empty when scan.BuildFolders.Count > 0 => RenderUntilStable(new([], empty.Findings, []), scan.BuildFolders),
            _ => scan.Files,
        };
    }

    private RevisionFiles RenderUntilStable(RevisionFiles.Read plainFiles, IReadOnlyList<string> kustomizeFolders)
    {
        var (buildFolders, buildInputs) = FindTopLevelBuilds(kustomizeFolders);
        var files = plainFiles.Files.RemoveAll(file => buildInputs.Contains(file.Path));
        SourceWalk? previous = null;
        for (var pass = 0; pass < MaxPasses; pass++)
        {
            var fileEntries = files.Where(file => IsVisible(file.Path)).Select(RenderFile);
            var buildEntries = buildFolders.Select(FindKustomizationFile).Where(IsVisible).Select(RenderBuild);
            var (walk, directSources, isStable) = RunPass([.. fileEntries, .. buildEntries], previous);
            if (isStable)
            {
                return walk.Failure is { } failure
                    ? new RevisionFiles.BuildFailed(failure)
                    : Combine(plainFiles, [.. directSources, .. walk.Followed.Values], walk);
            }

            previous = walk;
        }

        throw new RenderLimitException("has a circular dependency between Flux variables");
    }

    private (SourceWalk Walk, List<ReachedSource> DirectSources, bool IsStable) RunPass(
        List<(string Path, ReachedSource Source)> entries,
        SourceWalk? previous
    )
    {
        var directSources = entries
            .Where(entry => !_included.Contains(entry.Path))
            .Select(entry => _claims.Covers(entry.Path) ? KeepOnlySources(entry.Source) : entry.Source)
            .ToList();
        var claimCount = _claims.Count;
        var walk = new SourceWalk(tree, sources, identity, _claims, previous, IsSkipped);
        walk.Run(directSources, entries.Where(entry => _included.Contains(entry.Path)).Select(entry => (entry.Source, entry.Path)));
        var hasChanged = sources.AddVariableSources(walk.Catalog.VariableSourceNames);
        hasChanged |= UpdateIncluded(walk, entries.Select(entry => entry.Path));
        hasChanged |= _claims.Count != claimCount;
        var followsSameSources = walk.Followed.Keys.ToHashSet().SetEquals(previous?.Followed.Keys ?? Enumerable.Empty<string>());
        return (walk, directSources, IsStable: !hasChanged && followsSameSources);
    }

    private RevisionFiles.Read Combine(RevisionFiles.Read plainFiles, List<ReachedSource> reachedSources, SourceWalk walk)
    {
        var usedFiles = reachedSources.SelectMany(source => source.Rendered.PlainFile is { } file ? [file.Path] : source.Rendered.Inputs);
        var reportedFiles = plainFiles.Findings.Select(finding => finding.Location.Path);
        var omitted = new OmittedManifests(tree, scanner, _claims).Find(path, usedFiles.Concat(reportedFiles));
        return new RenderedFiles(tree).Combine(plainFiles, reachedSources, [.. walk.Warnings, .. omitted], walk.Skipped);
    }

    private bool IsVisible(string file) => !_claims.Hides(file);

    private static ReachedSource KeepOnlySources(ReachedSource source)
    {
        var rendered = new RenderedSource { Failure = source.Rendered.Failure };
        rendered.DeliveryManifests.AddRange(source.Rendered.DeliveryManifests);
        rendered.Skipped.AddRange(source.Rendered.Skipped);
        return source with { Rendered = rendered };
    }

    /// <summary>A source is redundant if it applies the configured folder without changing any manifest.</summary>
    private bool IsSkipped(ManifestSource source) =>
        scanner.IsIgnored(source.Folder) || (source.Folder == path && source is { IsPlain: true, DefaultNamespace: null, Directory: null });

    private (List<string> Folders, HashSet<string> Inputs) FindTopLevelBuilds(IReadOnlyList<string> folders)
    {
        var candidates = folders.Select(folder => (Folder: folder, Kustomization: sources.TryLoad(folder))).ToList();
        var builds = candidates
            .Select(candidate => candidate.Kustomization)
            .OfType<Kustomization>()
            .Where(build => !build.IsComponent || build.Folder == path)
            .ToList();
        var included = builds.SelectMany(build => build.All.Skip(1)).Select(build => build.Folder).ToHashSet();
        var buildsAndInvalid = candidates.Where(candidate => candidate.Kustomization is null || builds.Contains(candidate.Kustomization));
        var topLevel = buildsAndInvalid.Where(candidate => !included.Contains(candidate.Folder));
        return ([.. topLevel.Select(build => build.Folder)], [.. builds.SelectMany(build => build.Inputs)]);
    }

    private (string Path, ReachedSource Source) RenderFile(SourceFile file)
    {
        var rendered = new RenderedSource { PlainFile = file };
        rendered.DeliveryManifests.AddRange(sources.FindDeliveryManifests(file, defaultNamespace: null));
        return (file.Path, new(rendered, tree.GetStart(file.Path), []));
    }

    private string FindKustomizationFile(string folder) => TreePath.GetChild(folder, Kustomization.FindFileName(tree.Find(folder)!)!);

    private (string Path, ReachedSource Source) RenderBuild(string file) =>
        (file, new(sources.Render(new(TreePath.GetParent(file), tree.GetStart(file))), tree.GetStart(file), []));

    /// <returns>True if <c>_included</c> has changed.</returns>
    private bool UpdateIncluded(SourceWalk walk, IEnumerable<string> entries)
    {
        var inputs = walk.Followed.Values.SelectMany(source => source.Rendered.Inputs).ToHashSet();
        _alwaysRead.UnionWith(_included.Where(entry => !inputs.Contains(entry)));
        var included = entries.Where(entry => inputs.Contains(entry) && !_alwaysRead.Contains(entry)).ToHashSet();
        var hasChanged = !_included.SetEquals(included);
        _included.Clear();
        _included.UnionWith(included);
        return hasChanged;
    }
}
