using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Sync.Rendering.Inputs;

/// <summary>Resolves the repository and path of a Flux Kustomization or an Argo CD Application, and warns if it is not followed.</summary>
internal sealed class SourceMatcher(SourceTree tree, RepositoryIdentity identity, List<Finding> warnings)
{
    /// <summary>The folders that a skipped source applies with settings of its own. They must not be read without those settings.</summary>
    public HashSet<string> ClaimedFolders { get; } = new(StringComparer.Ordinal);

    /// <summary>The folders that a skipped source may still apply to this cluster. Their manifests must not count as deleted.</summary>
    public HashSet<string> WithheldFolders { get; } = new(StringComparer.Ordinal);

    public RepositoryIdentity Identity => identity;

    /// <summary>Returns the folder that a manifest applies, or null if the manifest refers to another repository or revision.</summary>
    /// <param name="url">Null if the source's definition is not in the repository.</param>
    /// <param name="isBootstrapSource">True if the source is this repository by convention, unless its URL proves otherwise.</param>
    public string? FindFolder(YamlMapping manifest, string path, string? url, string revision, bool isBootstrapSource = false)
    {
        if (url is not null && identity.HasUrl(url))
        {
            return identity.HasRevision(revision)
                ? FindOwnFolder(manifest, path)
                : Withhold(manifest, path, $"it applies revision {Shown.Quoted(revision)}, but the operator follows {identity.Ref}");
        }

        if (url is not null && identity.HasRemoteUrl)
        {
            WithheldFolders.UnionWith(FindSubfolder(path));
            return Skip(
                manifest,
                $"it refers to another repository, {ShowUrl(url)}. If that is this repository, add the URL to formerUrls"
            );
        }

        if (isBootstrapSource)
        {
            return FindOwnFolder(manifest, path);
        }

        if (FindSubfolder(path) is not [var folder])
        {
            return Skip(manifest, "its source cannot be identified as this repository");
        }

        var source = url is null ? "its GitRepository" : ShowUrl(url);
        Warn(manifest, $"is assumed to refer to this repository, because its path exists here. The operator cannot verify {source}");
        return folder;
    }

    /// <summary>Skips a source that applies a folder to this cluster in a way that the operator cannot reproduce.</summary>
    /// <returns>Always null.</returns>
    public string? Withhold(YamlMapping manifest, string path, string reason)
    {
        WithheldFolders.UnionWith(FindSubfolder(path));
        return SkipOtherCluster(manifest, path, reason);
    }

    /// <summary>Skips a source whose folder is not meant for this cluster.</summary>
    /// <returns>Always null.</returns>
    public string? SkipOtherCluster(YamlMapping manifest, string path, string reason)
    {
        ClaimedFolders.UnionWith(FindSubfolder(path));
        return Skip(manifest, reason);
    }

    /// <summary>Every repository has a root folder, so only a subfolder is evidence that a source refers to this repository.</summary>
    private List<string> FindSubfolder(string path) =>
        ResolveFromRoot(path) is { } folder && TreePath.Join("", path.TrimStart('/')) != "" && tree.IsFolder(folder) ? [folder] : [];

    /// <summary>Returns the folder that a manifest applies from this repository.</summary>
    /// <exception cref="BuildException">The path leaves the repository.</exception>
    private string FindOwnFolder(YamlMapping manifest, string path) =>
        ResolveFromRoot(path)
        ?? throw new BuildException(
            manifest.Location,
            $"cannot follow {Shown.Quoted(path)}: it is outside the repository. Correct the path"
        );

    /// <summary>Without a working copy, the nearest parent folder that contains the path is taken as the root.</summary>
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

    /// <summary>Warns that a manifest is not followed.</summary>
    /// <returns>Always null.</returns>
    public string? Skip(YamlMapping manifest, string reason)
    {
        warnings.Add(RenderRules.Warn(RenderRules.SourceSkipped, manifest.Location, $"{Describe(manifest)} is not followed: {reason}"));
        return null;
    }

    public void Warn(YamlMapping manifest, string predicate) =>
        warnings.Add(RenderRules.Warn(RenderRules.SourceDiffers, manifest.Location, $"{Describe(manifest)} {predicate}"));

    /// <summary>Removes credentials, and the query string because it can contain a token.</summary>
    public static string ShowUrl(string url) => Shown.Shorten(Redaction.WithoutSecret.Apply(url.Split('?')[0]), 250);

    private static string Describe(YamlMapping manifest) => $"{manifest.Text("kind")} {Shown.Shorten(manifest.Text("metadata", "name"))}";
}
