using LibGit2Sharp;

namespace GitOpsOperator.Sync.Files;

/// <summary>Represents a tree entry in the Git object database. The target object is loaded on demand.</summary>
internal sealed class GitEntry(Repository repository, TreeEntry entry) : SourceEntry
{
    private const int MaxLinkBytes = 4096;

    public override string Name => entry.Name;

    public override SourceEntryKind Kind =>
        entry.Mode switch
        {
            Mode.NonExecutableFile or Mode.NonExecutableGroupWritableFile or Mode.ExecutableFile => SourceEntryKind.File,
            Mode.Directory => SourceEntryKind.Folder,
            Mode.SymbolicLink => SourceEntryKind.SymbolicLink,
            Mode.GitLink => SourceEntryKind.Submodule,
            _ => SourceEntryKind.Other,
        };

    public override IEnumerable<SourceEntry> Entries => Kind == SourceEntryKind.Folder ? List(repository, (Tree)entry.Target) : [];

    /// <summary>Reads only the object's header, because the blob may be several gigabytes long.</summary>
    public override long? Size =>
        Kind == SourceEntryKind.File
        && repository.ObjectDatabase.RetrieveObjectMetadata(entry.Target.Id) is { Type: ObjectType.Blob } metadata
            ? metadata.Size
            : null;

    public override SourceEntry? FindChild(string name) =>
        Kind == SourceEntryKind.Folder ? FindChild(repository, (Tree)entry.Target, name) : null;

    public override string ReadLink() =>
        repository.ObjectDatabase.RetrieveObjectMetadata(entry.Target.Id) is { Size: <= MaxLinkBytes }
            ? Encoding.UTF8.GetString(Read().Content)
            : "";

    public override (string BlobId, byte[] Content) Read()
    {
        var blob = (Blob)entry.Target;
        using var stream = blob.GetContentStream();
        var content = new byte[blob.Size];
        stream.ReadExactly(content);
        return (blob.Sha, content);
    }

    internal static IEnumerable<SourceEntry> List(Repository repository, Tree tree) =>
        tree.Select(entry => new GitEntry(repository, entry));

    internal static SourceEntry? FindChild(Repository repository, Tree tree, string name) =>
        tree[name] is { } child ? new GitEntry(repository, child) : null;
}

/// <summary>Represents the root tree of a commit, which has no tree entry of its own.</summary>
internal sealed class GitRoot(Repository repository, Tree tree) : SourceEntry
{
    public override string Name => "";

    public override SourceEntryKind Kind => SourceEntryKind.Folder;

    public override IEnumerable<SourceEntry> Entries => GitEntry.List(repository, tree);

    public override long? Size => null;

    public override SourceEntry? FindChild(string name) => GitEntry.FindChild(repository, tree, name);

    public override (string BlobId, byte[] Content) Read() => throw new InvalidOperationException("Cannot read a folder as a file");
}
