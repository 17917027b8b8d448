using GitOpsOperator.Sync.Rendering.Argo;

namespace GitOpsOperator.Sync.Rendering.Helm;

/// <summary>The manifests that define releases in one part of one revision.</summary>
internal sealed class ReleaseCatalog(SourceTree tree, RepositoryIdentity identity, List<ManifestGroup> groups)
{
    /// <summary>The kind of a manifest that stands for an entry of a kustomization's <c>helmCharts</c>.</summary>
    public const string KustomizeChartKind = "helmCharts entry";

    private readonly SourceMatcher _matcher = new(tree, identity, new(tree, rootFolder: ""), warnings: []);
    private readonly Dictionary<DeliveryManifest, ReleaseDefinition> _fluxReleases = [];

    public SourceTree Tree => tree;

    public List<ManifestGroup> Groups => groups;

    /// <summary>The releases of Argo CD, which the search for sources has already parsed.</summary>
    public List<ReleaseDefinition> ArgoReleases { get; } = [];

    /// <summary>The errors of the sources that could not be searched.</summary>
    public List<Finding> SourceErrors { get; init; } = [];

    /// <summary>Opens the catalog of the whole repository, in which a release can have its source and its values.</summary>
    public Func<ReleaseCatalog>? OpenFallback { get; init; }

    public IEnumerable<Finding> Errors => SourceErrors.Concat(groups.Select(group => group.Error).OfType<Finding>());

    public IEnumerable<DeliveryManifest> Manifests => groups.SelectMany(group => group.Manifests ?? []);

    public bool HasReleases => ArgoReleases.Count > 0 || groups.Exists(group => group.MayDefine("HelmRelease"));

    /// <summary>Returns the releases of Argo CD, and the Flux releases of the groups that are loaded so far.</summary>
    public List<ReleaseDefinition> ListReleases()
    {
        foreach (
            var manifest in Manifests
                .Where(manifest => manifest.Kind is "HelmRelease" or KustomizeChartKind)
                .Except(_fluxReleases.Keys)
                .ToList()
        )
        {
            _fluxReleases[manifest] = manifest.Kind == KustomizeChartKind ? ReadKustomizeChart(manifest) : FluxRelease.Read(this, manifest);
        }

        return [.. ArgoReleases, .. _fluxReleases.Values];
    }

    public void Load(string kind, string name) =>
        groups.FindAll(group => group.Manifests is null && group.MayDefine(kind) && group.Mentions(name)).ForEach(group => group.Load());

    /// <summary>If several environments define the object, returns the definition that is closest to its user.</summary>
    public DeliveryManifest? Find(string kind, string @namespace, string name, DeliveryManifest user)
    {
        DeliveryManifest? FindLoaded() =>
            Manifests
                .Where(manifest => manifest.Kind == kind && manifest.Name == name)
                .Where(manifest => manifest.Namespace == @namespace || manifest.Namespace == "" || @namespace == "")
                .MaxBy(manifest =>
                    (manifest.Namespace == @namespace, user.MeasureCloseness(manifest), manifest.Inputs.Intersect(user.Inputs).Count())
                );

        if (FindLoaded() is not { } loaded || loaded.Environment != user.Environment)
        {
            Load(kind, name);
        }

        return FindLoaded() ?? OpenFallback?.Invoke().Find(kind, @namespace, name, user);
    }

    /// <summary>Returns null if a Git source refers to the revision that is being read.</summary>
    /// <param name="path">The chart or values file that the release reads. If it exists here, the URL may be a mirror.</param>
    public string? ExplainForeignSource(ReleaseDefinition release, string url, string revision, string path)
    {
        release.GitRevisions.AddRange(identity.IsPreview ? [revision is "" ? "HEAD" : revision] : []);
        if (identity.HasUrl(url) || !identity.HasRemoteUrl)
        {
            return _matcher.ExplainOtherRevision(revision);
        }

        // Both versions are read from the checkout, which would hide a change of the URL.
        release.GitRevisions.AddRange(identity.IsPreview ? [SourceMatcher.RedactUrl(url)] : []);
        var (kind, resolvedPath) = tree.Resolve("", path.TrimStart('/'), []);
        var mayBeMirror = kind == PathKind.File || (kind == PathKind.Folder && HelmCharts.IsChart(tree.Find(resolvedPath)));
        var question = $"whether {SourceMatcher.RedactUrl(url)} is a mirror of this repository";
        if (mayBeMirror && identity.IsPreview)
        {
            release.NotChecked.Add($"{question}, as the preview assumes. To confirm it, set --repository-url");
            return null;
        }

        if (kind == PathKind.File)
        {
            release.NotChecked.Add($"{question}. If it is, add it to formerUrls");
            release.UnrenderedSettings.Add(tree.GetBlobId(resolvedPath));
        }

        return _matcher.ExplainOtherRepository(url) ?? $"it is in another repository, {SourceMatcher.RedactUrl(url)}. Preview it there";
    }

    /// <summary>A preview shows the releases of all clusters, so equal names in different clusters must not hide each other.</summary>
    public string? IdentifyCluster(DeliveryManifest application) =>
        identity.IsPreview ? ArgoApplication.GetRemoteDestination(application.Manifest) : null;

    public string? ExplainOtherDestination(DeliveryManifest application) =>
        new ArgoApplication(tree, _matcher).ExplainOtherDestination(application.Manifest);

    private ReleaseDefinition ReadKustomizeChart(DeliveryManifest entry)
    {
        var spec = entry.Manifest.Find("spec");
        var release = new ReleaseDefinition(entry, new(entry.Namespace, entry.Name))
        {
            ChartName = spec.GetText("name"),
            ChartUrl = spec.GetText("repo"),
        };
        release.UnrenderedSettings.AddRange(entry.Inputs.Where(path => tree.Find(path)?.Size is not null).Select(tree.ReadText));
        return release.Read(
            () => release.RefuseUnsupported("Kustomize's helmCharts is not supported. Use a HelmRelease or an Application"),
            spec
        );
    }
}
