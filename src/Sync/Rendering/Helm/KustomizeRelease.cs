using GitOpsOperator.Sync.Rendering.Kustomize;

namespace GitOpsOperator.Sync.Rendering.Helm;

/// <summary>Reads one entry of <c>helmCharts</c> as <c>kustomize build --enable-helm</c> does.</summary>
/// <param name="owner">The kustomization that has the entry.</param>
internal sealed class KustomizeRelease(SourceTree tree, Kustomization root, Kustomization owner, YamlNode entry, ReleaseDefinition release)
{
    public const string Kind = "helmCharts entry";

    private static readonly string[] SupportedFields = (
        "name repo version releaseName namespace valuesFile valuesInline valuesMerge additionalValuesFiles apiVersions kubeVersion "
        + "includeCRDs skipHooks skipTests debug"
    ).Split(' ');

    private static readonly string[] EditingFields =
    [
        .. "namespace namePrefix nameSuffix labels commonLabels commonAnnotations images".Split(' '),
        .. Patch.Fields,
    ];

    /// <summary>Describes each entry of a build as a manifest.</summary>
    public static IEnumerable<DeliveryManifest> ListManifests(Kustomization root, YamlScalar? defaultNamespace) =>
        from owner in root.All
        from entry in owner.Charts
        let inherited = ListLayers(root, owner).Select(layer => layer.Fields.Find("namespace")).FirstOrDefault(name => name is not null)
        let metadata = YamlTrees.ToMapping(
            entry.Location,
            ("name", entry.Find("releaseName") ?? entry.Find("name")),
            ("namespace", entry.Find("namespace") ?? inherited ?? defaultNamespace)
        )
        let kind = YamlTrees.ToScalar(entry.Location, Kind)
        select new DeliveryManifest(YamlTrees.ToMapping(entry.Location, ("kind", kind), ("metadata", metadata), ("spec", entry)), [], []);

    /// <returns>Null unless the manifest stands for an entry of the build.</returns>
    public static ReleaseDefinition? Read(SourceTree tree, Kustomization? root, DeliveryManifest manifest, bool isPreview)
    {
        var entry = manifest.Manifest.Find("spec");
        if (entry is null || root?.All.FirstOrDefault(kustomization => kustomization.Charts.Contains(entry)) is not { } owner)
        {
            return null;
        }

        var release = new ReleaseDefinition(manifest, new(manifest.Namespace, manifest.Name))
        {
            HelmName = entry.FindText("releaseName") ?? "release-name",
        };
        if (!isPreview)
        {
            release.RefuseUnsupported("Kustomize's helmCharts is not supported in plans. Use a HelmRelease or an Application");
        }

        return release.Read(new KustomizeRelease(tree, root, owner, entry, release).ReadEntry, entry);
    }

    /// <summary>Lists the kustomizations and components that can edit a chart's output, starting with the outermost.</summary>
    private static IEnumerable<Kustomization> ListLayers(Kustomization root, Kustomization owner) =>
        root
            .All.Where(layer => layer.All.Contains(owner))
            .SelectMany(layer => layer.Components.SelectMany(component => component.All).Prepend(layer));

    private void ReadEntry()
    {
        if (entry.GetEntries().Select(field => field.Key.Text).Except(SupportedFields).FirstOrDefault() is { } option)
        {
            release.RefuseUnsupported($"{DisplayText.Quote(option)} in helmCharts is not supported. Render both versions yourself");
        }

        // A missing chart stops the reading, but a change of its values must still be noticed.
        ReadValues();
        ReadEdits();
        ReportOmittedGenerators();
        ReadChart();
        release.Flags.AddRange(entry.GetItems("apiVersions").Select(item => $"--api-versions={item.GetText()}"));
        release.Flags.AddRange(entry.FindText("kubeVersion") is { } version ? [$"--kube-version={version}"] : []);
    }

    /// <summary>Kustomize downloads a chart only if its folder does not exist.</summary>
    private void ReadChart()
    {
        var (name, repository, version) = (entry.GetText("name"), entry.GetText("repo"), entry.GetText("version"));
        var home = owner.Fields.FindText("helmGlobals", "chartHome") ?? "charts";
        var folder = repository is "" || version is "" ? $"{home}/{name}" : $"{home}/{name}-{version}/{name}";
        if (repository is "" || tree.Resolve(owner.Folder, folder, []).Kind == PathKind.Folder)
        {
            release.UseLocalChart(tree, TreePath.GetChild(owner.Folder, folder), foreignReason: null);
        }
        else
        {
            release.UseRemoteChart(new(repository, name, version));
        }
    }

    private void ReadValues()
    {
        var mode = entry.GetEntries("valuesInline") is [] ? "" : entry.FindText("valuesMerge") ?? "override";
        var inlineValues = FlowYaml.Write(entry.Find("valuesInline"));
        if (mode is "merge" or "replace")
        {
            release.AddValues(inlineValues, release.Source);
        }

        if (mode is not "replace" && entry.FindText("valuesFile") is { } file)
        {
            ReadValuesFile(file);
        }
        else if (mode is "merge")
        {
            release.Values.Add(new(Text: null) { ChartPath = "values.yaml", IsOptional = true });
        }

        if (mode is "override")
        {
            release.AddValues(inlineValues, release.Source);
        }
        else if (mode is not ("" or "merge" or "replace"))
        {
            release.Refuse($"invalid valuesMerge {DisplayText.Quote(mode)}. Use merge, override or replace");
        }

        entry.GetItems("additionalValuesFiles").ForEach(item => ReadValuesFile(item.GetText()));
    }

    private void ReadValuesFile(string path)
    {
        if (path.Contains("://", StringComparison.Ordinal))
        {
            release.RefuseUnsupported($"cannot download the values in {SourceMatcher.RedactUrl(path)}. Commit the file to the repository");
            return;
        }

        release.AddValuesFromGit(tree, owner.Folder, path, isOptional: false);
    }

    /// <summary>The build that edits a chart omits a generator that merges into an unknown object.</summary>
    private void ReportOmittedGenerators() =>
        release.NotChecked.UnionWith(
            from layer in ListLayers(root, owner)
            from field in (string[])["configMapGenerator", "secretGenerator"]
            from generator in layer.Fields.GetItems(field)
            where generator.Find("behavior") is not null && new BuildInput(tree, root).LacksTarget(field, generator)
            select $"the generator {DisplayText.Quote(generator.GetText("name"))}, which may edit the chart's output"
        );

    /// <summary>The other resources and generators of the build do not count, so that a changed dashboard renders no chart.</summary>
    private void ReadEdits()
    {
        var layers = ListLayers(root, owner).ToList();
        var patches = layers.SelectMany(layer => Patch.ReadAll(tree, layer)).ToList();
        var fields = layers.SelectMany(layer => layer.Fields.Entries).Where(field => EditingFields.Contains(field.Key.Text));
        var readsAllInputs = layers.Exists(BuildSources.HasGlobalFields);
        IEnumerable<string> settings =
        [
            .. fields.Select(field => $"{field.Key.Text}: {FlowYaml.Write(field.Value)}"),
            .. patches.Select(patch => patch.Text),
            readsAllInputs ? new BuildInput(tree, root).Key : "",
        ];
        var editingFiles = layers.Select(layer => layer.Path).Concat(patches.Select(patch => patch.Content.Location.Path));
        release.Inputs.UnionWith(readsAllInputs ? root.Inputs : editingFiles);
        release.PostRenderers.Add(PostRenderer.FromBuild(tree, root, owner, string.Join('\n', settings)));
    }
}
