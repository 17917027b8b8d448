namespace GitOpsOperator.Specs.Manifests;

/// <summary>An unparsed file from the repository.</summary>
/// <param name="Path">The path relative to the repository root, with forward slashes.</param>
/// <param name="BlobId">The Git blob ID. Equal IDs imply equal content, so the parse cache uses the ID as a key.</param>
public sealed record SourceFile(string Path, string BlobId, ReadOnlyMemory<byte> Content)
{
    /// <summary>True if the user specified the file explicitly. The file is then read regardless of its extension.</summary>
    public bool IsExplicit { get; init; }

    /// <summary>
    /// Describes how Kustomize, Flux or Argo CD produced the content. Null if the file is read directly. Each manifest in Kustomize's
    /// output is a separate <c>SourceFile</c>, so several instances can have the same path.
    /// </summary>
    public IManifestRendering? Rendering { get; init; }

    /// <summary>The manifest of a rendered object, which takes the place of the content.</summary>
    public YamlMapping? Root { get; init; }

    /// <summary>The file in the repository's configured folder that contains or includes this content.</summary>
    public string EntryPath => Rendering?.Origin.Entry.Path ?? Path;
}
