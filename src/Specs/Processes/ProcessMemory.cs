namespace GitOpsOperator.Specs.Processes;

/// <summary>Excludes mapped files, because the kernel can evict their pages.</summary>
internal static class ProcessMemory
{
    /// <summary>Returns the memory usage of one process in bytes, or 0 if the process has exited.</summary>
    public static long MeasureAnonymousBytes(int processId)
    {
        // The second field counts resident pages, and the third counts resident file-backed pages. See proc_pid_statm(5).
        return ReadNumbers($"/proc/{processId}/statm") is [_, var residentPages, var fileBackedPages, ..]
            ? (residentPages - fileBackedPages) * Environment.SystemPageSize
            : 0;
    }

    /// <summary>Returns bytes. A child process is counted only if the main thread of its parent started it.</summary>
    public static long MeasureTree(int processId) =>
        MeasureAnonymousBytes(processId)
        + ReadNumbers($"/proc/{processId}/task/{processId}/children").Sum(childId => MeasureTree((int)childId));

    private static long[] ReadNumbers(string path)
    {
        try
        {
            var words = File.ReadAllText(path).Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries);
            return Array.ConvertAll(words, word => long.Parse(word, CultureInfo.InvariantCulture));
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The process has already exited.
            return [];
        }
    }
}
