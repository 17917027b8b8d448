using System.Security.Cryptography;

namespace GitOpsOperator.Sync.Charts;

/// <summary>Stores archives on disk, each preceded by its SHA-256 hash. Several processes can share the folder.</summary>
internal sealed class ChartCache(string folder, long maxBytes, TimeProvider time)
{
    /// <summary>Returns null if the entry is missing or corrupt.</summary>
    public byte[]? Read(string key)
    {
        try
        {
            var content = File.ReadAllBytes(GetPath(key));
            File.SetLastWriteTimeUtc(GetPath(key), time.GetUtcNow().UtcDateTime);
            var archive = content[Math.Min(SHA256.HashSizeInBytes, content.Length)..];
            return content.AsSpan().StartsWith(SHA256.HashData(archive)) ? archive : null;
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw Fail(exception);
        }
    }

    public void Write(string key, byte[] archive)
    {
        try
        {
            // Charts can be private.
            var directory = OperatingSystem.IsWindows()
                ? Directory.CreateDirectory(folder)
                : Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);

            // The temporary file is named like an entry, so it is eventually evicted if the process crashes.
            var temporary = GetPath(Guid.NewGuid().ToString());
            File.WriteAllBytes(temporary, [.. SHA256.HashData(archive), .. archive]);
            File.SetLastWriteTimeUtc(temporary, time.GetUtcNow().UtcDateTime);
            File.Move(temporary, GetPath(key), overwrite: true);
            EvictLeastRecentlyUsed(directory);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw Fail(exception);
        }
    }

    private void EvictLeastRecentlyUsed(DirectoryInfo directory)
    {
        var total = 0L;
        foreach (var file in directory.GetFiles("*.chart").Where(file => file.Exists).OrderByDescending(file => file.LastWriteTimeUtc))
        {
            total += file.Length;
            if (total > maxBytes)
            {
                file.Delete();
            }
        }
    }

    private string GetPath(string key) =>
        Path.Combine(folder, $"{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(key)))}.chart");

    private ChartException Fail(Exception exception) =>
        new($"cannot use the chart cache {folder}: {exception.Message.TrimEnd('.')}. Check the folder's permissions and free space");
}
