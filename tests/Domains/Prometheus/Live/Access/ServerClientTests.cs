using System.IO.Compression;
using GitOpsOperator.TestKit.Servers;

namespace GitOpsOperator.Domains.Prometheus.Tests.Live.Access;

/// <summary>A tenant's pods can run any program, so the client must handle arbitrary responses.</summary>
public sealed class ServerClientTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Oversized_response_is_rejected()
    {
        StubHttpServer? server = null;
        await using var disposed = server = new StubHttpServer(response => server!.RepeatAsync(response, new byte[1 << 20], 1000));
        using var client = new ServerClient(TimeProvider.System);

        Assert.Null(await QueryAsync(client, server, async (session, token) => await session.GetJsonAsync("api/v1/status/config", token)));
        Assert.InRange(server.Written, ServerSession.MaxBytes, 2L * ServerSession.MaxBytes);
    }

    /// <summary>Each response is 6 MB, and uses 36 MB of memory after parsing.</summary>
    [Fact]
    public async Task Responses_in_one_session_share_a_limit_on_their_parsed_size()
    {
        var zeros = Encoding.UTF8.GetBytes($"[{string.Concat(Enumerable.Repeat("0,", 3_000_000))}0]");
        StubHttpServer? server = null;
        await using var disposed = server = new StubHttpServer(response => server!.RepeatAsync(response, zeros, 1));
        using var client = new ServerClient(TimeProvider.System);
        var read = 0;

        var result = await QueryAsync(client, server, async (session, token) =>
        {
            read = (await session.GetJsonAsync("first", token)).GetArrayLength();
            return await session.GetJsonAsync("second", token);
        });

        Assert.Equal(3_000_001, read);
        Assert.Null(result);
    }

    /// <summary>A server with tens of thousands of rules returns a response of this size.</summary>
    [Fact]
    public async Task Large_response_within_the_limit_is_read()
    {
        StubHttpServer? server = null;
        await using var disposed = server = new StubHttpServer(async response =>
        {
            await server!.RepeatAsync(response, "[0"u8.ToArray(), 1);
            await server.RepeatAsync(response, Encoding.UTF8.GetBytes(string.Concat(Enumerable.Repeat(",\"rule\"", 1000))), 2000);
            await server.RepeatAsync(response, "]"u8.ToArray(), 1);
        });
        using var client = new ServerClient(TimeProvider.System);

        var length = await QueryAsync(client, server, async (session, token) =>
            (await session.GetJsonAsync("api/v1/rules", token)).GetArrayLength()
        );

        Assert.Equal(2_000_001, length);
    }

    [Fact]
    public async Task Scrape_keeps_only_the_requested_metrics()
    {
        var others = Encoding.UTF8.GetBytes(
            string.Concat(Enumerable.Range(0, 10_000).Select(i => $"other_{i}{{job=\"a\"}} {i}\n")) + new string('x', 50_000) + "\n"
        );
        StubHttpServer? server = null;
        await using var disposed = server = new StubHttpServer(async response =>
        {
            await server!.RepeatAsync(response, others, 40);
            await server.RepeatAsync(response, "# TYPE hash gauge\nhash_of 1\nhash 2.5e+14\nhash 3\nlast 1"u8.ToArray(), 1);
        });
        using var client = new ServerClient(TimeProvider.System);

        var metrics = Assert.IsType<ScrapedValues>(
            await QueryAsync(client, server, async (session, token) => await session.ReadMetricsAsync(["hash", "last", "missing"], token))
        );

        Assert.Equal((2.5e14, 1d, null), (metrics["hash"], metrics["last"], metrics["missing"]));
        Assert.True(server.Written > 10 << 20);
    }

    [Theory]
    [InlineData(false, 7d)]
    [InlineData(true, null)]
    public async Task Compressed_metrics_are_read_unless_they_are_corrupt(bool isCorrupt, double? expected)
    {
        await using var server = new StubHttpServer(async response =>
        {
            response.AddHeader("Content-Encoding", "gzip");
            await using var body = isCorrupt ? response.OutputStream : new GZipStream(response.OutputStream, CompressionMode.Compress);
            await body.WriteAsync("requested_metric 7\n"u8.ToArray());
        });
        using var client = new ServerClient(TimeProvider.System);

        var metrics = await QueryAsync(client, server, async (session, token) =>
            await session.ReadMetricsAsync(["requested_metric"], token)
        );

        Assert.Equal(expected, ((ScrapedValues?)metrics)?["requested_metric"]);
    }

    [Theory]
    [InlineData("a 1\nb 2", 1d, 2d)]
    [InlineData("a 1\r\nb 2\r\n", 1d, 2d)]
    [InlineData("a\nb\n", null, null)]
    [InlineData("a 1 1700000000\nb x", null, null)]
    [InlineData("", null, null)]
    public async Task Metrics_are_parsed_regardless_of_chunk_size(string text, double? a, double? b)
    {
        foreach (var size in (int[])[1, 2, 3, 100])
        {
            await using var stream = new SlowStream(Encoding.UTF8.GetBytes(text), size);

            var metrics = await ScrapedValues.ReadAsync(stream, ["a", "b"], long.MaxValue, Token);

            Assert.Equal((a, b), (metrics["a"], metrics["b"]));
        }
    }

    private static Task<object?> QueryAsync(
        ServerClient client,
        StubHttpServer server,
        Func<ServerSession, CancellationToken, Task<object?>> query
    ) => client.TryQueryAsync(new(server.Root, null), TestWaitLimit.Left, query, Token);

    /// <summary>A stream that returns a limited number of bytes for each read.</summary>
    private sealed class SlowStream(byte[] content, int size) : MemoryStream(content)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            base.ReadAsync(buffer[..Math.Min(size, buffer.Length)], cancellationToken);
    }
}
