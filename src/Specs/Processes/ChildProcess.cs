using System.ComponentModel;
using System.Diagnostics;

namespace GitOpsOperator.Specs.Processes;

/// <summary>
/// Runs a program with a cleared environment, resource limits and bounded output. If the program exceeds a limit or the call is canceled,
/// this class kills the entire process tree.
/// </summary>
public sealed class ChildProcess
{
    /// <summary>The interval for sampling CPU time and resident memory, which can be read only while a process runs.</summary>
    public static readonly TimeSpan SampleInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>A timer rejects a delay of more than 49 days.</summary>
    private static readonly TimeSpan MaxTimeout = TimeSpan.FromDays(49);

    private readonly Process _process;
    private readonly ChildCommand _command;
    private TimeSpan _cpuTime;
    private long _residentBytes;

    private ChildProcess(Process process, ChildCommand command) => (_process, _command) = (process, command);

    /// <exception cref="Win32Exception">The program cannot be started.</exception>
    /// <exception cref="IOException">The kernel rejected the limits.</exception>
    public static async Task<ChildExit> RunAsync(ChildCommand command, CancellationToken cancellationToken)
    {
        var startInfo = CreateStartInfo(command);
        using var process = command.IsOffline ? OfflineProcess.Start(startInfo) : Process.Start(startInfo)!;

        // Close the redirected streams explicitly. Disposing a Process leaves their pipes open until garbage collection.
        using var output = process.StandardOutput;
        using var errors = process.StandardError;
        var child = new ChildProcess(process, command);
        using var watch = command.SharedMemory?.Watch(process.Id, child.KillTree);
        try
        {
            command.OnStarted?.Invoke(process.Id);
            child.SetKernelLimits();
            var exit = await child.RunWithTimeoutAsync(cancellationToken);
            return exit with { TerminationReason = watch?.TerminationReason, CpuTime = child._cpuTime };
        }
        finally
        {
            child.KillTree();

            // Wait for the process to exit, because the caller then removes the files that the process left behind.
            await process.WaitForExitAsync(CancellationToken.None);
        }
    }

    private static ProcessStartInfo CreateStartInfo(ChildCommand command)
    {
        string[] commandLine = [command.Program, .. command.Arguments];
        if (command is { IsLinux: false, KernelLimits: { } limits })
        {
            commandLine = ProcessLimits.WrapInShell(commandLine, limits.MaxFileBytes);
        }

        var startInfo = new ProcessStartInfo(commandLine[0], commandLine[1..])
        {
            WorkingDirectory = command.WorkingDirectory,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            StandardOutputEncoding = Encoding.UTF8,
        };
        startInfo.Environment.Clear();
        foreach (var name in command.InheritedVariables.Append("PATH"))
        {
            startInfo.Environment[name] = Environment.GetEnvironmentVariable(name);
        }

        foreach (var (name, value) in command.Variables)
        {
            startInfo.Environment[name] = value;
        }

        return startInfo;
    }

    /// <summary>The limits are set before the input is written, so a program that first reads its input never works without them.</summary>
    private void SetKernelLimits()
    {
        if (_command is { IsLinux: true, KernelLimits: { } limits })
        {
            ProcessLimits.Set(_process.Id, limits.MaxMemoryBytes, limits.MaxFileBytes);
        }
    }

    private async Task<ChildExit> RunWithTimeoutAsync(CancellationToken cancellationToken)
    {
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        if (_command.Timeout is { } timeout && timeout < MaxTimeout)
        {
            deadline.CancelAfter(timeout);
        }

        try
        {
            return await RunToExitAsync(deadline.Token);
        }
        catch (OperationCanceledException) when (deadline.IsCancellationRequested)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return CreateLimitExit(ChildLimit.Timeout);
        }
    }

    private async Task<ChildExit> RunToExitAsync(CancellationToken cancellationToken)
    {
        var outputTask = ReadBoundedAsync(
            _process.StandardOutput,
            _command.MaxOutputLength,
            keepsEnd: false,
            onRead: null,
            cancellationToken
        );
        var errorTask = ReadBoundedAsync(
            _process.StandardError,
            _command.MaxErrorLength,
            _command.KeepsEndOfErrors,
            _command.OnErrorOutput,
            cancellationToken
        );
        await WriteInputAsync(cancellationToken);
        var exitTask = _process.WaitForExitAsync(cancellationToken);
        var hasUsageLimits = _command.MaxCpuTime is not null || _command.MaxResidentBytes is not null;
        if (hasUsageLimits && await SampleUntilExitOrLimitAsync(exitTask, cancellationToken) is { } exceededLimit)
        {
            return CreateLimitExit(exceededLimit);
        }

        await exitTask;
        return new(_process.ExitCode, await outputTask, await errorTask);
    }

    /// <returns>The exceeded limit, or null if the wait for the exit ended first.</returns>
    private async Task<ChildLimit?> SampleUntilExitOrLimitAsync(Task exitTask, CancellationToken cancellationToken)
    {
        while (!exitTask.IsCompleted)
        {
            await Task.WhenAny(exitTask, Task.Delay(SampleInterval, cancellationToken));
            SampleUsage();
            if (FindExceededLimit() is { } limit)
            {
                return limit;
            }
        }

        return null;
    }

    private static ChildExit CreateLimitExit(ChildLimit limit) => new(ExitCode: -1, Output: "", Errors: "") { ExceededLimit = limit };

    private void SampleUsage()
    {
        try
        {
            _process.Refresh();
            _cpuTime = _process.TotalProcessorTime;
            _residentBytes = _process.WorkingSet64;
        }
        catch (Exception exception) when (exception is InvalidOperationException or Win32Exception)
        {
            // The process has already exited.
        }
    }

    private ChildLimit? FindExceededLimit()
    {
        if (_cpuTime > _command.MaxCpuTime)
        {
            return ChildLimit.CpuTime;
        }

        return _residentBytes > _command.MaxResidentBytes ? ChildLimit.ResidentMemory : null;
    }

    private void KillTree()
    {
        if (!_process.HasExited)
        {
            _process.Kill(entireProcessTree: true);
        }
    }

    private async Task WriteInputAsync(CancellationToken cancellationToken)
    {
        try
        {
            await using var input = _process.StandardInput;
            await input.WriteAsync(_command.Input.AsMemory(), cancellationToken);
        }
        catch (IOException)
        {
            // The process exited before it read all of its input. The exit code and the error output report the cause.
        }
    }

    /// <summary>Continues to read beyond the limit, because a process blocks if its pipe is full.</summary>
    private static async Task<string> ReadBoundedAsync(
        StreamReader reader,
        int maxLength,
        bool keepsEnd,
        Action<string>? onRead,
        CancellationToken cancellationToken
    )
    {
        var keptText = new StringBuilder();
        var buffer = new char[4096];
        var readLength = await reader.ReadAsync(buffer, cancellationToken);
        while (readLength > 0)
        {
            onRead?.Invoke(new(buffer, 0, readLength));
            keptText.Append(buffer, 0, readLength);
            var excessLength = Math.Max(0, keptText.Length - maxLength);
            var excessStart = keepsEnd ? 0 : keptText.Length - excessLength;
            keptText.Remove(excessStart, excessLength);
            readLength = await reader.ReadAsync(buffer, cancellationToken);
        }

        return keptText.ToString();
    }
}
