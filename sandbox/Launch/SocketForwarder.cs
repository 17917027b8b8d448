using System.Net;
using System.Net.Sockets;

namespace GitOpsOperator.Sandbox.Launch;

/// <summary>
/// Accepts connections and forwards each of them to another endpoint. Forwarders connect the sandbox's network with the host's network.
/// </summary>
internal sealed class SocketForwarder : IDisposable
{
    private const int Backlog = 128;

    private readonly Socket _listener;
    private readonly Func<CancellationToken, Task<Socket>> _connect;

    private SocketForwarder(EndPoint endpoint, string displayName, Func<CancellationToken, Task<Socket>> connect)
    {
        _connect = connect;
        _listener = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            _listener.Bind(endpoint);
            _listener.Listen(Backlog);
        }
        catch (SocketException e)
        {
            _listener.Dispose();
            throw new ControlException($"cannot listen on {displayName}: {e.Message}. Use another port, or 0 to select a free port");
        }
    }

    public int LocalPort => ((IPEndPoint)_listener.LocalEndPoint!).Port;

    /// <summary>Listens on 127.0.0.1.</summary>
    /// <param name="port">The port to listen on. 0 selects a free port.</param>
    /// <exception cref="ControlException">The port is in use.</exception>
    public static SocketForwarder OnLoopback(int port, Func<CancellationToken, Task<Socket>> connect) =>
        new(new IPEndPoint(IPAddress.Loopback, port), $"127.0.0.1:{port}", connect);

    /// <summary>Forwards a free port on the host's 127.0.0.1 to an address inside the sandbox.</summary>
    public static SocketForwarder Inwards(string controlSocket, string host, int port) =>
        OnLoopback(0, cancellationToken => ControlClient.ConnectAsync(controlSocket, host, port, cancellationToken));

    /// <summary>Listens on a Unix socket, which is reachable from other network namespaces.</summary>
    public static SocketForwarder OnUnixSocket(string path, Func<CancellationToken, Task<Socket>> connect) =>
        new(new UnixDomainSocketEndPoint(path), path, connect);

    public static async Task<Socket> ConnectAsync(EndPoint endpoint, CancellationToken cancellationToken)
    {
        var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(endpoint, cancellationToken);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    public void Dispose() => _listener.Dispose();

    /// <param name="refused">Receives the reason when a connection fails. The forwarder keeps running.</param>
    public async Task RunAsync(Action<string> refused, CancellationToken cancellationToken)
    {
        while (true)
        {
            _ = ForwardAsync(await _listener.AcceptAsync(cancellationToken), refused, cancellationToken);
        }
    }

    private async Task ForwardAsync(Socket accepted, Action<string> refused, CancellationToken cancellationToken)
    {
        using (accepted)
        {
            try
            {
                using var upstream = await _connect(cancellationToken);
                await StreamJoin.RunAsync(accepted, upstream, cancellationToken);
            }
            catch (Exception e) when (e is ControlException or SocketException)
            {
                refused(e.Message);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested) { }
        }
    }
}
