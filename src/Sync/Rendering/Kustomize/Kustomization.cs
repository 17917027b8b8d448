namespace GitOpsOperator.Sync.Rendering.Kustomize;

/// <summary>A kustomization whose references have been validated and resolved to files of the repository.</summary>
/// <param name="path">
/// The path of the kustomization file. If the operator generated the kustomization for Flux, the file does not exist in the repository.
/// </param>
internal sealed class Kustomization(string path, YamlMapping fields)
{
    public static readonly string[] FileNames = ["kustomization.yaml", "kustomization.yml", "Kustomization"];

    public string Path => path;

    public string Folder { get; } = TreePath.GetParent(path);

    /// <summary>
    /// The fields to pass to Kustomize. The fields refer only to <see cref="StagedFiles"/> and to other validated kustomizations.
    /// </summary>
    public YamlMapping Fields { get; set; } = fields;

    /// <summary>Maps each path in the build folder to the repository file that provides its content.</summary>
    public Dictionary<string, string> StagedFiles { get; } = new(StringComparer.Ordinal);

    public HashSet<string> Resources { get; } = new(StringComparer.Ordinal);

    /// <summary>The other files that affect the result: the kustomization itself, patches, generator inputs and symbolic links.</summary>
    public HashSet<string> Settings { get; } = new(StringComparer.Ordinal);

    public List<Kustomization> Bases { get; } = [];

    public List<Kustomization> Components { get; } = [];

    /// <summary>The folders that are listed as generators or transformers.</summary>
    public List<Kustomization> PluginFolders { get; } = [];

    /// <summary>The remote bases, Helm charts and generator plugins that the operator skipped.</summary>
    public List<SkippedSource> Skipped { get; } = [];

    /// <summary>Set if a component was skipped. Unlike a base, a component can change the kustomization's other manifests.</summary>
    public ManifestHold? Hold { get; set; }

    /// <summary>
    /// The error for an invalid patch, generator or plugin, or null if all are valid. If the operator needs to build the folder, the build
    /// fails with this error. Otherwise, the error is not reported.
    /// </summary>
    public BuildException? SettingsError { get; set; }

    /// <summary>The entries of <c>helmCharts</c>, which are removed from <see cref="Fields"/>.</summary>
    public List<YamlNode> Charts { get; } = [];

    public bool GeneratesSecrets { get; set; }

    public bool IsComponent => Fields.GetText("kind") == "Component";

    /// <summary>This kustomization and every kustomization that it includes, without duplicates.</summary>
    public IReadOnlyList<Kustomization> All =>
        field ??= [.. Bases.Concat(Components).Concat(PluginFolders).SelectMany(child => child.All).Prepend(this).Distinct()];

    /// <summary>Every repository file that the build reads.</summary>
    public IEnumerable<string> Inputs => All.SelectMany(kustomization => kustomization.Resources.Concat(kustomization.Settings)).Distinct();

    /// <summary>Returns the name of a folder's kustomization file, or null if the folder has no such file.</summary>
    public static string? FindFileName(SourceEntry folder) =>
        Array.Find(FileNames, name => folder.FindChild(name)?.Kind is SourceEntryKind.File or SourceEntryKind.SymbolicLink);

    public bool Includes(string resource) => All.Any(kustomization => kustomization.Resources.Contains(resource));
}
