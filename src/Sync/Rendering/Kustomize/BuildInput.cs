using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Yaml;
using GitOpsOperator.Sync.Rendering.Inputs;

namespace GitOpsOperator.Sync.Rendering.Kustomize;

internal sealed class BuildInput
{
    private readonly SourceTree _tree;
    private readonly HashSet<string> _resources;
    private readonly Dictionary<string, string> _kustomizations;
    private readonly Dictionary<string, string> _files = new(StringComparer.Ordinal);

    /// <param name="withoutSecrets">Removes the contents of generated Secrets, so that an error message cannot quote them.</param>
    public BuildInput(SourceTree tree, Kustomization root, bool withoutSecrets = false)
    {
        _tree = tree;
        _resources = [.. root.All.SelectMany(kustomization => kustomization.Resources)];
        Root = root;
        foreach (var (stagedPath, file) in root.All.SelectMany(kustomization => kustomization.StagedFiles))
        {
            _files[stagedPath] = file;
        }

        var isIncomplete = root.All.Any(kustomization => kustomization.Skipped.Count > 0);
        _kustomizations = root.All.ToDictionary(kustomization => kustomization.Path, Serialize);

        string Serialize(Kustomization kustomization)
        {
            var fields = isIncomplete ? TolerateMissingTargets(kustomization) : kustomization.Fields;
            fields = withoutSecrets && kustomization.GeneratesSecrets ? RemoveSecrets(fields) : fields;
            return FlowYaml.Write(fields);
        }
    }

    public Kustomization Root { get; }

    /// <summary>Two inputs with the same key produce the same output.</summary>
    public string Key =>
        field ??= ComputeDigest([
            Root.Path,
            .. _kustomizations.Select(entry => $"{entry.Key}\0{entry.Value}"),
            .. _files.Select(entry => $"{entry.Key}\0{entry.Value}\0{_tree.GetBlobId(entry.Value)}"),
        ]);

    public static string ComputeDigest(IEnumerable<string> parts) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', parts))))[..40];

    public bool IsResource(string file) => _resources.Contains(file);

    /// <summary>Writes the files to an empty folder, using the same relative paths as in the repository.</summary>
    public void WriteTo(string folder)
    {
        var bytes = 0L;
        var settings = Root.All.SelectMany(kustomization => kustomization.Settings).ToHashSet();
        foreach (var (stagedPath, file) in _files)
        {
            WriteFile(stagedPath, ReadAnnotated(file, settings));
        }

        // Write the kustomizations last. If a generator lists a kustomization as an input file, the validated version must overwrite that
        // copy.
        foreach (var (path, text) in _kustomizations)
        {
            WriteFile(path, Encoding.UTF8.GetBytes(text));
        }

        void WriteFile(string path, byte[] content)
        {
            bytes += content.Length;
            if (bytes > _tree.Limits.MaxTotalBytes)
            {
                throw new RenderLimitException($"has a build with more than {_tree.Limits.MaxTotalBytes} bytes of input");
            }

            var target = Path.Combine(folder, path);
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.WriteAllBytes(target, content);
        }
    }

    private byte[] ReadAnnotated(string file, HashSet<string> settings)
    {
        var content = _tree.ReadBytes(file);
        var text = content is [0xFF or 0xFE, ..] ? _tree.Decode(content) : YamlText.Decode(content, out _);
        if (!IsResource(file) || settings.Contains(file) || text is null || !IsTraced(text))
        {
            return content;
        }

        return Encoding.UTF8.GetBytes(SourceAnnotation.Add(text, file, IsTraced));
    }

    private bool IsTraced(string text) =>
        _tree.Filter.MentionsOwnKind(text)
        || DeliveryManifests.MayContain(text, _tree.Filter)
        || text.Contains("kind: ConfigMap", StringComparison.Ordinal)
        || text.Contains("kind: Secret", StringComparison.Ordinal);

    private static YamlMapping RemoveSecrets(YamlMapping fields)
    {
        string[] identityKeys = ["name", "namespace", "behavior"];
        var generators = fields
            .GetItems("secretGenerator")
            .Select(generator => YamlTrees.ToMapping(generator.Location, identityKeys.Select(key => (key, generator.Find(key)))));
        return fields.With("secretGenerator", YamlTrees.ToSequence(fields.Location, generators)).With("generators", null);
    }

    /// <summary>
    /// Adjusts a kustomization so that the build succeeds even though the operator skipped a remote base. Without the base, a patch or
    /// generator may refer to a missing object. Kustomize would reject such a patch unless the patch has an explicit target. Kustomize
    /// would also reject a generator that merges into a missing object.
    /// </summary>
    private YamlMapping TolerateMissingTargets(Kustomization kustomization)
    {
        var fields = kustomization.Fields;
        var patches = Patch
            .ReadAll(_tree, kustomization)
            .Where(patch => patch.Field != "patchesJson6902")
            .Select(patch =>
                patch.Target is null ? InlinePatch(patch, isOptional: !NeedsTarget(patch.Content.GetText("kind"))) : patch.Entry
            )
            .Distinct();
        fields = fields.With("patchesStrategicMerge", null).With("patches", YamlTrees.ToSequence(fields.Location, patches));
        foreach (var field in (string[])["configMapGenerator", "secretGenerator"])
        {
            var generators = fields
                .GetItems(field)
                .Where(generator => generator.GetText("behavior") is not ("merge" or "replace") || HasBase(field, generator));
            fields = fields.With(field, YamlTrees.ToSequence(fields.Location, generators));
        }

        // Replacements can depend on each other, so they are removed only if none of them matters.
        var needsReplacements =
            _tree.IsKustomizeV1 || Root.All.SelectMany(part => part.Fields.GetItems("replacements")).Any(MayAffectManifests);
        return needsReplacements ? fields : fields.With("replacements", null);
    }

    private bool MayAffectManifests(YamlNode replacement) =>
        replacement
            .GetItems("targets")
            .Select(target => target.GetText("select", "kind"))
            .DefaultIfEmpty("")
            .Any(kind =>
                _tree.Filter.IsOwnKind(kind)
                || kind is "" or "ConfigMap" or "Kustomization" or "GitRepository" or "Application" or "ApplicationSet"
            );

    private bool HasBase(string field, YamlNode generator) =>
        Root.All.SelectMany(kustomization => kustomization.Fields.GetItems(field))
            .Any(other => other.GetText("name") == generator.GetText("name") && other.GetText("behavior") is "" or "create")
        || Root.All.SelectMany(kustomization => kustomization.Resources).Any(file => DefinesData(file, generator.GetText("name")));

    private bool DefinesData(string file, string name) =>
        YamlTrees
            .ParseManifests(file, _tree.ReadText(file), text => text.Contains(name, StringComparison.Ordinal))
            .Any(manifest => manifest.GetText("kind") is "ConfigMap" or "Secret" && manifest.GetText("metadata", "name") == name);

    /// <summary>
    /// Returns true if a patch for the given Kubernetes kind must match an object. If the build includes objects of that kind, a patch that
    /// matches no object probably has a typo. Ignoring the patch would silently drop its settings.
    /// </summary>
    private bool NeedsTarget(string kind)
    {
        var isFollowedSet = kind == "ApplicationSet" && !_tree.IsKustomizeV1;
        var isCriticalKind = _tree.Filter.IsClusterKind(kind) || kind is "Kustomization" or "Application" || isFollowedSet;
        return isCriticalKind && _resources.Any(file => DefinesKind(file, kind));
    }

    private bool DefinesKind(string file, string kind) =>
        YamlTrees
            .ParseManifests(file, _tree.ReadText(file), text => text.Contains(kind, StringComparison.Ordinal))
            .Any(manifest => manifest.GetText("kind") == kind);

    private static YamlMapping InlinePatch(Patch patch, bool isOptional)
    {
        var location = patch.Entry.Location;
        var target = YamlTrees.ToMapping(
            location,
            ("group", ToPattern(patch.Content.GetGroup())),
            ("kind", ToPattern(patch.Content.GetText("kind"))),
            ("name", ToPattern(patch.Content.GetText("metadata", "name"))),
            ("namespace", ToPattern(patch.Content.GetText("metadata", "namespace")))
        );
        return YamlTrees.ToMapping(
            location,
            ("patch", YamlTrees.ToScalar(location, patch.Text)),
            ("target", isOptional && target.Entries.Count > 0 ? target : null),
            ("options", patch.Entry.Find("options"))
        );

        YamlScalar? ToPattern(string text) => text.Length == 0 ? null : YamlTrees.ToScalar(location, Regex.Escape(text));
    }
}
