using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Sync.Rendering.Kustomize;

namespace GitOpsOperator.Sync.Rendering;

/// <summary>
/// The manifests and findings from rendering one folder. All paths, except the paths in findings, are relative to the repository root.
/// </summary>
internal sealed class RenderedSource
{
    /// <summary>
    /// The file that this result represents, if a single file was read without Kustomize, Flux or Argo CD. Otherwise, the value is null. If
    /// this property is set, <see cref="Files"/> is not used.
    /// </summary>
    public SourceFile? PlainFile { get; init; }

    /// <summary>The folder and its settings, or null for a <see cref="PlainFile"/>.</summary>
    public ManifestSource? Source { get; init; }

    public List<RenderedFile> Files { get; } = [];

    /// <summary>The top-level kustomizations, including those that were not built because the sync does not need them.</summary>
    public List<Kustomization> Builds { get; } = [];

    public List<DeliveryManifest> DeliveryManifests { get; } = [];

    public List<Func<IEnumerable<Prerequisite>>> PrerequisiteReaders { get; } = [];

    public List<Finding> Findings { get; } = [];

    public List<SkippedSource> Skipped { get; } = [];

    /// <summary>
    /// The files whose manifests could not be read. <see cref="Findings"/> contains the corresponding errors and warnings.
    /// </summary>
    public List<string> Refused { get; } = [];

    /// <summary>Every file that was used to render the folder.</summary>
    public HashSet<string> Inputs { get; } = new(StringComparer.Ordinal);

    /// <summary>The error that stopped rendering, or null if the folder was rendered completely.</summary>
    public Finding? Failure { get; set; }
}

/// <summary>A plain file, or one manifest from a Kustomize build.</summary>
/// <param name="Identity">A value for detecting duplicates. Two files with the same path and identity produce the same manifests.</param>
/// <param name="Inputs">The other files that can change the content.</param>
internal sealed record RenderedFile(string Path, ReadOnlyMemory<byte> Content, string Identity, IReadOnlyList<string> Inputs)
{
    public Action<YamlDocument> Complete { get; init; } = _ => { };

    public bool IsBuilt { get; init; }

    public bool IsSubstituted { get; init; }

    /// <summary>
    /// Creates an empty entry for a file that contains no manifests for this operator. The entry shows that the file still exists, so that
    /// the operator keeps any cluster that the file previously defined.
    /// </summary>
    public static RenderedFile WithoutManifests(string path) => new(path, ReadOnlyMemory<byte>.Empty, Identity: "", []);
}
