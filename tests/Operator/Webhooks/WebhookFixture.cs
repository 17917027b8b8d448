using System.Security.Cryptography;
using GitOpsOperator.Operator.Outputs;
using GitOpsOperator.Operator.Outputs.Http;
using Microsoft.Extensions.Hosting;

namespace GitOpsOperator.Operator.Tests.Webhooks;

/// <summary>Starts an operator that polls only once an hour, and sends it webhook requests as a Git provider would.</summary>
internal static class WebhookFixture
{
    public const string Secret = "It's a Secret to Everybody";

    /// <summary>
    /// A client that uses fewer connections than the operator's limit, and closes idle connections before the operator does.
    /// </summary>
    private static readonly HttpClient Client = new(
        new SocketsHttpHandler { MaxConnectionsPerServer = 20, PooledConnectionIdleTimeout = HttpServer.KeepAlive / 5 }
    );

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public static Task<IHost> StartOperatorAsync(
        OperatorWorld world,
        string forge,
        string secrets = Secret,
        string name = "operator",
        PullRequestConfiguration? pulls = null,
        TimeProvider? clock = null
    ) => world.StartOperatorAsync(name, clock: clock, configure: configuration =>
        {
            var repository = configuration.Repositories.Single();
            repository.Interval = TimeSpan.FromHours(1);
            repository.PullRequests = pulls;
            repository.Webhook = new() { Forge = forge, SecretFile = world.Write("secret", secrets) };
        });

    public static Task FirstPollAsync(IHost host) =>
        OperatorWorld.UntilAsync(
            () => Task.FromResult(OperatorWorld.State(host).Repositories["platform"].IsPolled),
            "the first poll has ended"
        );

    /// <summary>Returns the signature header that GitHub would send for a body.</summary>
    public static (string Name, string Value) Signed(string body, string secret = Secret) =>
        ("X-Hub-Signature-256", $"sha256={Hex(body, secret)}");

    /// <summary>Returns the headers that a standby sends when it forwards a webhook.</summary>
    public static (string Name, string Value)[] OfStandby(string repository, string secret = Secret) =>
        [
            (LeaderClient.ForwardedHeader, "1"),
            .. Standard("", Encoding.UTF8.GetBytes(secret), $"standby:{repository}", TimeProvider.System.GetUtcNow()),
        ];

    /// <summary>Returns the headers that the Standard Webhooks specification defines.</summary>
    public static (string Name, string Value)[] Standard(string body, byte[] key, string id, DateTimeOffset at)
    {
        var digest = HMACSHA256.HashData(key, Encoding.UTF8.GetBytes($"{id}.{at.ToUnixTimeSeconds()}.{body}"));
        return
        [
            ("webhook-id", id),
            ("webhook-timestamp", $"{at.ToUnixTimeSeconds()}"),
            ("webhook-signature", $"v1,{Convert.ToBase64String(digest)}"),
        ];
    }

    public static string Hex(string body, string secret = Secret) =>
        Convert.ToHexStringLower(HMACSHA256.HashData(Encoding.UTF8.GetBytes(secret), Encoding.UTF8.GetBytes(body)));

    public static async Task<(HttpStatusCode Code, string Text)> CallAsync(
        IHost host,
        string body,
        string repository = "platform",
        params (string Name, string Value)[] headers
    )
    {
        var address = new Uri(host.Services.GetRequiredService<HttpEndpoint>().Address!, $"/webhooks/{repository}");
        using var request = new HttpRequestMessage(HttpMethod.Post, address) { Content = new StringContent(body) };
        foreach (var (name, value) in headers)
        {
            request.Headers.TryAddWithoutValidation(name, value);
        }

        using var response = await Client.SendAsync(request, Token);
        return (response.StatusCode, await response.Content.ReadAsStringAsync(Token));
    }
}
