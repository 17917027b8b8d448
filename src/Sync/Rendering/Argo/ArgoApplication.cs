using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Yaml;
using GitOpsOperator.Sync.Rendering.Inputs;
using GitOpsOperator.Sync.Rendering.Kustomize;

namespace GitOpsOperator.Sync.Rendering.Argo;

/// <summary>
/// Determines which folders an Argo CD Application applies, and with which settings. See
/// https://argo-cd.readthedocs.io/en/stable/user-guide/application_sources/
/// </summary>
internal sealed class ArgoApplication(SourceTree tree, SourceMatcher matcher)
{
    private const string HelmObstacle = "the Application uses Helm, which the operator does not run";
    private const string InCluster = "in-cluster";
    private const string InClusterServer = "https://kubernetes.default.svc";

    private int _applicationCount;

    public List<ManifestSource> ToSources(DeliveryManifest delivery)
    {
        var application = delivery.Manifest;
        var listed = application.Items("spec", "sources") is { Count: > 0 } several
            ? several
            : [application.At("spec", "source") ?? application];

        listed.ForEach(ClaimValuesFiles);
        foreach (var chart in listed.Select(source => source.Text("chart")).Where(chart => chart.Length > 0))
        {
            matcher.Skipped.Add(
                new(SourceMatcher.IdOf(application), chart, HelmCharts.Warn(application.Location, chart, tree.Filter)) { IsExternal = true }
            );
        }

        matcher.Claim(application.Text("spec", "sourceHydrator", "drySource", "path"));

        // Skip sources that are not manifest folders. A source with a chart field refers to a Helm repository. A source without a path
        // field only provides values files for Helm.
        var folders = listed
            .Where(source => source.Text("chart").Length == 0 && (listed.Count == 1 || source.At("path") is not null))
            .ToList();
        var sources = folders.Select(source => ToSource(delivery, source)).OfType<ManifestSource>();

        // Generated Applications can share a name if the operator cannot evaluate it.
        var id = ++_applicationCount;
        return [.. sources.Select((source, index) => tree.IsFirstVersion ? source : source with { ArgoSource = (id, index) })];
    }

    /// <summary>A path that starts with a reference to another source, such as <c>$values/</c>, is relative to the root.</summary>
    private void ClaimValuesFiles(YamlNode source)
    {
        foreach (var file in source.Items("helm", "valueFiles").Select(item => item.Text()).Where(file => !FolderClaims.IsTemplated(file)))
        {
            matcher.Claim(file.Split('/', 2) is ["" or ['$', ..], var fromRoot] ? fromRoot : $"{source.Text("path")}/{file}");
        }
    }

    private static string? FindUnresolved(DeliveryManifest delivery, YamlNode source)
    {
        YamlNode?[] settings = delivery.IsGenerated ? [source, delivery.Manifest.At("spec", "destination")] : [];
        return delivery.UnresolvedExpressions.FirstOrDefault(IsUsed) is { } unresolved
            ? $"the operator cannot evaluate {DisplayText.Quoted(unresolved)}. Use only plain references to the generator's parameters"
            : null;

        bool IsUsed(string expression) =>
            settings.Any(node =>
                YamlScalars.Below(node, "", text => text.Contains(expression, StringComparison.Ordinal), ["helm", "plugin"]).Count > 0
            );
    }

    private string? FindObstacle(YamlMapping application, YamlNode source)
    {
        var destination = application.Text("spec", "destination", "server") + application.Text("spec", "destination", "name");
        if (!IsThisCluster(destination))
        {
            return $"the destination is {DisplayText.Quoted(destination)}. If that is the Kubernetes cluster where the operator runs, "
                + "list all names of that cluster in argoDestinations, or pass each to validate with --argo-destination";
        }

        if (application.At("spec", "sourceHydrator") is not null)
        {
            return "spec.sourceHydrator is not supported. Configure the operator to read the hydrated branch instead";
        }

        if (source.At("plugin") is not null)
        {
            return "the Application uses a plugin, which the operator does not run";
        }

        return HasSettings(source.At("helm")) ? HelmObstacle : null;
    }

    /// <summary>
    /// Returns true if an Application's destination is the Kubernetes cluster in which this operator runs. If Argo CD runs in another
    /// cluster, <c>in-cluster</c> refers to that other cluster and must not match.
    /// </summary>
    private bool IsThisCluster(string destination) =>
        matcher
            .Identity.ArgoDestinations.DefaultIfEmpty(InCluster)
            .Any(configured =>
                destination == configured
                || (IsInCluster(destination) && (tree.IsFirstVersion ? configured == InCluster : IsInCluster(configured)))
            );

    private static bool IsInCluster(string destination) =>
        destination == InCluster || destination.StartsWith(InClusterServer, StringComparison.Ordinal);

    /// <summary>
    /// Returns true if a YAML block has any non-default value. Argo CD discards a block that has only default values, such as <c>directory:
    /// {recurse: false}</c>.
    /// </summary>
    private static bool HasSettings(YamlNode? block) =>
        block.Items().Count > 0 || block.Text() is not ("" or "false") || block.Entries().Exists(entry => HasSettings(entry.Value));

    private ManifestSource? ToSource(DeliveryManifest delivery, YamlNode source)
    {
        var application = delivery.Manifest;
        var path = source.Text("path");
        var obstacle = delivery.Obstacle ?? FindUnresolved(delivery, source) ?? FindObstacle(application, source);
        var url = source.Text("repoURL");
        if (FolderClaims.IsTemplated(url))
        {
            matcher.Claim(path);
        }

        if (matcher.FindFolder(application, path, url, source.Text("targetRevision"), obstacle) is not { } folder)
        {
            return null;
        }

        // A template often expects a subfolder that only some of the generated folders have.
        if (delivery.IsGenerated && tree.Resolve("", folder, []).Kind != PathKind.Folder)
        {
            matcher.Skip(
                application,
                path,
                $"{DisplayText.Quoted(path)} is not a folder of this repository. Create it, or exclude it in the generator"
            );
            return null;
        }

        var entry = tree.Find(tree.IsFirstVersion ? folder : tree.Resolve("", folder, []).Path);
        var hasKustomization = entry is not null && Kustomization.FindFileName(entry) is not null;
        var isDirectory = HasSettings(source.At("directory"));
        if (!hasKustomization && !isDirectory && entry?.FindChild("Chart.yaml") is not null)
        {
            matcher.SkipOwn(application, path, HelmObstacle);
            return null;
        }

        WarnOfUnsupportedFiles(application, folder);
        var location = (source.At("path") ?? source).Location;
        var common = new ManifestSource(folder, location)
        {
            DefaultNamespace = application.At("spec", "destination", "namespace") as YamlScalar,
        };
        return hasKustomization && !isDirectory
            ? common with
            {
                Overrides = ReadOverrides(source.At("kustomize"), folder, location),
            }
            : common with
            {
                Directory = ReadDirectory(source.At("directory")),
            };
    }

    private void WarnOfUnsupportedFiles(YamlMapping application, string folder)
    {
        var names = tree.Find(folder)?.Entries.Take(tree.Limits.MaxFiles).Select(entry => entry.Name) ?? [];
        var unsupported = names.FirstOrDefault(name =>
            name.StartsWith(".argocd-source", StringComparison.Ordinal) || name.EndsWith(".jsonnet", StringComparison.Ordinal)
        );
        if (unsupported is not null)
        {
            matcher.Warn(
                application,
                $"is rendered without {DisplayText.Quoted(unsupported)}, because Jsonnet and parameter override files are not supported"
            );
        }
    }

    private static DirectorySelection ReadDirectory(YamlNode? directory)
    {
        var include = directory.Text("include") is { Length: > 0 } pattern ? ArgoGlob.Compile(pattern) : _ => true;
        var exclude = ArgoGlob.Compile(directory.Text("exclude"));
        return new(directory.IsTrue("recurse"), path => include(path) && !exclude(path), $"directory {FlowYaml.Write(directory)}");
    }

    private YamlMapping ReadOverrides(YamlNode? options, string folder, SourceLocation location)
    {
        var includesSelectors = new YamlScalar(location, options.IsTrue("labelWithoutSelector") ? "false" : "true", plain: true);
        var labels = options.At("commonLabels") is { } pairs
            ? YamlTrees.Sequence(location, YamlTrees.Mapping(location, ("pairs", pairs), ("includeSelectors", includesSelectors)))
            : null;
        return ManifestSource.CreateOverrides(
            location,
            ("namespace", options.At("namespace")),
            ("namePrefix", options.At("namePrefix")),
            ("nameSuffix", options.At("nameSuffix")),
            ("patches", options.At("patches")),
            ("images", YamlTrees.Sequence(location, options.Items("images").Select(ReadImage))),
            ("components", ManifestSource.ReadComponents(tree, folder, options)),
            ("labels", labels),
            ("commonAnnotations", options.At("commonAnnotations"))
        );
    }

    /// <summary>Parses <c>[NAME=]IMAGE[:TAG][@DIGEST]</c>, the argument of <c>kustomize edit set image</c>.</summary>
    private static YamlMapping ReadImage(YamlNode node)
    {
        var sides = node.Text().Split('=', 2);
        var digested = sides[^1].Split('@', 2);
        var colon = digested[0].LastIndexOf(':');
        var hasTag = colon > digested[0].LastIndexOf('/');
        var image = hasTag ? digested[0][..colon] : digested[0];
        return YamlTrees.Mapping(
            node.Location,
            ("name", Text(sides.Length > 1 ? sides[0] : image)),
            ("newName", sides.Length > 1 ? Text(image) : null),
            ("newTag", hasTag ? Text(digested[0][(colon + 1)..]) : null),
            ("digest", digested.Length > 1 ? Text(digested[1]) : null)
        );

        YamlScalar Text(string text) => YamlTrees.Scalar(node.Location, text);
    }
}
