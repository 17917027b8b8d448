using GitOpsOperator.Domains.Etcd.Live.Timers;

namespace GitOpsOperator.Domains.Etcd.Tests.Live;

public sealed class WaitLimitsTests
{
    private static readonly WaitLimits SixGibibytes = new(TimeSpan.FromSeconds(60), 6L << 30);
    private static readonly EndpointLive Response = new EndpointLive.Reachable(new(1, 2, 2, 3, 4, 4, false, true, "3.5.16", 6L << 30, []));
    private static readonly EndpointLive Waiting = new EndpointLive.Unreachable(false);
    private static readonly EndpointLive Lost = new EndpointLive.Unreachable(true);

    private static readonly PodLive Running = new("u", PodPhase.Running, Ready: false, 0, true, Terminating: false, IsDataLost: false)
    {
        IsStarting = true,
    };

    private readonly SteppedTime _time = new();

    private readonly EtcdHistory _history = new()
    {
        Writers = new("us"),
        Defragmentations = new(new(TimeSpan.FromMinutes(1), TimeSpan.FromHours(1)), TimeProvider.System),
    };

    [Fact]
    public void Starting_member_gets_time_in_proportion_to_the_database_size()
    {
        Observe(0, Running);
        Assert.Equal(Waiting, Observe(366, Running));
        Assert.Equal(Lost, Observe(1, Running));
    }

    [Fact]
    public void Member_that_hangs_after_it_has_responded_gets_only_the_grace_period()
    {
        Observe(0, Running, Response);
        Observe(1, Running);
        Assert.Equal(Lost, Observe(60, Running));
    }

    [Fact]
    public void Restarted_container_gets_the_loading_time_again()
    {
        Observe(0, Running, Response);
        Observe(1, Running with { RestartCount = 1 });
        Assert.Equal(Waiting, Observe(300, Running with { RestartCount = 1 }));
    }

    [Fact]
    public void Crashed_container_gets_only_the_grace_period()
    {
        Observe(0, Running with { IsStarting = false });
        Assert.Equal(Lost, Observe(60, Running with { IsStarting = false }));
    }

    [Fact]
    public void Database_size_is_remembered_while_no_member_responds()
    {
        Assert.Equal(0, _history.UpdateDatabaseSizeEstimate([], record: null));
        Assert.Equal(6L << 30, _history.UpdateDatabaseSizeEstimate([Response, new EndpointLive.Closed(true)], record: null));
        Assert.Equal(6L << 30, _history.UpdateDatabaseSizeEstimate([], record: null));
    }

    [Fact]
    public void Snapshot_pod_is_provisioning_for_fifteen_minutes()
    {
        var pod = new SnapshotLive("u", "a.db", SnapshotState.InProgress, Terminating: false)
        {
            WaitingReason = "its pod cannot be scheduled",
            IsProvisioning = true,
        };

        Assert.Equal(pod, After(0));
        Assert.Equal(pod with { CannotStart = true }, After(14));
        Assert.Equal(pod with { CannotStart = true, IsProvisioning = false }, After(1));

        SnapshotLive? After(int minutes)
        {
            _time.Advance(TimeSpan.FromMinutes(minutes));
            return _history.Pods.MarkIfStuck("orders-snapshot", pod, SixGibibytes, _time);
        }
    }

    private EndpointLive Observe(int secondsLater, PodLive pod, EndpointLive? response = null)
    {
        _time.Advance(TimeSpan.FromSeconds(secondsLater));
        var observed = pod with { IsStarting = _history.Pods.TrackWhetherStillStarting(0, pod, responds: response is not null) };
        return _history.ApplyGracePeriod(0, response, EtcdRun.FromPod(observed, null), SixGibibytes, _time);
    }

    [Fact]
    public void Running_tool_pod_fails_after_a_limit_that_grows_with_the_database()
    {
        Assert.Equal(
            [SnapshotState.InProgress, SnapshotState.InProgress, SnapshotState.Failed],
            [ObserveAfter(0), ObserveAfter(100), ObserveAfter(30)]
        );

        SnapshotState ObserveAfter(int minutes)
        {
            _time.Advance(TimeSpan.FromMinutes(minutes));
            return _history
                .Pods.MarkIfStuck("orders-restore", new("uid", "a.db", SnapshotState.InProgress, Terminating: false), SixGibibytes, _time)!
                .State;
        }
    }
}
