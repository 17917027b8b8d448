using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace GitOpsOperator.Sync.Git.Network;

/// <summary>
/// A short-lived file that a child process can open by path. The file keeps secrets such as tokens out of arguments and environment
/// variables. Any process that runs as the same user can open the path until this object is disposed.
/// </summary>
internal sealed class SecretFile : IDisposable
{
    /// <summary>MFD_CLOEXEC. Child processes open the file by path and do not inherit the descriptor.</summary>
    private const uint CloseOnExecute = 1;

    private readonly Action _delete;

    private SecretFile(string path, Action delete) => (Path, _delete) = (path, delete);

    public string Path { get; }

    /// <summary>Creates a file that is never written to a disk. This method works only on Linux.</summary>
    /// <exception cref="IOException">The kernel cannot create the file.</exception>
    public static SecretFile CreateInMemory(string content)
    {
        var descriptor = CreateMemoryFile("gitops-operator", CloseOnExecute);
        if (descriptor < 0)
        {
            throw new IOException($"Cannot create an in-memory file (errno {Marshal.GetLastPInvokeError()}).");
        }

        var handle = new SafeFileHandle(descriptor, ownsHandle: true);
        RandomAccess.Write(handle, Encoding.UTF8.GetBytes(content), fileOffset: 0);
        return new($"/proc/{Environment.ProcessId}/fd/{descriptor}", handle.Dispose);
    }

    /// <summary>Creates a file in a new temporary folder, which .NET makes accessible only to the current user.</summary>
    /// <exception cref="IOException">The file cannot be written.</exception>
    public static SecretFile CreateOnDisk(string content)
    {
        var folder = Directory.CreateTempSubdirectory("gitops-operator-");
        var file = new SecretFile(System.IO.Path.Combine(folder.FullName, "config"), () => folder.Delete(recursive: true));
        try
        {
            File.WriteAllText(file.Path, content);
            return file;
        }
        catch (IOException)
        {
            file.Dispose();
            throw;
        }
    }

    public void Dispose() => _delete();

    [DllImport("libc", EntryPoint = "memfd_create", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int CreateMemoryFile([MarshalAs(UnmanagedType.LPUTF8Str)] string name, uint flags);
}
