using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Sync.Rendering.Inputs;

/// <summary>
/// Provides access to the files of a revision or working copy while manifests are rendered. Files outside the root folder are never
/// accessible.
/// </summary>
/// <param name="chargeBytes">
/// A callback that receives the number of bytes kept in memory. The callback throws if the repository's memory budget is exhausted.
/// </param>
internal sealed class SourceTree(SourceEntry root, RepositoryLimits limits, ManifestFilter filter, Action<long>? chargeBytes)
{
    private const int MaxLinks = 16;
    private const int MaxCachedBytes = 4 * 1024 * 1024;

    private readonly Dictionary<string, SourceEntry?> _entriesByPath = new(StringComparer.Ordinal) { [""] = root };
    private readonly Dictionary<string, string> _blobIdsByPath = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string> _retainedTexts = new(StringComparer.Ordinal);
    private readonly Dictionary<string, byte[]> _contentByPath = new(StringComparer.Ordinal);
    private long _cachedBytes;
    private long _readBytes;

    public SourceEntry Root => root;

    public RepositoryLimits Limits => limits;

    public ManifestFilter Filter => filter;

    /// <summary>The base folder for the relative paths in findings. CLI commands use the folder that the user specified.</summary>
    public string DisplayRoot { get; init; } = "";

    /// <summary>
    /// True if the folder on disk is not in a Git working copy. The root of the file system then serves as the root of the tree.
    /// </summary>
    public bool IsRootUnknown { get; init; }

    /// <summary>True if the manifests are only read for their alerts, and never applied.</summary>
    public bool IsPreview { get; init; }

    /// <summary>The folders that may be the repository's root, starting with the nearest.</summary>
    public IEnumerable<string> PossibleRoots => IsRootUnknown ? TreePath.ListFromRoot(DisplayRoot).Skip(1).Reverse() : [""];

    public string ToDisplay(string path) => DisplayRoot.Length == 0 ? path : TreePath.GetRelative(DisplayRoot, path);

    public SourceFile ToDisplay(SourceFile file) => file with { Path = ToDisplay(file.Path) };

    public Finding ToDisplay(Finding finding) =>
        finding with
        {
            Location = finding.Location with { Path = ToDisplay(finding.Location.Path) },
        };

    public SourceLocation GetStartLocation(string path) => new(ToDisplay(path), 1, 1);

    /// <summary>Returns the entry at a path without following symbolic links. Null if it does not exist.</summary>
    public SourceEntry? Find(string path)
    {
        if (_entriesByPath.TryGetValue(path, out var entry))
        {
            return entry;
        }

        if (_entriesByPath.Count > limits.MaxTreeEntries)
        {
            throw new RenderLimitException($"refers to more than {limits.MaxTreeEntries} files and folders");
        }

        var name = TreePath.GetName(path);
        var isUsable = EntryName.FindError(name) is null && path.AsSpan().Count('/') <= limits.MaxTreeDepth;
        entry = isUsable ? Find(TreePath.GetParent(path))?.FindChild(name) : null;
        _entriesByPath[path] = entry;
        return entry;
    }

    public bool IsFolder(string path) => path.Length == 0 || Find(path)?.Kind == SourceEntryKind.Folder;

    /// <summary>Resolves a reference relative to a folder, following symbolic links whose targets are inside the repository.</summary>
    /// <param name="links">Receives the links that were followed.</param>
    public (PathKind Kind, string Path) Resolve(string folder, string reference, ICollection<string> links)
    {
        var path = TreePath.Join(folder, reference);
        for (var linkCount = 0; path is not null && linkCount <= MaxLinks; linkCount++)
        {
            if (path.AsSpan().Count('/') > limits.MaxTreeDepth)
            {
                return (PathKind.Missing, path);
            }

            var firstNonFolder = TreePath.ListFromRoot(path).FirstOrDefault(prefix => !IsFolder(prefix));
            if (firstNonFolder is null)
            {
                return (PathKind.Folder, path);
            }

            var entryKind = Find(firstNonFolder)?.Kind;
            if (entryKind != SourceEntryKind.SymbolicLink)
            {
                return (ToPathKind(entryKind, isLastSegment: firstNonFolder == path), path);
            }

            links.Add(firstNonFolder);
            path = FollowLink(firstNonFolder, remainingPath: path[firstNonFolder.Length..]);
        }

        return (PathKind.Outside, "");
    }

    private static PathKind ToPathKind(SourceEntryKind? nonFolderKind, bool isLastSegment) =>
        nonFolderKind switch
        {
            SourceEntryKind.File when isLastSegment => PathKind.File,
            SourceEntryKind.Submodule => PathKind.Submodule,
            _ => PathKind.Missing,
        };

    private string? FollowLink(string linkPath, string remainingPath)
    {
        var linkTarget = Find(linkPath)!.ReadLink();
        _blobIdsByPath[linkPath] = linkTarget;
        return TreePath.Join(TreePath.GetParent(linkPath), linkTarget + remainingPath);
    }

    /// <summary>Reads a file. Rendering reads each file several times, so files are cached up to a total size limit.</summary>
    /// <exception cref="BuildException">The file is too large.</exception>
    public byte[] ReadBytes(string path)
    {
        if (_contentByPath.TryGetValue(path, out var cachedContent))
        {
            return cachedContent;
        }

        var entry = Find(path)!;
        var size = entry.Size
            ?? throw new CorruptMirrorException($"The local Git mirror is missing the content of {Redaction.Sanitize(path)}.");
        CountReadAgainstLimits(path, size);
        var (blobId, content) = entry.Read();
        _blobIdsByPath[path] = blobId;
        if (_cachedBytes + size <= MaxCachedBytes)
        {
            _cachedBytes += size;
            _contentByPath[path] = content;
        }

        return content;
    }

    private void CountReadAgainstLimits(string path, long size)
    {
        if (size > RepositoryLimits.MaxInspectedFileBytes)
        {
            throw new BuildException(
                GetStartLocation(path),
                $"cannot build: the file is {size} bytes, but the limit is {RepositoryLimits.MaxInspectedFileBytes} bytes. Split the file"
            );
        }

        var isFirstRead = !_blobIdsByPath.ContainsKey(path);
        if (isFirstRead)
        {
            _readBytes += size;
        }

        if (_readBytes > limits.MaxInspectedBytes)
        {
            throw new RenderLimitException(
                $"has more than {limits.MaxInspectedBytes} bytes of build inputs (the limit is 4 times limits.maxTotalBytes)"
            );
        }

        ChargeBytes(0);
    }

    public string ReadText(string path) => _retainedTexts.GetValueOrDefault(path) ?? YamlText.Decode(ReadBytes(path));

    /// <summary>
    /// Reads a file and keeps the text in memory for use after the repository is closed. Each file counts against the memory budget only
    /// once.
    /// </summary>
    public string RetainText(string path)
    {
        if (!_retainedTexts.TryGetValue(path, out var text))
        {
            text = ReadText(path);
            _retainedTexts[path] = text;
            ChargeBytes(text.Length * (long)sizeof(char));
        }

        return text;
    }

    /// <summary>Returns a value that changes whenever the file's content changes.</summary>
    public string GetBlobId(string path)
    {
        if (!_blobIdsByPath.ContainsKey(path))
        {
            ReadBytes(path);
        }

        return _blobIdsByPath[path];
    }

    public void ChargeBytes(long bytes) => chargeBytes?.Invoke(bytes);
}

internal enum PathKind
{
    File,
    Folder,
    Submodule,
    Missing,
    Outside,
}
