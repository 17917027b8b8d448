namespace GitOpsOperator.Bench.Monitoring;

/// <summary>Measures how long a changed rule takes to load when a real kubelet delivers the files.</summary>
internal static class KubeletBench
{
    public static async Task RunAsync()
    {
        Console.WriteLine("\n### Loading a changed rule on real kubelets\n");
        Console.WriteLine("| monitors | median | fastest | slowest |\n|---|--:|--:|--:|");
        foreach (var monitors in MonitoringBench.Sizes)
        {
            var median = await MeasureMedianAsync($"{monitors:N0}", monitors, OperatorProcess.Executable);
            if (MonitoringRun.Upstream is { } upstream)
            {
                var upstreamMedian = await MeasureMedianAsync($"{monitors:N0}, prometheus-operator", monitors, upstream);
                FindTarget(monitors)?.Record(median, upstreamMedian);
            }
        }
    }

    private static async Task<TimeSpan> MeasureMedianAsync(string name, int monitors, string executable)
    {
        var delays = (await MonitoringRun.MeasureOnKubeletsAsync(monitors, executable)).Order().ToList();
        var median = delays.Median();
        Console.WriteLine($"| {name} | {median.TotalSeconds:0.0} s | {delays[0].TotalSeconds:0.0} s | {delays[^1].TotalSeconds:0.0} s |");
        return median;
    }

    private static Targets.Target? FindTarget(int monitors) =>
        monitors switch
        {
            30 => Targets.SmallKubeletDelay,
            3000 => Targets.LargeKubeletDelay,
            _ => null,
        };
}
