using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using GitOpsOperator.Specs.Yaml;
using GitOpsOperator.Sync.Rendering.Inputs;

namespace GitOpsOperator.Sync.Rendering.Kustomize;

/// <summary>
/// The input files for one Kustomize build. They consist of the validated kustomizations and the files that those kustomizations refer to.
/// </summary>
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
        _resources = [.. root.All.SelectMany(one => one.Resources)];
        Root = root;
        foreach (var (staged, file) in root.All.SelectMany(one => one.StagedFiles))
        {
            _files[staged] = file;
        }

        var isIncomplete = root.All.Any(one => one.Skipped.Count > 0);
        _kustomizations = root.All.ToDictionary(one => one.Path, Write);

        string Write(Kustomization one)
        {
            var fields = isIncomplete ? TolerateMissingTargets(one) : one.Fields;
            fields = withoutSecrets && one.GeneratesSecrets ? RemoveSecrets(fields) : fields;
            return FlowYaml.Write(fields);
        }
    }

    public Kustomization Root { get; }

    /// <summary>Two inputs with the same key produce the same output.</summary>
    public string Key =>
        field ??= Digest([
            Root.Path,
            .. _kustomizations.Select(entry => $"{entry.Key}\0{entry.Value}"),
            .. _files.Select(entry => $"{entry.Key}\0{entry.Value}\0{_tree.BlobIdOf(entry.Value)}"),
        ]);

    public static string Digest(IEnumerable<string> parts) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', parts))))[..40];

    public bool IsResource(string file) => _resources.Contains(file);

    /// <summary>Writes the files to an empty folder, using the same relative paths as in the repository.</summary>
    public void WriteTo(string folder)
    {
        var bytes = 0L;
        var settings = Root.All.SelectMany(one => one.Settings).ToHashSet();
        foreach (var (staged, file) in _files)
        {
            Write(staged, ReadMarked(file, settings));
        }

        // Write the kustomizations last. If a generator lists a kustomization as an input file, the validated version must overwrite that
        // copy.
        foreach (var (path, text) in _kustomizations)
        {
            Write(path, Encoding.UTF8.GetBytes(text));
        }

        void Write(string path, byte[] content)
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

    /// <summary>
    /// Reads a file and annotates each manifest with the file's path. If the file is also used as a patch or a generator input, no
    /// annotations are added.
    /// </summary>
    private byte[] ReadMarked(string file, HashSet<string> settings)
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
        var generators = fields
            .Items("secretGenerator")
            .Select(generator =>
                YamlTrees.Mapping(generator.Location, ((string[])["name", "namespace", "behavior"]).Select(key => (key, generator.At(key))))
            );
        return fields.With("secretGenerator", YamlTrees.Sequence(fields.Location, generators)).With("generators", null);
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
            .Select(patch => patch.Target is null ? Rewrite(patch, isOptional: !MustMatch(patch.Content.Text("kind"))) : patch.Entry)
            .Distinct();
        fields = fields.With("patchesStrategicMerge", null).With("patches", YamlTrees.Sequence(fields.Location, patches));
        foreach (var field in (string[])["configMapGenerator", "secretGenerator"])
        {
            var generators = fields.Items(field).Where(one => one.Text("behavior") is not ("merge" or "replace") || HasBase(field, one));
            fields = fields.With(field, YamlTrees.Sequence(fields.Location, generators));
        }

        // Replacements can depend on each other, so they are removed only if none of them matters.
        var needsReplacements =
            _tree.IsFirstVersion || Root.All.SelectMany(part => part.Fields.Items("replacements")).Any(MayAffectManifests);
        return needsReplacements ? fields : fields.With("replacements", null);
    }

    private bool MayAffectManifests(YamlNode replacement) =>
        replacement
            .Items("targets")
            .Select(target => target.Text("select", "kind"))
            .DefaultIfEmpty("")
            .Any(kind =>
                _tree.Filter.IsOwnKind(kind)
                || kind is "" or "ConfigMap" or "Kustomization" or "GitRepository" or "Application" or "ApplicationSet"
            );

    private bool HasBase(string field, YamlNode generator) =>
        Root.All.SelectMany(one => one.Fields.Items(field))
            .Any(other => other.Text("name") == generator.Text("name") && other.Text("behavior") is "" or "create")
        || Root.All.SelectMany(one => one.Resources).Any(file => Defines(file, generator.Text("name")));

    private bool Defines(string file, string name) =>
        YamlTrees
            .ParseManifests(file, _tree.ReadText(file), text => text.Contains(name, StringComparison.Ordinal))
            .Any(manifest => manifest.Text("kind") is "ConfigMap" or "Secret" && manifest.Text("metadata", "name") == name);

    /// <summary>
    /// Returns true if a patch for the given Kubernetes kind must match an object. If the build includes objects of that kind, a patch that
    /// matches no object probably has a typo. Ignoring the patch would silently drop its settings.
    /// </summary>
    private bool MustMatch(string kind) =>
        (
            _tree.Filter.IsClusterKind(kind)
            || kind is "Kustomization" or "Application"
            || (kind == "ApplicationSet" && !_tree.IsFirstVersion)
        )
        && _resources.Any(file =>
            YamlTrees
                .ParseManifests(file, _tree.ReadText(file), text => text.Contains(kind, StringComparison.Ordinal))
                .Any(one => one.Text("kind") == kind)
        );

    private static YamlMapping Rewrite(Patch patch, bool isOptional)
    {
        var at = patch.Entry.Location;
        var target = YamlTrees.Mapping(
            at,
            ("group", Literal(patch.Content.Group())),
            ("kind", Literal(patch.Content.Text("kind"))),
            ("name", Literal(patch.Content.Text("metadata", "name"))),
            ("namespace", Literal(patch.Content.Text("metadata", "namespace")))
        );
        return YamlTrees.Mapping(
            at,
            ("patch", YamlTrees.Scalar(at, patch.Text)),
            ("target", isOptional && target.Entries.Count > 0 ? target : null),
            ("options", patch.Entry.At("options"))
        );

        YamlScalar? Literal(string text) => text.Length == 0 ? null : YamlTrees.Scalar(at, Regex.Escape(text));
    }
}
