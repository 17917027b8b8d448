using System.Globalization;

namespace GitOpsOperator.Bench;

/// <summary>Memory of all processes below this one, without their files: the kernel drops those where memory is short.</summary>
internal static class PeakMemory
{
    /// <summary>Looks ten times a second until it is stopped, and returns the most bytes that it has seen.</summary>
    /// <param name="except">A child that does not count, nor what it starts.</param>
    public static async Task<long> WatchChildrenAsync(int except, CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(100));
        var most = 0L;
        while (!cancellationToken.IsCancellationRequested && await timer.WaitForNextTickAsync(CancellationToken.None))
        {
            var processes = Directory.EnumerateDirectories("/proc").Select(Read).OfType<Usage>().Where(process => process.Id != except);
            most = Math.Max(most, Below(Environment.ProcessId, processes.ToLookup(process => process.Parent)));
        }

        return most;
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
            // It has ended meanwhile.
            return null;
        }
    }

    private static int Number(string[] lines, string name) =>
        Array.Find(lines, line => line.StartsWith(name, StringComparison.Ordinal)) is { } found
            ? int.Parse(found[name.Length..].Trim().Split(' ')[0], CultureInfo.InvariantCulture)
            : 0;

    private sealed record Usage(int Id, int Parent, long Bytes);
}
