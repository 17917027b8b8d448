using System.ComponentModel;
using GitOpsOperator.Specs.Processes;
using GitOpsOperator.Sync.Git;

namespace GitOpsOperator.Sync.Rendering.Kustomize;

/// <summary>Runs <c>kustomize build</c> without network access, within limits on CPU time, memory and output size.</summary>
/// <param name="candidates">Paths or names of programs, in order of preference.</param>
internal sealed class KustomizeProgram(params string[] candidates)
{
    /// <summary>
    /// The extra time in a build's wall-clock timeout, to allow for a busy node. The timeout is twice the remaining CPU time budget, plus
    /// this margin.
    /// </summary>
    private static readonly TimeSpan WallClockMargin = TimeSpan.FromMinutes(2);

    private int _runs;

    public static KustomizeProgram FromPath() => new("kustomize", "kubectl");

    public int Runs => _runs;

    /// <param name="folder">The folder with the top-level kustomization.</param>
    public KustomizeExit Run(string folder, string outputFile, BuildBudget budget)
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
            var exit = RunAndChargeBudget(CreateCommand(program, folder, outputFile, budget), budget);

            var isOutputTooLarge = File.Exists(outputFile) && new FileInfo(outputFile).Length >= budget.Limits.MaxTotalBytes;
            return isOutputTooLarge
                ? KustomizeExit.CreateAborted(
                    $"the output exceeds {budget.Limits.MaxTotalBytes} bytes. Split the build, or raise limits.maxTotalBytes"
                )
                : ClassifyExit(exit, budget);
        }
        catch (Win32Exception error)
        {
            return KustomizeExit.CreateAborted($"cannot start {program}: {error.Message}");
        }
    }

    private ChildExit RunAndChargeBudget(ChildCommand command, BuildBudget budget)
    {
        var exit = ChildProcess.RunAsync(command, CancellationToken.None).GetAwaiter().GetResult();
        Interlocked.Increment(ref _runs);

        // CPU time can be sampled only while the process runs, so every build counts as using at least one sample interval.
        var chargedCpuTime = exit.CpuTime > ChildProcess.SampleInterval ? exit.CpuTime : ChildProcess.SampleInterval;
        budget.Charge(chargedCpuTime);
        return exit;
    }

    private static ChildCommand CreateCommand(string program, string folder, string outputFile, BuildBudget budget)
    {
        var subcommand = Path.GetFileName(program) == "kubectl" ? "kustomize" : "build";
        return new(program, [subcommand, ".", "--output", outputFile])
        {
            WorkingDirectory = folder,
            IsOffline = true,
            KernelLimits = OperatingSystem.IsLinux() ? new(budget.Limits.MaxMemoryBytes, budget.Limits.MaxTotalBytes) : null,
            SharedMemory = budget.Share?.CreateMemoryClaim("kustomize"),
            MaxCpuTime = budget.RemainingTime,
            Timeout = (budget.RemainingTime * 2) + WallClockMargin,

            // The shims of version managers such as asdf need PATH and HOME.
            InheritedVariables = ["HOME"],
            Variables =
            {
                ["KUBECONFIG"] = "/dev/null",

                // Limit the number of threads, because thread stacks count against the memory limit. Apart from garbage collection, a build
                // uses only one thread.
                ["GOMAXPROCS"] = "2",
                ["GOGC"] = "400",
                ["GOMEMLIMIT"] = $"{budget.Limits.MaxMemoryBytes / 2}",
            },
        };
    }

    /// <summary>Kustomize exits with code 1 for invalid input. Any other nonzero code indicates a crash or a signal.</summary>
    private static KustomizeExit ClassifyExit(ChildExit exit, BuildBudget budget)
    {
        var isOutOfMemory =
            exit.Errors.Contains("out of memory", StringComparison.Ordinal)
            || exit.Errors.Contains("cannot allocate", StringComparison.Ordinal);
        return exit switch
        {
            { ExceededLimit: not null } => KustomizeExit.CreateAborted(budget.ExplainTimeLimit()),
            { ExitCode: 0 } => new(Error: null, IsAborted: false),
            { ExitCode: 1 } => new(exit.Errors, IsAborted: false),
            { TerminationReason: { } reason } => KustomizeExit.CreateAborted(reason),
            _ when isOutOfMemory => KustomizeExit.CreateAborted(
                $"kustomize needs more than {ByteCount.Format(budget.Limits.MaxMemoryBytes)} of memory. Split the build, or raise "
                    + "limits.maxMemoryBytes"
            ),
            _ => KustomizeExit.CreateAborted(
                $"kustomize crashed or was killed (exit code {exit.ExitCode}). Run kustomize build on the folder for details"
            ),
        };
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
