using System.Globalization;
using System.IO.Compression;
using GitOpsOperator.Demo;

namespace GitOpsOperator.Bench;

/// <summary>
/// Measures the size of the image without the operator, using the files that <c>scripts/image-root.sh</c> copies from the host.
/// </summary>
/// <remarks>
/// The .NET runtime in the image is not trimmed. Trimming removes code that is discovered only at run time, and a trimmed operator could
/// not read the state of a Prometheus.
/// </remarks>
internal static class ImageBench
{
    public static async Task RunAsync()
    {
        var folder = Directory.CreateTempSubdirectory("gitops-image-");
        try
        {
            var root = Path.Combine(folder.FullName, "root");
            var added = Path.Combine(folder.FullName, "added");
            await ProgramRun.OutputAsync(["scripts/image-root.sh", root], null, CancellationToken.None);
            await ProgramRun.OutputAsync(["scripts/image-programs.sh", added], null, CancellationToken.None);
            var ofSsh = await ProgramRun.OutputAsync(["ldd", "/usr/bin/ssh", "/usr/bin/ssh-keygen"], null, CancellationToken.None);
            var files = new DirectoryInfo(root).EnumerateFiles("*", WithoutLinks).ToList();
            var parts = files.ToLookup(file => PartOf(Path.GetRelativePath(root, file.FullName), added, ofSsh));

            Console.WriteLine("\n### Image size, excluding the operator\n\n| component | size | compressed |\n|---|--:|--:|");
            foreach (var part in parts.OrderBy(part => part.Key, StringComparer.Ordinal))
            {
                Print(part.Key, [.. part]);
            }

            Print("total", files);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static EnumerationOptions WithoutLinks =>
        new() { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };

    /// <param name="added">The folder with the files that the Dockerfile adds to the base image.</param>
    /// <param name="ofSsh">The output of <c>ldd</c> for ssh and ssh-keygen.</param>
    private static string PartOf(string path, string added, string ofSsh)
    {
        if (path == "usr/bin/kustomize")
        {
            return "kustomize";
        }

        if (!File.Exists(Path.Combine(added, path)))
        {
            return "base image";
        }

        if (path.Contains("/zoneinfo/", StringComparison.Ordinal))
        {
            return "time zones";
        }

        return ofSsh.Contains($"/{Path.GetFileName(path)}", StringComparison.Ordinal)
            ? "ssh and ssh-keygen with their libraries"
            : "git and its additional libraries";
    }

    private static void Print(string name, List<FileInfo> files)
    {
        using var packed = new MemoryStream();
        using (var packing = new GZipStream(packed, CompressionLevel.Optimal, leaveOpen: true))
        {
            files.ForEach(file => packing.Write(File.ReadAllBytes(file.FullName)));
        }

        var size = files.Sum(file => file.Length);
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"| {name} | {size / 1e6:0.0} MB | {packed.Length / 1e6:0.0} MB |"));
    }
}
