namespace GitOpsOperator.Sync.Rendering.Inputs;

/// <summary>A folder of the repository, together with the settings that Kustomize, Flux or Argo CD uses to apply the folder.</summary>
/// <param name="Location">The location of the YAML field that refers to the folder.</param>
internal sealed record ManifestSource(string Folder, SourceLocation Location)
{
    /// <summary>
    /// Fields to merge into the folder's kustomization. A scalar replaces the existing value, a list is appended to the existing list, and
    /// mappings are merged.
    /// </summary>
    public YamlMapping? Overrides { get; init; }

    /// <summary>The variables to substitute, or null if substitution is disabled.</summary>
    public VariableSet? Variables { get; init; }

    /// <summary>The namespace for manifests that do not specify a namespace, or null if there is no default.</summary>
    public YamlScalar? DefaultNamespace { get; init; }

    /// <summary>The rules for selecting files from an Argo CD directory source. Null for Flux and Kustomize sources.</summary>
    public DirectorySelection? Directory { get; init; }

    /// <inheritdoc cref="IManifestRendering.ArgoSource"/>
    public (int Application, int Index)? ArgoSource { get; init; }

    public ManifestHold? Hold { get; init; }

    public bool IsPlain => Overrides is not { Entries.Count: > 0 } && Variables is null;

    /// <summary>Two sources with the same key render the same manifests.</summary>
    public string Key =>
        string.Join('\0', Folder, FlowYaml.Write(Overrides), Variables?.Key, DefaultNamespace?.Text, Directory?.Key, Hold?.Reason);

    public static YamlMapping CreateOverrides(SourceLocation location, params IEnumerable<(string Key, YamlNode? Value)> fields) =>
        YamlTrees.ToMapping(location, fields.Where(field => HasContent(field.Value)));

    private static bool HasContent(YamlNode? node) => node.GetText().Length > 0 || node.GetItems().Count > 0 || node.GetEntries().Count > 0;

    /// <summary>These fields have the same meaning in Flux and Argo CD.</summary>
    public static YamlSequence? ReadComponents(SourceTree tree, string folder, YamlNode? options)
    {
        var components = options.GetItems("components");
        if (options.IsTrue("ignoreMissingComponents"))
        {
            components = components.FindAll(component => tree.Resolve(folder, component.GetText(), []).Kind != PathKind.Missing);
        }
        return components.Count == 0 ? null : YamlTrees.ToSequence(components[0].Location, components);
    }
}

/// <param name="Key">The settings behind <paramref name="Includes"/>, as a string. The key is used to compare two selections.</param>
internal sealed record DirectorySelection(bool IsRecursive, Func<string, bool> Includes, string Key);

/// <param name="Values">A null value marks a variable that is defined, but whose value the operator cannot or must not read.</param>
/// <param name="MissingSources">The ConfigMaps and Secrets in <c>substituteFrom</c> that are not in the repository.</param>
/// <param name="Inputs">The files that define the values.</param>
internal sealed record VariableSet(
    IReadOnlyDictionary<string, string?> Values,
    IReadOnlyList<string> MissingSources,
    IReadOnlyList<string> Inputs
)
{
    /// <summary>
    /// True if a required ConfigMap is not in the repository. That ConfigMap could define any variable, so default values must not be used.
    /// </summary>
    public bool HasUnknownValues { get; init; }

    public string Key =>
        HasUnknownValues
        + string.Join('\n', Values.Select(pair => $"{pair.Key}{(pair.Value is null ? '?' : '=')}{pair.Value}").Concat(MissingSources));
}
