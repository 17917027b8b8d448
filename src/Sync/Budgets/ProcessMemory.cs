using System.Globalization;

namespace GitOpsOperator.Sync.Budgets;

/// <summary>Memory that processes have written to, from <c>/proc</c>. Mapped files do not count: the kernel can drop them.</summary>
internal static class ProcessMemory
{
    /// <summary>Returns the bytes of one process, or 0 if it has ended.</summary>
    public static long Measure(int process)
    {
        // The second and third numbers are the resident pages, and those of them that belong to files (proc_pid_statm(5)).
        return ReadNumbers($"/proc/{process}/statm") is [_, var resident, var shared, ..]
            ? (resident - shared) * Environment.SystemPageSize
            : 0;
    }

    /// <summary>Returns the bytes of a process and of all that its main thread has started.</summary>
    public static long MeasureTree(int process) =>
        Measure(process) + ReadNumbers($"/proc/{process}/task/{process}/children").Sum(child => MeasureTree((int)child));

    private static long[] ReadNumbers(string path)
    {
        try
        {
            var words = File.ReadAllText(path).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
            return Array.ConvertAll(words, word => long.Parse(word, CultureInfo.InvariantCulture));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The process has ended in the meantime.
            return [];
        }
    }
}
