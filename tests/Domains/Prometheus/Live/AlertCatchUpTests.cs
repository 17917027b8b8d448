using System.Text.Json;
using GitOpsOperator.TestKit.Servers;

namespace GitOpsOperator.Domains.Prometheus.Tests.Live;

/// <summary>Each replica has one rule with <c>for: 10m</c>. A test lists the states of that rule's alerts, one for each instance.</summary>
public sealed class AlertCatchUpTests
{
    private int _queryCount;

    [Theory]
    [InlineData("firing", "", 5, true)]
    [InlineData("firing", "", 6, false)]
    [InlineData("firing", "pending", 15, true)]
    [InlineData("firing", "pending", 16, false)]
    [InlineData("firing", "firing", 0, false)]
    [InlineData("firing firing", "firing pending", 10, true)]
    [InlineData("firing pending", "firing", 0, false)]
    [InlineData("pending", "", 0, false)]
    [InlineData("", "firing", 0, false)]
    public async Task New_replica_awaits_the_firing_alerts_for_a_limited_time(string peer, string own, int readyMinutes, bool expected) =>
        Assert.Equal(expected, await AwaitsAsync(peer, own, readyMinutes));

    [Theory]
    [InlineData("firing", 16)]
    [InlineData("pending", 0)]
    public async Task Alerts_are_not_queried_unless_a_replica_is_new_and_an_alert_fires(string state, int readyMinutes)
    {
        await AwaitsAsync(state, state, readyMinutes);

        Assert.Equal(0, _queryCount);
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public async Task Unresponsive_peer_ends_the_wait_only_if_the_outage_lasts(bool isUnreachable, bool expected) =>
        Assert.Equal(
            expected,
            await AwaitsAsync("firing", "pending", 1, peer => peer with { Server = null, IsUnreachable = isUnreachable })
        );

    [Fact]
    public async Task Failed_query_does_not_end_the_wait()
    {
        await using var broken = new StubHttpServer(async response => await response.OutputStream.WriteAsync("{}"u8.ToArray()));

        Assert.True(await AwaitsAsync("firing", "pending", 1, peer => peer with { Address = new(broken.Root, null) }));
    }

    [Fact]
    public async Task Alert_whose_rule_the_new_replica_lacks_is_not_awaited() =>
        Assert.False(await AwaitsAsync("firing", "", 0, ownRule: "Renamed"));

    private async Task<bool> AwaitsAsync(
        string peerStates,
        string ownStates,
        int readyMinutes,
        Func<ReplicaLive, ReplicaLive>? changePeer = null,
        string ownRule = "Down"
    )
    {
        await using var peerServer = Serve(peerStates);
        await using var ownServer = Serve(ownStates);
        using var endpoints = new PrometheusEndpoints(TimeProvider.System);
        var peer = CreateReplica(0, peerServer, "Down", peerStates);
        ReadAlertInputs readInputs = (_, _) => AlertInputs.Unknown;
        var catchUp = new AlertCatchUp(endpoints, readInputs, new(endpoints, readInputs, TimeProvider.System));

        var replicas = await catchUp.AddMissingAlertsAsync(
            [
                new(changePeer?.Invoke(peer) ?? peer, "main-0", TimeSpan.FromHours(10)),
                new(CreateReplica(1, ownServer, ownRule, ownStates), "main-1", TimeSpan.FromMinutes(readyMinutes)),
            ],
            TestContext.Current.CancellationToken
        );

        Assert.Empty(replicas[0].GetProcess()?.AwaitedAlerts ?? []);
        return !replicas[1].GetProcess()!.AwaitedAlerts.IsEmpty;
    }

    private static ReplicaLive CreateReplica(int ordinal, StubHttpServer server, string name, string states)
    {
        var state = states.Length == 0 ? "inactive" : states.Split(' ')[0];
        using var group = JsonDocument.Parse(
            $$"""{"interval": 30, "rules": [{"name": "{{name}}", "duration": 600, "state": "{{state}}"}]}"""
        );
        return new(ordinal, $"uid-{ordinal}", "hash", Running: true, Ready: true, Terminating: false, new(server.Root, null))
        {
            Server = new PrometheusProcess("3.5.3", true, null, [], true, 1) { Work = LoadedWork.Read("", [], [group.RootElement]) },
        };
    }

    private StubHttpServer Serve(string states)
    {
        var alerts = states
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(
                (state, index) =>
                    JsonSerializer.Serialize(
                        new
                        {
                            labels = new { alertname = "Down", instance = $"{index}" },
                            state,
                            activeAt = DateTimeOffset.UnixEpoch,
                        }
                    )
            );
        var body = Encoding.UTF8.GetBytes($$"""{"data": {"alerts": [{{string.Join(',', alerts)}}]} }""");
        return new(async response =>
        {
            Interlocked.Increment(ref _queryCount);
            await response.OutputStream.WriteAsync(body);
        });
    }
}
