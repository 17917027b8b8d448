using System.Buffers.Binary;
using System.IO.Compression;
using System.Text;

namespace GitOpsOperator.Operator.Records;

/// <summary>
/// Compresses texts that would fill a ConfigMap, which holds 1 MiB: a rollout of ten thousand clusters is longer. Shorter ones stay
/// readable.
/// </summary>
internal static class CompactText
{
    private const int Readable = 64 * 1024;
    private const string Mark = "gzip ";

    public static string Write(string text)
    {
        if (text.Length <= Readable)
        {
            return text;
        }

        using var compressed = new MemoryStream();
        using (var gzip = new GZipStream(compressed, CompressionLevel.Optimal))
        {
            gzip.Write(Encoding.UTF8.GetBytes(text));
        }

        return Mark + Convert.ToBase64String(compressed.ToArray());
    }

    /// <summary>Returns what <see cref="Write"/> was given. Null if somebody has edited it so that it cannot be read.</summary>
    public static string? Read(string written)
    {
        if (!written.StartsWith(Mark, StringComparison.Ordinal))
        {
            return written;
        }

        try
        {
            var compressed = Convert.FromBase64String(written[Mark.Length..]);
            using var gzip = new GZipStream(new MemoryStream(compressed), CompressionMode.Decompress);
            using var plain = new MemoryStream();
            gzip.CopyTo(plain);
            return IsWhole(compressed, plain.Length) ? Encoding.UTF8.GetString(plain.ToArray()) : null;
        }
        catch (Exception error) when (error is FormatException or InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>A stream that was cut short ends without an error. A whole one has the length of its content in its last bytes.</summary>
    private static bool IsWhole(ReadOnlySpan<byte> compressed, long length) =>
        compressed.Length > sizeof(uint) && BinaryPrimitives.ReadUInt32LittleEndian(compressed[^sizeof(uint)..]) == length;
}
