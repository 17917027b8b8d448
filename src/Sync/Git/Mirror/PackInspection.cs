using System.Buffers.Binary;
using GitOpsOperator.Sync.Budgets;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Git.Mirror;

/// <summary>
/// Removes fetched packs that hold a huge commit, tag or folder. The size of a file is asked before it is read, but these are loaded whole,
/// into the operator's own memory, by any walk through history. A few kilobytes of a pack can be hundreds of megabytes of them.
/// </summary>
internal sealed class PackInspection
{
    /// <summary>A folder of 200,000 entries has half of it.</summary>
    private const long MaxObjectBytes = 16L * 1024 * 1024;

    /// <summary>An index has 8 bytes of header, 256 counts, the last of all objects, and then their ids (gitformat-pack).</summary>
    private const int HeaderBytes = 8 + (256 * 4);

    private const int IdBytes = 20;

    private HashSet<string> _inspected = [];

    /// <summary>Inspects the packs that are new since the last call.</summary>
    /// <returns>Why one was removed. Null if none was.</returns>
    /// <exception cref="IOException">The copy is damaged.</exception>
    public string? RemoveOversized(string directory)
    {
        var folder = Path.Combine(directory, "objects", "pack");
        var indexes = Directory.Exists(folder) ? Directory.GetFiles(folder, "pack-*.idx") : [];
        string? reason = null;
        try
        {
            foreach (var index in indexes.Where(index => !_inspected.Contains(Path.GetFileName(index))))
            {
                if (FindOversized(directory, index) is { } oversized)
                {
                    reason = oversized;
                    Remove(directory, index);
                }
            }
        }
        catch (LibGit2SharpException e)
        {
            throw DamagedCopyException.FromError(directory, e);
        }
        catch (EndOfStreamException e)
        {
            throw new DamagedCopyException($"The copy in {directory} is damaged: an index is cut off. It is fetched anew by itself.", e);
        }

        _inspected = [.. indexes.Where(File.Exists).Select(index => Path.GetFileName(index))];
        return reason;
    }

    private static string? FindOversized(string directory, string index)
    {
        using var repository = new Repository(directory);
        foreach (var id in ReadIds(index))
        {
            if (repository.ObjectDatabase.RetrieveObjectMetadata(id) is { Type: not ObjectType.Blob, Size: > MaxObjectBytes } found)
            {
                return $"{found.Type.ToString().ToLowerInvariant()} {id.Sha[..12]} has {ByteCount.Format(found.Size)}, and one may have "
                    + ByteCount.Format(MaxObjectBytes);
            }
        }

        return null;
    }

    private static IEnumerable<ObjectId> ReadIds(string index)
    {
        using var file = File.OpenRead(index);
        var header = new byte[HeaderBytes];
        file.ReadExactly(header);
        for (var left = BinaryPrimitives.ReadUInt32BigEndian(header.AsSpan(HeaderBytes - 4)); left > 0; left--)
        {
            var id = new byte[IdBytes];
            file.ReadExactly(id);
            yield return new(id);
        }
    }

    /// <summary>Removes a pack, and the refs that the fetch has moved into it.</summary>
    private static void Remove(string directory, string index)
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
