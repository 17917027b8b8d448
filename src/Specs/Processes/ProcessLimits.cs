using System.Runtime.InteropServices;

namespace GitOpsOperator.Specs.Processes;

/// <summary>Sets kernel resource limits on a process. Any child process that it starts afterward inherits the limits.</summary>
public static class ProcessLimits
{
    private const int FileSizeResource = 1;
    private const int CoreSizeResource = 4;

    /// <summary>
    /// RLIMIT_DATA. On Linux 4.7 and later, this limit applies to writable memory but not to address space that is only reserved. See
    /// setrlimit(2).
    /// </summary>
    private const int DataSizeResource = 2;

    /// <summary>
    /// Returns a command that sets its own limits and then runs the given command. Use this method on macOS, which cannot change the limits
    /// of another process. The command has no memory limit, because macOS does not apply RLIMIT_DATA to all allocations.
    /// </summary>
    /// <param name="maxFileBytes">
    /// The maximum size of a file that the processes can write, in bytes. The limit doubles if the shell counts in blocks of 1,024 bytes.
    /// </param>
    public static string[] WrapInShell(string[] command, long maxFileBytes)
    {
        const int BlockBytes = 512;
        var blocks = maxFileBytes == long.MaxValue ? "unlimited" : FormattableString.Invariant($"{(maxFileBytes / BlockBytes) + 1}");

        // ulimit fails if the existing hard limit is lower. That limit then remains in effect.
        return ["/bin/sh", "-c", $"ulimit -c 0; ulimit -f {blocks} 2>/dev/null; exec \"$@\"", "sh", .. command];
    }

    /// <summary>Sets the limits of a running process. This method works only on Linux.</summary>
    /// <param name="maxMemoryBytes">The number of bytes that each process can allocate.</param>
    /// <param name="maxFileBytes">The maximum size of a file that the processes can write, in bytes.</param>
    /// <exception cref="IOException">The kernel rejected the limits.</exception>
    public static void Set(int processId, long maxMemoryBytes, long maxFileBytes)
    {
        LowerLimit(processId, DataSizeResource, (ulong)maxMemoryBytes);
        LowerLimit(processId, FileSizeResource, (ulong)maxFileBytes);

        // Disable core dumps. A process that exceeds the file size limit would otherwise leave a core file in the repository.
        LowerLimit(processId, CoreSizeResource, maxValue: 0);
    }

    private static void LowerLimit(int processId, int resource, ulong maxValue)
    {
        if (TryLowerLimit(processId, resource, maxValue))
        {
            return;
        }

        var errno = Marshal.GetLastPInvokeError();
        if (errno != NoSuchProcess)
        {
            throw new IOException($"Cannot set resource limits for a child process (errno {errno}).");
        }
    }

    private static bool TryLowerLimit(int processId, int resource, ulong maxValue)
    {
        if (GetLimit(processId, resource, limit: 0, out var oldLimit) != 0)
        {
            return false;
        }

        // If the existing hard limit is lower, keep that limit, because only root can raise a hard limit.
        var newValue = Math.Min(maxValue, oldLimit.Hard);
        return SetLimit(processId, resource, new() { Soft = newValue, Hard = newValue }, oldLimit: 0) == 0;
    }

    /// <summary>ESRCH, which means that the process has already exited. The exit code of the process reports the cause.</summary>
    private const int NoSuchProcess = 3;

    [DllImport("libc", EntryPoint = "prlimit", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int GetLimit(int processId, int resource, nint limit, out Limit oldLimit);

    [DllImport("libc", EntryPoint = "prlimit", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int SetLimit(int processId, int resource, in Limit limit, nint oldLimit);

    [StructLayout(LayoutKind.Sequential)]
    private struct Limit
    {
        public ulong Soft;
        public ulong Hard;
    }
}
