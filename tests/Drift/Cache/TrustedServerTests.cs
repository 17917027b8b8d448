using System.Security.Authentication;
using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Sandbox.Api;
using k8s;

namespace GitOpsOperator.Drift.Tests.Cache;

public sealed class TrustedServerTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task API_server_is_trusted_only_through_the_configured_CA()
    {
        await using var server = await ApiServer.StartAsync(new(), Token);
        await ProbeAsync(server.ClientConfiguration());

        await using var other = await ApiServer.StartAsync(new(), Token);
        var foreign = server.ClientConfiguration();
        foreign.SslCaCerts = other.ClientConfiguration().SslCaCerts;
        var refused = await Assert.ThrowsAsync<HttpRequestException>(() => ProbeAsync(foreign));
        Assert.IsType<AuthenticationException>(refused.InnerException);
    }

    private static async Task ProbeAsync(KubernetesClientConfiguration configuration)
    {
        using var connection = ApiConnection.Open(configuration, TimeSpan.FromSeconds(10), TimeProvider.System);
        await connection.Reader.ProbeAsync(Token);
    }
}
