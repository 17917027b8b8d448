namespace GitOpsOperator.TestKit.Runs;

/// <summary>Runs the operator's commands and reads its log.</summary>
internal static class EtcdRunOperator
{
    /// <summary>Runs a command with the running operator's configuration.</summary>
    public static Task<string> OperatorAsync(this EtcdRun run, IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        run.InsideAsync(run.Sandbox.OperatorCommand(arguments), cancellationToken);

    /// <summary>Like <see cref="OperatorAsync"/>, but accepts any exit code.</summary>
    public static Task<ProgramRun.Result> TryOperatorAsync(
        this EtcdRun run,
        IReadOnlyList<string> arguments,
        CancellationToken cancellationToken
    ) => run.Environment.RunAsync(run.Sandbox.OperatorCommand(arguments), cancellationToken);

    /// <summary>Runs a command that needs only a kubeconfig.</summary>
    public static Task<string> QueryOperatorAsync(this EtcdRun run, IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        run.InsideAsync(
            [SandboxRun.OperatorProgram, .. arguments, "--kubeconfig", Path.Combine(run.Sandbox.EnvironmentFolder, "kubeconfig-operator")],
            cancellationToken
        );

    /// <summary>Runs any program inside the sandbox's network.</summary>
    public static Task<string> InsideAsync(this EtcdRun run, IReadOnlyList<string> command, CancellationToken cancellationToken) =>
        run.Environment.ExecuteAsync(command, cancellationToken);

    /// <inheritdoc cref="OperatorLog.FindTimes"/>
    public static IReadOnlyList<long> FindLogTimes(this EtcdRun run, string words) => run.Sandbox.Log.FindTimes(words);

    /// <summary>Waits for a new log line that ends with <paramref name="words"/>.</summary>
    public static Task UntilHeardAsync(this EtcdRun run, string words, CancellationToken cancellationToken) =>
        run.Watchdog.GuardAsync(
            $"a log line that ends with '{words}'",
            token => run.Sandbox.Log.NextAsync(line => line.EndsWith(words, StringComparison.Ordinal), token),
            cancellationToken
        );

    /// <summary>Waits for a new log line that contains any of <paramref name="words"/>, and returns the line.</summary>
    public static Task<string> UntilHeardAsync(this EtcdRun run, string[] words, CancellationToken cancellationToken) =>
        run.Watchdog.GuardAsync(
            $"a log line with '{string.Join("' or '", words)}'",
            token => run.Sandbox.Log.NextAsync(line => words.Any(text => line.Contains(text, StringComparison.Ordinal)), token),
            cancellationToken
        );

    /// <inheritdoc cref="EtcdRecordingAudit.AssertPlansKeptAsync"/>
    public static Task KeptItsPlansAsync(this EtcdRun run, CancellationToken cancellationToken) =>
        run.Audit.AssertPlansKeptAsync(cancellationToken);
}
