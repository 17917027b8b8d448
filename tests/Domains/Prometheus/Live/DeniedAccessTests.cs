using System.Net;
using GitOpsOperator.TestKit.Servers;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Domains.Prometheus.Tests.Live;

public sealed class DeniedAccessTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>The first request is the readiness check. A proxy can apply a different policy to that path.</summary>
    [Theory]
    [InlineData(HttpStatusCode.Unauthorized, HttpStatusCode.Unauthorized, HttpStatusCode.Unauthorized)]
    [InlineData(HttpStatusCode.OK, HttpStatusCode.Forbidden, HttpStatusCode.Forbidden)]
    [InlineData(HttpStatusCode.Forbidden, HttpStatusCode.OK, HttpStatusCode.Forbidden)]
    public async Task Status_query_reports_a_denial_of_any_request(HttpStatusCode first, HttpStatusCode later, HttpStatusCode expected)
    {
        await using var server = StartServer(first, later);
        using var endpoints = new PrometheusEndpoints(new FakeTimeProvider());

        var denied = await Assert.ThrowsAsync<AccessDeniedException>(() => endpoints.GetStatusAsync(new(server.Root, null), Token));

        Assert.Equal(expected, denied.Status);
    }

    [Fact]
    public async Task Server_error_is_not_a_denial()
    {
        await using var server = StartServer(HttpStatusCode.ServiceUnavailable, HttpStatusCode.ServiceUnavailable);
        using var endpoints = new PrometheusEndpoints(new FakeTimeProvider());

        Assert.Null(await endpoints.GetStatusAsync(new(server.Root, null), Token));
    }

    [Fact]
    public async Task Denied_optional_query_has_no_result()
    {
        await using var server = StartServer(HttpStatusCode.Forbidden, HttpStatusCode.Forbidden);
        using var endpoints = new PrometheusEndpoints(new FakeTimeProvider());

        Assert.Null(await endpoints.CountTargetsAsync(new(server.Root, null), Token));
    }

    private static StubHttpServer StartServer(HttpStatusCode first, HttpStatusCode later)
    {
        var requests = 0;
        return new(response =>
        {
            response.StatusCode = (int)(requests++ == 0 ? first : later);
            return Task.CompletedTask;
        });
    }
}
