using System.ComponentModel;
using System.Diagnostics;
using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace GitOpsOperator.Specs.Processes;

/// <summary>
/// Starts a process that cannot open sockets. A restricted pod cannot create a network namespace, so this class uses a seccomp filter. Any
/// thread can install such a filter, and a child process inherits the filter from the thread that starts the process.
/// </summary>
/// <remarks>
/// The filter is a second line of defense, because the operator has already removed all URLs from the build's input. If seccomp is
/// unavailable, as on macOS, the process starts without a filter.
/// </remarks>
public static class OfflineProcess
{
    private const int SetNoNewPrivileges = 38;
    private const int SetSeccomp = 22;
    private const int FilterMode = 2;

    private const ushort LoadWord = 0x20;
    private const ushort JumpIfEqual = 0x15;
    private const ushort Return = 0x06;
    private const uint Allow = 0x7fff0000;
    private const uint FailWithAccessDenied = 0x00050000 | 13;

    /// <exception cref="Win32Exception">The program cannot be started.</exception>
    public static Process Start(ProcessStartInfo startInfo)
    {
        if (!OperatingSystem.IsLinux())
        {
            return Process.Start(startInfo)!;
        }

        // Register a signal handler to make .NET create its signal handling thread now. Otherwise, the first call to Process.Start would
        // create that thread, and the thread would inherit the seccomp filter.
        EnsureSignalThreadStarted();

        Process? process = null;
        ExceptionDispatchInfo? failure = null;
        var thread = new Thread(() =>
        {
            try
            {
                DenySocketsOnThisThread();
                process = Process.Start(startInfo);
            }
            catch (Exception error) when (error is Win32Exception or IOException)
            {
                failure = ExceptionDispatchInfo.Capture(error);
            }
        });
        thread.Start();
        thread.Join();
        failure?.Throw();
        return process!;
    }

    [SupportedOSPlatform("linux")]
    private static void EnsureSignalThreadStarted() => PosixSignalRegistration.Create(PosixSignal.SIGCONT, _ => { }).Dispose();

    private static void DenySocketsOnThisThread()
    {
        uint? socketSyscallNumber = RuntimeInformation.ProcessArchitecture switch
        {
            Architecture.X64 => 41,
            Architecture.Arm64 => 198,
            _ => null,
        };
        if (socketSyscallNumber is null)
        {
            return;
        }

        var hasDeniedNewPrivileges = Prctl(SetNoNewPrivileges, second: 1, third: 0, fourth: 0, fifth: 0) == 0;
        if (hasDeniedNewPrivileges)
        {
            InstallFilterThatDenies(socketSyscallNumber.Value);
        }
    }

    private static void InstallFilterThatDenies(uint syscallNumber)
    {
        const uint SyscallNumberOffset = 0;
        Instruction[] filter =
        [
            new(LoadWord, IfTrue: 0, IfFalse: 0, SyscallNumberOffset),
            new(JumpIfEqual, IfTrue: 0, IfFalse: 1, syscallNumber),
            new(Return, IfTrue: 0, IfFalse: 0, FailWithAccessDenied),
            new(Return, IfTrue: 0, IfFalse: 0, Allow),
        ];
        var pinnedFilter = GCHandle.Alloc(filter, GCHandleType.Pinned);
        var program = new FilterProgram((ushort)filter.Length, pinnedFilter.AddrOfPinnedObject());
        _ = InstallFilter(SetSeccomp, FilterMode, program, fourth: 0, fifth: 0);
        pinnedFilter.Free();
    }

    [DllImport("libc", EntryPoint = "prctl")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int Prctl(int option, nuint second, nuint third, nuint fourth, nuint fifth);

    [DllImport("libc", EntryPoint = "prctl")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int InstallFilter(int option, nuint mode, in FilterProgram program, nuint fourth, nuint fifth);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct Instruction(ushort Code, byte IfTrue, byte IfFalse, uint Value);

    [StructLayout(LayoutKind.Sequential)]
    private readonly record struct FilterProgram(ushort Length, nint Instructions);
}
