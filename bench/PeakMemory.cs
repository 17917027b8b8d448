using System.Globalization;

namespace GitOpsOperator.Bench;

/// <summary>
/// Measures the peak memory of all descendant processes. Mapped files are excluded, because the kernel can evict them under memory
/// pressure.
/// </summary>
internal static class PeakMemory
{
    /// <summary>Samples the memory ten times a second until canceled, and returns the peak in bytes.</summary>
    /// <param name="except">The ID of a child process to exclude, together with its descendants.</param>
    /// <param name="root">The process whose descendants are measured, or null for this process.</param>
    public static async Task<long> WatchChildrenAsync(int except, CancellationToken cancellationToken, int? root = null)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        var peak = 0L;
        while (!cancellationToken.IsCancellationRequested && await timer.WaitForNextTickAsync(CancellationToken.None))
        {
            var processes = Directory.EnumerateDirectories("/proc").Select(Read).OfType<Usage>().Where(process => process.Id != except);
            peak = Math.Max(peak, Below(root ?? Environment.ProcessId, processes.ToLookup(process => process.Parent)));
        }

        return peak;
    }

    private static long Below(int id, ILookup<int, Usage> children) => children[id].Sum(child => child.Bytes + Below(child.Id, children));

    private static Usage? Read(string folder)
    {
        if (!int.TryParse(Path.GetFileName(folder), CultureInfo.InvariantCulture, out var id))
        {
            return null;
        }

        try
        {
            var lines = File.ReadAllLines(Path.Combine(folder, "status"));
            return new(id, Number(lines, "PPid:"), 1024L * Number(lines, "RssAnon:"));
        }
        catch (IOException)
        {
            // The process has exited.
            return null;
        }
    }

    private static int Number(string[] lines, string name) =>
        Array.Find(lines, line => line.StartsWith(name, StringComparison.Ordinal)) is { } found
            ? int.Parse(found[name.Length..].Trim().Split(' ')[0], CultureInfo.InvariantCulture)
            : 0;

    private sealed record Usage(int Id, int Parent, long Bytes);
}
