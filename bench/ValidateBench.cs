using GitOpsOperator.Demo;

namespace GitOpsOperator.Bench;

/// <summary>Measures the startup cost of the CLI. The builds run in turn, so that a slow period of the machine affects all.</summary>
internal static class ValidateBench
{
    private const int Rounds = 9;

    public static async Task RunAsync()
    {
        Console.WriteLine("\n### Validating one manifest\n\n| build | CPU |\n|---|--:|");
        await MeasureAsync("container image", OperatorProcess.Executable, target: null);
        await MeasureAsync("`make build`", Path.GetFullPath("out/gitops-operator"), Targets.BuiltCli);
        if (OperatorProcess.FindPath("RELEASED_CLI") is { } plugin)
        {
            await MeasureAsync("kubectl plugin", plugin, Targets.ReleasedCli);
        }
    }

    private static async Task MeasureAsync(string name, string executable, Targets.Target? target)
    {
        var baseline = target is null ? null : OperatorProcess.FindPath("BASELINE_CLI");
        var (cpu, baselineCpu) = (TimeSpan.Zero, TimeSpan.Zero);
        for (var round = 0; round < Rounds; round++)
        {
            cpu += await ValidateAsync(executable) / Rounds;
            baselineCpu += baseline is null ? TimeSpan.Zero : await ValidateAsync(baseline) / Rounds;
        }

        Console.WriteLine($"| {name} | {cpu.TotalSeconds:0.00} s |");
        if (baseline is not null)
        {
            target?.Record(cpu, baselineCpu);
        }
    }

    private static async Task<TimeSpan> ValidateAsync(string executable)
    {
        var before = ProcessorTime.Read();
        await ProgramRun.OutputAsync([executable, "validate", "examples/repo"], null, CancellationToken.None);
        return (ProcessorTime.Read() - before).Children;
    }
}
