using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Sync.Rendering.Kustomize;

/// <summary>
/// Parses and validates the top-level fields of a kustomization. If a kustomization lists no files that affect the operator, Kustomize is
/// not run and cannot report errors. This class must therefore reject a misspelled <c>resources</c> field. Otherwise, the typo would look
/// like the removal of every manifest.
/// </summary>
internal static class KustomizationFile
{
    private static readonly string[] ListFields =
    [
        "resources",
        "bases",
        "components",
        "crds",
        "configurations",
        "patches",
        "patchesStrategicMerge",
        "patchesJson6902",
        "replacements",
        "configMapGenerator",
        "secretGenerator",
        "generators",
        "transformers",
        "validators",
        "labels",
        "images",
        "imageTags",
        "replicas",
        "vars",
        "helmCharts",
        "helmChartInflationGenerator",
        "buildMetadata",
    ];

    private static readonly string[] Fields =
    [
        .. ListFields,
        "apiVersion",
        "kind",
        "metadata",
        "namespace",
        "namePrefix",
        "nameSuffix",
        "commonLabels",
        "commonAnnotations",
        "generatorOptions",
        "helmGlobals",
        "openapi",
        "sortOptions",
    ];

    /// <exception cref="BuildException">The text is not a valid kustomization.</exception>
    public static YamlMapping Parse(string displayPath, string text)
    {
        var document = DocumentSplitter.Split(text) is [var first, ..] ? YamlTrees.Parse(displayPath, first) : null;
        if (document?.Findings.ListFindings(null, 1).FirstOrDefault(IsSyntaxError) is { } error)
        {
            throw new BuildException(error.Location, $"invalid kustomization: {error.Message}", error.Field);
        }

        var root = document?.Root as YamlMapping;
        if (root is null || root.Entries.TrueForAll(IsHeaderOrNull))
        {
            throw new BuildException(
                new(displayPath, 1, 1),
                "invalid kustomization: the file is empty. Restore its content, or set \"resources: []\" if this is intentional"
            );
        }

        var hasOtherContent = root.Entries.Exists(entry => entry.Value.GetItems().Count > 0);
        if (!hasOtherContent && text.TrimEnd().EndsWith("\nresources:", StringComparison.Ordinal))
        {
            throw new BuildException(
                root.Entries[^1].Key.Location,
                "invalid kustomization: the file appears to be truncated. Restore it, or set \"resources: []\" if it has no resources"
            );
        }

        var fields = NormalizeKeys(root, Fields);
        RejectInvalidFields(fields);
        return fields;
    }

    private static void RejectInvalidFields(YamlMapping fields)
    {
        foreach (var (key, value) in fields.Entries)
        {
            if (!Fields.Contains(key.Text))
            {
                var hint = NearestName.Find(key.Text, Fields) is { } suggestion ? $"Did you mean \"{suggestion}\"?" : "Remove it";
                throw new BuildException(key.Location, $"invalid kustomization: unknown field {DisplayText.Quote(key.Text)}. {hint}");
            }

            if (ListFields.Contains(key.Text) && value.NullIfYamlNull() is not (null or YamlSequence))
            {
                throw new BuildException(value.Location, "invalid kustomization: the value must be a list", key.Text);
            }
        }
    }

    /// <summary>Kustomize ignores case in field names, so <c>Path</c> needs the same checks as <c>path</c>.</summary>
    public static YamlMapping NormalizeKeys(YamlMapping mapping, string[] knownKeys)
    {
        var normalizedMapping = new YamlMapping(mapping.Location) { IsComplete = true };
        var seenKeys = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var (key, value) in mapping.Entries)
        {
            var isDuplicate = !seenKeys.Add(key.Text);
            if (isDuplicate || !key.Text.All(char.IsAscii))
            {
                throw new BuildException(
                    key.Location,
                    $"invalid kustomization: duplicate or unknown field {DisplayText.Quote(key.Text)}. Remove it"
                );
            }

            var name = Array.Find(knownKeys, name => name.Equals(key.Text, StringComparison.OrdinalIgnoreCase)) ?? key.Text;
            normalizedMapping.Entries.Add(new(YamlTrees.ToScalar(key.Location, name), value));
        }

        return normalizedMapping;
    }

    /// <summary>Flux and Argo CD both write their settings into the top-level kustomization.</summary>
    public static YamlMapping Override(YamlMapping fields, YamlMapping? overrides) =>
        overrides.GetEntries().Aggregate(fields, (edited, entry) => edited.With(entry.Key.Text, MergeField(edited, entry)));

    private static YamlNode MergeField(YamlMapping fields, YamlEntry entry) =>
        (entry.Key.Text, fields.Find(entry.Key.Text), entry.Value) switch
        {
            ("images", YamlSequence images, YamlSequence overrides) => MergeImages(images, overrides),
            (_, YamlSequence original, YamlSequence additions) => YamlTrees.ToSequence(
                original.Location,
                original.Items.Concat(additions.Items)
            ),
            (_, YamlMapping original, YamlMapping additions) => Override(original, additions),
            _ => entry.Value,
        };

    private static YamlSequence MergeImages(YamlSequence images, YamlSequence overrides)
    {
        var mergedImages = images.Items.ToList();
        foreach (var image in overrides.Items.OfType<YamlMapping>())
        {
            var originalImage = mergedImages
                .OfType<YamlMapping>()
                .FirstOrDefault(candidate => candidate.GetText("name") == image.GetText("name"));
            if (originalImage is null)
            {
                mergedImages.Add(image);
                continue;
            }

            var setsVersion = (image.Find("newTag") ?? image.Find("digest")) is not null;
            var keptFields = setsVersion ? originalImage.With("newTag", null).With("digest", null) : originalImage;
            mergedImages[mergedImages.IndexOf(originalImage)] = Override(keptFields, image);
        }

        return YamlTrees.ToSequence(images.Location, mergedImages);
    }

    private static bool IsSyntaxError(Finding finding) =>
        finding.Severity == FindingSeverity.Error && finding.Rule != ManifestRules.ControlCharacter.Id;

    private static bool IsHeaderOrNull(YamlEntry entry) => entry.Key.Text is "apiVersion" or "kind" || entry.Value.NullIfYamlNull() is null;
}
