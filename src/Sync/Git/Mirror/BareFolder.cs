using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>The folder of a bare repository, which no other process uses as long as this object lives.</summary>
internal sealed class BareFolder : IDisposable
{
    /// <summary>Begins the names of files that are ours and not git's: they outlive the repository beside them.</summary>
    public const string OwnPrefix = "gitops-operator.";

    private const string LockFile = OwnPrefix + "lock";

    /// <summary>The key in the copy's git configuration that names the repository and refs it was fetched from.</summary>
    private const string SourceKey = "gitops-operator.source";

    /// <summary>EWOULDBLOCK of Linux: another process has the file open.</summary>
    private const int HeldByAnother = 11;

    private readonly string _path;
    private readonly FileStream _exclusive;

    private BareFolder(string path, FileStream exclusive)
    {
        _path = path;
        _exclusive = exclusive;
    }

    /// <exception cref="IOException">Another process has it, or the disk does not take it; the message says which.</exception>
    public static BareFolder Occupy(string path)
    {
        try
        {
            Directory.CreateDirectory(path);

            // Held by the open file, so it ends with the process however that ends.
            var exclusive = new FileStream(Path.Combine(path, LockFile), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            var folder = new BareFolder(path, exclusive);
            RemoveLeftovers(path);
            return folder;
        }
        catch (IOException e) when (e.HResult == HeldByAnother)
        {
            throw new IOException($"The folder {path} is in use by another process; give each operator its own stateDirectory.", e);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new IOException(
                $"The folder {path} cannot be used: {e.Message.TrimEnd('.')}. See that the disk is not full and stateDirectory is "
                    + "writable.",
                e
            );
        }
    }

    /// <summary>Makes a repository of the folder, or sees that the one there is of this source.</summary>
    /// <param name="purpose">What the refs in it depend on; when it differs from last time they are dropped.</param>
    public static void Prepare(string path, string url, string purpose)
    {
        Repository.Init(path, isBare: true);
        using var repository = new Repository(path);
        var source = $"{url} {purpose}";
        if (repository.Config.Get<string>(SourceKey, ConfigurationLevel.Local)?.Value == source)
        {
            return;
        }

        foreach (
            var reference in repository
                .Refs.Where(reference => reference.CanonicalName.StartsWith("refs/", StringComparison.Ordinal))
                .ToList()
        )
        {
            repository.Refs.Remove(reference);
        }

        repository.Config.Set(SourceKey, source, ConfigurationLevel.Local);
    }

    /// <summary>Whether the repository is still the one that was prepared, as far as its configuration says.</summary>
    public static bool IsPrepared(Repository repository) => repository.Config.Get<string>(SourceKey, ConfigurationLevel.Local) is not null;

    /// <summary>Takes the repository of another folder instead of its own. Ended half way, it leaves a damaged
    /// one, which is noticed.</summary>
    public void ReplaceBy(string other)
    {
        Clear();
        foreach (var entry in new DirectoryInfo(other).EnumerateFileSystemInfos())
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

        Delete(other);
    }

    /// <summary>Removes the repository, and keeps what is ours.</summary>
    public void Clear()
    {
        Directory.CreateDirectory(_path);
        foreach (var entry in new DirectoryInfo(_path).EnumerateFileSystemInfos().Where(entry => !IsOwn(entry.Name)).ToList())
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

    /// <summary>What a child leaves that was killed in the middle: locks that would stop every later call, and half a pack.</summary>
    public static void RemoveLeftovers(string path)
    {
        var everywhere = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        foreach (var file in Directory.EnumerateFiles(path, "*.lock", everywhere).Where(file => !IsOwn(Path.GetFileName(file))))
        {
            File.Delete(file);
        }

        var packs = Path.Combine(path, "objects", "pack");
        if (Directory.Exists(packs))
        {
            foreach (
                var file in Directory
                    .EnumerateFiles(packs)
                    .Where(file => !Path.GetFileName(file).StartsWith("pack-", StringComparison.Ordinal))
            )
            {
                File.Delete(file);
            }
        }
    }

    /// <summary>What objects take on disk.</summary>
    public (long Bytes, int Files) Measure()
    {
        var bytes = 0L;
        var files = 0;
        foreach (var file in new DirectoryInfo(Path.Combine(_path, "objects")).EnumerateFiles("*", SearchOption.AllDirectories))
        {
            bytes = bytes + file.Length;
            files = files + 1;
        }

        return (bytes, files);
    }

    /// <summary>Removes the packs that one pack has taken the place of, and the loose objects that are older than a time.</summary>
    public void KeepPack(string name, DateTime before)
    {
        var objects = new DirectoryInfo(Path.Combine(_path, "objects"));
        var kept = Path.Combine(objects.FullName, "pack", $"pack-{name}.pack");
        if (!File.Exists(kept))
        {
            throw new DamagedCopyException($"The copy in {_path} is damaged: {kept}, which was just written, is missing.");
        }

        // The indexes first: without one nobody looks for its pack.
        foreach (var file in objects.EnumerateFiles("pack/pack-*").OrderBy(file => file.Extension != ".idx").ToList())
        {
            if (!file.Name.StartsWith($"pack-{name}.", StringComparison.Ordinal))
            {
                file.Delete();
            }
        }

        foreach (var folder in objects.EnumerateDirectories("??"))
        {
            foreach (var file in folder.EnumerateFiles().Where(file => file.LastWriteTimeUtc < before).ToList())
            {
                file.Delete();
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

    public void Dispose() => _exclusive.Dispose();

    private static bool IsOwn(string name) => name.StartsWith(OwnPrefix, StringComparison.Ordinal);
}
