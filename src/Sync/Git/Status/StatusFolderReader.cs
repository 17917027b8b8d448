using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Status;

/// <summary>
/// Reads the text files under one folder of the status branch. The content is untrusted, because any user with push access can change it. A
/// small Git tree can reference the same file or folder many times and expand to a huge size. This class therefore skips content that
/// exceeds fixed limits. The operator's own status files are far below those limits.
/// </summary>
/// <param name="chargeBytes">
/// A callback that receives each file's in-memory size in bytes before the file is read. The callback can throw to abort the read.
/// </param>
internal sealed class StatusFolderReader(Repository repository, Action<long> chargeBytes)
{
    private const int MaxDepth = 4;
    private const int MaxFiles = 10_000;
    private const int MaxEntries = 5 * MaxFiles;
    private const long MaxFileBytes = 1024 * 1024;
    private const long MaxBytes = 64 * MaxFileBytes;

    private readonly Dictionary<string, string> _contentByPath = new(StringComparer.Ordinal);
    private int _visitedEntryCount;
    private long _totalBytes;

    /// <param name="folder">The folder to read, or null if the branch has no such folder.</param>
    public IReadOnlyDictionary<string, string> Read(TreeEntry? folder)
    {
        CollectEntry(folder);
        return _contentByPath;
    }

    private void CollectEntry(TreeEntry? entry)
    {
        _visitedEntryCount++;
        switch (entry?.Target)
        {
            case Tree folder when GetDepth(entry.Path) < MaxDepth:
                CollectChildren(folder);
                break;
            case Blob blob when entry.Mode == Mode.NonExecutableFile:
                CollectFile(entry.Path, blob);
                break;
        }
    }

    private static int GetDepth(string path) => path.Count(character => character == '/');

    private void CollectChildren(Tree folder)
    {
        foreach (var child in folder)
        {
            if (_contentByPath.Count >= MaxFiles || _visitedEntryCount >= MaxEntries)
            {
                return;
            }

            CollectEntry(child);
        }
    }

    private void CollectFile(string path, Blob blob)
    {
        // Read the size from the object's header, because accessing any Blob property loads the whole blob. A missing object causes an
        // error when it is read.
        var size = repository.ObjectDatabase.RetrieveObjectMetadata(blob.Id)?.Size ?? blob.Size;
        if (size > MaxFileBytes || _totalBytes + size > MaxBytes)
        {
            return;
        }

        _totalBytes += size;
        chargeBytes((size + path.Length) * sizeof(char));
        if (!blob.IsBinary)
        {
            _contentByPath[path.Replace('\\', '/')] = blob.GetContentText();
        }
    }
}
