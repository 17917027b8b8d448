namespace GitOpsOperator.Sync.Files;

/// <summary>Represents an entry in a manifest folder, either in the Git object database or on disk.</summary>
internal abstract class SourceEntry
{
    public abstract string Name { get; }

    public abstract SourceEntryKind Kind { get; }

    /// <summary>The entries of the folder. The sequence is empty if this entry is not a folder.</summary>
    public abstract IEnumerable<SourceEntry> Entries { get; }

    /// <summary>The size of the file in bytes, determined without reading the file. Null if the content is missing.</summary>
    public abstract long? Size { get; }

    public abstract (string BlobId, byte[] Content) Read();

    /// <summary>Returns the entry at a relative path, or null if the path does not exist.</summary>
    public SourceEntry? Find(string path) => path.Split('/').Aggregate((SourceEntry?)this, (entry, name) => entry?.FindChild(name));

    /// <summary>Looks up a child of this folder by name without listing the folder. Returns null if the child does not exist.</summary>
    public abstract SourceEntry? FindChild(string name);

    public virtual string ReadLink() => throw new InvalidOperationException($"{Name} is not a symbolic link");
}

internal enum SourceEntryKind
{
    File,
    Folder,
    SymbolicLink,
    Submodule,
    Other,
}
