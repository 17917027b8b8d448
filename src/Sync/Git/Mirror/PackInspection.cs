using System.Buffers.Binary;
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

    private HashSet<string> _inspected = [];

    /// <returns>The reason that a pack was removed, or null if all packs were kept.</returns>
    /// <exception cref="IOException">The mirror is corrupt.</exception>
    public string? RemoveOversized(string directory)
    {
        var folder = Path.Combine(directory, "objects", "pack");
        var indexes = Directory.Exists(folder) ? Directory.GetFiles(folder, "pack-*.idx") : [];
        string? reason = null;
        try
        {
            foreach (var index in indexes.Where(index => !_inspected.Contains(Path.GetFileName(index))))
            {
                if (DescribeOversizedObject(directory, index) is { } sizeError)
                {
                    reason = sizeError;
                    RemovePack(directory, index);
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

        _inspected = [.. indexes.Where(File.Exists).Select(index => Path.GetFileName(index))];
        return reason;
    }

    private static string? DescribeOversizedObject(string directory, string index)
    {
        using var repository = new Repository(directory);
        foreach (var id in ReadObjectIds(index))
        {
            if (repository.ObjectDatabase.RetrieveObjectMetadata(id) is { Type: not ObjectType.Blob, Size: > MaxObjectBytes } metadata)
            {
                return $"{metadata.Type.ToString().ToLowerInvariant()} {id.Sha[..12]} is {ByteCount.Format(metadata.Size)}, "
                    + $"but the limit is {ByteCount.Format(MaxObjectBytes)}";
            }
        }

        return null;
    }

    private static IEnumerable<ObjectId> ReadObjectIds(string index)
    {
        using var file = File.OpenRead(index);
        var header = new byte[HeaderBytes];
        file.ReadExactly(header);
        for (var remaining = BinaryPrimitives.ReadUInt32BigEndian(header.AsSpan(HeaderBytes - 4)); remaining > 0; remaining--)
        {
            var id = new byte[IdBytes];
            file.ReadExactly(id);
            yield return new(id);
        }
    }

    /// <summary>Removes a pack and any refs that pointed to its objects.</summary>
    private static void RemovePack(string directory, string index)
    {
        File.Delete(index);
        foreach (var file in Directory.GetFiles(Path.GetDirectoryName(index)!, $"{Path.GetFileNameWithoutExtension(index)}.*"))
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
