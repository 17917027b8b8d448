using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Status;

/// <summary>
/// Reads the text files below one folder of the status branch. Whoever may push may have put anything there, and the same file or folder
/// many times costs nothing to fetch. The limits are far beyond what the operator writes; what lies past them is left out.
/// </summary>
/// <param name="spend">Gets the bytes that each file takes as text before it is read, and throws to end the reading.</param>
internal sealed class StatusFolderReader(Repository repository, Action<long> spend)
{
    private const int MaxDepth = 4;
    private const int MaxFiles = 10_000;
    private const int MaxEntries = 5 * MaxFiles;
    private const long MaxFileBytes = 1024 * 1024;
    private const long MaxBytes = 64 * MaxFileBytes;

    private readonly Dictionary<string, string> _files = new(StringComparer.Ordinal);
    private int _entries;
    private long _bytes;

    /// <summary>Returns content by path.</summary>
    /// <param name="folder">Null if the branch has no such folder.</param>
    public IReadOnlyDictionary<string, string> Read(TreeEntry? folder)
    {
        Collect(folder);
        return _files;
    }

    private void Collect(TreeEntry? entry)
    {
        _entries++;
        switch (entry?.Target)
        {
            case Tree tree when entry.Path.Count(letter => letter == '/') < MaxDepth:
                foreach (var child in tree.TakeWhile(_ => _files.Count < MaxFiles && _entries < MaxEntries))
                {
                    Collect(child);
                }

                break;
            case Blob blob when entry.Mode == Mode.NonExecutableFile:
                Collect(entry.Path, blob);
                break;
        }
    }

    private void Collect(string path, Blob blob)
    {
        // Every property of a blob loads all of it, so the size comes from the object's header. A missing object fails when it is read.
        var size = repository.ObjectDatabase.RetrieveObjectMetadata(blob.Id)?.Size ?? blob.Size;
        if (size > MaxFileBytes || _bytes + size > MaxBytes)
        {
            return;
        }

        _bytes += size;
        spend((size + path.Length) * sizeof(char));
        if (!blob.IsBinary)
        {
            _files[path.Replace('\\', '/')] = blob.GetContentText();
        }
    }
}
