using GitOpsOperator.Sandbox.Launch;

namespace GitOpsOperator.Sandbox;

/// <summary>Implements the <c>gitops-sandbox</c> commands.</summary>
public static class SandboxCommand
{
    /// <summary>The internal first argument with which the program starts itself inside the namespaces.</summary>
    public const string NodeArgument = "sandbox-node";

    private const string Default = "default";

    /// <summary>
    /// Runs a sandbox in the foreground. Returns 0 after cancellation, 1 after a failure, or 2 if the system forbids namespaces.
    /// </summary>
    public static Task<int> RunAsync(SandboxOptions options, TextWriter output, CancellationToken cancellationToken) =>
        new SandboxOutside(options, output).RunAsync(cancellationToken);

    /// <summary>
    /// Runs the inner process. If the first argument is <see cref="NodeArgument"/>, call this method before any console input or output.
    /// </summary>
    public static Task<int> RunNodeAsync(IReadOnlyList<string> arguments, CancellationToken cancellationToken) =>
        arguments is [NodeArgument, var options]
            ? SandboxInside.RunAsync(InsideOptions.Parse(options), cancellationToken)
            : throw new ArgumentException($"{NodeArgument} is an internal command that requires one argument", nameof(arguments));

    /// <summary>
    /// Runs a command inside the sandbox and returns its exit code. On cancellation, the command receives SIGTERM, and SIGKILL 10 seconds
    /// later.
    /// </summary>
    public static Task<int> ExecAsync(
        string directory,
        IReadOnlyList<string> command,
        TextWriter error,
        CancellationToken cancellationToken
    ) => WithRunningAsync(directory, error, state => SandboxExec.RunAsync(state, command, cancellationToken));

    /// <param name="target">A pod as NAME or NAMESPACE/NAME, or a node name.</param>
    /// <param name="from">For a partition, the address and optional port to block. Null blocks all traffic.</param>
    /// <param name="seconds">For a fault that adds a delay, the delay in the syntax of <see cref="DelayRange.Parse"/>.</param>
    public static Task<int> FaultAsync(
        string directory,
        FaultKind injectedFault,
        string target,
        string? from,
        string? seconds,
        TextWriter output,
        CancellationToken cancellationToken
    ) => WithRunningAsync(directory, output, async state =>
        {
            var (@namespace, name) = target.Split('/', 2) is [var first, var second] ? (first, second) : (Default, target);
            var (request, display) =
                injectedFault is { Lasts: true, OfNode: true } ? ($"slow {injectedFault.Name} {target} {seconds}", $"{target}, {seconds} s")
                : injectedFault.Lasts ? ($"slow {injectedFault.Name} {@namespace} {name} {seconds}", $"{@namespace}/{name}, {seconds} s")
                : injectedFault.OfNode ? ($"node {injectedFault.Name} {target}", target)
                : from is null ? ($"fault {injectedFault.Name} {@namespace} {name}", $"{@namespace}/{name}")
                : ($"partition {@namespace} {name} {from}", $"{@namespace}/{name}");
            var containers = await ControlClient.RequestAsync(state.ControlSocket, request, cancellationToken);
            await output.WriteLineAsync(
                containers.Length == 0 ? $"{injectedFault.Name}: {display}" : $"{injectedFault.Name}: {display}, containers: {containers}"
            );
            return 0;
        });

    /// <summary>
    /// Listens on a port and tunnels connections over stdin and stdout until the parent process disconnects. This lets pods reach a port on
    /// a machine outside their cluster.
    /// </summary>
    public static async Task<int> RelayAsync(int port, CancellationToken cancellationToken)
    {
        await Relay.RunAsync(port, cancellationToken);
        return 0;
    }

    private static async Task<int> WithRunningAsync(string directory, TextWriter output, Func<SandboxState, Task<int>> act)
    {
        var full = Path.GetFullPath(directory);
        if (SandboxState.Running(full) is not { } state)
        {
            await output.WriteLineAsync($"error: no sandbox is running in {full}. Run: gitops-sandbox up --directory {directory}");
            return 1;
        }

        try
        {
            return await act(state);
        }
        catch (Exception e) when (e is ControlException or System.Net.Sockets.SocketException)
        {
            await output.WriteLineAsync($"error: {e.Message}");
            return 1;
        }
    }
}
