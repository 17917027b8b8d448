using System.Net.Sockets;
using GitOpsOperator.Operator.Outputs.Http;
using GitOpsOperator.OperatorKit.Deploy;

namespace GitOpsOperator.Operator.Tests.Outputs.Http;

/// <summary>Any client can use up the connections of the web UI port. This must not cause the health probes to fail.</summary>
public sealed class BusyPortTests
{
    /// <summary>The number of consecutive probe failures after which the kubelet acts.</summary>
    private const int FailureThreshold = 3;

    /// <summary>The server checks its timeouts once per second.</summary>
    private static readonly TimeSpan Slack = TimeSpan.FromSeconds(1);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [Tier(Tier.Test)]
    [InlineData(120), InlineData(500)]
    public async Task Idle_connections_to_the_web_UI_do_not_block_health_probes(int count)
    {
        await using var world = await OperatorWorld.StartAsync();
        var host = await world.StartOperatorAsync("operator");
        await OperatorWorld.UntilAsync(
            async () =>
                (await OperatorWorld.QueryAsync(host, "/readyz")).Text.Contains("[+]repository/platform ok", StringComparison.Ordinal),
            "the replica is active"
        );
        var endpoint = host.Services.GetRequiredService<HttpEndpoint>();
        var idle = await Task.WhenAll(Enumerable.Range(0, count).Select(_ => ConnectAsync(endpoint.Address!)));
        try
        {
            Assert.False(await RespondsAsync(endpoint.Address!, "/metrics"), "the page's port still has room, so that nothing is proved");
            for (var probe = 0; probe < 10; probe++)
            {
                Assert.True(await IsHealthyAsync(endpoint.HealthAddress!, "/healthz"), $"liveness fails at probe {probe + 1} of 10");
                Assert.True(await IsHealthyAsync(endpoint.HealthAddress!, "/readyz"), $"readiness fails at probe {probe + 1} of 10");
            }
        }
        finally
        {
            foreach (var connection in idle)
            {
                connection.Dispose();
            }
        }
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Idle_and_slow_header_connections_are_dropped_on_both_ports()
    {
        await using var world = await OperatorWorld.StartAsync();
        var endpoint = (await world.StartOperatorAsync("operator")).Services.GetRequiredService<HttpEndpoint>();
        Uri[] ports = [endpoint.Address!, endpoint.HealthAddress!];
        var slow = ports.Select(port => UntilDroppedAsync(port, "GET / HTTP/1.1\r\nHost: operator\r\nX-Slow: ", "a")).ToList();
        var idleConnections = ports.Select(port => UntilDroppedAsync(port, "", "")).ToList();

        Assert.All(await Task.WhenAll(slow), took => Assert.True(took >= HttpServer.HeadersTimeout - Slack, $"{took}"));
        Assert.All(await Task.WhenAll(idleConnections), took => Assert.True(took >= HttpServer.KeepAlive - Slack, $"{took}"));
    }

    /// <summary>
    /// Sends the start of a request, then sends more data slowly. Returns the time until the server closes the connection.
    /// </summary>
    private static async Task<TimeSpan> UntilDroppedAsync(Uri address, string beginning, string bit)
    {
        using var connection = await ConnectAsync(address);
        var started = TimeProvider.System.GetTimestamp();
        await connection.SendAsync(Encoding.ASCII.GetBytes(beginning), Token);
        using var sending = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var drip = DripAsync(connection, bit, sending.Token);
        var buffer = new byte[1024];
        try
        {
            while (await connection.ReceiveAsync(buffer, Token) > 0)
            {
                // The server may send an error response before it closes the connection.
            }
        }
        catch (SocketException dropped) when (dropped.SocketErrorCode is SocketError.ConnectionReset)
        {
            // The server may reset the connection instead of closing it.
        }

        var took = TimeProvider.System.GetElapsedTime(started);
        await sending.CancelAsync();
        await drip;
        return took;
    }

    private static async Task DripAsync(Socket connection, string bit, CancellationToken cancellationToken)
    {
        try
        {
            while (bit.Length > 0)
            {
                await Task.Delay(200, cancellationToken);
                await connection.SendAsync(Encoding.ASCII.GetBytes(bit), cancellationToken);
            }
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            // The server dropped the connection, as the test expects.
        }
    }

    private static async Task<Socket> ConnectAsync(Uri address)
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(IPAddress.Parse(address.Host), address.Port, Token);
        return socket;
    }

    private static async Task<bool> IsHealthyAsync(Uri address, string path)
    {
        for (var probe = 0; probe < FailureThreshold; probe++)
        {
            if (await RespondsAsync(address, path))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Probes like the kubelet, with a new connection and the probe timeout.</summary>
    private static async Task<bool> RespondsAsync(Uri address, string path)
    {
        using var client = new HttpClient { BaseAddress = address, Timeout = DeployCopy.ProbeTimeout };
        try
        {
            using var response = await client.GetAsync(path, Token);
            return response.StatusCode == HttpStatusCode.OK;
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException && !Token.IsCancellationRequested)
        {
            return false;
        }
    }
}
