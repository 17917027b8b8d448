using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>
/// Holds an exclusive lock on the folder of a bare repository, so that no other process uses the folder until this object is disposed.
/// </summary>
internal sealed class BareFolder : IDisposable
{
    /// <summary>The name prefix of the operator's own files in the folder. These files are kept when the repository is removed.</summary>
    public const string OperatorFilePrefix = "gitops-operator.";

    private const string LockFile = OperatorFilePrefix + "lock";

    /// <summary>The Git configuration key that stores the URL and the refs that the mirror was fetched from.</summary>
    private const string SourceKey = "gitops-operator.source";

    /// <summary>The Linux error code EWOULDBLOCK, which means that another process holds the lock file.</summary>
    private const int WouldBlock = 11;

    private readonly string _path;
    private readonly FileStream _lockFile;

    private BareFolder(string path, FileStream lockFile)
    {
        _path = path;
        _lockFile = lockFile;
    }

    /// <exception cref="IOException">Another process has locked the folder, or the folder is not writable.</exception>
    public static BareFolder Acquire(string path)
    {
        try
        {
            Directory.CreateDirectory(path);

            // The kernel releases the lock when the file is closed, so a crashed process cannot leave a stale lock.
            var lockFile = new FileStream(Path.Combine(path, LockFile), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            var folder = new BareFolder(path, lockFile);
            RemoveStaleLocksAndPartialPacks(path);
            return folder;
        }
        catch (IOException exception) when (exception.HResult == WouldBlock)
        {
            throw new IOException(
                $"The folder {path} is in use by another process. Use a separate stateDirectory for each operator.",
                exception
            );
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new IOException(
                $"Cannot use the folder {path}: {exception.Message.TrimEnd('.')}. "
                    + "Check that the disk is not full and that stateDirectory is writable.",
                exception
            );
        }
    }

    /// <param name="refsKey">
    /// A value that identifies the refs to fetch. If this value differs from the value stored in the repository, all refs are removed.
    /// </param>
    public static void InitializeAndRemoveStaleRefs(string path, string url, string refsKey)
    {
        Repository.Init(path, isBare: true);
        using var repository = new Repository(path);
        var source = $"{url} {refsKey}";
        if (repository.Config.Get<string>(SourceKey, ConfigurationLevel.Local)?.Value == source)
        {
            return;
        }

        var references = repository.Refs.Where(reference => reference.CanonicalName.StartsWith("refs/", StringComparison.Ordinal));
        foreach (var reference in references.ToList())
        {
            repository.Refs.Remove(reference);
        }

        repository.Config.Set(SourceKey, source, ConfigurationLevel.Local);
    }

    /// <summary>Returns true if the repository's Git configuration still contains the URL and refs that it was created for.</summary>
    public static bool HasRecordedSource(Repository repository) =>
        repository.Config.Get<string>(SourceKey, ConfigurationLevel.Local) is not null;

    /// <summary>An interrupted replacement leaves a corrupt repository, which the next operation detects.</summary>
    public void ReplaceWith(string sourceFolder)
    {
        DeleteRepositoryFiles();
        foreach (var entry in new DirectoryInfo(sourceFolder).EnumerateFileSystemInfos())
        {
            var target = Path.Combine(_path, entry.Name);
            if (entry is DirectoryInfo folder)
            {
                folder.MoveTo(target);
            }
            else
            {
                File.Move(entry.FullName, target);
            }
        }

        Delete(sourceFolder);
    }

    public void DeleteRepositoryFiles()
    {
        Directory.CreateDirectory(_path);
        foreach (var entry in new DirectoryInfo(_path).EnumerateFileSystemInfos().Where(entry => !IsOperatorFile(entry.Name)).ToList())
        {
            if (entry is DirectoryInfo { LinkTarget: null } folder)
            {
                folder.Delete(recursive: true);
            }
            else
            {
                entry.Delete();
            }
        }
    }

    /// <summary>
    /// Removes the partial packs and stale lock files that a killed Git process left behind. The lock files would block all further Git
    /// commands.
    /// </summary>
    public static void RemoveStaleLocksAndPartialPacks(string path)
    {
        var recursiveSearch = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        var lockFiles = Directory.EnumerateFiles(path, "*.lock", recursiveSearch);
        foreach (var staleLockFile in lockFiles.Where(file => !IsOperatorFile(Path.GetFileName(file))))
        {
            File.Delete(staleLockFile);
        }

        var packFolder = Path.Combine(path, "objects", "pack");
        if (!Directory.Exists(packFolder))
        {
            return;
        }

        foreach (var file in Directory.EnumerateFiles(packFolder))
        {
            var isCompletePack = Path.GetFileName(file).StartsWith("pack-", StringComparison.Ordinal);
            if (!isCompletePack)
            {
                File.Delete(file);
            }
        }
    }

    public ObjectUsage MeasureObjects()
    {
        var totalBytes = 0L;
        var fileCount = 0;
        foreach (var file in new DirectoryInfo(Path.Combine(_path, "objects")).EnumerateFiles("*", SearchOption.AllDirectories))
        {
            totalBytes += file.Length;
            fileCount++;
        }

        return new(totalBytes, fileCount);
    }

    public void RemoveAllExceptPack(string packName, DateTime looseObjectCutoff)
    {
        var objectsFolder = new DirectoryInfo(Path.Combine(_path, "objects"));
        var packFile = Path.Combine(objectsFolder.FullName, "pack", $"pack-{packName}.pack");
        if (!File.Exists(packFile))
        {
            throw new CorruptMirrorException($"The local Git mirror in {_path} is corrupt: the new pack file {packFile} is missing.");
        }

        DeleteOtherPacks(objectsFolder, packName);
        DeleteLooseObjectsOlderThan(objectsFolder, looseObjectCutoff);
    }

    private static void DeleteOtherPacks(DirectoryInfo objectsFolder, string packName)
    {
        // Delete the index files first, because Git ignores a pack that has no index.
        var packFilesWithIndexesFirst = objectsFolder.EnumerateFiles("pack/pack-*").OrderBy(file => file.Extension != ".idx").ToList();
        foreach (var file in packFilesWithIndexesFirst)
        {
            if (!file.Name.StartsWith($"pack-{packName}.", StringComparison.Ordinal))
            {
                file.Delete();
            }
        }
    }

    private static void DeleteLooseObjectsOlderThan(DirectoryInfo objectsFolder, DateTime cutoff)
    {
        foreach (var looseObjectFolder in objectsFolder.EnumerateDirectories("??"))
        {
            var oldObjects = looseObjectFolder.EnumerateFiles().Where(file => file.LastWriteTimeUtc < cutoff).ToList();
            foreach (var oldObject in oldObjects)
            {
                oldObject.Delete();
            }
        }
    }

    public static void Delete(string path)
    {
        if (Directory.Exists(path))
        {
            Directory.Delete(path, recursive: true);
        }
    }

    public void Dispose() => _lockFile.Dispose();

    private static bool IsOperatorFile(string name) => name.StartsWith(OperatorFilePrefix, StringComparison.Ordinal);
}

/// <summary>The disk space and the number of files that a repository's objects occupy.</summary>
internal readonly record struct ObjectUsage(long Bytes, int FileCount);
