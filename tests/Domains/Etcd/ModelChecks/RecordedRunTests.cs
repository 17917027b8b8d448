using GitOpsOperator.Domains.Etcd.Faults;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Engine.Loop.Recording;
using GitOpsOperator.Reconcile.Preflight.Restarts;
using GitOpsOperator.TestKit.ModelChecks;
using Microsoft.Extensions.Logging.Abstractions;

namespace GitOpsOperator.Domains.Etcd.Tests.ModelChecks;

/// <summary>
/// Verifies that a recording is accepted if it matches the model, and that every deviation is reported. These tests use synthetic
/// recordings. The end-to-end tests check real recordings.
/// </summary>
public sealed class RecordedRunTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Run_that_follows_the_model_has_no_disagreements()
    {
        var run = await KeptAsync(Passes(5));

        Assert.Empty(run.Disagreements());
        Assert.True(run.Transitions > 40, $"{run.Transitions}");
    }

    [Fact]
    public async Task Recording_with_a_blocker_is_read_back_and_replayed()
    {
        var blocker = new Blocker(new("write-forbidden"), "services is forbidden", "Grant the permission")
        {
            Fixes = [new BlockerFix.DeletePod("default", "orders-0-0")],
        };
        var pass = Decided(EtcdTestStates.Desired(3), EtcdTestStates.Running(3) with { RefusedClientService = new("hash", blocker) });

        var read = await RecordingFile.KeptAsync(EtcdTestStates.Orders, [pass], file =>
            RecordingFile.ReadAsync<EtcdFacts>(file, "etcd", Token)
        );

        Assert.Equal(blocker, Assert.Single(read).Facts.Live.RefusedClientService?.Reason);
        Assert.Empty(new RecordedRun(read).Disagreements());
    }

    [Fact]
    public void Wait_for_a_slow_dry_run_agrees_with_the_planner()
    {
        var live = EtcdTestStates.Nothing with { PodCheck = PodCheck.CreatePending("timeout") };
        var desired = EtcdTestStates.Desired(3);
        var choice = EtcdPlanner.Create(desired, EtcdHashes.Rendered).Next(live);
        var wait = DecisionText.Format(choice.Decision, choice.Rule, step => step.Describe(live).Sentence);

        Assert.Contains("waiting for a result", wait, StringComparison.Ordinal);
        Assert.Empty(new RecordedRun([Decided(desired, live) with { Decision = wait }]).Disagreements());
    }

    public static TheoryData<string, string> Wrongs =>
        new()
        {
            { "a step is left out", "3 answers is 'as a voter of 3.5.16', where the model knows" },
            { "a member has gone", "1 listed, which was 'voter', is gone" },
            { "another image", "1 pod is '" },
            { "another record", "record is '" },
            { "an unknown member", "unknown members is 'http://elsewhere:2380', where the model knows ''" },
            { "another id", "0 is listed as abc, and was 1000: indexes are never used twice" },
            { "an older copy", "the leader is at LogPosition { Term = 1, Index = 900 }, after LogPosition { Term = 1, Index = 1000 }" },
            { "another decision", "decided was 'grow: nothing', and on the same facts it is '" },
        };

    [Theory]
    [MemberData(nameof(Wrongs))]
    public async Task Deviation_from_the_model_is_reported(string wrong, string named)
    {
        var passes = Passes(5);
        var last = passes.Count - 1;
        switch (wrong)
        {
            case "a step is left out":
                passes.RemoveRange(passes.FindIndex(pass => pass.Decision.Contains("add member orders-3 ", StringComparison.Ordinal)), 12);
                break;
            case "a member has gone":
                passes[last] = Seen(passes[last], EtcdModel.ChangeMember(passes[last].Facts.Live, 1, m => m with { Entry = null }));
                break;
            case "another image":
                passes[last] = Seen(
                    passes[last],
                    EtcdModel.ChangeMember(passes[last].Facts.Live, 1, m =>
                        m with
                        {
                            Pod = m.Pod! with { Image = "elsewhere/etcd:v3.5.16" },
                        }
                    )
                );
                break;
            case "another record":
                passes[last] = Seen(
                    passes[last],
                    passes[last].Facts.Live with
                    {
                        Record = passes[last].Facts.Live.Record! with { NextIndex = 17 },
                    }
                );
                break;
            case "another id":
                passes[last] = Seen(
                    passes[last],
                    EtcdModel.ChangeMember(passes[last].Facts.Live, 0, m => m with { Entry = m.Entry! with { Id = 0xabc } })
                );
                break;
            case "an older copy":
                passes[last] = Seen(
                    passes[last],
                    passes[last].Facts.Live with
                    {
                        IsSettled = true,
                        Members = [.. passes[last].Facts.Live.Members.Select(Behind)],
                    }
                );
                break;
            case "an unknown member":
                passes[last] = Seen(
                    passes[last],
                    passes[last].Facts.Live with
                    {
                        UnknownEntries = [new(1, "x", "http://elsewhere:2380", false)],
                    }
                );
                break;
            default:
                passes[last] = passes[last] with { Decision = "grow: nothing" };
                break;
        }

        Assert.Contains((await KeptAsync(passes)).Disagreements(), disagreement => disagreement.Contains(named, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Briefly_unreachable_member_is_not_a_disagreement()
    {
        var passes = Passes(3);
        var at = passes[^1];
        var unresponsive = at.Facts.Live with { Members = [.. at.Facts.Live.Members.Select(m => m.Index == 1 ? m.OutOfReach() : m)] };
        passes.Add(Decided(at.Facts.Desired, unresponsive));
        passes.Add(at);
        passes.Add(Decided(at.Facts.Desired, EtcdModel.WithoutMembership(at.Facts.Live)));
        passes.Add(at);

        Assert.Empty((await KeptAsync(passes)).Disagreements());
    }

    [Fact]
    public async Task Container_restart_of_a_wiped_member_is_not_a_disagreement()
    {
        var desired = EtcdTestStates.Desired(3);
        var wiped = EtcdModel.ChangeMember(Passes(3)[^1].Facts.Live, 1, MemberFaults.WithoutData);
        var runs = EtcdModel.ChangeMember(wiped, 1, m => m with { Pod = m.Pod! with { IsDataLost = false } });

        Assert.Empty((await KeptAsync([Decided(desired, wiped), Decided(desired, runs)])).Disagreements());
    }

    [Fact]
    public void Fully_executed_plan_counts_as_kept()
    {
        var plans = EtcdPlans.Evaluate(Passes(5));

        Assert.Equal((1, 0), (plans.Kept, plans.Broken.Count));
    }

    [Fact]
    public void Plan_with_a_skipped_or_unlisted_step_counts_as_broken()
    {
        var passes = Passes(3);
        var without = passes.Where(pass => !pass.Decision.Contains("promote orders-1 ", StringComparison.Ordinal));
        var before = passes.FindIndex(pass => pass.Decision.Contains("add member orders-2 ", StringComparison.Ordinal));
        var deleted = EtcdModel.ChangeMember(passes[^1].Facts.Live, 1, m => m.AsUnresponsive() with { StatefulSet = null, Pod = null });
        var surplus = passes.ToList();
        surplus.Insert(before, Decided(passes[^1].Facts.Desired, deleted));

        Assert.Contains("promote orders-1", Assert.Single(EtcdPlans.Evaluate(without).Broken), StringComparison.Ordinal);
        Assert.Contains("Kubernetes objects for orders-1", Assert.Single(EtcdPlans.Evaluate(surplus).Broken), StringComparison.Ordinal);
    }

    [Fact]
    public void Plan_deviations_after_an_external_disturbance_are_ignored()
    {
        var passes = Passes(3).Select((pass, at) => pass with { At = default(DateTimeOffset).AddSeconds(at) }).ToList();
        var late = passes.FindIndex(pass => pass.Decision.Contains("promote orders-1 ", StringComparison.Ordinal));
        var disturbed = passes[late].At;
        passes.RemoveAt(late);

        Assert.Empty(EtcdPlans.Evaluate(passes, disturbed).Broken);
    }

    [Fact]
    public async Task Recorder_stops_writing_at_the_file_size_limit()
    {
        var file = Path.Combine(Directory.CreateTempSubdirectory("recording-").FullName, "recording.jsonl");
        await using (var filled = File.Create(file))
        {
            filled.SetLength(PassRecorder.MaxBytes - 10);
        }

        using (var recorder = new PassRecorder(file, TimeProvider.System, NullLogger<PassRecorder>.Instance))
        {
            recorder.Record(EtcdTestStates.Orders, "decided", "seen");
        }

        Assert.Equal(PassRecorder.MaxBytes - 10, new FileInfo(file).Length);
        Directory.Delete(Path.GetDirectoryName(file)!, recursive: true);
    }

    private static MemberLive Behind(MemberLive member) =>
        member with
        {
            Endpoint = new EndpointLive.Reachable(MemberHealth.GetStatus(member)! with { RaftIndex = 900 }),
        };

    /// <summary>
    /// Returns the reconcile passes that create a cluster of the specified size. The operator observes the cluster after every event.
    /// </summary>
    private static List<RecordedPass<EtcdFacts>> Passes(int size)
    {
        var desired = EtcdTestStates.Desired(size);
        var model = new EtcdModel(desired, EtcdHashes.Rendered);
        var passes = new List<RecordedPass<EtcdFacts>>();
        var live = EtcdTestStates.Nothing;
        while (true)
        {
            passes.Add(Decided(desired, live));
            var next = EtcdPlanner.DecideNextStep(desired, live) is Decision<EtcdStep>.Act act
                ? model.ApplyTo(live, act.Step)
                : model.Advance(live);
            if (ReferenceEquals(next, live))
            {
                return passes;
            }

            live = next;
        }
    }

    private static RecordedPass<EtcdFacts> Decided(EtcdDesired desired, EtcdLive live)
    {
        var (decision, rule) = EtcdPlanner.Decide(desired, live, EtcdHashes.Rendered);
        return new(
            default,
            desired.Cluster.ToString(),
            DecisionText.Format(decision, rule, step => step.Describe(live).Sentence),
            new(desired, live)
        );
    }

    private static RecordedPass<EtcdFacts> Seen(RecordedPass<EtcdFacts> pass, EtcdLive live) =>
        pass with
        {
            Facts = pass.Facts with { Live = live },
        };

    private static Task<RecordedRun> KeptAsync(List<RecordedPass<EtcdFacts>> passes) =>
        RecordingFile.KeptAsync(EtcdTestStates.Orders, passes, file => RecordedRun.ReadAsync(file, isDisturbed: false, Token));
}
