using GitOpsOperator.Operator.Outputs.Http;
using Microsoft.AspNetCore.Builder;

namespace GitOpsOperator.Operator.Tests.Outputs.Http;

/// <summary>A malicious website must not be able to read the web UI through a port that is forwarded to the user's machine.</summary>
public sealed class ForwardedNamesTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("localhost", HttpStatusCode.OK)]
    [InlineData("127.0.0.1", HttpStatusCode.OK)]
    [InlineData("[::1]", HttpStatusCode.OK)]
    [InlineData("gitops.example.com", HttpStatusCode.OK)]
    [InlineData("website.example", HttpStatusCode.MisdirectedRequest)]
    [InlineData("localhost.website.example", HttpStatusCode.MisdirectedRequest)]
    public async Task Web_UI_accepts_only_known_Host_headers(string host, HttpStatusCode expected)
    {
        await using var server = await HttpServer.StartAsync(
            new(IPAddress.Loopback, 0),
            maxConnections: null,
            _ => { },
            web =>
            {
                ForwardedNames.RejectUnknownHosts(web, "gitops.example.com");
                web.MapGet("/", () => "clusters");
            },
            Token
        );
        using var client = new HttpClient();
        using var request = new HttpRequestMessage(HttpMethod.Get, server.Address);
        request.Headers.Host = $"{host}:{server.Address.Port}";

        using var response = await client.SendAsync(request, Token);

        Assert.Equal(expected, response.StatusCode);
        Assert.Equal(expected == HttpStatusCode.OK, (await response.Content.ReadAsStringAsync(Token)).Contains("clusters"));
    }
}
