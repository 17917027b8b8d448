using System.Globalization;
using System.Text.RegularExpressions;
using GitOpsOperator.Sandbox.Launch;
using GitOpsOperator.Sandbox.Node;

namespace GitOpsOperator.Sandbox.Storm;

/// <summary>Manages the processes of a storm: the sandbox, up to two operators, and the writer.</summary>
internal sealed partial class StormPrograms : IAsyncDisposable
{
    /// <summary>The writer's source address. It is unique, so that a member can be partitioned from only the writer.</summary>
    public const string WriterAddress = "10.128.0.3";

    /// <summary>The source address of the operator and of other processes on the host.</summary>
    public const string OperatorAddress = "10.128.0.1";

    private static readonly TimeSpan StartDeadline = TimeSpan.FromSeconds(90);

    private readonly StormOptions _options;
    private readonly TimeProvider _time;
    private readonly Action<string> _heard;
    private readonly BackgroundProgram _sandbox;
    private readonly string? _git;
    private readonly OperatorClock[] _clocks;
    private readonly BackgroundProgram?[] _operators = [null, null];
    private readonly bool[] _desired = [false, false];
    private BackgroundProgram? _writer;

    private StormPrograms(StormOptions options, TimeProvider time, Action<string> heard, BackgroundProgram sandbox, SandboxState state)
    {
        _options = options;
        _time = time;
        _heard = heard;
        _sandbox = sandbox;
        _clocks = [.. Enumerable.Range(0, 2).Select(which => new OperatorClock(options.Binaries, OfOperator(which, "clock")))];
        _git = state.GitInside;
        ControlSocket = state.ControlSocket;
        Windows = new(time.GetUtcNow().AddDays(1), options.Duration);
    }

    /// <summary>The operators' maintenance windows. The window is closed until <see cref="StartWindowsAsync"/> is called.</summary>
    public StormWindows Windows { get; private set; }

    public string ControlSocket { get; }

    /// <summary>
    /// The path of a kubeconfig that reaches the API server from outside the sandbox and bypasses <see cref="ApiFaultProxy"/>.
    /// </summary>
    public string Kubeconfig => Path.Combine(SandboxFolder(_options), "kubeconfig");

    public string HistoryPath => Path.Combine(_options.Directory, "history.jsonl");

    private string OperatorKubeconfig => Path.Combine(_options.Directory, "kubeconfig-operator");

    private string Scheme => _options.Tls ? Uri.UriSchemeHttps : Uri.UriSchemeHttp;

    public bool WriterRuns => _writer is { Running: true };

    public bool OperatorRuns(int which) => _operators[which] is { Running: true };

    /// <param name="heard">Receives every line that an operator prints.</param>
    /// <param name="apiPort">The port on 127.0.0.1 through which the operator reaches the API server.</param>
    public static async Task<StormPrograms> StartAsync(
        StormOptions options,
        string repositories,
        int apiPort,
        Action<string> heard,
        TimeProvider time,
        CancellationToken cancellationToken
    )
    {
        var folder = SandboxFolder(options);
        var sandbox = BackgroundProgram.Start(
            [
                .. ProgramPath.Self(),
                "up",
                "--directory",
                folder,
                "--git",
                repositories,
                "--binaries",
                options.Binaries,
                "--reach",
                apiPort.ToString(CultureInfo.InvariantCulture),
            ],
            Path.Combine(options.Directory, "sandbox.log")
        );
        try
        {
            using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            deadline.CancelAfter(StartDeadline);
            SandboxState? state;
            while ((state = SandboxState.Running(folder)) is null)
            {
                if (!sandbox.Running)
                {
                    throw new StormFailedException($"the sandbox did not start. See {Path.Combine(options.Directory, "sandbox.log")}");
                }

                await Task.Delay(TimeSpan.FromMilliseconds(100), time, deadline.Token);
            }

            var programs = new StormPrograms(options, time, heard, sandbox, state);
            var access = await File.ReadAllTextAsync(programs.Kubeconfig, cancellationToken);
            await Api.Kubeconfig.WriteAsync(
                programs.OperatorKubeconfig,
                Server().Replace(access, $"server: https://127.0.0.1:{apiPort}"),
                cancellationToken
            );
            await programs.ConfigureAsync(cancellationToken);
            return programs;
        }
        catch
        {
            await sandbox.DisposeAsync();
            throw;
        }
    }

    /// <param name="which">0 for the primary operator, or 1 for a second operator that runs concurrently.</param>
    public void StartOperator(int which)
    {
        _desired[which] = true;
        _operators[which] = BackgroundProgram.Start(
            Inside(["env", .. _clocks[which].Variables, _options.Operator, "run", "--config", OfOperator(which, "yaml")]),
            OfOperator(which, "log"),
            _heard
        );
    }

    /// <summary>
    /// Restarts operators that have exited, as Kubernetes would. For example, an operator exits when it loses the leader election.
    /// </summary>
    /// <returns>The number of operators that were restarted.</returns>
    public async Task<int> RestartEndedOperatorsAsync()
    {
        var ended = (int[])[.. Enumerable.Range(0, _operators.Length).Where(which => _desired[which] && !OperatorRuns(which))];
        foreach (var which in ended)
        {
            await _operators[which]!.DisposeAsync();
            StartOperator(which);
        }

        return ended.Length;
    }

    /// <summary>Kills an operator with SIGKILL.</summary>
    public async Task KillOperatorAsync(int which)
    {
        _desired[which] = false;
        if (_operators[which] is { } running)
        {
            await running.KillAsync();
            await running.DisposeAsync();
            _operators[which] = null;
        }
    }

    /// <summary>Restarts the operator with maintenance windows that are scheduled for a storm that starts now.</summary>
    public async Task StartWindowsAsync(CancellationToken cancellationToken)
    {
        await KillOperatorAsync(0);
        Windows = new(_time.GetUtcNow(), _options.Duration);
        await ConfigureAsync(cancellationToken);
        StartOperator(0);
    }

    public OperatorClock GetClock(int which) => _clocks[which];

    public Task PauseOperatorAsync(int which, CancellationToken cancellationToken) =>
        SignalAsync(_operators[which], "-STOP", cancellationToken);

    /// <summary>Reverses <see cref="PauseOperatorAsync"/>.</summary>
    public Task ContinueOperatorAsync(int which, CancellationToken cancellationToken) =>
        SignalAsync(_operators[which], "-CONT", cancellationToken);

    public void StartWriter() =>
        _writer = BackgroundProgram.Start(
            Inside([
                .. ProgramPath.Self(),
                "write",
                "--endpoint",
                $"{Scheme}://{DesiredCluster.Name}-client.{DirectClusterObserver.Namespace}.svc:{StormMemberClient.ClientPort}",
                "--history",
                HistoryPath,
                "--pause",
                "60",
                "--from",
                WriterAddress,
                .. _options.Certificates is { } folder ? new[] { "--certificates", folder } : [],
            ]),
            Path.Combine(_options.Directory, "writer.log")
        );

    public Task PauseWriterAsync(CancellationToken cancellationToken) => SignalAsync(_writer, "-STOP", cancellationToken);

    /// <summary>Reverses <see cref="PauseWriterAsync"/>.</summary>
    public Task ContinueWriterAsync(CancellationToken cancellationToken) => SignalAsync(_writer, "-CONT", cancellationToken);

    /// <summary>Stops the writer gracefully, so that the history records the outcome of every call.</summary>
    public async Task StopWriterAsync()
    {
        if (_writer is { } writer)
        {
            _writer = null;
            await writer.DisposeAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var program in (BackgroundProgram?[])[_writer, .. _operators])
        {
            if (program is not null)
            {
                // A paused process cannot handle SIGTERM, so resume it first.
                await SignalAsync(program, "-CONT", CancellationToken.None);
                await program.DisposeAsync();
            }
        }

        await _sandbox.DisposeAsync();
    }

    private static string SandboxFolder(StormOptions options) => Path.Combine(options.Directory, "sandbox");

    private string OfOperator(int which, string kind) => Path.Combine(_options.Directory, $"operator-{which}.{kind}");

    private IReadOnlyList<string> Inside(IReadOnlyList<string> command) =>
        [.. ProgramPath.Self(), "exec", "--directory", SandboxFolder(_options), "--", .. command];

    /// <summary>Sends a signal to the whole process tree, because the root process is only a wrapper that enters the sandbox.</summary>
    private static async Task SignalAsync(BackgroundProgram? program, string signal, CancellationToken cancellationToken)
    {
        if (program is { Running: true })
        {
            await HostProgram.SignalAsync(signal, Descendants(program.Pid), cancellationToken);
        }
    }

    private static IEnumerable<int> Descendants(int pid)
    {
        yield return pid;
        var children = string.Create(CultureInfo.InvariantCulture, $"/proc/{pid}/task/{pid}/children");
        if (!File.Exists(children))
        {
            yield break;
        }

        foreach (
            var child in File.ReadAllText(children)
                .Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .SelectMany(child => Descendants(int.Parse(child, CultureInfo.InvariantCulture)))
        )
        {
            yield return child;
        }
    }

    private async Task ConfigureAsync(CancellationToken cancellationToken)
    {
        foreach (var which in (int[])[0, 1])
        {
            await File.WriteAllTextAsync(
                OfOperator(which, "yaml"),
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"""
                    stateDirectory: {Path.Combine(_options.Directory, $"state-{which}")}
                    kubeconfig: {OperatorKubeconfig}
                    recording: {Path.Combine(_options.Directory, $"recording-{which}.jsonl")}
                    repositories:
                      - name: clusters
                        url: {_git}/clusters.git
                        path: clusters
                        interval: 2s
                        maintenanceWindows: {Windows.Yaml}
                        waves:
                          - name: canary
                            clusters: [etcd/{DesiredCluster.Canary}]
                            soak: 5s
                    leaderElection:
                      enabled: true
                      namespace: {DirectClusterObserver.Namespace}
                      leaseDuration: 10s
                      renewDeadline: 6s
                    timing:
                      statusWindow: 1s
                      settle: 5s
                      grace: {_options.Grace.TotalSeconds}s
                    etcd:
                      tls: {(_options.Tls ? "true" : "false")}

                    """
                ),
                cancellationToken
            );
        }
    }

    [GeneratedRegex("server: .*")]
    private static partial Regex Server();
}

/// <summary>The storm could not be run. The message includes the reason.</summary>
internal sealed class StormFailedException(string message) : Exception(message);
