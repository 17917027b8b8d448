namespace GitOpsOperator.Specs;

/// <summary>An unparsed file from the repository.</summary>
/// <param name="Path">The path relative to the repository root, with forward slashes.</param>
/// <param name="BlobId">The Git blob ID. Equal IDs imply equal content, so the parse cache uses the ID as a key.</param>
public sealed record SourceFile(string Path, string BlobId, ReadOnlyMemory<byte> Content)
{
    /// <summary>True if the file was named explicitly. It is then read regardless of its extension.</summary>
    public bool IsNamed { get; init; }

    /// <summary>
    /// The Kustomize, Flux or Argo CD context, or null if the file is read directly. Kustomize's output has one entry for each manifest, so
    /// several entries can share a path.
    /// </summary>
    public IManifestRendering? Rendering { get; init; }

    /// <summary>The file in the followed folder that contains or includes this content.</summary>
    public string EntryPath => Rendering?.Origin.Entry.Path ?? Path;
}
