using GitOpsOperator.TestKit.Drift;

namespace GitOpsOperator.Drift.Tests.Cache;

public sealed class NodeStatesTests
{
    [Theory]
    [InlineData("""{"type":"Ready","status":"True"}""", null)]
    [InlineData(
        """{"type":"Ready","status":"Unknown","reason":"NodeStatusUnknown","lastTransitionTime":"2026-01-02T03:04:05Z"}""",
        "node node-2 has not been ready since 2026-01-02 03:04 UTC: NodeStatusUnknown"
    )]
    [InlineData("""{"type":"Ready","status":"False","reason":"KubeletNotReady"}""", "node node-2 is not ready: KubeletNotReady")]
    [InlineData("""{"type":"DiskPressure","status":"False"}""", "node node-2 has never reported a Ready condition")]
    public Task Node_readiness_and_reason_come_from_the_Ready_condition(string condition, string? reason) =>
        AssertMessageAsync(
            $$$"""{"kind":"Node","apiVersion":"v1","metadata":{"name":"node-2"},"status":{"conditions":[{{{condition}}}]} }""",
            HttpStatusCode.OK,
            reason
        );

    [Theory]
    [InlineData(HttpStatusCode.NotFound, "node node-2 no longer exists")]
    [InlineData(HttpStatusCode.Forbidden, "cannot check node node-2: the operator does not have permission to get nodes")]
    [InlineData(
        HttpStatusCode.ServiceUnavailable,
        "cannot check node node-2: Operation returned an invalid status code 'ServiceUnavailable', response body {}"
    )]
    public Task Unreadable_node_is_not_reported_as_ready(HttpStatusCode code, string reason) => AssertMessageAsync("{}", code, reason);

    private static async Task AssertMessageAsync(string response, HttpStatusCode code, string? expected)
    {
        await using var api = await ScriptedApi.StartAsync();
        using var client = api.Connect();

        var asking = new NodeStates(client).ReadAsync("node-2", TestContext.Current.CancellationToken);
        var request = await api.NextAsync();
        Assert.Equal("/api/v1/nodes/node-2", request.ToString());
        await request.RespondAsync(response, code);

        Assert.Equal(expected, (await asking).NotReadyReason);
    }
}
