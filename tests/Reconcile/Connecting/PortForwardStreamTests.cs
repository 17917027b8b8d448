using System.Net.Sockets;
using System.Net.WebSockets;
using GitOpsOperator.Reconcile.Connecting;

namespace GitOpsOperator.Reconcile.Tests.Connecting;

/// <summary>Tests the stream behavior that HTTP/2 and TLS require, and the handling of the kubelet's data and error channels.</summary>
public sealed class PortForwardStreamTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Stream_writes_during_a_pending_read_and_reads_fragmented_messages()
    {
        var (kubelet, stream) = await ConnectAsync();
        await using var connection = stream;
        using var ends = kubelet;
        var buffer = new byte[16];
        var reading = stream.ReadAsync(buffer, Token).AsTask();

        await stream.WriteAsync("to the pod"u8.ToArray(), Token);
        var received = new byte[32];
        var message = await kubelet.ReceiveAsync(received, Token);
        Assert.True(message.EndOfMessage);
        Assert.Equal("\0to the pod", Encoding.UTF8.GetString(received, 0, message.Count));

        await kubelet.SendAsync(new byte[] { 0, 75, 9 }, WebSocketMessageType.Binary, endOfMessage: true, Token);
        await kubelet.SendAsync(new byte[] { 1, 75, 9 }, WebSocketMessageType.Binary, endOfMessage: true, Token);
        await kubelet.SendAsync("\0fr"u8.ToArray(), WebSocketMessageType.Binary, endOfMessage: false, Token);
        await kubelet.SendAsync("om"u8.ToArray(), WebSocketMessageType.Binary, endOfMessage: true, Token);
        Assert.Equal("fr", Encoding.UTF8.GetString(buffer, 0, await reading));
        Assert.Equal("om", Encoding.UTF8.GetString(buffer, 0, await stream.ReadAsync(buffer, Token)));

        await kubelet.CloseOutputAsync(WebSocketCloseStatus.NormalClosure, null, Token);
        Assert.Equal(0, await stream.ReadAsync(buffer, Token));
    }

    [Fact]
    public async Task Kubelet_error_message_is_thrown_as_an_IOException()
    {
        var (kubelet, stream) = await ConnectAsync();
        await using var connection = stream;
        using var ends = kubelet;
        await kubelet.SendAsync(new byte[] { 0, 75, 9 }, WebSocketMessageType.Binary, endOfMessage: true, Token);
        await kubelet.SendAsync(new byte[] { 1, 75, 9 }, WebSocketMessageType.Binary, endOfMessage: true, Token);
        await kubelet.SendAsync("\u0001connection refused"u8.ToArray(), WebSocketMessageType.Binary, endOfMessage: true, Token);

        var error = await Assert.ThrowsAsync<IOException>(() => stream.ReadAsync(new byte[16], Token).AsTask());

        Assert.Equal("connection refused", error.Message);
    }

    private static async Task<(WebSocket Kubelet, PortForwardStream Stream)> ConnectAsync()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var client = new TcpClient();
        await client.ConnectAsync((IPEndPoint)listener.LocalEndpoint, Token);
        var server = await listener.AcceptTcpClientAsync(Token);
        return (
            WebSocket.CreateFromStream(server.GetStream(), new WebSocketCreationOptions { IsServer = true }),
            new(WebSocket.CreateFromStream(client.GetStream(), new WebSocketCreationOptions()))
        );
    }
}
