using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;

namespace GitOpsOperator.TestKit.Charts;

/// <summary>Builds chart archives without Helm.</summary>
public static class TestChart
{
    /// <param name="files">The files by their path from the chart's root. A minimal Chart.yaml is added if there is none.</param>
    public static byte[] Pack(string name, string version, IReadOnlyDictionary<string, string>? files = null)
    {
        var allFiles = new Dictionary<string, string>(files ?? new Dictionary<string, string>());
        allFiles.TryAdd("Chart.yaml", $"apiVersion: v2\nname: {name}\nversion: {version}\n");
        return Pack(allFiles.Select(file => CreateFile($"{name}/{file.Key}", file.Value)));
    }

    public static byte[] Pack(IEnumerable<TarEntry> entries)
    {
        using var archive = new MemoryStream();
        using (var writer = new TarWriter(new GZipStream(archive, CompressionLevel.Fastest)))
        {
            foreach (var entry in entries)
            {
                writer.WriteEntry(entry);
            }
        }

        return archive.ToArray();
    }

    public static TarEntry CreateFile(string path, string content) =>
        new GnuTarEntry(TarEntryType.RegularFile, path)
        {
            DataStream = new MemoryStream(Encoding.UTF8.GetBytes(content)),
            ModificationTime = DateTimeOffset.UnixEpoch,
        };

    public static string ComputeDigest(byte[] content) => $"sha256:{Convert.ToHexStringLower(SHA256.HashData(content))}";
}
