using System.Diagnostics;
using System.Globalization;
using System.Net;
using GitOpsOperator.Sandbox.Launch;

namespace GitOpsOperator.Demo.Environments;

/// <summary>
/// Forwards the connections to a pod's port to a loopback port of this machine, through <c>kubectl exec</c>. The pod must run the sandbox's
/// image. The relay restarts if its kubectl session ends.
/// </summary>
internal sealed class PodRelay : IAsyncDisposable
{
    private static readonly TimeSpan RestartPause = TimeSpan.FromSeconds(1);

    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;

    private PodRelay(string[] command, int localPort, string logFile) => _running = RunAsync(command, localPort, logFile, _stop.Token);

    /// <param name="kubectl">The path of kubectl, followed by the arguments that select the cluster and the namespace.</param>
    public static PodRelay Start(IReadOnlyList<string> kubectl, string pod, int podPort, int localPort, string logFile) =>
        new(
            [.. kubectl, "exec", "-i", pod, "--", "/app/gitops-sandbox", "relay", "--port", podPort.ToString(CultureInfo.InvariantCulture)],
            localPort,
            logFile
        );

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running;
        _stop.Dispose();
    }

    private static async Task RunAsync(string[] command, int localPort, string logFile, CancellationToken cancellationToken)
    {
        await using var log = new StreamWriter(logFile);
        try
        {
            while (true)
            {
                await log.WriteLineAsync($"relay exited: {await RunOnceAsync(command, localPort, cancellationToken)}");
                await Task.Delay(RestartPause, cancellationToken);
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Cancellation is the normal way to stop the relay.
        }
    }

    private static async Task<string> RunOnceAsync(string[] command, int localPort, CancellationToken cancellationToken)
    {
        using var relay = Process.Start(
            new ProcessStartInfo(command[0], command[1..])
            {
                RedirectStandardInput = true,
                RedirectStandardOutput = true,
                RedirectStandardError = true,
            }
        ) ?? throw new InvalidOperationException($"Cannot start {command[0]}");
        try
        {
            var error = relay.StandardError.ReadToEndAsync(cancellationToken);
            using var tunnel = new Tunnel(relay.StandardOutput.BaseStream, relay.StandardInput.BaseStream);
            await tunnel.ConnectAsync(
                token => SocketForwarder.ConnectAsync(new IPEndPoint(IPAddress.Loopback, localPort), token),
                cancellationToken
            );
            return await error;
        }
        finally
        {
            relay.Kill(entireProcessTree: true);
        }
    }
}
