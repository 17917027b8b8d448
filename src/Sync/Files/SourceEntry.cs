namespace GitOpsOperator.Sync.Files;

/// <summary>One entry of a folder that may hold documents, in git's object database or on a disk.</summary>
internal abstract class SourceEntry
{
    public abstract string Name { get; }

    public abstract SourceEntryKind Kind { get; }

    /// <summary>What a folder holds; nothing of what is no folder.</summary>
    public abstract IEnumerable<SourceEntry> Entries { get; }

    /// <summary>Bytes of a file, told without reading it; null where its content is missing.</summary>
    public abstract long? Size { get; }

    /// <summary>The content of a file, and git's id of it.</summary>
    public abstract (string BlobId, byte[] Content) Read();

    /// <summary>The entry at a path below this one; null where there is none.</summary>
    public SourceEntry? Find(string path) => path.Split('/').Aggregate((SourceEntry?)this, (entry, name) => entry?.FindChild(name));

    /// <summary>Returns an entry of this folder without listing the folder. Null if it does not exist.</summary>
    public abstract SourceEntry? FindChild(string name);

    /// <summary>Returns the target of a symbolic link.</summary>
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
