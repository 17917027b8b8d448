using System.Buffers.Binary;

namespace GitOpsOperator.Domains.Etcd.Stores;

/// <summary>
/// Reads individual values from a bbolt database, which is the format of etcd snapshots. The file is a tree of pages with sorted keys
/// (https://github.com/etcd-io/bbolt).
/// </summary>
/// <exception cref="InvalidDataException">Thrown by any method if the file is corrupt or is not a bbolt database.</exception>
internal sealed class BoltFile(Stream file)
{
    private const uint Magic = 0xED0CDAED;
    private const int HeaderSize = 16;
    private const int ElementSize = 16;
    private const int BucketSize = 16;
    private const int FlagsAt = 8;
    private const int CountAt = 10;
    private const int OverflowAt = 12;
    private const ushort Branch = 1;
    private const ushort Leaf = 2;

    /// <summary>The maximum size of one read in bytes. The limit protects against invalid page sizes in a corrupt file.</summary>
    private const int MostBytes = 16 * 1024 * 1024;

    /// <summary>The maximum tree depth, which no valid database reaches.</summary>
    private const int MostLevels = 32;

    private int _pageSize;

    /// <summary>Finds the value of a key in a bucket. Null if there is no such bucket or key.</summary>
    public byte[]? Find(ReadOnlySpan<byte> bucket, ReadOnlySpan<byte> key)
    {
        var meta = Read(HeaderSize, 24);
        if (BinaryPrimitives.ReadUInt32LittleEndian(meta) != Magic)
        {
            throw new InvalidDataException("The file is not a bbolt database");
        }

        _pageSize = BinaryPrimitives.ReadInt32LittleEndian(meta.AsSpan(8));
        if (Find(Page(BinaryPrimitives.ReadUInt64LittleEndian(meta.AsSpan(16))), bucket) is not { } found)
        {
            return null;
        }

        // A small bucket is stored inline after the bucket header, and its root page number is 0.
        var root = BinaryPrimitives.ReadUInt64LittleEndian(Part(found, 0, BucketSize));
        return Find(root == 0 ? found[BucketSize..] : Page(root), key);
    }

    private byte[]? Find(byte[] page, ReadOnlySpan<byte> key)
    {
        for (var level = 0; level < MostLevels; level++)
        {
            var header = Part(page, 0, HeaderSize);
            var flags = BinaryPrimitives.ReadUInt16LittleEndian(header[FlagsAt..]);
            var count = BinaryPrimitives.ReadUInt16LittleEndian(header[CountAt..]);
            if ((flags & Leaf) != 0)
            {
                return FindInLeaf(page, count, key);
            }

            if ((flags & Branch) == 0 || count == 0)
            {
                throw new InvalidDataException("A database page has no keys");
            }

            page = Page(Below(page, count, key));
        }

        throw new InvalidDataException("The database pages form a cycle");
    }

    private static byte[]? FindInLeaf(byte[] page, int count, ReadOnlySpan<byte> key)
    {
        for (var i = 0; i < count; i++)
        {
            var at = HeaderSize + (i * ElementSize);
            var element = Part(page, at, ElementSize);
            var position = Number(element[4..]);
            var keySize = Number(element[8..]);
            var valueSize = Number(element[12..]);
            if (Part(page, at + position, keySize).SequenceEqual(key))
            {
                return Part(page, at + position + keySize, valueSize).ToArray();
            }
        }

        return null;
    }

    /// <summary>
    /// Returns the number of the child page that would contain the key. This is the last child page whose first key is less than or equal
    /// to the requested key.
    /// </summary>
    private static ulong Below(byte[] page, int count, ReadOnlySpan<byte> key)
    {
        var below = 0UL;
        for (var i = 0; i < count; i++)
        {
            var at = HeaderSize + (i * ElementSize);
            var element = Part(page, at, ElementSize);
            if (i > 0 && Part(page, at + Number(element), Number(element[4..])).SequenceCompareTo(key) > 0)
            {
                break;
            }

            below = BinaryPrimitives.ReadUInt64LittleEndian(element[8..]);
        }

        return below;
    }

    private byte[] Page(ulong number)
    {
        var at = checked((long)number * _pageSize);
        var overflow = BinaryPrimitives.ReadUInt32LittleEndian(Read(at, HeaderSize).AsSpan(OverflowAt));
        return Read(at, (overflow + 1L) * _pageSize);
    }

    private byte[] Read(long at, long length)
    {
        if (length is <= 0 or > MostBytes || at < 0 || at + length > file.Length)
        {
            throw new InvalidDataException("A database page is outside the bounds of the file");
        }

        var bytes = new byte[length];
        file.Position = at;
        file.ReadExactly(bytes);
        return bytes;
    }

    private static int Number(ReadOnlySpan<byte> bytes) => BinaryPrimitives.ReadInt32LittleEndian(bytes);

    private static ReadOnlySpan<byte> Part(byte[] page, int at, int length) =>
        at >= 0 && length >= 0 && (long)at + length <= page.Length
            ? page.AsSpan(at, length)
            : throw new InvalidDataException("A database key is outside the bounds of its page");
}
