using System.Globalization;

namespace GitOpsOperator.Bench.Fleet;

/// <summary>Measures the operator's memory and idle CPU with simulated members. <c>CLUSTERS</c> selects the sizes.</summary>
internal static class FleetBench
{
    public static async Task RunAsync()
    {
        Console.WriteLine(
            "\n### Running clusters\n\n| clusters | idle CPU | memory | memory without program files | peak memory during creation |\n"
                + "|---|--:|--:|--:|--:|"
        );
        foreach (var size in (Environment.GetEnvironmentVariable("CLUSTERS") ?? "100 1000").Split(' '))
        {
            var clusters = int.Parse(size, CultureInfo.InvariantCulture);
            var usage = await FleetRun.MeasureAsync(clusters, FleetHost.StartSimulatedAsync);
            Console.WriteLine(
                $"| {clusters:N0} | {usage.Millicores:0} millicores | {usage.Resident:0} MiB | {usage.Unreclaimable:0} MiB "
                    + $"| {usage.Peak:0} MiB |"
            );
            if (clusters == 1000 && OperatorProcess.Baseline is { } executable)
            {
                var baseline = await FleetRun.MeasureAsync(clusters, FleetHost.StartSimulatedAsync, executable: executable);
                Targets.FleetCpu.Record(usage.Millicores, baseline.Millicores);
                Targets.FleetMemory.Record(usage.Resident, baseline.Resident);
                Targets.FleetPeak.Record(usage.Peak, baseline.Peak);
            }
        }
    }
}
