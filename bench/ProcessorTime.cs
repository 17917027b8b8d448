using System.Globalization;

namespace GitOpsOperator.Bench;

/// <summary>The CPU time of this process and of its running and exited children. Wall-clock time is unreliable on a busy machine.</summary>
internal readonly record struct ProcessorTime(TimeSpan Own, TimeSpan Children)
{
    public TimeSpan Sum => Own + Children;

    /// <param name="except">The ID of a child process to exclude, or null.</param>
    public static ProcessorTime Read(int? except = null)
    {
        var (_, own, ended) = Read("self");
        var children = Directory
            .EnumerateDirectories("/proc")
            .Select(Path.GetFileName)
            .Where(name => int.TryParse(name, CultureInfo.InvariantCulture, out var id) && id != except)
            .Select(name => TryRead(name!))
            .Where(process => process?.Parent == Environment.ProcessId)
            .Aggregate(ended, (sum, process) => sum + process!.Value.Own + process.Value.Ended);
        return new(own, children);
    }

    public static TimeSpan ReadExitedChildren(int process) => Read($"{process}").Ended;

    public static ProcessorTime operator -(ProcessorTime after, ProcessorTime before) =>
        new(after.Own - before.Own, after.Children - before.Children);

    private static (int Parent, TimeSpan Own, TimeSpan Ended)? TryRead(string process)
    {
        try
        {
            return Read(process);
        }
        catch (IOException)
        {
            // The process has exited. The kernel adds an exited child's time to its parent's totals.
            return null;
        }
    }

    /// <summary>Reads ppid, utime, stime, cutime and cstime. The kernel reports the times in hundredths of a second (proc(5)).</summary>
    private static (int Parent, TimeSpan Own, TimeSpan Ended) Read(string process)
    {
        var text = File.ReadAllText($"/proc/{process}/stat");
        var fields = text[(text.LastIndexOf(')') + 2)..].Split(' ');
        return (int.Parse(fields[1], CultureInfo.InvariantCulture), Time(11) + Time(12), Time(13) + Time(14));

        TimeSpan Time(int field) => TimeSpan.FromSeconds(long.Parse(fields[field], CultureInfo.InvariantCulture) / 100.0);
    }
}
