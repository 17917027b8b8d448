namespace GitOpsOperator.Sync.Rendering.Inputs;

/// <summary>
/// Finds the folder of this repository that a Flux Kustomization or an Argo CD Application applies. Adds a warning if the operator must
/// skip the Kustomization or Application.
/// </summary>
internal sealed partial class SourceMatcher(SourceTree tree, RepositoryIdentity identity, FolderClaims claims, List<Finding> warnings)
{
    public const string Workaround =
        "To manage the source's manifests, create a kustomization that lists their files and sets the same namespace, patches and "
        + "values. Add its folder under repositories in the operator's configuration";

    public const string UnconfirmedSource = "cannot confirm that the source is this repository";

    public List<SkippedSource> Skipped { get; } = [];

    public RepositoryIdentity Identity => identity;

    /// <summary>Returns null if the operator skips the Kustomization or Application.</summary>
    /// <param name="url">The source's URL, or null if the source is not defined in the repository.</param>
    /// <param name="skipReason">A reason to skip the manifest even if it refers to this repository, or null if there is none.</param>
    /// <param name="isBootstrapSource">
    /// True if the source is the GitRepository that <c>flux bootstrap</c> creates. That GitRepository is assumed to point to this
    /// repository, unless it specifies a different URL.
    /// </param>
    public string? ResolveFolderOrSkip(
        YamlMapping manifest,
        string path,
        string? url,
        string revision,
        string? skipReason,
        bool isBootstrapSource = false
    )
    {
        var hasOwnUrl = url is not null && identity.HasUrl(url);
        if (url is not null && ExplainOtherRepository(url) is { } otherRepositoryReason)
        {
            // A URL is probably an alias if its path exists here, so that warning is not grouped with the warnings for other URLs.
            var mayBeAlias = skipReason is null && FindSubfolder(path) is not null;
            var cause = mayBeAlias ? RedactUrl(url) : null;
            return SkipSource(manifest, path, skipReason ?? otherRepositoryReason, cause);
        }

        var isOwnRepository = hasOwnUrl || isBootstrapSource;
        var otherRevisionReason = hasOwnUrl && skipReason is null ? ExplainOtherRevision(revision) : null;
        if ((skipReason ?? otherRevisionReason) is not { } reason)
        {
            return isOwnRepository ? FindOwnFolder(manifest, path) : AssumeOwnFolderOrSkip(manifest, path, url);
        }

        if (hasOwnUrl && ResolveFromRoot(path) is { } ownFolder)
        {
            claims.ClaimPath(ownFolder);
        }

        ClaimPath(path);
        return isOwnRepository ? ClaimFolderAndSkipSource(manifest, path, reason) : SkipSource(manifest, path, reason);
    }

    private string? AssumeOwnFolderOrSkip(YamlMapping manifest, string path, string? url)
    {
        if (FindSubfolder(path) is not { } folder)
        {
            ClaimPath(path);
            return SkipSource(manifest, path, UnconfirmedSource);
        }

        var sourceDescription = url is null ? "the referenced GitRepository" : RedactUrl(url);
        Warn(
            manifest,
            $"is assumed to use this repository, because the path exists here. Cannot confirm that {sourceDescription} is this repository"
        );
        return folder;
    }

    public string? ExplainOtherRepository(string url)
    {
        var mayBeThisRepository = identity.HasUrl(url) || !identity.HasRemoteUrl || identity.IsPreview;
        if (mayBeThisRepository)
        {
            return null;
        }

        return $"the source points to a different repository, \"{RedactUrl(url)}\". If that is another URL for this repository, "
            + "add it to formerUrls, or pass it with --repository-url";
    }

    public string? ExplainOtherRevision(string revision) =>
        identity.HasRevision(revision)
            ? null
            : $"the source uses revision {DisplayText.Quote(revision)}, but the operator tracks {identity.Ref}";

    /// <summary>Claims a path from the repository's root. The root itself is not claimed, because every repository has one.</summary>
    public void ClaimPath(string path)
    {
        if (TreePath.Join("", path.TrimStart('/')) is { Length: > 0 } relativePath)
        {
            tree.PossibleRoots.ToList().ForEach(root => claims.ClaimPath(TreePath.GetChild(root, relativePath)));
        }
    }

    /// <summary>Skips a Flux Kustomization or Argo CD Application that refers to this repository, and claims its folder.</summary>
    /// <returns>Always null.</returns>
    public string? ClaimFolderAndSkipSource(YamlMapping manifest, string path, string reason)
    {
        if (FindSubfolder(path) is { } folder)
        {
            claims.ClaimPath(folder);
        }

        return SkipSource(manifest, path, reason);
    }

    /// <summary>
    /// Returns the subfolder at the path, or null if there is no such subfolder. The root folder is excluded, because it exists in every
    /// repository and therefore cannot identify this repository.
    /// </summary>
    private string? FindSubfolder(string path) =>
        ResolveFromRoot(path) is { } folder && TreePath.Join("", path.TrimStart('/')) != "" && tree.IsFolder(folder) ? folder : null;

    /// <exception cref="BuildException">The path is outside the repository.</exception>
    private string FindOwnFolder(YamlMapping manifest, string path) =>
        ResolveFromRoot(path)
        ?? throw new BuildException(
            manifest.Location,
            $"cannot render {DisplayText.Quote(path)}: the path is outside the repository. Correct the path"
        );

    /// <summary>
    /// Resolves a path that is relative to the repository root. Outside a Git working copy, the root is unknown. In that case, the root is
    /// assumed to be the nearest parent folder that contains the path.
    /// </summary>
    private string? ResolveFromRoot(string path)
    {
        var relativePath = path.TrimStart('/');
        var candidates = tree.PossibleRoots.Select(root => TreePath.Join(root, relativePath)).ToList();
        return candidates.Find(folder => folder is not null && tree.IsFolder(folder)) ?? candidates.FirstOrDefault();
    }

    /// <returns>Always null.</returns>
    public string? SkipSource(YamlMapping manifest, string path, string reason, string? cause = null, string part = "")
    {
        cause ??= QuotedValuePattern().Replace(reason, "");
        var message = $"skipped {part}{Describe(manifest)}: {reason}";
        var warning = RenderRules.CreateWarning(RenderRules.SourceSkipped, manifest.Location, message, cause);
        warnings.Add(warning);
        Skipped.Add(new(GetId(manifest), path, warning));
        return null;
    }

    public static string GetId(YamlMapping manifest) =>
        $"{manifest.GetText("kind")} {manifest.GetText("metadata", "namespace")}/{manifest.GetText("metadata", "name")}";

    public void Warn(YamlMapping manifest, string message)
    {
        var cause = QuotedValuePattern().Replace(message, "");
        warnings.Add(RenderRules.CreateWarning(RenderRules.SourceDiffers, manifest.Location, $"{Describe(manifest)} {message}", cause));
    }

    /// <summary>Formats a URL for display. Removes the credentials and also the query string, which can contain a token.</summary>
    public static string RedactUrl(string url) => DisplayText.EscapeAndShorten(Redaction.WithoutSecret.Redact(url.Split('?')[0]), 250);

    public static string Describe(YamlMapping manifest) =>
        $"{manifest.GetText("kind")} {DisplayText.EscapeAndShorten(manifest.GetText("metadata", "name"))}";

    [GeneratedRegex("\".*\"", RegexOptions.CultureInvariant)]
    private static partial Regex QuotedValuePattern();
}
