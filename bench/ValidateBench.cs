using GitOpsOperator.Demo;

namespace GitOpsOperator.Bench;

/// <summary>Measures the startup cost and the size of each build.</summary>
internal static class ValidateBench
{
    private const int Rounds = 9;

    public static async Task RunAsync()
    {
        Console.WriteLine("\n### Validating one manifest\n\n| build | CPU |\n|---|--:|");
        await MeasureAsync($"container image ({MeasureSize(OperatorProcess.Executable):0} MiB)", OperatorProcess.Executable);
        await MeasureAsync("`make build`", Path.GetFullPath("out/gitops-operator"));
        if (OperatorProcess.FindPath("RELEASED_CLI") is { } plugin)
        {
            await MeasureAsync("kubectl plugin", plugin);
        }

        if (OperatorProcess.Baseline is { } baseline)
        {
            Targets.ProgramSize.Record(MeasureSize(OperatorProcess.Executable), MeasureSize(baseline));
        }
    }

    /// <summary>Returns the size of a published program's folder in MiB. The image contains no XML documentation.</summary>
    private static double MeasureSize(string executable)
    {
        var files = new FileInfo(executable).Directory!.EnumerateFiles("*", SearchOption.AllDirectories);
        return files.Where(file => file.Extension != ".xml").Sum(file => file.Length) / (1024.0 * 1024);
    }

    private static async Task MeasureAsync(string name, string executable)
    {
        var before = ProcessorTime.Read();
        for (var round = 0; round < Rounds; round++)
        {
            await ProgramRun.OutputAsync([executable, "validate", "examples/repo"], null, CancellationToken.None);
        }

        var cpu = (ProcessorTime.Read() - before).Children / Rounds;
        Console.WriteLine($"| {name} | {cpu.TotalSeconds:0.00} s |");
    }
}
