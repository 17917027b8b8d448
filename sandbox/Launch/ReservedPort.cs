using System.Net;
using System.Net.Sockets;

namespace GitOpsOperator.Sandbox.Launch;

/// <summary>
/// Reserves a loopback port for a program that cannot select a free port itself. The socket is bound but does not listen. Linux therefore
/// never assigns the port automatically, but a server can bind to it explicitly each time it starts.
/// </summary>
public sealed class ReservedPort : IDisposable
{
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    // This works because both .NET and the servers bind with SO_REUSEADDR.
    public ReservedPort() => _socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));

    public int Number => ((IPEndPoint)_socket.LocalEndPoint!).Port;

    public void Dispose() => _socket.Dispose();
}
