using System.Buffers.Binary;
using System.IO.Compression;
using System.Text;

namespace GitOpsOperator.Operator.Records;

/// <summary>
/// Compresses long values so that they fit within the 1 MiB limit of a ConfigMap. For example, the rollout state of 10,000 clusters exceeds
/// that limit. Short values are stored as plain text.
/// </summary>
internal static class CompactText
{
    private const int MaxPlainLength = 64 * 1024;
    private const string GzipPrefix = "gzip ";

    public static string Encode(string text)
    {
        if (text.Length <= MaxPlainLength)
        {
            return text;
        }

        using var compressedStream = new MemoryStream();
        using (var gzip = new GZipStream(compressedStream, CompressionLevel.Optimal))
        {
            gzip.Write(Encoding.UTF8.GetBytes(text));
        }

        return GzipPrefix + Convert.ToBase64String(compressedStream.ToArray());
    }

    /// <summary>Restores the text that was passed to <see cref="Encode"/>. Returns null if the stored value is corrupt.</summary>
    public static string? Decode(string storedText)
    {
        if (!storedText.StartsWith(GzipPrefix, StringComparison.Ordinal))
        {
            return storedText;
        }

        try
        {
            var compressedBytes = Convert.FromBase64String(storedText[GzipPrefix.Length..]);
            using var gzip = new GZipStream(new MemoryStream(compressedBytes), CompressionMode.Decompress);
            using var plainStream = new MemoryStream();
            gzip.CopyTo(plainStream);
            return IsComplete(compressedBytes, plainStream.Length) ? Encoding.UTF8.GetString(plainStream.ToArray()) : null;
        }
        catch (Exception error) when (error is FormatException or InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>
    /// Returns true if the gzip stream is complete. The gzip reader does not report truncation, so this method checks the uncompressed
    /// length that is stored at the end of the stream.
    /// </summary>
    private static bool IsComplete(ReadOnlySpan<byte> compressedBytes, long length) =>
        compressedBytes.Length > sizeof(uint) && BinaryPrimitives.ReadUInt32LittleEndian(compressedBytes[^sizeof(uint)..]) == length;
}
