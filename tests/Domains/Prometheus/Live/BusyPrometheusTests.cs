using System.Globalization;
using System.Net;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Domains.Prometheus.Tests.Live;

/// <summary>
/// A Prometheus with a low CPU limit responds slowly. The operator must still read its status in order to request reloads.
/// </summary>
public sealed class BusyPrometheusTests
{
    [Theory]
    [InlineData(4, 3, true)]
    [InlineData(6, 0, false)]
    public async Task Only_the_readiness_request_has_a_short_timeout(int first, int each, bool isKnown)
    {
        var token = TestContext.Current.CancellationToken;
        var time = new FakeTimeProvider();
        var port = LoopbackPorts.Free();
        var root = string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{port}/");
        using var server = new HttpListener { Prefixes = { root } };
        server.Start();
        var responding = RespondAsync(server, path => time.Advance(TimeSpan.FromSeconds(path == "/-/ready" ? first : each)));
        using var endpoints = new PrometheusEndpoints(time);

        var process = await endpoints.GetStatusAsync(new(new Uri(root), CertificateFile: null), token);

        Assert.Equal(isKnown, process is { Ready: true, Version: "3.5.3" });
        server.Stop();
        await responding;
    }

    private static async Task RespondAsync(HttpListener server, Action<string> wait)
    {
        try
        {
            while (true)
            {
                var request = await server.GetContextAsync();
                wait(request.Request.Url!.AbsolutePath);
                var content = "{\"data\": {\"version\": \"3.5.3\", \"yaml\": \"global: {}\", \"groups\": []}}";
                await request.Response.OutputStream.WriteAsync(Encoding.UTF8.GetBytes(content));
                request.Response.Close();
            }
        }
        catch (Exception e) when (e is HttpListenerException or ObjectDisposedException || !server.IsListening)
        {
            // The listener was stopped, or the client canceled the request.
        }
    }
}
