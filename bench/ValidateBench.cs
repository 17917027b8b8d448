using GitOpsOperator.Demo;

namespace GitOpsOperator.Bench;

/// <summary>Measures the startup cost of the CLI.</summary>
internal static class ValidateBench
{
    public static async Task RunAsync()
    {
        Measure.Head("Validating one manifest");
        double? baseline = OperatorProcess.Baseline is { } other ? await Measure.PrintAsync("baseline", () => ValidateAsync(other)) : null;
        await Measure.PrintAsync("`validate examples/repo`", () => ValidateAsync(OperatorProcess.Executable), baseline, "baseline");
    }

    private static async Task<string> ValidateAsync(string executable) =>
        (await ProgramRun.OutputAsync([executable, "validate", "examples/repo"], null, CancellationToken.None)).Trim().Split('\n')[^1];
}
