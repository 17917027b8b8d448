namespace GitOpsOperator.Reconcile.Tests.Engine;

/// <summary>A restart request applies only to pods that existed at the time of the request.</summary>
public sealed class RestartRequestsTests
{
    private static readonly ClusterKey Orders = new("etcd", "default", "orders");
    private static readonly ClusterKey Main = new("prometheus", "monitoring", "main");
    private static readonly DateTimeOffset Noon = new(2026, 12, 24, 12, 0, 0, TimeSpan.Zero);

    private readonly FakeTimeProvider _time = new(Noon);

    [Fact]
    public void Only_pods_older_than_the_request_are_due_for_restart()
    {
        var requests = new RestartRequests(() => null, _time);

        Assert.True(requests.IsRestartDue(Orders, Noon, Noon.UtcDateTime.AddDays(-1)));
        Assert.False(requests.IsRestartDue(Orders, Noon, Noon.UtcDateTime.AddSeconds(1)));
        Assert.False(requests.IsRestartDue(Orders, null, Noon.UtcDateTime.AddDays(-1)));
    }

    [Fact]
    public void Future_restart_request_waits_until_its_time()
    {
        var requests = new RestartRequests(() => null, _time);
        var evening = Noon.AddHours(6);
        Assert.False(requests.IsRestartDue(Orders, evening, Noon.UtcDateTime));

        _time.Advance(TimeSpan.FromHours(6));

        Assert.True(requests.IsRestartDue(Orders, evening, Noon.UtcDateTime));
    }

    [Fact]
    public void Manual_restart_requests_are_per_cluster_and_expire()
    {
        var requested = RestartRequests.AddAndDropExpired(null, Orders, Noon.AddDays(-400));
        requested = RestartRequests.AddAndDropExpired(requested, Main, Noon);
        var requests = new RestartRequests(() => requested, _time);

        Assert.Equal("prometheus/monitoring/main=2026-12-24T12:00:00Z", requested);
        Assert.True(requests.IsRestartDue(Main, null, Noon.UtcDateTime.AddMinutes(-1)));
        Assert.False(requests.IsRestartDue(Orders, null, Noon.UtcDateTime.AddDays(-401)));
    }

    [Fact]
    public void Request_that_waits_for_a_quarterly_window_survives_a_later_request()
    {
        var requested = RestartRequests.AddAndDropExpired(RestartRequests.AddAndDropExpired(null, Orders, Noon.AddDays(-90)), Main, Noon);

        Assert.True(new RestartRequests(() => requested, _time).IsRestartDue(Orders, null, Noon.UtcDateTime.AddDays(-91)));
    }

    [Theory]
    [InlineData("orders")]
    [InlineData("etcd/orders=soon")]
    [InlineData("= = etcd/orders")]
    public void Malformed_request_triggers_no_restart(string requested) =>
        Assert.False(new RestartRequests(() => requested, _time).IsRestartDue(Orders, null, Noon.UtcDateTime.AddDays(-1)));
}
