using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Yaml;
using GitOpsOperator.Sync.Files;

namespace GitOpsOperator.Sync.Rendering.Inputs;

/// <summary>
/// Finds the folder of this repository that a Flux Kustomization or an Argo CD Application applies. Adds a warning if the operator must
/// skip the Kustomization or Application.
/// </summary>
internal sealed class SourceMatcher(SourceTree tree, RepositoryIdentity identity, List<Finding> warnings)
{
    /// <summary>
    /// The folders that belong to skipped Flux and Argo CD sources. The operator must not read these folders as plain files, because the
    /// manifests would lack the source's settings, such as patches and variables.
    /// </summary>
    public HashSet<string> ClaimedFolders { get; } = new(StringComparer.Ordinal);

    public List<SkippedSource> Skipped { get; } = [];

    public RepositoryIdentity Identity => identity;

    /// <summary>
    /// Returns the folder that a Flux Kustomization or Argo CD Application applies, or null if the operator skips the Kustomization or
    /// Application.
    /// </summary>
    /// <param name="url">The source's URL, or null if the source is not defined in the repository.</param>
    /// <param name="obstacle">A reason to skip the manifest even if it refers to this repository, or null if no such reason exists.</param>
    /// <param name="isBootstrapSource">
    /// True if the source is the GitRepository that <c>flux bootstrap</c> creates. That GitRepository is assumed to point to this
    /// repository, unless it specifies a different URL.
    /// </param>
    public string? FindFolder(
        YamlMapping manifest,
        string path,
        string? url,
        string revision,
        string? obstacle,
        bool isBootstrapSource = false
    )
    {
        var hasOwnUrl = url is not null && identity.HasUrl(url);
        if (url is not null && !hasOwnUrl && identity.HasRemoteUrl)
        {
            var advice =
                $"the source points to a different repository ({ShowUrl(url)}). "
                + "If that is another URL for this repository, add the URL to formerUrls";
            return Skip(manifest, path, obstacle ?? advice);
        }

        var isOwn = hasOwnUrl || isBootstrapSource;
        if (hasOwnUrl && !identity.HasRevision(revision))
        {
            obstacle ??= $"the source uses revision {DisplayText.Quoted(revision)}, but the operator tracks {identity.Ref}";
        }

        if (obstacle is not null)
        {
            return isOwn ? Claim(manifest, path, obstacle) : Skip(manifest, path, obstacle);
        }

        if (isOwn)
        {
            return FindOwnFolder(manifest, path);
        }

        if (FindSubfolder(path) is not { } folder)
        {
            return Skip(manifest, path, "cannot confirm that the source is this repository");
        }

        var source = url is null ? "the referenced GitRepository" : ShowUrl(url);
        Warn(manifest, $"is assumed to use this repository, because the path exists here. Cannot confirm that {source} is this repository");
        return folder;
    }

    /// <summary>
    /// Skips a Flux Kustomization or Argo CD Application that refers to this repository, and adds its target folder to
    /// <c>ClaimedFolders</c>. The folder is not added if it contains the skipped manifest itself. Adding that folder would hide the
    /// manifest from the operator.
    /// </summary>
    /// <returns>Always null.</returns>
    public string? Claim(YamlMapping manifest, string path, string reason)
    {
        if (FindSubfolder(path) is { } folder && !TreePath.IsWithin(TreePath.Join(tree.ShownFrom, manifest.Location.Path) ?? "", folder))
        {
            ClaimedFolders.Add(folder);
        }

        return Skip(manifest, path, reason);
    }

    /// <summary>
    /// Returns the subfolder at the path, or null if there is no such subfolder. The root folder is excluded, because it exists in every
    /// repository and therefore cannot identify this repository.
    /// </summary>
    private string? FindSubfolder(string path) =>
        ResolveFromRoot(path) is { } folder && TreePath.Join("", path.TrimStart('/')) != "" && tree.IsFolder(folder) ? folder : null;

    /// <summary>Returns the folder in this repository that a Flux Kustomization or Argo CD Application applies.</summary>
    /// <exception cref="BuildException">The path is outside the repository.</exception>
    private string FindOwnFolder(YamlMapping manifest, string path) =>
        ResolveFromRoot(path)
        ?? throw new BuildException(
            manifest.Location,
            $"cannot render {DisplayText.Quoted(path)}: the path is outside the repository. Correct the path"
        );

    /// <summary>
    /// Resolves a path that is relative to the repository root. Outside a Git working copy, the root is unknown. In that case, the root is
    /// assumed to be the nearest parent folder that contains the path.
    /// </summary>
    private string? ResolveFromRoot(string path)
    {
        var relative = path.TrimStart('/');
        if (!tree.IsRootUnknown)
        {
            return TreePath.Join("", relative);
        }

        var candidates = TreePath.FromRoot(tree.ShownFrom).Skip(1).Reverse().Select(root => TreePath.Join(root, relative)).ToList();
        return candidates.Find(folder => folder is not null && tree.IsFolder(folder)) ?? candidates.FirstOrDefault();
    }

    /// <summary>Warns that the operator skips a Flux or Argo CD manifest.</summary>
    /// <returns>Always null.</returns>
    public string? Skip(YamlMapping manifest, string path, string reason)
    {
        warnings.Add(RenderRules.Warn(RenderRules.SourceSkipped, manifest.Location, $"skipped {Describe(manifest)}: {reason}"));
        Skipped.Add(new(IdOf(manifest), path, warnings[^1]));
        return null;
    }

    public static string IdOf(YamlMapping manifest) =>
        $"{manifest.Text("kind")} {manifest.Text("metadata", "namespace")}/{manifest.Text("metadata", "name")}";

    public void Warn(YamlMapping manifest, string predicate) =>
        warnings.Add(RenderRules.Warn(RenderRules.SourceDiffers, manifest.Location, $"{Describe(manifest)} {predicate}"));

    /// <summary>Formats a URL for display. Removes the credentials and also the query string, which can contain a token.</summary>
    public static string ShowUrl(string url) => DisplayText.Shorten(Redaction.WithoutSecret.Apply(url.Split('?')[0]), 250);

    private static string Describe(YamlMapping manifest) =>
        $"{manifest.Text("kind")} {DisplayText.Shorten(manifest.Text("metadata", "name"))}";
}
