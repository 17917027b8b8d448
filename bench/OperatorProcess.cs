using System.Diagnostics;
using System.Globalization;
using GitOpsOperator.Demo;
using GitOpsOperator.Sandbox.Api;
using GitOpsOperator.Sandbox.Launch;
using GitOpsOperator.TestKit;

namespace GitOpsOperator.Bench;

/// <summary>Runs the operator in a separate process, with the environment of the image and the default memory limit.</summary>
internal sealed class OperatorProcess : IAsyncDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(30);

    private readonly BackgroundProgram _program;
    private readonly IReadOnlyList<string> _enter;
    private readonly string _log;
    private readonly int _port;

    private OperatorProcess(BackgroundProgram program, IReadOnlyList<string> enter, string log, int port) =>
        (_program, _enter, _log, _port) = (program, enter, log, port);

    /// <summary>The program to measure. <c>make bench</c> sets <c>OPERATOR</c> to a build with the options of the image.</summary>
    public static string Executable { get; } = FindPath("OPERATOR") ?? DemoPrograms.Beside.Operator;

    /// <summary>Another build to compare with, or null.</summary>
    public static string? Baseline { get; } = FindPath("BASELINE");

    /// <summary>Returns the absolute path in an environment variable, or null if the variable is not set.</summary>
    public static string? FindPath(string variable) =>
        Environment.GetEnvironmentVariable(variable) is { Length: > 0 } path ? Path.GetFullPath(path) : null;

    /// <summary>In a container with a memory limit of 1 GiB, the runtime limits the heap to 768 MiB.</summary>
    public static IReadOnlyList<string> GetCommand(string? executable = null) =>
        ["env", "MALLOC_ARENA_MAX=2", "DOTNET_GCHeapHardLimit=0x30000000", "GITOPS_OPERATOR_IMAGE_LOOKUP=false", executable ?? Executable];

    /// <summary>Starts an operator that polls the folder <c>clusters</c> every 2 seconds and connects with a kubeconfig.</summary>
    public static async Task<OperatorProcess> StartAsync(ApiServer api, string folder, string url)
    {
        var kubeconfig = Path.Combine(Directory.CreateDirectory(folder).FullName, "kubeconfig");
        await api.WriteKubeconfigAsync(kubeconfig, CancellationToken.None);
        return await StartAsync(
            folder,
            $$"""
            kubeconfig: {{kubeconfig}}
            repositories: [{name: load, url: "{{url}}", path: clusters, interval: 2s}]
            """,
            enter: []
        );
    }

    /// <param name="settings">The top-level settings of the configuration file.</param>
    /// <param name="enter">The command prefix that runs a program in the operator's Linux namespaces.</param>
    public static async Task<OperatorProcess> StartAsync(
        string folder,
        string settings,
        IReadOnlyList<string> enter,
        string? executable = null
    )
    {
        var port = LoopbackPorts.Free();
        var configuration = Path.Combine(Directory.CreateDirectory(folder).FullName, "config.yaml");
        await File.WriteAllTextAsync(
            configuration,
            $$"""
            {{settings}}
            stateDirectory: {{folder}}/state
            limits: {clustersChangedAtOnce: 0, memoryBytes: {{1 << 30}}}
            http: {listen: "127.0.0.1:{{port}}"}
            """
        );
        return Start([.. GetCommand(executable), "run", "--config", configuration], enter, port);
    }

    /// <param name="port">The loopback port on which the command serves HTTP.</param>
    public static OperatorProcess Start(string[] command, IReadOnlyList<string> enter, int port)
    {
        var log = Path.Combine(Directory.CreateDirectory("out/bench").FullName, $"operator-{port}.log");
        File.Delete(log);
        return new(BackgroundProgram.Start([.. enter, .. command], log), enter, log, port);
    }

    /// <summary>Returns a command line that runs in the operator's namespaces and environment.</summary>
    public string[] Inside(params string[] command) => [.. _enter, .. command];

    /// <summary>Returns the body of an HTTP response, or null if the operator is not listening or returns an error.</summary>
    public Task<string?> GetAsync(string path, params string[] curlOptions) => GetAsync(_port, path, curlOptions);

    /// <summary>Queries the readiness probe, whose default port follows the main port.</summary>
    public async Task<bool> IsReadyAsync() => await GetAsync(_port + 1, "/readyz", []) is not null;

    private async Task<string?> GetAsync(int port, string path, string[] curlOptions)
    {
        string[] curl = [.. _enter, "curl", "--silent", "--fail", "--noproxy", "*", .. curlOptions, $"http://127.0.0.1:{port}{path}"];
        return await ProgramRun.RunAsync(curl, null, CancellationToken.None) is { ExitCode: 0, Output: var body } ? body : null;
    }

    /// <param name="interval">The time between two checks. The default is 0.1 seconds.</param>
    /// <exception cref="TimeoutException">The condition is still false after 30 minutes.</exception>
    /// <exception cref="InvalidOperationException">The operator has exited.</exception>
    public async Task UntilAsync(Func<Task<bool>> condition, TimeSpan? interval = null)
    {
        var clock = Stopwatch.StartNew();
        while (!await condition())
        {
            if (_program.ExitCode is { } code)
            {
                throw new InvalidOperationException($"The operator exited with code {code}. See {_log}");
            }

            if (clock.Elapsed > Timeout)
            {
                throw new TimeoutException($"Timed out after {Timeout.TotalMinutes} minutes waiting for the operator. See {_log}");
            }

            await Task.Delay(interval ?? TimeSpan.FromMilliseconds(100));
        }
    }

    public OperatorUsage ReadUsage()
    {
        // nsenter forks to enter a PID namespace, so the operator is its only child.
        var id = _enter.Contains("--pid") ? ProcessTree.FindOnlyChild(_program.Pid) : _program.Pid;
        using var process = Process.GetProcessById(id);
        var status = File.ReadAllLines($"/proc/{id}/status");
        return new(process.TotalProcessorTime, Read("VmRSS:"), Read("VmRSS:") - Read("RssFile:"), Read("VmHWM:"))
        {
            ChildCpu = ProcessorTime.ReadExitedChildren(id),
        };

        double Read(string field) =>
            long.Parse(
                status.Single(line => line.StartsWith(field, StringComparison.Ordinal))[field.Length..^"kB".Length],
                CultureInfo.InvariantCulture
            ) / 1024.0;
    }

    public async ValueTask DisposeAsync()
    {
        await _program.KillAsync();
        await _program.DisposeAsync();
    }
}

/// <summary>The operator's cumulative CPU time and its current memory use, without child processes.</summary>
/// <param name="Resident">The resident memory in MiB.</param>
/// <param name="Unreclaimable">The resident memory in MiB without mapped files, which the kernel can evict under memory pressure.</param>
/// <param name="Peak">The highest resident memory in MiB since the process started.</param>
internal readonly record struct OperatorUsage(TimeSpan Cpu, double Resident, double Unreclaimable, double Peak)
{
    /// <summary>The CPU time of the programs that the operator has run, such as promtool and Git.</summary>
    public TimeSpan ChildCpu { get; init; }
}
