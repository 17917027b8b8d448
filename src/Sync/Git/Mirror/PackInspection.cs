using System.Buffers.Binary;
using GitOpsOperator.Specs.Values;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>
/// Removes fetched packs that contain an oversized commit, tag or tree. A few kilobytes of pack data can expand to hundreds of megabytes.
/// Blobs need no check here, because the operator checks the size of a blob before reading it. Commits, tags and trees are loaded into
/// memory without a size check.
/// </summary>
internal sealed class PackInspection
{
    /// <summary>The size limit for a commit, tag or tree. A tree with 200,000 entries is about half this size.</summary>
    private const long MaxObjectBytes = 16L * 1024 * 1024;

    /// <summary>
    /// A pack index starts with an 8-byte header and 256 cumulative counts, followed by the object IDs. The last count is the total number
    /// of objects. See gitformat-pack(5).
    /// </summary>
    private const int HeaderBytes = 8 + (256 * 4);

    private const int IdBytes = 20;

    private HashSet<string> _inspectedIndexNames = [];

    /// <returns>The reason that a pack was removed, or null if all packs were kept.</returns>
    /// <exception cref="IOException">The mirror is corrupt.</exception>
    public string? RemoveOversizedPacksAndGetReason(string directory)
    {
        var packFolder = Path.Combine(directory, "objects", "pack");
        var indexFiles = Directory.Exists(packFolder) ? Directory.GetFiles(packFolder, "pack-*.idx") : [];
        string? removalReason = null;
        try
        {
            foreach (var indexFile in indexFiles.Where(indexFile => !_inspectedIndexNames.Contains(Path.GetFileName(indexFile))))
            {
                if (FindOversizedObjectError(directory, indexFile) is { } sizeError)
                {
                    removalReason = sizeError;
                    RemovePackAndDanglingRefs(directory, indexFile);
                }
            }
        }
        catch (LibGit2SharpException exception)
        {
            throw CorruptMirrorException.FromError(directory, exception);
        }
        catch (EndOfStreamException exception)
        {
            throw new CorruptMirrorException(
                $"The local Git mirror in {directory} is corrupt: a pack index is truncated. "
                    + "The operator rebuilds the mirror automatically.",
                exception
            );
        }

        _inspectedIndexNames = [.. indexFiles.Where(File.Exists).Select(indexFile => Path.GetFileName(indexFile))];
        return removalReason;
    }

    private static string? FindOversizedObjectError(string directory, string indexFile)
    {
        using var repository = new Repository(directory);
        foreach (var id in ReadObjectIds(indexFile))
        {
            if (repository.ObjectDatabase.RetrieveObjectMetadata(id) is { Type: not ObjectType.Blob, Size: > MaxObjectBytes } metadata)
            {
                return $"{metadata.Type.ToString().ToLowerInvariant()} {id.Sha[..12]} is {ByteCount.Format(metadata.Size)}, "
                    + $"but the limit is {ByteCount.Format(MaxObjectBytes)}";
            }
        }

        return null;
    }

    private static IEnumerable<ObjectId> ReadObjectIds(string indexFile)
    {
        using var file = File.OpenRead(indexFile);
        var header = new byte[HeaderBytes];
        file.ReadExactly(header);
        var objectCount = BinaryPrimitives.ReadUInt32BigEndian(header.AsSpan(HeaderBytes - sizeof(uint)));
        for (var position = 0u; position < objectCount; position++)
        {
            var id = new byte[IdBytes];
            file.ReadExactly(id);
            yield return new(id);
        }
    }

    /// <summary>Removes a pack and any refs that pointed to its objects.</summary>
    private static void RemovePackAndDanglingRefs(string directory, string indexFile)
    {
        File.Delete(indexFile);
        foreach (var file in Directory.GetFiles(Path.GetDirectoryName(indexFile)!, $"{Path.GetFileNameWithoutExtension(indexFile)}.*"))
        {
            File.Delete(file);
        }

        using var repository = new Repository(directory);
        foreach (var reference in repository.Refs.OfType<DirectReference>().ToList())
        {
            if (!repository.ObjectDatabase.Contains(new(reference.TargetIdentifier)))
            {
                repository.Refs.Remove(reference);
            }
        }
    }
}
