namespace GitOpsOperator.Sync.Rendering.Kustomize;

/// <summary>
/// Rewrites every reference in one kustomization to a validated path inside the repository. This is necessary because Kustomize has no
/// offline mode. Kustomize would download any URL and accept any folder on the host as a base.
/// </summary>
internal sealed partial class ReferenceResolver(
    SourceTree tree,
    Kustomization kustomization,
    Func<string, SourceLocation, Kustomization> loadKustomization
)
{
    /// <summary>
    /// The subfolder that receives copies of referenced files from outside the kustomization's folder. Flux allows such references. Copying
    /// the files lets the operator keep Kustomize's load restrictor enabled, so that a build cannot read other files on the host.
    /// </summary>
    private const string OutsideFolder = ".outside";

    private static readonly string[] FileKeys = ["path", "files", "envs", "env"];

    public void ResolveAll()
    {
        RewriteField("resources", ResolveResource);
        RewriteField("bases", ResolveResource);
        RewriteField("components", entry => ResolveFolder(entry, kustomization.Components));
        try
        {
            ResolveSettings();
        }
        catch (BuildException error)
        {
            kustomization.SettingsError = error;
        }
    }

    private void ResolveSettings()
    {
        RewriteField("crds", ResolveFile);
        RewriteField("configurations", ResolveFile);
        RewriteField("patchesStrategicMerge", entry => IsInline(entry) ? entry : ResolveFile(entry));
        foreach (var field in (string[])["patches", "patchesJson6902", "replacements", "configMapGenerator", "secretGenerator"])
        {
            RewriteField(field, ResolveFileFields);
        }

        RewriteField("generators", entry => ResolvePlugin(entry, isGenerator: true));
        RewriteField("transformers", entry => ResolvePlugin(entry, isGenerator: false));
        RewriteField("helmCharts", SkipChart);
        RewriteField("helmChartInflationGenerator", SkipChart);

        // Remove the validator plugins, because they cannot change the output.
        RewriteField("validators", _ => null);
        if (kustomization.Fields.Find("openapi") is { } schema)
        {
            kustomization.Fields = kustomization.Fields.With("openapi", ResolveFileFields(schema));
        }

        kustomization.GeneratesSecrets |= kustomization.Fields.GetItems("secretGenerator").Count > 0;
    }

    /// <summary>Returns true if a list entry contains YAML instead of a path.</summary>
    public static bool IsInline(YamlNode entry) => entry.GetText().Contains('\n') || entry.GetText().TrimStart().StartsWith('{');

    /// <param name="resolve">Returns the entry's replacement, or null to remove the entry.</param>
    private void RewriteField(string field, Func<YamlNode, YamlNode?> resolve)
    {
        if (kustomization.Fields.Find(field) is YamlSequence list)
        {
            var entries = list.Items.Where(entry => entry.NullIfYamlNull() is not null).Select(resolve).OfType<YamlNode>();
            kustomization.Fields = kustomization.Fields.With(field, YamlTrees.ToSequence(list.Location, entries));
        }
    }

    private YamlScalar? ResolveResource(YamlNode entry)
    {
        var (kind, path) = Locate(entry);
        if (kind != PathKind.File)
        {
            return ResolveFolder(entry, kustomization.Bases);
        }

        kustomization.Resources.Add(path);
        return StageFile(entry, path);
    }

    private YamlScalar? ResolveFolder(YamlNode entry, List<Kustomization> children)
    {
        var (kind, path) = Locate(entry);
        if (kind == PathKind.Folder)
        {
            children.Add(loadKustomization(path, entry.Location));
            return CreateReference(entry, path);
        }

        if (kind != PathKind.Submodule && !IsRemote(entry))
        {
            throw CreatePathError(entry, kind);
        }

        if (children == kustomization.Components)
        {
            kustomization.Hold ??= new(
                RenderRules.RemoteBase,
                $"the component {SourceMatcher.RedactUrl(entry.GetText())} in {DisplayText.EscapeAndShorten(entry.Location.Path, 250)} "
                    + "may change it, but the operator does not fetch external sources. Copy the component into this repository, "
                    + "and list its path instead"
            );
        }

        var sourceKind = kind == PathKind.Submodule ? "Git submodule" : "remote base";
        RecordSkippedSource(
            RenderRules.RemoteBase,
            entry,
            $"skipped the {sourceKind} {SourceMatcher.RedactUrl(entry.GetText())}: the operator does not fetch external sources. "
                + "If the source contains manifests or patches for this operator, copy them into this repository"
        );
        return null;
    }

    private YamlScalar ResolveFile(YamlNode entry)
    {
        var path = LocateFile(entry);

        kustomization.Settings.Add(path);
        return StageFile(entry, path);
    }

    /// <summary>Resolves the paths in a patch, a replacement or a generator.</summary>
    private YamlNode ResolveFileFields(YamlNode entry)
    {
        if (entry is not YamlMapping mapping)
        {
            return entry;
        }

        var fields = KustomizationFile.NormalizeKeys(mapping, FileKeys);
        foreach (var key in FileKeys.Where(key => fields.Find(key) is not (null or YamlScalar { Text: "" })))
        {
            Func<YamlNode, YamlNode> resolve = key == "files" ? ResolveGeneratorFile : ResolveFile;
            var value = fields[key]!;
            var resolvedValue = value is YamlSequence list
                ? YamlTrees.ToSequence(list.Location, list.Items.Select(resolve))
                : resolve(value);
            fields = fields.With(key, resolvedValue);
        }

        return fields;
    }

    /// <summary>Resolves an input file of a generator, which is written as <c>PATH</c> or <c>KEY=PATH</c>.</summary>
    private YamlScalar ResolveGeneratorFile(YamlNode entry)
    {
        var parts = entry.GetText().Split('=', 2);
        var stagedPath = ResolveFile(YamlTrees.ToScalar(entry.Location, parts[^1]));
        var dataKey = parts.Length > 1 ? parts[0] : TreePath.GetName(parts[0]);
        return YamlTrees.ToScalar(entry.Location, $"{dataKey}={stagedPath.Text}");
    }

    private YamlNode? ResolvePlugin(YamlNode entry, bool isGenerator)
    {
        var folderKustomization = IsInline(entry) ? null : LoadKustomizationIfFolder(entry);
        var plugins = PluginConfigurations.Read(tree, entry, folderKustomization, LocateFile);
        if (plugins.Find(plugin => !PluginConfigurations.IsBuiltIn(plugin)) is { } externalPlugin)
        {
            var name = DisplayText.Quote(externalPlugin.GetText("kind"));
            if (!isGenerator)
            {
                throw new BuildException(
                    entry.Location,
                    $"cannot build: the transformer {name} is a plugin, and plugins are not supported. Use a patch, or commit the "
                        + "rendered manifests"
                );
            }

            RecordSkippedSource(
                RenderRules.PluginSkipped,
                entry,
                $"skipped the generator {name} and its output, because plugins are not supported"
            );
            return null;
        }

        kustomization.GeneratesSecrets |= plugins.Exists(plugin => plugin.GetText("kind") == "SecretGenerator");
        foreach (var file in plugins.SelectMany(PluginConfigurations.FindFiles))
        {
            StageInPlace(file);
        }

        if (folderKustomization is null)
        {
            return IsInline(entry) ? entry : ResolveFile(entry);
        }

        kustomization.PluginFolders.Add(folderKustomization);
        return CreateReference(entry, folderKustomization.Folder);
    }

    /// <summary>The operator does not rewrite plugin configurations, so the files that they refer to cannot be moved.</summary>
    private void StageInPlace(YamlNode entry)
    {
        var path = LocateFile(entry);
        var stagedPath = TreePath.Join(kustomization.Folder, entry.GetText());
        if (stagedPath is null || !TreePath.IsWithin(stagedPath, kustomization.Folder))
        {
            throw new BuildException(
                entry.Location,
                "cannot build: a plugin's file must be in or below the kustomization's folder. Move the file into that folder"
            );
        }

        kustomization.Settings.Add(path);
        kustomization.StagedFiles[stagedPath] = path;
    }

    private YamlNode? SkipChart(YamlNode chart)
    {
        var name = chart.GetText("name") + chart.GetText("chartName");
        kustomization.Charts.Add(chart);
        kustomization.Skipped.Add(new(kustomization.Path, name, HelmCharts.CreateSkippedChartWarning(chart.Location, name, tree.Filter)));
        return null;
    }

    private void RecordSkippedSource(Rule rule, YamlNode entry, string message) =>
        kustomization.Skipped.Add(new(kustomization.Path, entry.GetText(), RenderRules.CreateWarning(rule, entry.Location, message)));

    private (PathKind Kind, string Path) Locate(YamlNode entry) =>
        entry.GetText() is { Length: > 0 } reference
            ? tree.Resolve(kustomization.Folder, reference, kustomization.Settings)
            : throw new BuildException(entry.Location, "invalid kustomization: the entry must be the path of a file or folder");

    private string LocateFile(YamlNode entry)
    {
        var (kind, path) = Locate(entry);
        return kind == PathKind.File ? path : throw CreatePathError(entry, kind);
    }

    private Kustomization? LoadKustomizationIfFolder(YamlNode entry)
    {
        var (kind, path) = Locate(entry);
        return kind == PathKind.Folder ? loadKustomization(path, entry.Location) : null;
    }

    private YamlScalar StageFile(YamlNode entry, string path)
    {
        var stagedPath = TreePath.IsWithin(path, kustomization.Folder)
            ? path
            : TreePath.GetChild(kustomization.Folder, $"{OutsideFolder}/{path}");
        kustomization.StagedFiles[stagedPath] = path;
        return CreateReference(entry, stagedPath);
    }

    /// <summary>The leading <c>./</c> prevents Kustomize from reading a path such as <c>github.com/a/b</c> as a URL.</summary>
    private YamlScalar CreateReference(YamlNode entry, string path) =>
        YamlTrees.ToScalar(entry.Location, $"./{TreePath.GetRelative(kustomization.Folder, path)}");

    private static bool IsRemote(YamlNode entry) => RemoteReferencePattern().IsMatch(entry.GetText());

    private static BuildException CreatePathError(YamlNode entry, PathKind kind)
    {
        var problem = kind switch
        {
            _ when IsRemote(entry) => "is a URL, but builds have no network access. Commit the file to the repository",
            PathKind.Outside => "is outside the repository. Move it into the repository",
            PathKind.Submodule => "is in a Git submodule, which the operator does not fetch. Commit the file to the repository",
            PathKind.Folder => "is a folder. Specify a file",
            PathKind.File => "is a file. Specify the folder that contains the component",
            _ => "does not exist. Correct the path, or remove the entry",
        };
        return new(entry.Location, $"cannot build: {SourceMatcher.RedactUrl(entry.GetText())} {problem}");
    }

    [GeneratedRegex(
        @"\A(?:git::|[a-z][a-z0-9+.-]*://|[\w.-]+@[\w.-]+[:/]|(?:github\.com|gitlab\.com|bitbucket\.org)[:/])",
        RegexOptions.CultureInvariant | RegexOptions.IgnoreCase
    )]
    private static partial Regex RemoteReferencePattern();
}
