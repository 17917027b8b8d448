using System.Globalization;
using GitOpsOperator.Domains.Etcd.Live.Timers;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Etcd.Tests.Live;

/// <summary>
/// Tests the timers for unresponsive members and cluster stability. Each timer uses the monotonic clock and starts when the condition is
/// first observed.
/// </summary>
public sealed class EtcdHistoryTests
{
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(30);
    private static readonly EndpointStatus Status = new(1, 2, 2, 3, 4, 4, false, true, "3.5.16", 1, []);

    private static readonly EtcdRun Running = new("u", 0, new(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc));
    private static readonly EndpointLive HeldUp = new EndpointLive.Unreachable(false) { CannotStart = true };

    private readonly SteppedTime _time = new();
    private readonly EtcdHistory _history = New();

    [Fact]
    public void Grace_period_starts_at_the_first_failed_poll_and_resets_on_a_response()
    {
        Assert.Equal(new EndpointLive.Unreachable(false), Evaluate(null));
        _time.Advance(TimeSpan.FromSeconds(29));
        Assert.Equal(new EndpointLive.Unreachable(false), Evaluate(null));
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(new EndpointLive.Unreachable(true), Evaluate(null));

        Assert.Equal(new EndpointLive.Reachable(Status), Evaluate(Status));
        Assert.Equal(new EndpointLive.Unreachable(false), Evaluate(null));
    }

    [Fact]
    public void Restarted_operator_waits_the_full_grace_period()
    {
        Evaluate(null);
        _time.Advance(TimeSpan.FromHours(1));
        Assert.Equal(new EndpointLive.Unreachable(false), New().ApplyGracePeriod(0, null, Running, new(Grace, 0), _time));
    }

    /// <summary>The timer does not depend on the wall clock, and it restarts for a new pod with the same name.</summary>
    [Fact]
    public void Pod_that_terminates_past_its_deadline_is_stuck()
    {
        var pod = new PodLive("u", PodPhase.Running, true, 0, true, Terminating: true, IsDataLost: false)
        {
            TerminationTimeout = TimeSpan.FromSeconds(90),
        };
        Assert.False(_history.Pods.TrackWhetherStuckTerminating(0, pod, _time));
        _time.Advance(TimeSpan.FromSeconds(90));
        Assert.False(_history.Pods.TrackWhetherStuckTerminating(0, pod, _time));
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.True(_history.Pods.TrackWhetherStuckTerminating(0, pod, _time));
        Assert.False(_history.Pods.TrackWhetherStuckTerminating(0, pod with { Uid = "new" }, _time));
        Assert.False(_history.Pods.TrackWhetherStuckTerminating(0, pod with { Uid = "new", TerminationTimeout = null }, _time));
    }

    /// <summary>The pod's creation time is ignored, because the operator's clock may be ahead of the API server's clock.</summary>
    [Fact]
    public void Unscheduled_pod_gets_the_full_provisioning_time_from_its_first_observation()
    {
        var pod = new PodLive("u", PodPhase.Pending, false, 0, true, Terminating: false, IsDataLost: false)
        {
            CreatedAt = _time.GetUtcNow().UtcDateTime.AddDays(-1),
        };
        Assert.False(_history.Pods.TrackWhetherUnscheduledForLong(0, pod, _time));
        _time.Advance(WaitLimits.Provisioning + TimeSpan.FromSeconds(1));
        Assert.True(_history.Pods.TrackWhetherUnscheduledForLong(0, pod, _time));
        Assert.False(_history.Pods.TrackWhetherUnscheduledForLong(0, pod with { Node = "node-1" }, _time));
        Assert.False(_history.Pods.TrackWhetherUnscheduledForLong(0, pod with { Uid = "new" }, _time));
    }

    /// <summary>The member is unreachable for an hour and then restarts. It must get the full grace period to recover.</summary>
    [Fact]
    public void Grace_period_does_not_expire_while_the_pod_is_ready()
    {
        var pod = new PodLive("u", PodPhase.Running, Ready: true, 0, true, Terminating: false, IsDataLost: false);
        Evaluate(null, EtcdRun.FromPod(pod, null));
        _time.Advance(TimeSpan.FromHours(1));
        Assert.Equal(HeldUp, Evaluate(null, EtcdRun.FromPod(pod, null)));
        Assert.Equal(HeldUp, Evaluate(null, EtcdRun.FromPod(pod with { Ready = false }, null)));
        _time.Advance(Grace);
        Assert.Equal(new EndpointLive.Unreachable(true), Evaluate(null, EtcdRun.FromPod(pod with { Ready = false }, null)));
    }

    /// <summary>
    /// After a node drain, the pod is unschedulable for an hour. When the pod runs again, etcd still needs time to start.
    /// </summary>
    [Fact]
    public void Grace_period_starts_only_when_the_pod_is_running()
    {
        Evaluate(Status);
        Evaluate(null, null);
        _time.Advance(TimeSpan.FromHours(1));
        Assert.Equal(HeldUp, Evaluate(null, null));

        Assert.Equal(HeldUp, Evaluate(null, Running with { PodUid = "new" }));
        _time.Advance(TimeSpan.FromSeconds(29));
        Assert.Equal(HeldUp, Evaluate(null, Running with { PodUid = "new" }));
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(new EndpointLive.Unreachable(true), Evaluate(null, Running with { PodUid = "new" }));
        Assert.Equal(HeldUp, Evaluate(null, null));
    }

    /// <summary>
    /// Otherwise, a member that was down before a corrected manifest was applied would exceed the grace period immediately afterward.
    /// </summary>
    [Fact]
    public void StatefulSet_spec_change_resets_the_grace_period()
    {
        var set = new StatefulSetLive("u", "before", HasVoterRole: true, Terminating: false);
        _history.ResetTimerIfStatefulSetChanged(0, set);
        Evaluate(null, null);
        _time.Advance(Grace);
        Assert.Equal(HeldUp, Evaluate(null, null));
        _history.ResetTimerIfStatefulSetChanged(0, set with { HasVoterRole = false });
        Assert.Equal(HeldUp, Evaluate(null, null));

        _history.ResetTimerIfStatefulSetChanged(0, set with { SpecHash = "after" });

        Assert.Equal(new EndpointLive.Unreachable(false), Evaluate(null, null));
    }

    /// <summary>Each change happens between two observations, so the operator never sees the pod stop running.</summary>
    public static TheoryData<string, string> Others => new() { { "new", "" }, { "u", "2026-01-02" } };

    [Theory]
    [MemberData(nameof(Others))]
    public void New_pod_or_node_readiness_change_resets_the_grace_period(string podUid, string nodeReadySince)
    {
        Evaluate(null);
        _time.Advance(TimeSpan.FromSeconds(29));
        var other = Running with
        {
            PodUid = podUid,
            NodeReadySince =
                nodeReadySince.Length == 0 ? Running.NodeReadySince : DateTime.Parse(nodeReadySince, CultureInfo.InvariantCulture),
        };
        Evaluate(null, other);
        _time.Advance(TimeSpan.FromSeconds(29));
        Assert.Equal(HeldUp, Evaluate(null, other));
    }

    /// <summary>
    /// A restarted container gets extra time to start, but repeated crashes must not extend the grace period indefinitely.
    /// </summary>
    [Fact]
    public void Crash_looping_container_eventually_exceeds_the_grace_period()
    {
        var results = new List<EndpointLive>();
        for (var restarts = 0; restarts < 6; restarts++)
        {
            results.Add(Evaluate(null, Running with { Restarts = restarts }));
            _time.Advance(TimeSpan.FromSeconds(20));
        }

        Assert.Equal([false, false, false, false, false, true], results.Select(result => ((EndpointLive.Unreachable)result).IsBeyondGrace));
    }

    [Fact]
    public void Container_counts_as_started_sealed_only_if_it_started_after_the_seal_was_seen()
    {
        var pod = new PodLive("u", PodPhase.Running, false, 4, false, false, true);
        Assert.False(_history.Pods.TrackWhetherStartedAfterSeal(0, new(false, "…"), pod));
        Assert.False(_history.Pods.TrackWhetherStartedAfterSeal(0, new(true, "…"), pod));
        Assert.False(_history.Pods.TrackWhetherStartedAfterSeal(0, new(true, "…"), pod));
        Assert.True(_history.Pods.TrackWhetherStartedAfterSeal(0, new(true, "…"), pod with { RestartCount = 5 }));
        Assert.True(_history.Pods.TrackWhetherStartedAfterSeal(0, new(true, "…"), pod with { Uid = "v", RestartCount = 0 }));
        Assert.False(_history.Pods.TrackWhetherStartedAfterSeal(0, new(true, "…"), null));

        Assert.False(_history.Pods.TrackWhetherStartedAfterSeal(1, new(true, "…"), null));
        Assert.True(_history.Pods.TrackWhetherStartedAfterSeal(1, new(true, "…"), pod));

        // A newly started operator does not know whether the container started before or after the seal.
        Assert.False(New().Pods.TrackWhetherStartedAfterSeal(0, new(true, "…"), pod with { RestartCount = 5 }));
    }

    [Fact]
    public void Stability_timer_resets_on_leader_term_health_or_membership_changes_only()
    {
        Assert.False(Settled(Status));
        _time.Advance(TimeSpan.FromSeconds(10));
        Assert.True(Settled(Status with { RaftIndex = 99, AppliedIndex = 98, DbSizeBytes = 12 }));
        foreach (
            var changed in new[]
            {
                Status with
                {
                    LeaderId = 9,
                },
                Status with
                {
                    RaftTerm = 8,
                },
                Status with
                {
                    ServesLinearizableReads = false,
                },
            }
        )
        {
            Assert.False(Settled(changed));
            _time.Advance(TimeSpan.FromSeconds(10));
            Assert.True(Settled(changed));
        }

        Assert.False(Settled(Status, new MembershipLive(1, [new(2, "orders-0", "http://a", false)])));
        Assert.False(Settled(Status, new MembershipLive(1, [new(2, "orders-0", "http://a", true)])));
    }

    [Fact]
    public void Join_retries_back_off_exponentially_after_three_failures()
    {
        var retry = new Backoff(TimeSpan.FromMinutes(5), TimeSpan.FromMinutes(60));
        Assert.False(_history.TrackWhetherJoinIsDue(2, retry, _time));
        _time.Advance(TimeSpan.FromHours(1));
        Assert.False(_history.TrackWhetherJoinIsDue(2, retry, _time));
        Assert.False(_history.TrackWhetherJoinIsDue(3, retry, _time));
        _time.Advance(TimeSpan.FromMinutes(5));
        Assert.True(_history.TrackWhetherJoinIsDue(3, retry, _time));

        Assert.False(_history.TrackWhetherJoinIsDue(4, retry, _time));
        _time.Advance(TimeSpan.FromMinutes(9));
        Assert.False(_history.TrackWhetherJoinIsDue(4, retry, _time));
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.True(_history.TrackWhetherJoinIsDue(4, retry, _time));
        Assert.False(_history.TrackWhetherJoinIsDue(0, retry, _time));
    }

    /// <summary>The operator queries peer connections only while this timer runs, so other observations need no extra requests.</summary>
    [Fact]
    public void Pending_join_timer_runs_only_while_the_cluster_is_stable_and_voters_respond()
    {
        var announced = Announced(new EtcdIntent.Add(3));
        Assert.Equal(TimeSpan.Zero, Pending(announced));
        _time.Advance(TimeSpan.FromSeconds(30));
        Assert.Equal(TimeSpan.FromSeconds(30), Pending(announced));

        // The timer restarts for the next join attempt.
        Assert.Equal(TimeSpan.Zero, Pending(Announced(new EtcdIntent.Add(4))));
        EtcdLive[] others =
        [
            Announced(null),
            Announced(new EtcdIntent.Update(0)),
            announced with
            {
                IsSettled = false,
            },
            announced with
            {
                Members = [announced.Members[0] with { Endpoint = new EndpointLive.Unreachable(false) }],
            },
            announced with
            {
                Members = [announced.Members[0], new MemberLive(3)],
            },
        ];
        foreach (var other in others)
        {
            Assert.Null(Pending(other));
            Assert.Equal(TimeSpan.Zero, Pending(announced));
            _time.Advance(TimeSpan.FromSeconds(30));
        }
    }

    private TimeSpan? Pending(EtcdLive live) => _history.MeasurePendingAddition(live, _time);

    private static EtcdLive Announced(EtcdIntent? intent) =>
        new()
        {
            Cluster = new("etcd", "default", "orders"),
            Record = new()
            {
                OwnerId = "default",
                Incarnation = "a",
                NextIndex = 4,
                Intent = intent,
            },
            Members =
            [
                new MemberLive(0)
                {
                    Entry = new(Status.MemberId, "orders-0", "http://a", false),
                    Endpoint = new EndpointLive.Reachable(Status),
                },
            ],
            IsSettled = true,
        };

    private EndpointLive Evaluate(EndpointStatus? status) => Evaluate(status, Running);

    private EndpointLive Evaluate(EndpointStatus? status, EtcdRun? run) =>
        _history.ApplyGracePeriod(0, status is null ? null : new EndpointLive.Reachable(status), run, new(Grace, 0), _time);

    private bool Settled(EndpointStatus status, MembershipLive? membership = null) =>
        _history.Settling.TrackTimeUntilSettled(
            new EtcdLive
            {
                Cluster = new ClusterKey("etcd", "default", "orders"),
                Membership = membership,
                Members = [new MemberLive(0) { Endpoint = new EndpointLive.Reachable(status) }],
                IsSettled = false,
            },
            TimeSpan.FromSeconds(10),
            _time
        )
            is null;

    private static EtcdHistory New() =>
        new() { Writers = new("us"), Defragmentations = new(new(TimeSpan.FromMinutes(1), TimeSpan.FromHours(1)), TimeProvider.System) };
}
