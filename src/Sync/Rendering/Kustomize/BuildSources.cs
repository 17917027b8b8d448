using GitOpsOperator.Specs.Yaml;
using GitOpsOperator.Sync.Rendering.Inputs;

namespace GitOpsOperator.Sync.Rendering.Kustomize;

/// <summary>The repository files from which Kustomize built one manifest.</summary>
/// <param name="File">
/// The repository file that contains the manifest. If that file is unknown, the value is the path of the top-level kustomization.
/// </param>
/// <param name="Inputs">The other files that can change the manifest. Manifests of the same kustomization share one list instance.</param>
/// <param name="MapToSources">
/// Maps the nodes of a parsed manifest to their source locations. The function can be called after the repository is closed.
/// </param>
internal sealed record ManifestSources(string File, IReadOnlyList<string> Inputs, Func<YamlNode, YamlNode> MapToSources);

/// <summary>Traces the manifests of one build back to the files and patches that produced them.</summary>
internal sealed class BuildSources(SourceTree tree, BuildInput input)
{
    /// <summary>If a kustomization uses one of these fields, any input file of the build can affect any manifest in the output.</summary>
    private static readonly string[] GlobalFields = ["replacements", "vars", "configurations", "crds", "transformers"];

    private readonly Dictionary<string, Lazy<ILookup<string, YamlMapping>>> _files = new(StringComparer.Ordinal);
    private readonly Dictionary<string, IReadOnlyList<string>> _inputs = new(StringComparer.Ordinal);
    private readonly Dictionary<string, List<string>> _filesByKind = new(StringComparer.Ordinal);
    private readonly Dictionary<Kustomization, List<Patch>> _patches = [];

    /// <summary>
    /// All input files of the build, if any kustomization uses one of the <c>GlobalFields</c>. Otherwise, the value is null, and the input
    /// files are determined separately for each manifest.
    /// </summary>
    private readonly IReadOnlyList<string>? _allInputs = input.Root.All.Any(kustomization =>
        GlobalFields.Any(field => kustomization.Fields.GetItems(field).Count > 0)
    )
        ? [.. input.Root.Inputs]
        : null;

    public ManifestSources Trace(BuiltManifest manifest)
    {
        var file = input.IsResource(manifest.SourceFile) ? manifest.SourceFile : FindDefiningFile(manifest);
        var chain = FindKustomizationChain(file, manifest);
        var inputs = _allInputs ?? FindInputs(file is null ? input.Root.All : chain);
        var displayFile = file ?? input.Root.Path;
        var start = file is null ? input.Root.Fields.Location : tree.GetStart(file);
        if (manifest.Kind is "ConfigMap" or "Secret")
        {
            return new(displayFile, inputs, builtNode => SourceMap.Apply(builtNode, [], start));
        }

        var manifests = file is null ? null : ParseLazily(file);
        var edits = chain.ConvertAll(kustomization => (kustomization.Fields, Patches: GetPatches(kustomization)));
        return new(displayFile, inputs, MapToSources);

        YamlNode MapToSources(YamlNode builtNode)
        {
            var source = manifests?.Value[manifest.Kind].MaxBy(candidate => Score(candidate, manifest));
            var name = source is null ? manifest.Name : source.GetText("metadata", "name");
            var layers = edits.SelectMany(edit =>
                ToLayers(edit.Fields, edit.Patches.Where(patch => patch.MayApplyTo(manifest.Kind, name, manifest.Name)))
            );
            var baseLayer = source ?? YamlTrees.ToMapping(start);
            return SourceMap.Apply(SourceAnnotation.Remove(builtNode, source), [baseLayer, .. layers], start);
        }
    }

    /// <summary>
    /// Searches for the file that defines a manifest that has no source annotation. The annotation is missing if the manifest is an item of
    /// a Kubernetes List, or if a patch replaced the manifest's annotations.
    /// </summary>
    private string? FindDefiningFile(BuiltManifest manifest)
    {
        if (manifest.Kind is "ConfigMap" or "Secret")
        {
            return null;
        }

        if (!_filesByKind.TryGetValue(manifest.Kind, out var files))
        {
            var resources = input.Root.All.SelectMany(kustomization => kustomization.Resources).Distinct();
            files = [.. resources.Where(file => tree.ReadText(file).Contains(manifest.Kind, StringComparison.Ordinal))];
            _filesByKind[manifest.Kind] = files;
        }

        var sources = files.SelectMany(
            file => ParseLazily(file).Value[manifest.Kind],
            (file, source) => (File: file, Score: Score(source, manifest))
        );
        return sources.Where(source => source.Score.NameLength >= 0).OrderByDescending(source => source.Score).FirstOrDefault().File;
    }

    /// <summary>Returns the kustomizations and components that edit a file's manifests, from the innermost to the outermost.</summary>
    private List<Kustomization> FindKustomizationChain(string? file, BuiltManifest manifest)
    {
        var chain = new List<Kustomization>();
        for (var current = input.Root; current is not null; current = FindIncluding(current))
        {
            chain.InsertRange(0, [.. current.Components.SelectMany(component => component.All.Reverse()), current]);
        }

        return [.. chain.Distinct()];

        // Sibling overlays can include the same base. The namespace, prefix and suffix identify the overlay that built this manifest.
        Kustomization? FindIncluding(Kustomization parent) =>
            file is null ? null : parent.Bases.Where(child => child.Includes(file)).MaxBy(child => child.All.Sum(CountEvidence));

        int CountEvidence(Kustomization kustomization)
        {
            var setsNamespace = manifest.Namespace.Length > 0 && kustomization.Fields.GetText("namespace") == manifest.Namespace;
            string[] affixes = [kustomization.Fields.GetText("namePrefix"), kustomization.Fields.GetText("nameSuffix")];
            var affixScore = affixes
                .Where(affix => affix.Length > 0)
                .Sum(affix => manifest.Name.Contains(affix, StringComparison.Ordinal) ? 1 : -1);
            return affixScore + (setsNamespace ? 1 : 0);
        }
    }

    private IReadOnlyList<string> FindInputs(IReadOnlyList<Kustomization> chain)
    {
        var key = string.Join('\0', chain.Select(kustomization => kustomization.Path));
        return _inputs.TryGetValue(key, out var inputs)
            ? inputs
            : _inputs[key] = [.. chain.SelectMany(kustomization => kustomization.Settings).Distinct()];
    }

    private List<Patch> GetPatches(Kustomization kustomization) =>
        _patches.TryGetValue(kustomization, out var patches) ? patches : _patches[kustomization] = Patch.ReadAll(tree, kustomization);

    /// <summary>
    /// Reads a file immediately but defers parsing until the result is used. <c>DocumentReader</c> skips manifests that it has already
    /// read, so an unchanged file may never need to be parsed.
    /// </summary>
    private Lazy<ILookup<string, YamlMapping>> ParseLazily(string file)
    {
        if (!_files.TryGetValue(file, out var manifests))
        {
            var path = tree.ToDisplay(file);
            var text = tree.RetainText(file);
            manifests = new(() => YamlTrees.ParseManifests(path, text, IsNotCrd).ToLookup(manifest => manifest.GetText("kind")));
            _files[file] = manifests;
        }

        return manifests;

        static bool IsNotCrd(string text) => !text.Contains("\nkind: CustomResourceDefinition", StringComparison.Ordinal);
    }

    /// <summary>
    /// Scores the likelihood that a manifest in the repository is the source of a manifest in Kustomize's output. Names are matched as
    /// substrings, because Kustomize can add prefixes and suffixes.
    /// </summary>
    private static (int NameLength, bool HasNamespace) Score(YamlMapping source, BuiltManifest manifest)
    {
        var name = source.GetText("metadata", "name");
        return (
            manifest.Name.Contains(name, StringComparison.Ordinal) ? name.Length : -1,
            source.GetText("metadata", "namespace") == manifest.Namespace
        );
    }

    /// <summary>Returns the values that one kustomization sets: first its patches, then its namespace, labels and annotations.</summary>
    private static IEnumerable<YamlNode> ToLayers(YamlMapping fields, IEnumerable<Patch> patches)
    {
        var labels = fields.GetItems("labels").Select(entry => entry.Find("pairs")).Append(fields.Find("commonLabels"));
        var location = fields.Location;
        var labelMetadata = labels.Select(pairs => YamlTrees.ToMapping(location, ("labels", pairs)));
        var annotations = fields.Find("commonAnnotations");
        var otherMetadata = YamlTrees.ToMapping(location, ("namespace", fields.Find("namespace")), ("annotations", annotations));
        var metadataLayers = labelMetadata.Append(otherMetadata).Select(metadata => YamlTrees.ToMapping(location, ("metadata", metadata)));
        return patches.SelectMany(patch => patch.ToLayers()).Concat(metadataLayers);
    }
}
