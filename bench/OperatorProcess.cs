using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.TestKit;
using GitOpsOperator.TestKit.Git;

namespace GitOpsOperator.Bench;

/// <summary>Runs the operator in a separate process against the sandbox's API server.</summary>
internal sealed partial class OperatorProcess : IAsyncDisposable
{
    private readonly Process _process;
    private readonly Task<string> _said;
    private readonly Task<string> _complained;

    private OperatorProcess(Process process, int port)
    {
        (_process, Http) = (process, new() { BaseAddress = new($"http://127.0.0.1:{port}") });
        (_said, _complained) = (process.StandardOutput.ReadToEndAsync(), process.StandardError.ReadToEndAsync());
    }

    public HttpClient Http { get; }

    /// <param name="url">The URL of the repository, or null to use its file URL.</param>
    /// <param name="path">The folder to follow in the repository.</param>
    public static async Task<OperatorProcess> StartAsync(ApiServer api, TestRepository repository, string? url = null, string path = "")
    {
        var port = LoopbackPorts.Free();
        var folder = Directory.CreateDirectory(repository.Folder("operator")).FullName;
        await api.WriteKubeconfigAsync(Path.Combine(folder, "kubeconfig"), CancellationToken.None);
        await File.WriteAllTextAsync(
            Path.Combine(folder, "config.yaml"),
            $"""
            kubeconfig: {folder}/kubeconfig
            stateDirectory: {folder}/state
            repositories: [{"{"}name: load, url: "{url ?? repository.FileUrl}", path: "{path}", interval: 2s{"}"}]
            limits: {"{"}clustersChangedAtOnce: 0{"}"}
            http: {"{"}listen: "127.0.0.1:{port}"{"}"}
            """
        );

        // Set OPERATOR to measure another executable, such as the image's build, which is compiled ahead of time.
        string[] program = Environment.GetEnvironmentVariable("OPERATOR") is { Length: > 0 } given
            ? [given]
            : ["dotnet", Path.Combine(AppContext.BaseDirectory, "gitops-operator.dll")];
        var start = new ProcessStartInfo(program[0], [.. program[1..], "run", "--config", Path.Combine(folder, "config.yaml")])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        var started = new OperatorProcess(Process.Start(start)!, port);
        await started.UntilAsync(async () => (await started.Http.GetAsync("/readyz")).IsSuccessStatusCode);
        return started;
    }

    /// <exception cref="TimeoutException">The condition is still false after ten minutes.</exception>
    /// <exception cref="InvalidOperationException">The operator has exited.</exception>
    public async Task UntilAsync(Func<Task<bool>> condition)
    {
        var clock = Stopwatch.StartNew();
        while (!await HoldsAsync(condition))
        {
            if (_process.HasExited)
            {
                throw new InvalidOperationException($"The operator exited with code {_process.ExitCode}");
            }

            if (clock.Elapsed > TimeSpan.FromMinutes(10))
            {
                throw new TimeoutException("Timed out after ten minutes waiting for the operator");
            }

            await Task.Delay(TimeSpan.FromMilliseconds(200));
        }
    }

    private static async Task<bool> HoldsAsync(Func<Task<bool>> condition)
    {
        try
        {
            return await condition();
        }
        catch (HttpRequestException)
        {
            // The operator is not listening yet, or has exited.
            return false;
        }
    }

    public async Task<OperatorUsage> UsageAsync()
    {
        _process.Refresh();
        return new(
            Calls()
                .Matches(await Http.GetStringAsync("/metrics"))
                .Sum(match => long.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture)),
            _process.TotalProcessorTime,
            _process.WorkingSet64,
            _process.WorkingSet64 - await MappedAsync()
        );
    }

    /// <summary>Returns the resident bytes of memory-mapped files, which contain the program's code.</summary>
    private async Task<long> MappedAsync() =>
        1024
        * long.Parse(
            Mapped().Match(await File.ReadAllTextAsync($"/proc/{_process.Id}/status")).Groups[1].ValueSpan,
            CultureInfo.InvariantCulture
        );

    /// <summary>Stops the operator. If the operator has already exited, saves its output to out/operator.log.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_process.HasExited)
        {
            await File.WriteAllTextAsync("out/operator.log", await _said + await _complained);
            Console.WriteLine($"The operator exited with code {_process.ExitCode}. See out/operator.log for its output");
        }

        _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync();
        _process.Dispose();
        Http.Dispose();
    }

    [GeneratedRegex("(?m)^gitops_operator_kubernetes_call_duration_seconds_count\\{[^}]*\\} ([0-9]+)")]
    private static partial Regex Calls();

    [GeneratedRegex("(?m)^RssFile:\\s+([0-9]+) kB")]
    private static partial Regex Mapped();
}

/// <summary>The operator's cumulative resource use and its current memory use.</summary>
/// <param name="Calls">The number of calls to the API server.</param>
/// <param name="Memory">The resident memory in bytes.</param>
/// <param name="Data">The resident bytes without mapped files, which the kernel can evict under memory pressure.</param>
internal readonly record struct OperatorUsage(long Calls, TimeSpan Processor, long Memory, long Data);
