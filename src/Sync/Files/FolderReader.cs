using System.Collections.Immutable;
using GitOpsOperator.Specs;
using GitOpsOperator.Sync.Git;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Files;

/// <summary>
/// Reads the YAML files below one path, of a tree in the object database or a folder on disk, and refuses what no file of documents is.
/// </summary>
/// <param name="repository">A handle for this reading alone.</param>
/// <param name="holesAreDamage">An object that is missing is one that this copy has lost, and not one that the remote never had.</param>
/// <param name="spend">Gets the bytes of each file before it is read, and throws to end the reading.</param>
internal sealed class FolderReader(Repository repository, RepositoryLimits limits, bool holesAreDamage, Action<long>? spend = null)
{
    private readonly ImmutableArray<SourceFile>.Builder _files = ImmutableArray.CreateBuilder<SourceFile>();
    private readonly ImmutableArray<Finding>.Builder _findings = ImmutableArray.CreateBuilder<Finding>();
    private readonly ImmutableArray<string>.Builder _refused = ImmutableArray.CreateBuilder<string>();
    private readonly IgnoreFiles _ignored = new(repository);
    private int _entries;
    private long _bytes;

    /// <param name="name">What to call the tree in messages.</param>
    public RevisionFiles Read(Tree root, string name, string path) => Read(new GitRoot(repository, root), name, path);

    /// <inheritdoc cref="Read(Tree, string, string)"/>
    public RevisionFiles Read(SourceEntry root, string name, string path)
    {
        try
        {
            ReadIgnoredAbove(root, path);
            if (path.Length == 0)
            {
                ReadFolder(root, "", 0);
            }
            else if (root.Find(path) is not { } entry)
            {
                return new RevisionFiles.PathMissing(
                    $"The path '{path}' is not in {name}. Nothing is changed; put it back, or correct the configured path."
                );
            }
            else if (entry.Kind == SourceEntryKind.Folder)
            {
                ReadFolder(entry, path, 0);
            }
            else
            {
                ReadEntry(entry, path, 0);
            }
        }
        catch (LimitPassedException e)
        {
            return new RevisionFiles.TooLarge(
                $"{char.ToUpperInvariant(name[0])}{name[1..]} {e.Message}. Nothing is changed; make the repository smaller, or "
                    + "raise the limit."
            );
        }

        return _files.Count == 0 && _refused.Count == 0
            ? new RevisionFiles.Empty(
                $"There is no YAML file under '{(path.Length == 0 ? "/" : path)}' in {name}. Nothing is changed; "
                    + "to retire a cluster, remove its document, and leave another file: one with only a comment will do.",
                _findings.ToImmutable()
            )
            : new RevisionFiles.Read(_files.ToImmutable(), _findings.ToImmutable(), _refused.ToImmutable());
    }

    /// <summary>What a folder above the path leaves out is left out below it.</summary>
    private void ReadIgnoredAbove(SourceEntry root, string path)
    {
        for (var end = path.Length == 0 ? -1 : 0; end >= 0; end = path.IndexOf('/', end + 1))
        {
            if ((end == 0 ? root : root.Find(path[..end])) is { } folder)
            {
                ReadIgnored(folder.Entries, path[..end]);
            }
        }
    }

    private void ReadIgnored(IEnumerable<SourceEntry> entries, string folder)
    {
        if (
            entries.FirstOrDefault(entry => entry is { Name: IgnoreFiles.FileName, Kind: SourceEntryKind.File })
            is not { Size: { } size } file
        )
        {
            return;
        }

        if (size > IgnoreFiles.MaxBytes)
        {
            Refuse(
                folder.Length == 0 ? file.Name : $"{folder}/{file.Name}",
                RepositoryLimits.FileTooLargeRule,
                $"the file has {size} bytes; at most {IgnoreFiles.MaxBytes} are read"
            );
            return;
        }

        spend?.Invoke(size);
        _ignored.Add(folder, file.Read().Content);
    }

    private void ReadFolder(SourceEntry folder, string path, int depth)
    {
        if (depth > limits.MaxTreeDepth)
        {
            throw new LimitPassedException($"nests folders deeper than {limits.MaxTreeDepth} at '{Redaction.Printable(path)}'");
        }

        var entries = new List<SourceEntry>();
        foreach (var entry in folder.Entries)
        {
            if (++_entries > limits.MaxTreeEntries)
            {
                throw new LimitPassedException($"holds more than {limits.MaxTreeEntries} entries");
            }

            entries.Add(entry);
        }

        ReadIgnored(entries, path);
        if (_ignored.Any)
        {
            entries.RemoveAll(entry =>
                _ignored.Covers(path.Length == 0 ? entry.Name : $"{path}/{entry.Name}", entry.Kind == SourceEntryKind.Folder)
            );
        }

        var clashing = entries
            .GroupBy(entry => entry.Name, StringComparer.OrdinalIgnoreCase)
            .Where(group => group.Count() > 1)
            .SelectMany(group => group)
            .ToHashSet();
        foreach (var entry in entries)
        {
            var name = path.Length == 0 ? entry.Name : $"{path}/{entry.Name}";
            if (EntryName.Error(entry.Name) is { } error)
            {
                Refuse(name, "entry-name", $"the name {error}; rename it");
            }
            else if (clashing.Contains(entry))
            {
                Refuse(name, "entry-case-clash", "another entry of the folder has the same name but for upper and lower case; rename one");
            }
            else
            {
                ReadEntry(entry, name, depth);
            }
        }
    }

    private void ReadEntry(SourceEntry entry, string path, int depth)
    {
        switch (entry.Kind)
        {
            case SourceEntryKind.SymbolicLink:
                NotFollowed(path, "entry-symlink", "a symbolic link is not followed; put the file itself here");
                break;
            case SourceEntryKind.Submodule:
                NotFollowed(path, "entry-submodule", "a submodule is not followed; put the files themselves here");
                break;
            case SourceEntryKind.Folder:
                ReadFolder(entry, path, depth + 1);
                break;
            case SourceEntryKind.File when DocumentReader.IsDocumentFile(path):
                ReadFile(entry, path);
                break;
            case SourceEntryKind.File:
                break;
            default:
                Refuse(path, "entry-mode", "it is neither a file nor a folder; replace it");
                break;
        }
    }

    private void ReadFile(SourceEntry entry, string path)
    {
        if (entry.Size is not { } size)
        {
            if (holesAreDamage)
            {
                throw new DamagedCopyException(
                    $"The copy in {repository.Info.Path} is damaged: the content of {Redaction.Printable(path)} is missing. It is "
                        + "fetched anew by itself."
                );
            }

            Refuse(path, "entry-missing", "its content is missing from the repository; push it again");
            return;
        }

        if (limits.ExplainTooLarge(size) is { } tooLarge)
        {
            Refuse(path, RepositoryLimits.FileTooLargeRule, tooLarge);
            return;
        }

        if (_files.Count >= limits.MaxFiles)
        {
            throw new LimitPassedException($"holds more than {limits.MaxFiles} YAML files");
        }

        _bytes += size;
        if (_bytes > limits.MaxTotalBytes)
        {
            throw new LimitPassedException($"holds YAML files of more than {limits.MaxTotalBytes} bytes in all");
        }

        spend?.Invoke(size);
        var (blobId, content) = entry.Read();
        _files.Add(new(path, blobId, content));
    }

    private void NotFollowed(string path, string rule, string message)
    {
        if (DocumentReader.IsDocumentFile(path))
        {
            Refuse(path, rule, message);
        }
        else
        {
            // What it points to may hold documents, so it is said; but a linked README must not block anything.
            _refused.Add(path);
            _findings.Add(new(FindingSeverity.Warning, new(Redaction.Printable(path), 1, 1), "", message, rule));
        }
    }

    private void Refuse(string path, string rule, string message)
    {
        _refused.Add(path);
        _findings.Add(new(FindingSeverity.Error, new(Redaction.Printable(path), 1, 1), "", message, rule));
    }

    private sealed class LimitPassedException(string message) : Exception(message);
}
