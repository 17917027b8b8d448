using System.Net;
using GitOpsOperator.Domains.Alertmanager.Live.Access;
using GitOpsOperator.Monitoring.Live.Access;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Live;

public sealed class AlertmanagerEndpointsTests
{
    [Fact]
    public async Task Status_contains_the_names_and_hosts_of_the_peers()
    {
        var process = await QueryAsync(
            """
            {"name": "01A", "status": "ready", "peers": [
              {"name": "01A", "address": "192.0.2.1:9094"}, {"name": "01B", "address": "[2001:db8::2]:9094"}]}
            """
        );

        Assert.Equal(("01A", true), (process!.Name, process.HasSettled));
        Assert.Equal(["01A", "01B"], process.PeerNames);
        Assert.Equal(["192.0.2.1", "2001:db8::2"], process.Peers);
    }

    [Theory]
    [InlineData("""{"status": "disabled"}""")]
    [InlineData("""{"status": "disabled", "peers": null}""")]
    [InlineData("""{"status": "disabled", "peers": []}""")]
    public async Task Status_without_gossip_has_no_peers(string cluster)
    {
        var process = await QueryAsync(cluster);

        Assert.Null(process!.Name);
        Assert.Empty(process.PeerNames);
        Assert.Empty(process.Peers);
    }

    [Theory]
    [InlineData(HttpStatusCode.Unauthorized)]
    [InlineData(HttpStatusCode.Forbidden)]
    public async Task Denied_status_query_reports_the_HTTP_status(HttpStatusCode status) =>
        Assert.Equal(status, (await Assert.ThrowsAsync<AccessDeniedException>(() => QueryAsync("{}", status))).Status);

    [Theory]
    [InlineData(0, true)]
    [InlineData(119, true)]
    [InlineData(120, false)]
    [InlineData(-5, true)]
    [InlineData(-3600, false)]
    public async Task Process_counts_as_recently_started_for_two_minutes(int ageInSeconds, bool expected) =>
        Assert.Equal(expected, (await QueryAsync("""{"status": "ready"}""", ageInSeconds: ageInSeconds))!.HasStartedRecently);

    private static async Task<AlertmanagerProcess?> QueryAsync(
        string cluster,
        HttpStatusCode status = HttpStatusCode.OK,
        int ageInSeconds = 0
    )
    {
        var time = new FakeTimeProvider();
        var start = time.GetUtcNow().AddSeconds(-ageInSeconds);
        var body = Encoding.UTF8.GetBytes($$"""{"versionInfo": {"version": "0.33.1"}, "uptime": "{{start:O}}", "cluster": {{cluster}} }""");
        await using var server = new StubHttpServer(async response =>
        {
            response.StatusCode = (int)status;
            await response.OutputStream.WriteAsync(body);
        });
        using var endpoints = new AlertmanagerEndpoints(time);
        return await endpoints.GetStatusAsync(new(server.Root, null), TestContext.Current.CancellationToken);
    }
}
