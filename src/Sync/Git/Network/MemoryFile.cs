using System.Runtime.InteropServices;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace GitOpsOperator.Sync.Git.Network;

/// <summary>
/// Creates an in-memory file that a child process can open by path. This keeps secrets such as tokens off the disk and out of arguments and
/// environment variables.
/// </summary>
internal sealed class MemoryFile : IDisposable
{
    /// <summary>MFD_CLOEXEC. Child processes open the file by path and do not inherit the descriptor.</summary>
    private const uint CloseOnExecute = 1;

    private readonly SafeFileHandle _handle;

    /// <exception cref="IOException">The kernel cannot create the file.</exception>
    public MemoryFile(string content)
    {
        var descriptor = Create("gitops-operator", CloseOnExecute);
        if (descriptor < 0)
        {
            throw new IOException($"Cannot create an in-memory file (errno {Marshal.GetLastPInvokeError()}).");
        }

        _handle = new(descriptor, ownsHandle: true);
        Path = $"/proc/{Environment.ProcessId}/fd/{descriptor}";
        RandomAccess.Write(_handle, Encoding.UTF8.GetBytes(content), fileOffset: 0);
    }

    /// <summary>
    /// The path of the in-memory file. Any process that runs as the same user can open the path until this object is disposed.
    /// </summary>
    public string Path { get; }

    public void Dispose() => _handle.Dispose();

    [DllImport("libc", EntryPoint = "memfd_create", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Create([MarshalAs(UnmanagedType.LPUTF8Str)] string name, uint flags);
}
