using System.Security.Cryptography;

namespace GitOpsOperator.Sync.Files;

/// <summary>A file or folder in a Git working directory. The content includes uncommitted changes.</summary>
/// <param name="isRoot">True for the top-level folder. That folder contains <c>.git</c> but must not be treated as a submodule.</param>
internal sealed class DiskEntry(FileSystemInfo fileOrFolder, bool isRoot = false) : SourceEntry
{
    private const string GitFolder = ".git";

    public override string Name => fileOrFolder.Name;

    public override SourceEntryKind Kind =>
        fileOrFolder switch
        {
            { LinkTarget: not null } => SourceEntryKind.SymbolicLink,
            DirectoryInfo folder when !isRoot && Path.Exists(Path.Combine(folder.FullName, GitFolder)) => SourceEntryKind.Submodule,
            DirectoryInfo => SourceEntryKind.Folder,
            _ => SourceEntryKind.File,
        };

    /// <summary>The folder's entries in Git's sort order, excluding <c>.git</c>.</summary>
    public override IEnumerable<SourceEntry> Entries =>
        fileOrFolder is DirectoryInfo folder
            ? folder
                .EnumerateFileSystemInfos()
                .Where(entry => entry.Name != GitFolder)
                .OrderBy(GetSortKey, StringComparer.Ordinal)
                .Select(entry => new DiskEntry(entry))
            : [];

    public override long? Size => (fileOrFolder as FileInfo)?.Length;

    public override SourceEntry? FindChild(string name)
    {
        if (fileOrFolder is not DirectoryInfo || name is GitFolder or "" or "." or "..")
        {
            return null;
        }

        var path = Path.Combine(fileOrFolder.FullName, name);
        FileSystemInfo child = Directory.Exists(path) ? new DirectoryInfo(path) : new FileInfo(path);
        return child.Exists ? new DiskEntry(child) : null;
    }

    public override string ReadLink() => fileOrFolder.LinkTarget ?? base.ReadLink();

    public override (string BlobId, byte[] Content) Read()
    {
        var content = File.ReadAllBytes(fileOrFolder.FullName);
        return (ComputeBlobId(content), content);
    }

    private static string GetSortKey(FileSystemInfo entry) => entry is DirectoryInfo ? $"{entry.Name}/" : entry.Name;

    /// <summary>Computes the Git blob ID, so that a manifest has the same ID before and after it is committed.</summary>
#pragma warning disable CA5350 // Git object IDs use SHA-1. This code does not rely on the hash for security.
    internal static string ComputeBlobId(byte[] content) =>
        Convert.ToHexStringLower(SHA1.HashData([.. Encoding.ASCII.GetBytes($"blob {content.Length}\0"), .. content]));
#pragma warning restore CA5350
}
