using System.Diagnostics;
using System.Globalization;

namespace GitOpsOperator.Bench;

/// <summary>
/// Runs an operation several times and prints its best time, its allocations and its ratio to a baseline from the same run. The ratio uses
/// CPU time, which is mostly independent of other load on the machine.
/// </summary>
internal static class Measure
{
    private const int Rounds = 3;

    /// <param name="work">The operation. It returns the text for the result column, which may be empty.</param>
    /// <returns>The CPU time of the best round in seconds.</returns>
    public static double Print(string name, Func<string> work, double? baseline = null, string baselineName = "") =>
        // The operation is synchronous, so the task is already complete and GetResult does not block.
        PrintAsync(name, () => Task.FromResult(work()), baseline, baselineName).GetAwaiter().GetResult();

    /// <inheritdoc cref="Print"/>
    public static async Task<double> PrintAsync(string name, Func<Task<string>> work, double? baseline = null, string baselineName = "")
    {
        var (shortest, best) = (double.MaxValue, double.MaxValue);
        var allocated = 0L;
        var result = "";
        for (var round = 0; round < Rounds; round++)
        {
            GC.Collect();
            var before = GC.GetTotalAllocatedBytes(precise: true);
            var processor = Processor();
            var clock = Stopwatch.StartNew();
            result = await work();
            shortest = Math.Min(shortest, clock.Elapsed.TotalSeconds);
            var took = (Processor() - processor).TotalSeconds;
            if (took < best)
            {
                (best, allocated) = (took, GC.GetTotalAllocatedBytes(precise: true) - before);
            }
        }

        var ratio = baseline is { } other ? string.Create(CultureInfo.InvariantCulture, $"{best / other:0.###} × {baselineName}") : "";
        Console.WriteLine(
            string.Create(
                CultureInfo.InvariantCulture,
                $"| {name} | {shortest * 1000:0.0} ms | {best * 1000:0.0} ms | {allocated / 1e6:0.0} MB | {ratio} | {result} |"
            )
        );
        return best;
    }

    public static void Head(string title) =>
        Console.WriteLine($"\n### {title}\n\n| case | best of {Rounds} | CPU | allocated | ratio | result |\n|---|--:|--:|--:|---|---|");

    /// <summary>Returns the CPU time of this process and its children, including children that have exited.</summary>
    private static TimeSpan Processor()
    {
        var own = Environment.ProcessId.ToString(CultureInfo.InvariantCulture);
        var children = Directory
            .EnumerateDirectories("/proc")
            .Where(folder => char.IsAsciiDigit(Path.GetFileName(folder)[0]))
            .Select(folder => Stat(folder))
            .Where(stat => stat.Length > 0 && stat[1] == own)
            .Sum(stat => Ticks(stat[11..15]));
        return Environment.CpuUsage.TotalTime + TimeSpan.FromSeconds((children + Ticks(Stat("/proc/self")[13..15])) / 100.0);
    }

    private static long Ticks(IEnumerable<string> fields) => fields.Sum(field => long.Parse(field, CultureInfo.InvariantCulture));

    /// <summary>
    /// Returns the fields of a process's stat file, starting at the state field (proc(5)). Index 1 is the parent's ID. Indexes 11 to 14 are
    /// utime, stime, cutime and cstime in hundredths of a second. The result is empty if the process has exited.
    /// </summary>
    private static string[] Stat(string folder)
    {
        try
        {
            var text = File.ReadAllText(Path.Combine(folder, "stat"));
            return text[(text.LastIndexOf(')') + 2)..].Split(' ');
        }
        catch (IOException)
        {
            return [];
        }
    }
}
