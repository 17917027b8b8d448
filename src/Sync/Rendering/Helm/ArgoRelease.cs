using GitOpsOperator.Sync.Rendering.Argo;

namespace GitOpsOperator.Sync.Rendering.Helm;

/// <summary>Reads one Helm source of an Application. See https://argo-cd.readthedocs.io/en/stable/user-guide/helm/</summary>
internal sealed partial class ArgoRelease(ReleaseCatalog catalog, DeliveryManifest application, YamlNode source, ReleaseDefinition release)
{
    private static readonly string[] SupportedOptions =
    [
        "releaseName",
        "namespace",
        "valueFiles",
        "ignoreMissingValueFiles",
        "values",
        "valuesObject",
        "parameters",
        "kubeVersion",
        "apiVersions",
        "version",
        "passCredentials",
        "skipCrds",
        "skipSchemaValidation",
        "skipTests",
    ];

    private readonly YamlNode? _options = source.Find("helm");

    public static IEnumerable<ReleaseDefinition> ReadAll(ReleaseCatalog catalog, DeliveryManifest application)
    {
        var tree = catalog.Tree;
        bool IsHelm(YamlNode source)
        {
            if (IsOci(source))
            {
                return source.Find("directory") is null && source.Find("kustomize") is null;
            }

            var (kind, folder) = tree.Resolve("", source.FindText("path")?.TrimStart('/') ?? "..", []);
            return ArgoApplication.Classify(source, kind == PathKind.Folder ? tree.Find(folder) : null) == ArgoSourceKind.Helm;
        }

        var destination = application.Manifest.Find("spec", "destination");
        foreach (var (index, source) in ArgoApplication.ListSources(application.Manifest).Where(IsHelm).Index())
        {
            var name = source.FindText("helm", "releaseName") ?? application.Name;
            var @namespace = source.FindText("helm", "namespace") ?? destination.FindText("namespace") ?? "default";
            @namespace = FolderClaims.IsTemplated(@namespace) ? "" : @namespace;
            var release = new ReleaseDefinition(application, new(@namespace, name, index, Cluster: catalog.IdentifyCluster(application)));
            yield return release.Read(new ArgoRelease(catalog, application, source, release).ReadSource, source);
        }
    }

    private static bool IsOci(YamlNode source) => source.GetText("repoURL").StartsWith("oci://", StringComparison.Ordinal);

    private void ReadSource()
    {
        if (application.SkipReason is { } skipReason)
        {
            const string Workaround = "Define this Application with a list generator, or render both versions yourself";
            release.RefuseUnsupported(skipReason.Replace(SourceMatcher.Workaround, Workaround, StringComparison.Ordinal));
        }

        if (catalog.ExplainOtherDestination(application) is { } reason)
        {
            release.IsDoubtful = true;
            release.Refuse(reason);
        }

        ReadChart();
        if (FindUnsupportedOption() is { } obstacle)
        {
            release.RefuseUnsupported(obstacle);
        }

        _options.GetItems("valueFiles").ForEach(item => ReadValuesFile(ExpandVariables(item.GetText())));
        var inlineValues = _options.Find("valuesObject") is { } values ? FlowYaml.Write(values) : _options.GetText("values");
        release.AddValues(inlineValues, application);
        release.Flags.AddRange((ReadParameterOverrides() ?? _options.Find("parameters")).GetItems().Select(ReadParameter));
        release.Flags.AddRange(_options.GetItems("apiVersions").Select(item => $"--api-versions={item.GetText()}"));
        if (_options.FindText("kubeVersion") is { } kubeVersion)
        {
            release.Flags.Add($"--kube-version={kubeVersion}");
        }
    }

    private void ReadChart()
    {
        var (url, chart, revision) = (source.GetText("repoURL"), source.GetText("chart"), source.GetText("targetRevision"));
        if (chart.Length > 0 || IsOci(source))
        {
            // With oci://, Argo CD ignores the field chart. Before version 3.1, the URL did not include the chart's name.
            var isComplete = IsOci(source) && (source.Find("path") is not null || TreePath.GetName(url.TrimEnd('/')) == chart);

            // Argo CD writes the address of an OCI registry without a scheme.
            var repository = url.Contains("://", StringComparison.Ordinal) ? url : $"oci://{url}";
            release.UseRemoteChart(new(repository, isComplete ? "" : chart, revision), application);
            return;
        }

        var path = source.GetText("path");
        release.UseLocalChart(catalog.Tree, path, catalog.ExplainForeignSource(release, url, revision, path));
    }

    private string? FindUnsupportedOption()
    {
        var options = _options.GetEntries().Select(entry => entry.Key.Text).Except(SupportedOptions).Select(name => $"helm.{name}");
        var option = source.Find("plugin") is null ? options.FirstOrDefault() : "plugin";
        return option is null ? null : $"{DisplayText.Quote(option)} is not supported. Use values or parameters instead";
    }

    /// <summary>Argo CD Image Updater writes these merge patches, in which a list of parameters replaces the earlier list.</summary>
    private YamlNode? ReadParameterOverrides()
    {
        YamlNode? parameters = null;
        string[] names = [".argocd-source.yaml", $".argocd-source-{application.Name}.yaml"];
        foreach (var path in names.Select(name => release.LocalChart?.PathsByName.GetValueOrDefault(name)).OfType<string>())
        {
            release.Inputs.Add(path);
            var root = YamlTrees.Parse(path, new(catalog.Tree.ReadText(path), 1)).Root;
            parameters = root.Find("helm", "parameters") ?? parameters;
            if (root.GetEntries().Concat(root.GetEntries("helm")).Any(entry => entry.Key.Text is not ("helm" or "parameters")))
            {
                release.RefuseUnsupported($"{DisplayText.Quote(path)} may only set helm.parameters. Move the rest to the Application");
            }
        }

        return parameters;
    }

    private void ReadValuesFile(string path)
    {
        var isOptional = _options.IsTrue("ignoreMissingValueFiles");
        var parts = path.Split('/', 2);
        var referencedSource = ArgoApplication.ListSources(application.Manifest).Find(other => $"${other.GetText("ref")}" == parts[0]);
        var (url, revision) = (referencedSource.GetText("repoURL"), referencedSource.GetText("targetRevision"));
        var isForeign = referencedSource is not null && catalog.ExplainForeignSource(release, url, revision, parts[^1]) is not null;
        if (path.StartsWith("secrets", StringComparison.Ordinal) && path.Split("://") is [_, var target] && release.LocalChart is { } chart)
        {
            // The plugin helm-secrets decrypts a file that is written as secrets://FILE or secrets+age-import://KEY?FILE.
            release.AddValuesFromGit(catalog.Tree, chart.Folder, target.Split('?')[^1], isOptional || target.StartsWith('?'));
        }
        else if (isForeign || path.Contains("://", StringComparison.Ordinal))
        {
            release.NotChecked.Add($"the values in {SourceMatcher.RedactUrl(path)}, which are not in this branch of this repository");
            release.LacksValues = true;
            release.UnrenderedSettings.Add($"{url} {revision}");
        }
        else if (path.AsSpan().ContainsAny("*?["))
        {
            release.RefuseUnsupported($"the pattern {DisplayText.Quote(path)} in valueFiles is not supported. List each file");
        }
        else if (referencedSource is not null || release.LocalChart is not null)
        {
            release.AddValuesFromGit(
                catalog.Tree,
                release.LocalChart?.Folder ?? "",
                referencedSource is null ? path : $"/{parts[^1]}",
                isOptional
            );
        }
        else
        {
            release.Values.Add(new(Text: null) { ChartPath = path, IsOptional = isOptional });
        }
    }

    /// <summary>Argo CD escapes the commas of a value, unless the value is a list in braces.</summary>
    private string ReadParameter(YamlNode parameter)
    {
        var value = ExpandVariables(release.MarkUnknownValues(parameter.GetText("value"), application));
        var escapedValue = value is ['{', .., '}'] ? value : UnescapedCommaPattern().Replace(value, "\\,");
        return $"--set{(parameter.IsTrue("forceString") ? "-string" : "")}={parameter.GetText("name")}={escapedValue}";
    }

    private string ExpandVariables(string text) =>
        VariablePattern()
            .Replace(text, match => match.Groups["name"].Value switch
                {
                    "ARGOCD_APP_NAME" => application.Name,
                    "ARGOCD_APP_NAMESPACE" => release.Id.Namespace,
                    _ => release.MarkUnknownValues(match.Value, application with { UnresolvedExpressions = [match.Value] }),
                });

    [GeneratedRegex(@"(?<!\\),", RegexOptions.CultureInvariant)]
    private static partial Regex UnescapedCommaPattern();

    [GeneratedRegex(@"\$(?:\{(?<name>ARGOCD_\w+)\}|(?<name>ARGOCD_\w+))", RegexOptions.CultureInvariant)]
    private static partial Regex VariablePattern();
}
