using GitOpsOperator.Domains.Alertmanager.Health;
using GitOpsOperator.Domains.Alertmanager.Live.Access;
using GitOpsOperator.Monitoring.Health;
using GitOpsOperator.Reconcile.Status.Health;
using Microsoft.Extensions.Time.Testing;
using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Health;

/// <summary>Tests the notification check with two peers. The standby peer sends only while the active peer fails.</summary>
public sealed class NotificationHealthTests : IAsyncDisposable
{
    private const int Quiet = 16 * 60;

    private static readonly AlertmanagerDesired Two = Desired("replicas: 2");

    private readonly FakeTimeProvider _time = new();
    private readonly AlertmanagerEndpoints _endpoints = new(TimeProvider.System);
    private readonly Peer _active = new(0);
    private readonly Peer _standby = new(1);
    private readonly HealthObserver _observer;

    public NotificationHealthTests() => _observer = new(new AlertmanagerProbe(_endpoints), _time);

    [Theory]
    [InlineData("team", 30)]
    [InlineData("", Quiet)]
    public async Task Success_of_one_peer_ends_the_failure_of_all_peers(string receiver, int seconds)
    {
        _active.Receiver = _standby.Receiver = receiver;
        await FailBothAsync();

        _active.Counters = (4, 1, 1);
        await StateAsync(30);

        Assert.Null(await StateAsync(seconds));
    }

    [Fact]
    public async Task Failure_without_a_success_outlasts_time_and_pods_but_is_no_longer_reported()
    {
        await FailBothAsync();
        (_active.Uid, _active.Counters) = ("new-0", default);
        await StateAsync(30);
        (_standby.Uid, _standby.Counters) = ("new-1", default);

        var health = await ObserveAsync(Quiet);

        Assert.Equal(ProblemState.Unresolved, Assert.Single(health.Results[0].Blocking).State);
        Assert.True(Assert.Single(health.Conditions).Status);
        Assert.Empty(health.ExplainProblems());
        _active.Counters = (1, 0, 0);
        Assert.Null(await StateAsync(30));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Restarted_operator_does_not_report_an_old_outage(bool activeResponds)
    {
        (_active.Counters, _standby.Counters, _active.Responds) = ((4, 1, 1), (1, 1, 1), activeResponds);

        Assert.Equal(ProblemState.Dormant, await StateAsync(0));
        _active.Responds = true;
        Assert.Equal(ProblemState.Dormant, await StateAsync(30));
    }

    [Fact]
    public async Task Restarted_operator_reports_a_receiver_that_has_never_worked()
    {
        _active.Counters = _standby.Counters = (1, 1, 1);

        Assert.Equal(ProblemState.Confirmed, await StateAsync(0));
    }

    [Fact]
    public async Task Notification_that_a_reload_of_the_same_configuration_cancels_is_not_reported()
    {
        await StateAsync(0);

        (_active.Counters, _active.LoadedAt) = ((1, 1, 1), 2);
        Assert.Equal(ProblemState.Suspected, await StateAsync(30));

        _active.Counters = (2, 1, 1);
        Assert.Null(await StateAsync(30));
    }

    [Theory]
    [InlineData("shop/routes/team", "AlertmanagerConfig shop/routes")]
    [InlineData("team", null)]
    public async Task Problem_names_the_AlertmanagerConfig_of_its_receiver(string receiver, string? config)
    {
        _active.Receiver = _standby.Receiver = receiver;
        await FailBothAsync();

        Assert.Equal(config, Assert.Single((await ObserveAsync(0)).Results[0].Problems).ReceiverConfig);
    }

    [Fact]
    public async Task Recreated_cluster_does_not_inherit_a_failure()
    {
        await FailBothAsync();

        await _observer.ObserveAsync(new AlertmanagerLive { Cluster = Two.Cluster }, TestContext.Current.CancellationToken);
        _active.Counters = _standby.Counters = default;

        Assert.Null(await StateAsync(30));
    }

    [Fact]
    public async Task Restart_does_not_compare_the_notifications_of_peers()
    {
        var desired = Desired("replicas: 2\nlogLevel: debug");
        var model = new AlertmanagerModel(desired, AlertmanagerHashes.Rendered);
        var live = await (await ReachedAsync(Two)).SeenByAsync(desired);
        while (AlertmanagerPlanner.Decide(desired, live).Decision is var next && !RestartsLast(next))
        {
            Assert.True(next is Decision<ServerStep>.Act or Decision<ServerStep>.Progress, $"{next}");
            live = next is Decision<ServerStep>.Act { Step: var step } ? model.Apply(live, step) : model.Advance(live);
        }

        HealthProblem problem = new("slack", "Failing", "it fails") { State = ProblemState.Confirmed };
        live = live.WithAll(peer =>
            peer with
            {
                Server = peer.Server! with { Health = [new(HealthCheck.Notifications, peer.Ordinal == 1 ? [problem] : [])] },
            }
        );

        Assert.True(RestartsLast(AlertmanagerPlanner.Decide(desired, live).Decision));

        static bool RestartsLast(Decision<ServerStep> decision) =>
            decision is Decision<ServerStep>.Act { Step: ServerStep.Restart { Ordinal: 0 } };
    }

    [Fact]
    public async Task Unsaved_silences_are_reported_until_the_same_peer_saves_them()
    {
        Assert.Null((await ObserveAsync(0, HealthCheck.Silences)).Degraded);
        _standby.Saves = (1, 1);
        Assert.Equal("SilencesNotSaved", (await ObserveAsync(30, HealthCheck.Silences)).Degraded?.Reason);

        _active.Saves = (1, 0);
        Assert.NotNull((await ObserveAsync(Quiet, HealthCheck.Silences)).Degraded);

        _standby.Saves = (2, 1);
        Assert.Null((await ObserveAsync(30, HealthCheck.Silences)).Degraded);
    }

    public async ValueTask DisposeAsync()
    {
        _endpoints.Dispose();
        await _active.DisposeAsync();
        await _standby.DisposeAsync();
    }

    private async Task FailBothAsync()
    {
        await StateAsync(0);
        _active.Counters = _standby.Counters = (1, 1, 1);
        Assert.Equal(ProblemState.Confirmed, await StateAsync(30));
    }

    private async Task<ProblemState?> StateAsync(int seconds) => (await ObserveAsync(seconds)).Results[0].Problems.SingleOrDefault()?.State;

    private async Task<ClusterHealth> ObserveAsync(int seconds, HealthCheck? check = null)
    {
        _time.Advance(TimeSpan.FromSeconds(seconds));
        var live = new AlertmanagerLive { Cluster = Two.Cluster, Shards = [new(0) { Replicas = [_active.Replica, _standby.Replica] }] };
        return new(Two, await _observer.ObserveAsync(live, TestContext.Current.CancellationToken), [check ?? HealthCheck.Notifications]);
    }

    private sealed class Peer : IAsyncDisposable
    {
        private readonly int _ordinal;
        private readonly StubHttpServer _server;

        public Peer(int ordinal)
        {
            (_ordinal, Uid) = (ordinal, $"uid-{ordinal}");
            _server = new(async response =>
            {
                response.StatusCode = Responds ? 200 : 503;
                await response.OutputStream.WriteAsync(Encoding.UTF8.GetBytes(FormatMetrics()));
            });
        }

        public string Uid { get; set; }

        public string Receiver { get; set; } = "team";

        public (int Requests, int Failed, int Lost) Counters { get; set; }

        public (int Total, int Failed) Saves { get; set; }

        public int LoadedAt { get; set; } = 1;

        public bool Responds { get; set; } = true;

        public ReplicaLive Replica =>
            new(_ordinal, Uid, "template", Running: true, Ready: true, Terminating: false, new(_server.Root, null))
            {
                Server = new AlertmanagerProcess("0.33.1", 1, true, []),
            };

        public ValueTask DisposeAsync() => _server.DisposeAsync();

        private string FormatMetrics()
        {
            var labels = Receiver.Length == 0 ? """{integration="slack"}""" : $$"""{integration="slack",receiver_name="{{Receiver}}"}""";
            return $"""
                alertmanager_config_last_reload_success_timestamp_seconds {LoadedAt}
                alertmanager_notification_requests_total{labels} {Counters.Requests}
                alertmanager_notification_requests_failed_total{labels} {Counters.Failed}
                alertmanager_notifications_failed_total{labels} {Counters.Lost}
                alertmanager_silences_maintenance_total {Saves.Total}
                alertmanager_silences_maintenance_errors_total {Saves.Failed}

                """;
        }
    }
}
