using GitOpsOperator.TestKit.Drift;

namespace GitOpsOperator.Drift.Tests.Cache;

public sealed class PodRefusalsTests
{
    [Fact]
    public Task Latest_event_message_is_returned_as_the_rejection_reason() =>
        AssertMessageAsync(
            """
            {"kind": "EventList", "apiVersion": "v1", "metadata": {}, "items": [
              {"metadata": {"name": "a"}, "lastTimestamp": "2026-01-02T03:04:05Z", "message": "exceeded quota: small"},
              {"metadata": {"name": "b"}, "lastTimestamp": "2026-01-02T03:09:05Z", "message": "violates PodSecurity\n\"restricted\"."},
              {"metadata": {"name": "c"}, "eventTime": "2026-01-02T03:05:05.000000Z", "message": "older"}
            ]}
            """,
            HttpStatusCode.OK,
            "violates PodSecurity \"restricted\""
        );

    [Theory]
    [InlineData(HttpStatusCode.OK)]
    [InlineData(HttpStatusCode.Forbidden)]
    [InlineData(HttpStatusCode.ServiceUnavailable)]
    public Task Rejection_reason_is_null_without_events(HttpStatusCode code) =>
        AssertMessageAsync("""{"kind": "EventList", "apiVersion": "v1", "metadata": {}, "items": []}""", code, null);

    /// <summary>A quota can block the pods of many clusters for days, and the operator observes each cluster every few seconds.</summary>
    [Fact]
    public async Task Unchanged_rejection_reason_is_polled_with_backoff()
    {
        await using var api = await ScriptedApi.StartAsync();
        using var client = api.Connect();
        var time = new FakeTimeProvider();
        var refusals = new PodRefusals(client, time);
        var requestCount = 0;
        for (var second = 0; second < 3600; second += 15)
        {
            var reading = refusals.ReadLastErrorAsync("shop", "some-uid", TestContext.Current.CancellationToken);
            if (!reading.IsCompleted)
            {
                requestCount++;
                await (await api.NextAsync()).RespondAsync(
                    """
                    {"kind": "EventList", "apiVersion": "v1", "metadata": {},
                     "items": [{"metadata": {"name": "a"}, "message": "quota"}]}
                    """
                );
            }

            Assert.Equal("quota", await reading);
            time.Advance(TimeSpan.FromSeconds(15));
        }

        Assert.InRange(requestCount, 6, 20);
    }

    private static async Task AssertMessageAsync(string response, HttpStatusCode code, string? expected)
    {
        await using var api = await ScriptedApi.StartAsync();
        using var client = api.Connect();

        var asking = new PodRefusals(client, TimeProvider.System).ReadLastErrorAsync(
            "shop",
            "some-uid",
            TestContext.Current.CancellationToken
        );
        var request = await api.NextAsync();
        Assert.StartsWith("/api/v1/namespaces/shop/events?", request.ToString(), StringComparison.Ordinal);
        await request.RespondAsync(response, code);

        Assert.Equal(expected, await asking);
    }
}
