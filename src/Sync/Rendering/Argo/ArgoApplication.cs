using GitOpsOperator.Sync.Rendering.Kustomize;

namespace GitOpsOperator.Sync.Rendering.Argo;

/// <summary>
/// Determines which folders an Argo CD Application applies, and with which settings. See
/// https://argo-cd.readthedocs.io/en/stable/user-guide/application_sources/
/// </summary>
internal sealed class ArgoApplication(SourceTree tree, SourceMatcher matcher)
{
    public const string HelmObstacle = "the Application uses Helm, whose output the operator never applies";
    public const string OtherDestinationFix = "To preview it, add it to --argo-destination";
    private const string InCluster = "in-cluster";
    private const string InClusterServer = "https://kubernetes.default.svc";

    private int _applicationCount;

    public List<ManifestSource> ResolveOrSkipSources(DeliveryManifest delivery)
    {
        var application = delivery.Manifest;
        var sourceNodes = ListSources(application);

        sourceNodes.ForEach(ClaimValuesFiles);
        foreach (var chart in sourceNodes.Select(source => source.GetText("chart")).Where(chart => chart.Length > 0))
        {
            var warning = HelmCharts.CreateSkippedChartWarning(application.Location, chart, tree.Filter);
            matcher.Skipped.Add(new(SourceMatcher.GetId(application), chart, warning) { IsExternal = true });
        }

        matcher.ClaimPath(application.GetText("spec", "sourceHydrator", "drySource", "path"));

        // Skip sources that are not manifest folders. A source with a chart field refers to a Helm repository. A source without a path
        // field only provides values files for Helm.
        var gitSources = sourceNodes.FindAll(source => source.GetText("chart").Length == 0);
        var folderSources = gitSources.FindAll(source => sourceNodes.Count == 1 || source.Find("path") is not null);
        var sources = folderSources.Select(source => ResolveSourceOrSkip(delivery, source)).OfType<ManifestSource>();

        // Generated Applications can share a name if the operator cannot evaluate it.
        var applicationId = ++_applicationCount;
        return [.. sources.Select((source, index) => source with { ArgoSource = (applicationId, index) })];
    }

    public static List<YamlNode> ListSources(YamlMapping application) =>
        application.GetItems("spec", "sources") is { Count: > 0 } sources ? sources : [application.Find("spec", "source") ?? application];

    /// <summary>Selects the tool as Argo CD does: explicit settings take precedence over the files in the folder.</summary>
    /// <param name="folder">The source's folder, or null if it is not in this repository.</param>
    public static ArgoSourceKind Classify(YamlNode source, SourceEntry? folder)
    {
        if (source.GetText("chart").Length > 0 || HasSettings(source.Find("helm")))
        {
            return ArgoSourceKind.Helm;
        }

        if (folder is null || HasSettings(source.Find("directory")))
        {
            return ArgoSourceKind.Directory;
        }

        if (Kustomization.FindFileName(folder) is not null)
        {
            return ArgoSourceKind.Kustomize;
        }

        return HelmCharts.IsChart(folder) ? ArgoSourceKind.Helm : ArgoSourceKind.Directory;
    }

    /// <summary>A path that starts with a reference to another source, such as <c>$values/</c>, is relative to the root.</summary>
    private void ClaimValuesFiles(YamlNode source)
    {
        var files = source.GetItems("helm", "valueFiles").Select(item => item.GetText());
        foreach (var file in files.Where(file => !FolderClaims.IsTemplated(file)))
        {
            var parts = file.Split('/', 2);
            var isAbsolute = parts is ["", _];
            var refersToOtherSource = parts.Length == 2 && parts[0].StartsWith('$');
            var startsAtRoot = isAbsolute || refersToOtherSource;
            matcher.ClaimPath(startsAtRoot ? parts[1] : $"{source.GetText("path")}/{file}");
        }
    }

    private static string? ExplainUnresolvedExpression(DeliveryManifest delivery, YamlNode source)
    {
        if (!delivery.IsGenerated)
        {
            return null;
        }

        var destination = delivery.Manifest.Find("spec", "destination");
        foreach (var expression in delivery.UnresolvedExpressions)
        {
            if (UsesExpression(source, expression) || UsesExpression(destination, expression))
            {
                return $"the operator cannot evaluate {DisplayText.Quote(expression)}. "
                    + "Use only plain references to the generator's parameters";
            }
        }

        return null;
    }

    private static bool UsesExpression(YamlNode? settings, string expression) =>
        YamlScalars.Find(settings, "", text => text.Contains(expression, StringComparison.Ordinal), ["helm", "plugin"]).Count > 0;

    /// <summary>Returns null if the Application deploys to the Kubernetes cluster where the operator runs.</summary>
    public string? ExplainOtherDestination(YamlMapping application)
    {
        var destination = GetDestination(application);
        if (matcher.Identity.IsPreview)
        {
            return matcher.Identity.ArgoDestinations.Count == 0 || IsThisCluster(destination)
                ? null
                : $"the destination is {DisplayText.Quote(destination)}. {OtherDestinationFix}";
        }

        return IsThisCluster(destination)
            ? null
            : $"the destination is {DisplayText.Quote(destination)}. If that is the Kubernetes cluster where the operator runs, "
                + "list all names of that cluster in argoDestinations, or pass each with --argo-destination";
    }

    /// <summary>Returns null for the cluster in which Argo CD runs.</summary>
    public static string? GetRemoteDestination(YamlMapping application) =>
        IsInCluster(GetDestination(application)) ? null : GetDestination(application);

    private static string GetDestination(YamlMapping application) =>
        application.GetText("spec", "destination", "server") + application.GetText("spec", "destination", "name");

    private string? FindReasonToSkip(YamlMapping application, YamlNode source)
    {
        if (ExplainOtherDestination(application) is { } reason)
        {
            return reason;
        }

        if (application.Find("spec", "sourceHydrator") is not null)
        {
            return "spec.sourceHydrator is not supported. Configure the operator to read the hydrated branch instead";
        }

        if (source.Find("plugin") is not null)
        {
            return "the Application uses a plugin, which the operator does not run";
        }

        return Classify(source, folder: null) == ArgoSourceKind.Helm ? HelmObstacle : null;
    }

    /// <summary>If Argo CD runs in another cluster, <c>in-cluster</c> refers to that other cluster and must not match.</summary>
    private bool IsThisCluster(string destination)
    {
        var ownDestinations = matcher.Identity.ArgoDestinations.DefaultIfEmpty(InCluster).ToList();
        if (ownDestinations.Contains(destination))
        {
            return true;
        }

        return ownDestinations.Exists(IsInCluster) && IsInCluster(destination);
    }

    private static bool IsInCluster(string destination) =>
        destination == InCluster || destination.StartsWith(InClusterServer, StringComparison.Ordinal);

    /// <summary>Argo CD discards a block that has only default values, such as <c>directory: {recurse: false}</c>.</summary>
    private static bool HasSettings(YamlNode? block) =>
        block.GetItems().Count > 0
        || block.GetText() is not ("" or "false")
        || block.GetEntries().Exists(entry => HasSettings(entry.Value));

    private ManifestSource? ResolveSourceOrSkip(DeliveryManifest delivery, YamlNode source)
    {
        var application = delivery.Manifest;
        var path = source.GetText("path");
        var skipReason = delivery.SkipReason ?? ExplainUnresolvedExpression(delivery, source) ?? FindReasonToSkip(application, source);
        var url = source.GetText("repoURL");
        if (FolderClaims.IsTemplated(url))
        {
            matcher.ClaimPath(path);
        }

        if (matcher.ResolveFolderOrSkip(application, path, url, source.GetText("targetRevision"), skipReason) is not { } folder)
        {
            return null;
        }

        // A template often expects a subfolder that only some of the generated folders have.
        if (delivery.IsGenerated && tree.Resolve("", folder, []).Kind != PathKind.Folder)
        {
            var reason = $"{DisplayText.Quote(path)} is not a folder of this repository. Create it, or exclude it in the generator";
            matcher.SkipSource(application, path, reason);
            return null;
        }

        return ReadFolderSource(application, source, path, folder);
    }

    private ManifestSource? ReadFolderSource(YamlMapping application, YamlNode source, string path, string folder)
    {
        var kind = Classify(source, tree.Find(tree.Resolve("", folder, []).Path));
        if (kind == ArgoSourceKind.Helm)
        {
            matcher.ClaimFolderAndSkipSource(application, path, HelmObstacle);
            return null;
        }

        WarnOfUnsupportedFiles(application, folder);
        var location = (source.Find("path") ?? source).Location;
        var baseSource = new ManifestSource(folder, location)
        {
            DefaultNamespace = application.Find("spec", "destination", "namespace") as YamlScalar,
        };
        if (kind == ArgoSourceKind.Kustomize)
        {
            return baseSource with { Overrides = ReadOverrides(source.Find("kustomize"), folder, location) };
        }

        return baseSource with
        {
            Directory = ReadDirectorySelection(source.Find("directory")),
        };
    }

    private void WarnOfUnsupportedFiles(YamlMapping application, string folder)
    {
        var fileNames = tree.Find(folder)?.Entries.Take(tree.Limits.MaxFiles).Select(entry => entry.Name) ?? [];
        if (fileNames.Any(name => name.EndsWith(".jsonnet", StringComparison.Ordinal)))
        {
            matcher.SkipSource(application, $"{folder}/*.jsonnet", "the operator does not run Jsonnet", part: "the Jsonnet files of ");
        }

        if (fileNames.FirstOrDefault(name => name.StartsWith(".argocd-source", StringComparison.Ordinal)) is { } overrideFileName)
        {
            matcher.Warn(
                application,
                $"is rendered without {DisplayText.Quote(overrideFileName)}, because parameter override files are not supported"
            );
        }
    }

    private static DirectorySelection ReadDirectorySelection(YamlNode? directory)
    {
        var isIncluded = directory.GetText("include") is { Length: > 0 } pattern ? ArgoGlob.Compile(pattern) : _ => true;
        var isExcluded = ArgoGlob.Compile(directory.GetText("exclude"));
        return new(directory.IsTrue("recurse"), path => isIncluded(path) && !isExcluded(path), $"directory {FlowYaml.Write(directory)}");
    }

    private YamlMapping ReadOverrides(YamlNode? options, string folder, SourceLocation location)
    {
        var includesSelectors = new YamlScalar(location, options.IsTrue("labelWithoutSelector") ? "false" : "true", plain: true);
        var labels = options.Find("commonLabels") is { } pairs
            ? YamlTrees.ToSequence(location, YamlTrees.ToMapping(location, ("pairs", pairs), ("includeSelectors", includesSelectors)))
            : null;
        return ManifestSource.CreateOverrides(
            location,
            ("namespace", options.Find("namespace")),
            ("namePrefix", options.Find("namePrefix")),
            ("nameSuffix", options.Find("nameSuffix")),
            ("patches", options.Find("patches")),
            ("images", YamlTrees.ToSequence(location, options.GetItems("images").Select(ReadImage))),
            ("components", ManifestSource.ReadComponents(tree, folder, options)),
            ("labels", labels),
            ("commonAnnotations", options.Find("commonAnnotations"))
        );
    }

    /// <summary>Parses <c>[NAME=]IMAGE[:TAG][@DIGEST]</c>, the argument of <c>kustomize edit set image</c>.</summary>
    private static YamlMapping ReadImage(YamlNode node)
    {
        var renameParts = node.GetText().Split('=', 2);
        var digestParts = renameParts[^1].Split('@', 2);
        var taggedImage = digestParts[0];
        var colonIndex = taggedImage.LastIndexOf(':');
        var hasTag = colonIndex > taggedImage.LastIndexOf('/');
        var imageName = hasTag ? taggedImage[..colonIndex] : taggedImage;
        var newTag = hasTag ? taggedImage[(colonIndex + 1)..] : null;

        var isRenamed = renameParts.Length > 1;
        var originalName = isRenamed ? renameParts[0] : imageName;
        var newName = isRenamed ? imageName : null;

        YamlScalar? ToOptionalScalar(string? text) => text is null ? null : YamlTrees.ToScalar(node.Location, text);

        return YamlTrees.ToMapping(
            node.Location,
            ("name", ToOptionalScalar(originalName)),
            ("newName", ToOptionalScalar(newName)),
            ("newTag", ToOptionalScalar(newTag)),
            ("digest", ToOptionalScalar(digestParts.ElementAtOrDefault(1)))
        );
    }
}

internal enum ArgoSourceKind
{
    Directory,
    Kustomize,
    Helm,
}
