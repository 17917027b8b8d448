namespace GitOpsOperator.Specs;

/// <summary>One file as read from the repository, before anything is known about its content.</summary>
/// <param name="Path">Relative to the repository's root, with forward slashes.</param>
/// <param name="BlobId">Git's id of the content: the same id means the same bytes, so it keys the parse cache.</param>
public sealed record SourceFile(string Path, string BlobId, ReadOnlyMemory<byte> Content)
{
    /// <summary>Somebody has named this very file, so that it is read whatever its name ends in.</summary>
    public bool IsNamed { get; init; }

    /// <summary>
    /// Null for a file that is read as it is. Kustomize's output has one entry for each manifest, so several entries can share a path.
    /// </summary>
    public IManifestRendering? Rendering { get; init; }

    /// <summary>The file in the followed folder that contains or includes this content.</summary>
    public string EntryPath => Rendering?.Origin.Entry.Path ?? Path;
}
