using System.Collections.Concurrent;
using GitOpsOperator.Reconcile.Engine.Loop;
using GitOpsOperator.Reconcile.Engine.Loop.Timing;
using GitOpsOperator.Reconcile.Tests.Objects;
using GitOpsOperator.Specs.Values;
using GitOpsOperator.TestKit;
using Act = GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Reconcile.Tests.NumberStep>.Act;
using Converged = GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Reconcile.Tests.NumberStep>.Converged;
using Progress = GitOpsOperator.Reconcile.Decisions.Decision<GitOpsOperator.Reconcile.Tests.NumberStep>.Progress;

namespace GitOpsOperator.Reconcile.Tests.Engine;

/// <summary>Tests the reconcile loop with a fake cluster whose state is a single number.</summary>
public sealed class ClusterLoopTests
{
    private static readonly TimeSpan Never = TimeSpan.FromHours(1);

    private static readonly ClusterKey World = NumberDomain.Cluster;

    private readonly FakeChangeControl _admission = new();
    private readonly StepConcurrencyLimiter _turns = new(1);
    private readonly ConcurrentQueue<string> _seen = [];
    private Action<ClusterReport> _reported = _ => { };
    private static readonly Blocker Unusable = new(new("unusable"), "the newest document has an error", "Correct it");

    private Func<string, string> _read = desired => desired;
    private string? _recorded;
    private Func<int, int> _mark = number => number;
    private Func<int, Decision<NumberStep>?> _meanwhile = _ => null;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Loop_runs_steps_until_converged_and_resumes_on_a_change()
    {
        var live = 0;
        await using var loop = Start(
            (_, _) => Task.FromResult(live),
            (want, now) => now == int.Parse(want) ? new Converged() : new Act(new($"{now}+1")),
            _ =>
            {
                live++;
                return Done;
            }
        );
        loop.Desire("3");
        await ExpectAsync("0+1", "1+1", "2+1", "3 ok");

        live = 2;
        loop.Change();
        await ExpectAsync("0+1", "1+1", "2+1", "3 ok", "2+1", "3 ok");
    }

    [Fact]
    public async Task Policy_marks_on_a_restored_manifest_do_not_affect_the_plan_of_another()
    {
        _recorded = "3";
        _mark = number => -number;
        var decidedOn = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var loop = Start(
            (_, _) => Task.FromResult(3),
            (_, now) =>
            {
                decidedOn.TrySetResult(now);
                return new Converged();
            },
            _ => Done
        );

        loop.Keep(Unusable);
        await loop.ReconcileNowAsync().WaitAsync(Token);

        Assert.Equal(-3, await decidedOn.Task);
        Assert.Equal(PlanVerdict.NothingToDo, (await loop.PlanAsync("3")).Conclude().Verdict);
    }

    [Fact]
    public async Task Kept_manifest_follows_the_approvals_of_the_newest_revision()
    {
        await using var loop = Start((_, _) => Task.FromResult(3), (_, _) => new Converged(), _ => Done);
        loop.Desire("3");

        loop.Keep(Unusable, approvals: "digest");
        Assert.Equal(("3", "digest"), (loop.Desired.Value, loop.Desired.Approvals));
        loop.Keep(Unusable);
        Assert.Empty(loop.Desired.Approvals);
    }

    [Fact]
    public async Task Failing_step_does_not_hide_an_outage()
    {
        ClusterReport? last = null;
        _reported = report => last = report;
        await using var loop = Start((_, _) => Task.FromResult(-1), (_, _) => new Act(new("up")), _ => throw new IOException("no webhook"));

        loop.Desire("3");
        await loop.ReconcileNowAsync().WaitAsync(Token);

        Assert.NotNull(last?.Outage);
    }

    [Fact]
    public async Task New_desired_state_takes_effect_between_steps()
    {
        var live = 0;
        await using var loop = Start(
            (_, _) => Task.FromResult(live),
            (want, now) =>
                now == int.Parse(want) ? new Converged() : new Act(new(now < int.Parse(want) ? $"up to {want}" : $"down to {want}")),
            (step, loop) =>
            {
                live += step.StartsWith("up", StringComparison.Ordinal) ? 1 : -1;
                if (live == 2)
                {
                    loop.Desire("1");
                }

                return Done;
            }
        );
        loop.Desire("5");
        await ExpectAsync("up to 5", "up to 5", "down to 1", "1 ok");
    }

    [Fact]
    public async Task Failed_pass_is_reported_and_retried()
    {
        var looks = 0;
        await using var loop = Start(
            (_, _) => ++looks < 3 ? Task.FromException<int>(new InvalidOperationException($"look {looks}")) : Task.FromResult(7),
            (_, _) => new Converged(),
            _ => Done
        );
        loop.Desire("7");
        await ExpectAsync("failed: look 1", "failed: look 2", "7 ok");
    }

    [Fact]
    public async Task LookAgain_interrupts_the_failure_backoff()
    {
        var looks = 0;
        await using var loop = Start(
            (_, _) => ++looks == 1 ? throw new InvalidOperationException("look 1") : Task.FromResult(7),
            (_, _) => new Converged(),
            _ => Done,
            new(Never, Never)
        );
        loop.Desire("7");
        await ExpectAsync("failed: look 1");

        await loop.ReconcileNowAsync().WaitAsync(Token);
        await ExpectAsync("failed: look 1", "7 ok");
    }

    [Fact]
    public async Task Waiting_cluster_is_polled_without_a_Kubernetes_change()
    {
        var looks = 0;
        await using var loop = Start(
            (_, _) => Task.FromResult(looks++),
            (_, now) => now == 2 ? new Converged() : new Progress(WaitKind.Response, "etcd"),
            _ => Done
        );
        loop.Desire("x");
        await Eventually.TrueAsync(() => _seen.Contains("2 ok"), "converged", Token);
    }

    [Fact]
    public async Task Loop_observes_again_as_soon_as_a_time_based_condition_is_due()
    {
        var looks = 0;
        await using var loop = Start(
            (_, _) => Task.FromResult(looks++),
            (_, now) => now == 1 ? new Converged() : new Progress(WaitKind.Stability, "the settle time"),
            (_, _, _) => Done,
            progress: new(Never, Never),
            dueIn: now => now == 0 ? TimeSpan.FromMilliseconds(20) : null
        );
        loop.Desire("x");
        await ExpectAsync("waits", "1 ok");
    }

    [Fact]
    public async Task Cancellation_waits_for_the_running_step_to_finish()
    {
        var entered = new TaskCompletionSource();
        var leave = new TaskCompletionSource();
        var torn = true;
        var loop = Start(
            (_, _) => Task.FromResult(0),
            (_, _) => new Act(new("step")),
            async (_, _, token) =>
            {
                entered.SetResult();
                await leave.Task.WaitAsync(token);
                torn = false;
                return new StepOutcome.Done();
            }
        );
        loop.Desire("x");
        await entered.Task.WaitAsync(Token);
        var ended = loop.DisposeAsync().AsTask();
        Assert.False(ended.IsCompleted);
        leave.SetResult();
        await ended.WaitAsync(Token);
        Assert.False(torn);
    }

    /// <summary>Otherwise, a long operation would delay both the removal of the cluster and the operator's shutdown.</summary>
    [Fact]
    public async Task Cancellation_interrupts_the_wait_for_a_long_server_side_operation()
    {
        var entered = new TaskCompletionSource();
        var loop = Start(
            (_, _) => Task.FromResult(0),
            (_, _) => new Act(new("defragment") { TimeLimit = Never }),
            async (_, _, token) =>
            {
                entered.SetResult();
                await Task.Delay(Never, token);
                return new StepOutcome.Done();
            }
        );
        loop.Desire("x");
        await entered.Task.WaitAsync(Token);
        await loop.DisposeAsync().AsTask().WaitAsync(Token);
    }

    [Fact]
    public async Task Held_step_runs_only_after_the_hold_is_released()
    {
        var live = 0;
        _admission.Held = new(new("stopped"), "somebody has said so", "Say otherwise");
        await using var loop = Start(
            (_, _) => Task.FromResult(live),
            (_, now) => now == 2 ? new Converged() : new Act(new($"{now}+1")),
            _ =>
            {
                live++;
                return Done;
            }
        );
        loop.Desire("x");
        await ExpectAsync("stopped");
        Assert.Equal(0, live);

        _admission.Held = null;
        _admission.Changes.Notify();
        await ExpectAsync("stopped", "0+1", "1+1", "2 ok");
        Assert.Equal([new(World, true, false), new(World, true, false), new(World, true, false)], _admission.Requests);
    }

    /// <summary>The maintenance window for the disruptive step might be days away.</summary>
    [Fact]
    public async Task Non_disruptive_step_runs_while_a_disruptive_step_is_held()
    {
        var live = 0;
        _admission.Held = new(new("window"), "its window is closed", "It resumes automatically then");
        _admission.HoldsDisruptiveAlone = true;
        _meanwhile = now =>
            now switch
            {
                0 => new Act(new("0+1") { IsDisruptive = false }),
                1 => new Decision<NumberStep>.Blocked(new BlockerRule("other"), "something else is missing", "Provide it"),
                _ => null,
            };
        ClusterReport? last = null;
        _reported = report => last = report;
        await using var loop = Start(
            (_, _) => Task.FromResult(live),
            (_, now) => new Act(new($"restart at {now}")),
            _ =>
            {
                live++;
                return Done;
            }
        );
        loop.Desire("x");

        await ExpectAsync("0+1", "window");
        Assert.Equal("its window is closed. In addition, something else is missing", last!.Blocker!.Reason);
        Assert.Equal("It resumes automatically then. Provide it", last.Blocker.Remediation);
        Assert.Equal(["restart at 1"], last.Remaining);
    }

    [Fact]
    public async Task Held_restart_stays_in_the_plan_if_Kubernetes_refuses_a_backup()
    {
        _admission.Held = new(new("window"), "its window is closed", "It resumes automatically then");
        _admission.HoldsDisruptiveAlone = true;
        _meanwhile = _ => new Act(new("back up") { IsDisruptive = false });
        using var response = new HttpResponseMessage(HttpStatusCode.Forbidden);
        var refusal = new KubernetesCallException("create a pod", new() { Response = new(response, "exceeded quota") });
        await using var loop = Start(
            (_, _) => Task.FromResult(0),
            (_, _) => new Act(new("restart")),
            _ => Task.FromException<StepOutcome>(refusal)
        );

        loop.Desire("1");

        await ExpectAsync(ReconcileBlockers.WriteForbidden.Id);
        var plan = loop.Plan()!;
        Assert.Equal((PlanVerdict.Changes, "restart"), (plan.Verdict, Assert.Single(plan.Steps).Sentence));
    }

    [Fact]
    public async Task Superseded_manifest_runs_only_its_upkeep_and_reports_the_hold()
    {
        var live = 0;
        var hold = new Blocker(new("not-yet"), "its wave has not begun", "Wait") { Approval = "d1", SupersedesManifest = true };
        _admission.HoldsDisruptiveAlone = true;
        _meanwhile = now => now == 0 ? new Act(new("back up") { IsDisruptive = false }) : null;
        ClusterReport? last = null;
        _reported = report => last = report;
        await using var loop = Start(
            (_, _) => Task.FromResult(live),
            (_, now) => now == 2 ? new Converged() : new Act(new("restart")),
            _ =>
            {
                live++;
                return Done;
            }
        );

        loop.Desire("2", hold);

        await Eventually.TrueAsync(() => last?.Blocker is not null, "the hold is reported", Token);
        Assert.Equal((1, "not-yet", hold.Reason, "d1"), (live, last!.Blocker!.Rule, last.Blocker.Reason, last.Blocker.Approval));
        Assert.Empty(last.Remaining);
        Assert.Equal(PlanVerdict.Waits, loop.Plan()!.Verdict);
        loop.Desire("2", hold with { SupersedesManifest = false });
        await Eventually.TrueAsync(() => live == 2, "the restart has run", Token);
    }

    [Fact]
    public async Task Throttled_cluster_keeps_polling_and_releases_its_slot_only_when_converged()
    {
        var live = 0;
        _admission.Held = new(new("too-many-at-once"), "its turn", null);
        await using var loop = Start(
            (_, _) => Task.FromResult(live),
            (_, now) => now == 1 ? new Converged() : new Act(new($"{now}+1")),
            _ =>
            {
                live++;
                return Done;
            }
        );
        loop.Desire("x");
        await Eventually.TrueAsync(() => _seen.Count >= 3, "looked at three times", Token);
        Assert.All(_seen, seen => Assert.Equal("waits", seen));
        Assert.Equal(0, _admission.Rests);

        _admission.Held = null;
        await Eventually.TrueAsync(() => _seen.Contains("1 ok"), "converged", Token);
        Assert.Equal(1, _admission.Rests);
    }

    /// <summary>If a commit changes thousands of clusters, an observation can become outdated while its step is queued.</summary>
    [Fact]
    public async Task Queued_step_is_decided_again_on_fresh_state_when_it_gets_a_slot()
    {
        var live = 0;
        var others = await _turns.AcquireAsync(Token);
        await using var loop = Start(
            (_, _) => Task.FromResult(live),
            (want, now) => now == 9 ? new Converged() : new Act(new($"{want}: {now}+1")),
            _ =>
            {
                live = 9;
                return Done;
            }
        );
        loop.Desire("x");
        await Eventually.TrueAsync(() => _turns.WaitingCount == 1, "the step waits for its turn", Token);
        live = 5;
        loop.Desire("y");
        others.Dispose();
        await ExpectAsync("y: 5+1", "9 ok");
    }

    /// <summary>All teams share the slots, so a server that takes minutes to reload must not delay other teams.</summary>
    [Fact]
    public async Task Slow_step_releases_its_concurrency_slot_once()
    {
        var time = new FakeTimeProvider();
        var turns = new StepConcurrencyLimiter(1, time);
        var slow = await turns.AcquireAsync(Token);
        var next = turns.AcquireAsync(Token);
        Assert.False(next.IsCompleted);

        time.Advance(StepConcurrencyLimiter.MaxHoldTime);
        (await next).Dispose();

        // The slot was already released by the timeout, so disposing it must not release a second slot.
        slow.Dispose();
        using var third = await turns.AcquireAsync(Token);
        Assert.False(turns.AcquireAsync(Token).IsCompleted);
    }

    [Fact]
    public async Task Releasing_a_hold_does_not_wake_a_converged_cluster()
    {
        var looks = 0;
        await using var loop = Start((_, _) => Task.FromResult(++looks), (_, _) => new Converged(), _ => Done);
        loop.Desire("x");
        await ExpectAsync("1 ok");

        // The loop's minimum delay is one millisecond, so a loop that woke up would observe again well within 100 ms.
        _admission.Changes.Notify();
        await Task.Delay(TimeSpan.FromMilliseconds(100), Token);
        Assert.Equal(1, looks);
        loop.Change();
        await ExpectAsync("1 ok", "2 ok");
    }

    [Fact]
    public async Task Releasing_a_hold_does_not_interrupt_the_failure_backoff()
    {
        var looks = 0;
        await using var loop = Start(
            (_, _) =>
            {
                // A failing cluster releases its slot, which notifies all waiting clusters. Simulate that notification.
                _admission.Changes.Notify();
                return ++looks < 3 ? Task.FromException<int>(new InvalidOperationException($"look {looks}")) : Task.FromResult(7);
            },
            (_, _) => new Converged(),
            _ => Done,
            new(Never, Never)
        );
        loop.Desire("7");
        await ExpectAsync("failed: look 1");
        _admission.Changes.Notify();
        await Task.Delay(TimeSpan.FromMilliseconds(100), Token);
        Assert.Equal(1, looks);
        loop.Desire("8");
        await ExpectAsync("failed: look 1", "failed: look 2");
    }

    [Fact]
    public async Task Loop_continues_when_reporting_a_failure_throws()
    {
        var looks = 0;
        _reported = report =>
        {
            if (report.Blocker?.Kind == ReconcileBlockers.PassFailed)
            {
                throw new InvalidOperationException("The status cannot be written");
            }
        };
        await using var loop = Start(
            (_, _) => ++looks < 3 ? Task.FromException<int>(new InvalidOperationException($"look {looks}")) : Task.FromResult(7),
            (_, _) => new Converged(),
            _ => Done
        );
        loop.Desire("7");
        await ExpectAsync("failed: look 1", "failed: look 2", "7 ok");
    }

    /// <summary>
    /// A single timeout must not release the slot. The change could otherwise remain half finished after the maintenance window closes.
    /// </summary>
    [Theory, InlineData(1, 0), InlineData(2, 0), InlineData(3, 1), InlineData(5, 3)]
    public async Task Cluster_releases_its_slot_only_after_prolonged_failure(int failures, int releases)
    {
        var live = 0;
        var looks = 0;
        var released = -1;
        await using var loop = Start(
            (_, _) =>
            {
                if (live == 1 && looks++ < failures)
                {
                    throw new TimeoutException($"look {looks}");
                }

                released = _admission.Rests;
                return Task.FromResult(live);
            },
            (_, now) => now == 2 ? new Converged() : new Act(new($"{now}+1")),
            _ =>
            {
                live++;
                return Done;
            },
            failure: new(TimeSpan.FromMilliseconds(1), TimeSpan.FromMilliseconds(4))
        );
        loop.Desire("2");
        await Eventually.TrueAsync(() => _seen.Contains("2 ok"), "converged", Token);
        Assert.Equal(releases, released);
    }

    /// <summary>Otherwise, clusters that an admission policy blocks would keep their slots and block all other clusters.</summary>
    [Fact]
    public async Task Cluster_releases_its_slot_when_a_write_is_forbidden()
    {
        await using var loop = Start(
            (_, _) => Task.FromResult(0),
            (_, _) => new Act(new("apply")),
            _ => throw RefusedWriteTests.Refused(403, "forbidden")
        );
        loop.Desire("x");
        await ExpectAsync("write-forbidden");
        Assert.Equal((0, 1), (_admission.Renewals, _admission.Rests));
    }

    [Fact]
    public async Task Plan_of_the_last_pass_includes_a_forbidden_write()
    {
        await using var loop = Start(
            (_, _) => Task.FromResult(0),
            (_, _) => new Act(new("apply")),
            _ => throw RefusedWriteTests.Refused(403, "forbidden")
        );
        loop.Desire("x");
        await ExpectAsync("write-forbidden");
        await Eventually.TrueAsync(() => loop.Plan() is not null, "the pass is stored", Token);

        var plan = loop.Plan()!;

        Assert.Equal(PlanVerdict.Waits, plan.Verdict);
        Assert.Equal("write-forbidden", plan.Stop?.Rule);
    }

    [Fact]
    public async Task Only_a_completed_step_renews_the_cluster_slot()
    {
        var live = 0;
        var tries = 0;
        await using var loop = Start(
            (_, _) => Task.FromResult(live),
            (_, now) => now == 1 ? new Converged() : new Act(new("evict")),
            _ =>
            {
                if (++tries < 4)
                {
                    return Task.FromResult<StepOutcome>(new StepOutcome.NotYet("its budget does not allow it"));
                }

                live = 1;
                return Done;
            }
        );
        loop.Desire("x");
        await ExpectAsync("evict", "evict", "evict", "evict", "1 ok");
        Assert.Equal((1, 1), (_admission.Renewals, _admission.Rests));
    }

    [Fact]
    public async Task Manifest_that_failed_to_load_is_accepted_when_resubmitted()
    {
        await using var loop = Start((_, _) => Task.FromResult(1), (want, _) => new Progress(WaitKind.Response, want), _ => Done);
        loop.Desire("first");
        await Eventually.TrueAsync(() => !_seen.IsEmpty, "a pass", Token);

        _read = desired => throw new FormatException(desired);
        Assert.Throws<FormatException>(() => loop.Desire("second"));
        _read = desired => desired;
        Assert.True(loop.Desire("second"));
    }

    [Fact]
    public async Task Pass_reports_the_blocker_of_the_manifest_it_started_with()
    {
        var reports = new ConcurrentQueue<(string Desired, ClusterPhase Phase)>();
        _reported = report => reports.Enqueue((report.Desired, report.Phase));
        Loop? loop = null;
        await using var started = loop = Start(
            (want, _) =>
            {
                if (want == "old")
                {
                    loop!.Desire("new");
                }

                return Task.FromResult(1);
            },
            (_, _) => new Converged(),
            _ => Done
        );
        loop.Desire("old", newer: new(new("not-yet"), "its wave has not begun", "It resumes automatically"));
        await Eventually.TrueAsync(() => reports.Count >= 2, "both documents", Token);
        Assert.Equal([("old", ClusterPhase.Blocked), ("new", ClusterPhase.Converged)], reports);
    }

    [Theory]
    [InlineData("1", PlanVerdict.Waits, "Waiting [not-yet]: its wave has not begun")]
    [InlineData("2", PlanVerdict.Changes, "not been applied yet: its wave has not begun")]
    public async Task Plan_does_not_report_completion_while_a_newer_manifest_is_waiting(string desired, PlanVerdict verdict, string text)
    {
        await using var loop = Start((_, _) => Task.FromResult(1), (_, _) => new Converged(), _ => Done);
        Assert.Null(loop.Plan());
        loop.Desire(desired, newer: new(new("not-yet"), "its wave has not begun", "It resumes automatically"));
        await Eventually.TrueAsync(() => loop.Plan() is not null, "the cluster was looked at", Token);

        Assert.Equal(verdict, loop.Plan()!.Verdict);
        Assert.Contains(text, PlanText.Render(loop.Plan()!), StringComparison.Ordinal);
    }

    /// <summary>After an operator restart, the last accepted state is available only from the record in Kubernetes.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Invalid_manifest_keeps_the_last_accepted_state_and_reports_the_error(bool isRestarted)
    {
        var reports = new ConcurrentQueue<(string Desired, string? Blocker)>();
        _reported = report => reports.Enqueue((report.Desired, report.Blocker?.Rule));
        _recorded = "7";
        await using var loop = Start((_, _) => Task.FromResult(7), (_, _) => new Converged(), _ => Done);
        if (!isRestarted)
        {
            loop.Desire("7");
            await Eventually.TrueAsync(() => !reports.IsEmpty, "a pass", Token);
            reports.Clear();
        }

        Assert.True(loop.Keep(Unusable));
        await Eventually.TrueAsync(() => reports.SequenceEqual([("7", "unusable")]), () => string.Join(", ", reports), Token);

        // Repeating the same error must not cause a report, but restoring the previous manifest must.
        Assert.True(loop.Keep(Unusable));
        Assert.True(loop.Desire("7"));
        await Eventually.TrueAsync(() => reports.Last() == ("7", null), () => string.Join(", ", reports), Token);
        Assert.Equal(2, reports.Count);
    }

    /// <summary>The status may be the only record of the cluster that the next operator process can read.</summary>
    [Fact]
    public async Task Cluster_known_only_from_its_status_keeps_its_identity()
    {
        ClusterReport? last = null;
        _reported = report => last = report;
        await using var loop = Start((_, _) => throw new TimeoutException("no answer"), (_, _) => new Converged(), _ => Done);

        Assert.False(loop.Keep(Unusable, new("abc", "world-5")));
        Assert.Equal(("abc", "world-5", "unusable"), (last?.Uid, last?.NextMember, last?.Blocker?.Rule));

        loop.Desire("7", known: new("abc", "world-5"));
        await Eventually.TrueAsync(() => last?.Blocker?.Kind == ReconcileBlockers.PassFailed, "a pass", Token);
        Assert.Equal(("abc", "world-5", "c0ffee"), (last!.Uid, last.NextMember, last.Revision));
    }

    [Fact]
    public async Task Comparison_uses_the_last_accepted_manifest_when_the_new_one_is_unreadable()
    {
        var desired = new ConcurrentQueue<string>();
        await using var loop = Start(
            (want, _) =>
            {
                desired.Enqueue(want);
                return Task.FromResult(1);
            },
            (_, _) => new Converged(),
            _ => Done
        );
        loop.Desire("1");
        await ExpectAsync("1 ok");

        await loop.CompareAsync(NumberDomain.Unreadable);
        Assert.Equal(["1", "1"], desired);
    }

    [Fact]
    public async Task Pending_LookAgain_completes_when_the_loop_stops()
    {
        var entered = new TaskCompletionSource();
        var loop = Start(
            async (_, token) =>
            {
                entered.SetResult();
                await Task.Delay(Never, token);
                return 0;
            },
            (_, _) => new Converged(),
            _ => Done
        );
        loop.Desire("x");
        await entered.Task.WaitAsync(Token);
        var next = loop.ReconcileNowAsync();
        await loop.DisposeAsync();
        await next.WaitAsync(Token);
    }

    [Theory]
    [InlineData(false, 2), InlineData(true, 1)]
    public async Task Refresh_observes_again_unless_the_loop_is_backing_off(bool fails, int expectedObservations)
    {
        var observations = 0;
        var reported = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _reported = _ => reported.TrySetResult();
        await using var loop = Start(
            (_, _) => Interlocked.Increment(ref observations) > 0 && fails ? throw new IOException("no response") : Task.FromResult(0),
            (_, _) => new Converged(),
            _ => Done,
            failure: new(Never, Never)
        );
        await loop.RefreshAsync().WaitAsync(Token);
        loop.Desire("0");
        await reported.Task.WaitAsync(Token);

        await loop.RefreshAsync().WaitAsync(Token);

        Assert.InRange(observations, expectedObservations, fails ? 1 : int.MaxValue);
    }

    [Fact]
    public async Task Hanging_step_is_reported_as_timed_out()
    {
        await using var loop = Start(
            (_, _) => Task.FromResult(0),
            (_, _) => new Act(new("hang")),
            async (_, _, token) =>
            {
                await Task.Delay(Never, token);
                return new StepOutcome.Done();
            },
            failure: new(TimeSpan.FromDays(1), TimeSpan.FromDays(1)),
            stepLimit: TimeSpan.FromMilliseconds(20)
        );
        loop.Desire("7");
        await ExpectAsync("failed: step NumberStep timed out after 0 s");
    }

    /// <summary>Some steps, such as the defragmentation of a large database, need more time than the default limit.</summary>
    [Fact]
    public async Task Step_time_limit_overrides_the_default()
    {
        var live = 0;
        await using var loop = Start(
            (_, _) => Task.FromResult(live),
            (_, now) => now == 1 ? new Converged() : new Act(new("defragment") { TimeLimit = TimeSpan.FromMinutes(5) }),
            async (_, _, token) =>
            {
                await Task.Delay(TimeSpan.FromMilliseconds(100), token);
                live = 1;
                return new StepOutcome.Done();
            },
            stepLimit: TimeSpan.FromMilliseconds(20)
        );
        loop.Desire("7");
        await ExpectAsync("defragment", "1 ok");
    }

    [Theory, InlineData(0, 0), InlineData(1, 1), InlineData(2, 2), InlineData(4, 8), InlineData(7, 60), InlineData(int.MaxValue, 60)]
    public void Backoff_doubles_up_to_its_limit(int attempt, int seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), new Backoff(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(60)).GetDelay(attempt));

    private static Task<StepOutcome> Done => Task.FromResult<StepOutcome>(new StepOutcome.Done());

    private Task ExpectAsync(params string[] expected) =>
        Eventually.TrueAsync(() => _seen.SequenceEqual(expected), () => string.Join(", ", _seen), Token);

    private Loop Start(
        Func<string, CancellationToken, Task<int>> observe,
        Func<string, int, Decision<NumberStep>> next,
        Func<string, Task<StepOutcome>> execute,
        Backoff? failure = null
    ) => Start(observe, next, (step, _, _) => execute(step), failure);

    private Loop Start(
        Func<string, CancellationToken, Task<int>> observe,
        Func<string, int, Decision<NumberStep>> next,
        Func<string, Loop, Task<StepOutcome>> execute
    ) => Start(observe, next, (step, loop, _) => execute(step, loop));

    private Loop Start(
        Func<string, CancellationToken, Task<int>> observe,
        Func<string, int, Decision<NumberStep>> next,
        Func<string, Loop, CancellationToken, Task<StepOutcome>> execute,
        Backoff? failure = null,
        Backoff? progress = null,
        Func<int, TimeSpan?>? dueIn = null,
        TimeSpan? stepLimit = null
    )
    {
        Loop? loop = null;
        var timing = new ReconcileTiming
        {
            Resync = Never,
            MinInterval = TimeSpan.FromMilliseconds(1),
            StepLimit = stepLimit ?? TimeSpan.FromSeconds(30),
            Progress = progress ?? new(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(10)),
            Failure = failure ?? new(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(10)),
        };
        loop = new(
            timing,
            services =>
                new(services with { ChangeControl = _admission, StepLimiter = _turns })
                {
                    Observe = observe,
                    Next = next,
                    Execute = (step, token) => execute(step, loop!, token),
                    Due = dueIn ?? (_ => null),
                    Read = desired => _read(desired),
                    Recorded = _recorded,
                    Mark = number => _mark(number),
                    Meanwhile = now => _meanwhile(now),
                },
            report =>
            {
                _seen.Enqueue(NumberDomain.Summarize(report));
                _reported(report);
            }
        );
        return loop;
    }

    private sealed class FakeChangeControl : IChangeControl
    {
        private readonly ConcurrentQueue<StepRequest> _requests = [];
        private int _renewals;
        private int _rests;

        public ChangeSignal Changes { get; } = new();

        public Denied? Held { get; set; }

        /// <summary>Whether only disruptive steps are held, as they are outside a maintenance window.</summary>
        public bool HoldsDisruptiveAlone { get; set; }

        public IEnumerable<StepRequest> Requests => _requests;

        public int Renewals => _renewals;

        public int Rests => _rests;

        public Denied? ReserveSlotOrDeny(StepRequest step)
        {
            _requests.Enqueue(step);
            return step.Disruptive || !HoldsDisruptiveAlone ? step.SupersededDenial ?? Held : null;
        }

        public void RenewSlot(ClusterKey cluster) => Interlocked.Increment(ref _renewals);

        public void ReleaseSlot(ClusterKey cluster) => Interlocked.Increment(ref _rests);
    }

    private sealed class Loop : IAsyncDisposable
    {
        private readonly CancellationTokenSource _stop = new();
        private readonly ApiConnection _connection;
        private readonly NumberDomain _domain;
        private readonly IClusterControl _control;
        private readonly Task _running;

        public Loop(ReconcileTiming timing, Func<DomainServices, NumberDomain> open, Action<ClusterReport> reported)
        {
            // The cache is never started, so no request is sent to this host.
            _connection = ApiConnection.Open(new() { Host = "http://kubernetes.invalid" }, Never, TimeProvider.System);
            var cache = new KubernetesCache(_connection, new("test"), new(), TimeProvider.System, NullLoggerFactory.Instance);
            _domain = open(
                new(
                    _connection.Client,
                    cache,
                    cache.Owner,
                    Leadership.Unconditional,
                    timing,
                    TimeProvider.System,
                    NullLoggerFactory.Instance
                )
            );
            IClusterControl? control = null;
            _control = control = _domain.Runtime.CreateControl(World, () => reported(control!.Report!));
            _running = _control.RunAsync(_stop.Token);
        }

        /// <param name="newer">The reason why a newer manifest is not active yet.</param>
        /// <param name="known">The last status that was recorded in Git.</param>
        public bool Desire(string desired, Blocker? newer = null, RecordedClusterStatus? known = null) =>
            _control.SetDesired(NumberDomain.Document(desired), new("", "c0ffee") { HoldReason = newer, RecordedStatus = known });

        /// <param name="reason">The reason why the newest manifest cannot be used.</param>
        /// <param name="known">The last status that was recorded in Git.</param>
        public bool Keep(Blocker reason, RecordedClusterStatus? known = null, params ImmutableArray<string> approvals) =>
            _control.TryKeepAcceptedManifest(
                new("", "c0ffee")
                {
                    HoldReason = reason,
                    RecordedStatus = known,
                    Approvals = approvals,
                }
            );

        public NumberDesired Desired => ((ClusterLoop<NumberDesired, NumberLive, NumberStep>)_control).Desired!;

        public Task ReconcileNowAsync() => _control.ReconcileNowAsync();

        public Task RefreshAsync() => _domain.Runtime.RefreshReportAsync(World);

        public PlanForecast? Plan() => _domain.Runtime.Plan(World);

        public Task<PlanDraft> PlanAsync(string desired) =>
            _domain.Runtime.PlanAsync(NumberDomain.Document(desired), new("", "c0ffee"), Token);

        /// <summary>Observes the cluster again and compares it with a manifest, as the <c>explain</c> command does.</summary>
        public async Task CompareAsync(string desired) =>
            await _domain.Runtime.ExplainAsync(NumberDomain.Document(desired), new("", "c0ffee"), Token);

        /// <summary>Simulates a watch event for the cluster.</summary>
        public void Change() => _domain.Change();

        public async ValueTask DisposeAsync()
        {
            await _stop.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _running);
            await _domain.Runtime.DisposeAsync();
            _connection.Dispose();
            _stop.Dispose();
        }
    }
}
