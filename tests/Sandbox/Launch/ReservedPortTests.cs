using System.Net;
using System.Net.Sockets;
using GitOpsOperator.Sandbox.Launch;

namespace GitOpsOperator.Sandbox.Tests.Launch;

public sealed class ReservedPortTests
{
    [Fact]
    public async Task It_refuses_connections_except_while_a_server_listens_there()
    {
        using var port = new ReservedPort();
        for (var start = 0; start < 2; start++)
        {
            using var server = new TcpListener(IPAddress.Loopback, port.Number);
            server.Start();
            await ConnectAsync(port);
        }

        using var unused = new ReservedPort();
        var refusal = await Assert.ThrowsAsync<SocketException>(() => ConnectAsync(unused));
        Assert.Equal(SocketError.ConnectionRefused, refusal.SocketErrorCode);
    }

    [Fact]
    public void No_port_is_given_twice()
    {
        var ports = Enumerable.Range(0, 800).Select(_ => new ReservedPort()).ToList();

        Assert.Distinct(ports.Select(port => port.Number));

        ports.ForEach(port => port.Dispose());
    }

    private static async Task ConnectAsync(ReservedPort port)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, port.Number, TestContext.Current.CancellationToken);
    }
}
