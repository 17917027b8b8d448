using System.Globalization;

namespace GitOpsOperator.Bench.Monitoring;

/// <summary>Measures the running operator with a real API server and a real Prometheus. <c>MONITORS</c> selects the sizes.</summary>
internal static class MonitoringBench
{
    public static async Task RunAsync()
    {
        Console.WriteLine("\n### Running one Prometheus\n");
        Console.WriteLine("| monitors | startup CPU | idle CPU | CPU for one change | resident memory | rule loaded after |");
        Console.WriteLine("|---|--:|--:|--:|--:|--:|");
        foreach (var size in (Environment.GetEnvironmentVariable("MONITORS") ?? "30 300 3000").Split(' '))
        {
            var monitors = int.Parse(size, CultureInfo.InvariantCulture);
            var usage = await MonitoringRun.MeasureAsync(monitors, OperatorProcess.Executable);
            Print(size, usage);
            if (OperatorProcess.Baseline is { } executable)
            {
                var baseline = await MonitoringRun.MeasureAsync(monitors, executable);
                Print($"{size}, baseline", baseline);
                Console.WriteLine(
                    $"| {size}, ratio | {usage.Startup / baseline.Startup:0.00} | {usage.IdleMillicores / baseline.IdleMillicores:0.00} "
                        + $"| {usage.Change / baseline.Change:0.00} | {usage.Resident / baseline.Resident:0.00} "
                        + $"| {usage.RuleDelay / baseline.RuleDelay:0.00} |"
                );
            }
        }
    }

    private static void Print(string name, MonitoringUsage usage) =>
        Console.WriteLine(
            $"| {name} | {usage.Startup.TotalSeconds:0.0} s | {usage.IdleMillicores:0} millicores | {usage.Change.TotalSeconds:0.0} s "
                + $"| {usage.Resident:0} MiB | {usage.RuleDelay.TotalSeconds:0.0} s |"
        );
}
