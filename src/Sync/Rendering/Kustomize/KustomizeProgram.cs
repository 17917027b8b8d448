using System.ComponentModel;
using System.Diagnostics;
using GitOpsOperator.Sync.Budgets;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Git.Network;

namespace GitOpsOperator.Sync.Rendering.Kustomize;

/// <summary>Runs <c>kustomize build</c> without network access, within limits on CPU time, memory and output size.</summary>
/// <param name="candidates">Paths or names of programs, in order of preference.</param>
internal sealed class KustomizeProgram(params string[] candidates)
{
    private const int MaxErrorLength = 64 * 1024;

    /// <summary>
    /// The interval for sampling the CPU time of a build. CPU time can be sampled only while the process runs, so every build counts as
    /// using at least one interval of CPU time.
    /// </summary>
    private static readonly TimeSpan SampleInterval = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// The extra time in a build's wall-clock timeout, to allow for a busy node. The timeout is twice the remaining CPU time budget, plus
    /// this margin.
    /// </summary>
    private static readonly TimeSpan WallClockMargin = TimeSpan.FromMinutes(2);

    private int _runs;

    public static KustomizeProgram FromPath() => new("kustomize", "kubectl");

    public int Runs => _runs;

    /// <param name="folder">The folder with the top-level kustomization.</param>
    public KustomizeExit Run(string folder, string output, BuildBudget budget)
    {
        if (budget.RemainingTime <= TimeSpan.Zero)
        {
            return KustomizeExit.CreateAborted(budget.ExplainTimeLimit());
        }

        if (candidates.Select(ProgramFile.Find).FirstOrDefault(File.Exists) is not { } program)
        {
            return KustomizeExit.CreateAborted(
                "neither kustomize nor kubectl is on the PATH. Install one of them, or set \"render: plain\" to read the "
                    + "files as plain YAML"
            );
        }

        try
        {
            using var process = OfflineProcess.Start(CreateStartInfo(program, folder, output, budget.Limits));
            Interlocked.Increment(ref _runs);
            var exit = WaitWithinBudget(process, budget);
            return File.Exists(output) && new FileInfo(output).Length >= budget.Limits.MaxTotalBytes
                ? KustomizeExit.CreateAborted(
                    $"the output exceeds {budget.Limits.MaxTotalBytes} bytes. Split the build, or raise limits.maxTotalBytes"
                )
                : exit;
        }
        catch (Win32Exception error)
        {
            return KustomizeExit.CreateAborted($"cannot start {program}: {error.Message}");
        }
    }

    private static ProcessStartInfo CreateStartInfo(string program, string folder, string output, RepositoryLimits limits)
    {
        var command = Path.GetFileName(program) == "kubectl" ? "kustomize" : "build";
        var startInfo = new ProcessStartInfo(program, [command, ".", "--output", output])
        {
            WorkingDirectory = folder,
            RedirectStandardError = true,
        };
        startInfo.Environment.Clear();

        // The shims of version managers such as asdf need PATH and HOME.
        startInfo.Environment["PATH"] = Environment.GetEnvironmentVariable("PATH");
        startInfo.Environment["HOME"] = Environment.GetEnvironmentVariable("HOME");
        startInfo.Environment["KUBECONFIG"] = "/dev/null";

        // Limit the number of threads, because thread stacks count against the memory limit. Apart from garbage collection, a build uses
        // only one thread.
        startInfo.Environment["GOMAXPROCS"] = "2";
        startInfo.Environment["GOGC"] = "400";
        startInfo.Environment["GOMEMLIMIT"] = $"{limits.MaxMemoryBytes / 2}";
        return startInfo;
    }

    private static KustomizeExit WaitWithinBudget(Process process, BuildBudget budget)
    {
        using var errors = process.StandardError;
        using var watch = budget.Share?.Children.Watch(budget.Share.Repository, process.Id, () => Kill(process), "kustomize");
        var startedAt = Stopwatch.GetTimestamp();
        var cpuTime = SampleInterval;
        try
        {
            if (OperatingSystem.IsLinux())
            {
                ProcessLimits.Set(process.Id, budget.Limits.MaxMemoryBytes, budget.Limits.MaxTotalBytes);
            }

            var message = ReadErrorsAsync(errors);
            while (!process.WaitForExit(SampleInterval))
            {
                cpuTime = SampleCpuTime(process) is { } sample && sample > cpuTime ? sample : cpuTime;
                if (cpuTime > budget.RemainingTime || Stopwatch.GetElapsedTime(startedAt) > (budget.RemainingTime * 2) + WallClockMargin)
                {
                    return KustomizeExit.CreateAborted(budget.ExplainTimeLimit());
                }
            }

            return ClassifyExit(process.ExitCode, message.GetAwaiter().GetResult(), watch?.TerminationReason, budget.Limits);
        }
        finally
        {
            Kill(process);
            process.WaitForExit();
            budget.Charge(cpuTime);
        }
    }

    /// <summary>Kustomize exits with code 1 for invalid input. Any other nonzero code indicates a crash or a signal.</summary>
    private static KustomizeExit ClassifyExit(int exitCode, string errors, string? killReason, RepositoryLimits limits)
    {
        var isOutOfMemory =
            errors.Contains("out of memory", StringComparison.Ordinal) || errors.Contains("cannot allocate", StringComparison.Ordinal);
        return exitCode switch
        {
            0 => new(Error: null, IsAborted: false),
            1 => new(errors, IsAborted: false),
            _ when killReason is not null => KustomizeExit.CreateAborted(killReason),
            _ when isOutOfMemory => KustomizeExit.CreateAborted(
                $"kustomize needs more than {ByteCount.Format(limits.MaxMemoryBytes)} of memory. Split the build, or raise "
                    + "limits.maxMemoryBytes"
            ),
            _ => KustomizeExit.CreateAborted(
                $"kustomize crashed or was killed (exit code {exitCode}). Run kustomize build on the folder for details"
            ),
        };
    }

    private static void Kill(Process process)
    {
        if (!process.HasExited)
        {
            process.Kill(entireProcessTree: true);
        }
    }

    /// <returns>The CPU time used so far, or null if the process has already exited.</returns>
    private static TimeSpan? SampleCpuTime(Process process)
    {
        try
        {
            process.Refresh();
            return process.TotalProcessorTime;
        }
        catch (Exception error) when (error is InvalidOperationException or Win32Exception)
        {
            return null;
        }
    }

    private static async Task<string> ReadErrorsAsync(StreamReader errors)
    {
        var buffer = new char[MaxErrorLength];
        var length = await errors.ReadBlockAsync(buffer);
        await errors.BaseStream.CopyToAsync(Stream.Null);
        return new(buffer, 0, length);
    }
}

/// <param name="Error">The error message, or null if the build succeeded.</param>
/// <param name="IsAborted">
/// True if Kustomize did not finish. The error message then comes from the operator, and a retry may succeed.
/// </param>
internal sealed record KustomizeExit(string? Error, bool IsAborted)
{
    public static KustomizeExit CreateAborted(string reason) => new(reason, IsAborted: true);
}
