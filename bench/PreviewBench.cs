using System.Diagnostics;
using GitOpsOperator.Demo;
using GitOpsOperator.TestKit;
using GitOpsOperator.TestKit.Git;

namespace GitOpsOperator.Bench;

/// <summary>Previews 20 changed rules on seven days of samples. The baseline sends the same range queries with curl.</summary>
internal static class PreviewBench
{
    private const int Rules = 20;
    private const int Minutes = 7 * 24 * 60;
    private const int Rounds = 3;

    public static readonly DateTimeOffset End = BackfilledPrometheus.Start.AddMinutes(Minutes + 60);

    public static async Task RunAsync()
    {
        using var git = new TestRepository();
        git.Commit("Before", ("rules.yaml", WriteRules(threshold: 80)));
        git.Commit("After", ("rules.yaml", WriteRules(threshold: 70)));
        Console.WriteLine("\n### Previewing 20 changed rules on seven days of samples\n");
        Console.WriteLine(
            "| series per rule | `curl` | startup | `preview` | ratio without startup | peak memory |\n|--:|--:|--:|--:|--:|--:|"
        );
        foreach (var count in (int[])[20, 200])
        {
            await using var server = await StartPrometheusAsync(count);
            string[] preview =
            [
                OperatorProcess.Executable,
                "preview",
                git.Work,
                $"--prometheus-url={server.Url}",
                $"--end={End:O}",
                $"--promtool={Binaries.Folder}/prometheus",
            ];
            var urls =
                from expression in ListExpressions(80).Concat(ListExpressions(70))
                select $"{server.Url}/api/v1/query_range?query={Uri.EscapeDataString(expression)}&step=60"
                    + $"&start={BackfilledPrometheus.Start.ToUnixTimeSeconds()}&end={End.ToUnixTimeSeconds()}";
            var curl = await MeasureAsync(
                ["curl", "-sSf", "--compressed", .. urls.SelectMany(url => (string[])["-o", "/dev/null", url])],
                0,
                server
            );
            var startup = await MeasureAsync([.. preview, "--base=HEAD"], 0, server);
            var full = await MeasureAsync([.. preview, "--base=HEAD~1"], 1, server);
            Console.WriteLine(
                $"| {count} | {curl.Seconds:0.0} s | {startup.Seconds:0.0} s | {full.Seconds:0.0} s "
                    + $"| {(full.Seconds - startup.Seconds) / curl.Seconds:0.00} | {full.Bytes >> 20} MiB |"
            );
        }
    }

    public static Task<BackfilledPrometheus> StartPrometheusAsync(int seriesCount) =>
        BackfilledPrometheus.StartAsync(Binaries.FindLatest("prometheus"), GenerateSeries(seriesCount), "{}", CancellationToken.None);

    private static async Task<(double Seconds, long Bytes)> MeasureAsync(string[] command, int exitCode, BackfilledPrometheus server)
    {
        using var done = new CancellationTokenSource();
        var peak = PeakMemory.WatchChildrenAsync(except: server.ProcessId, done.Token);
        var seconds = new List<double>();
        while (seconds.Count < Rounds)
        {
            var clock = Stopwatch.StartNew();
            var result = await ProgramRun.RunAsync(command, null, CancellationToken.None);
            var isComplete = result.ExitCode == exitCode && !result.Output.Contains("firings are unknown", StringComparison.Ordinal);
            seconds.Add(isComplete ? clock.Elapsed.TotalSeconds : throw new InvalidOperationException($"{command[0]} failed: {result}"));
        }

        await done.CancelAsync();
        return (seconds.Median(), await peak);
    }

    private static IEnumerable<string> ListExpressions(int threshold) =>
        Enumerable.Range(0, Rules).Select(index => $"avg_over_time(load[{index + 2}m]) > {threshold}");

    private static string WriteRules(int threshold) =>
        "groups:\n- name: load\n  rules:\n"
        + string.Concat(
            ListExpressions(threshold).Select((expression, index) => $"  - {{alert: Load{index}, expr: '{expression}', for: 5m}}\n")
        );

    /// <summary>Each series is high for one hour of every day.</summary>
    private static IEnumerable<(string, int?[])> GenerateSeries(int count) =>
        Enumerable
            .Range(0, count)
            .Select(pod => ($"load{{pod=\"{pod}\"}}", Generate(minute => (minute % 20) + ((minute / 60) % 24 == pod % 24 ? 75 : 10))))
            .Append(("up", Generate(_ => 1)));

    private static int?[] Generate(Func<int, int?> getValue) => [.. Enumerable.Range(0, Minutes + 61).Select(getValue)];
}
