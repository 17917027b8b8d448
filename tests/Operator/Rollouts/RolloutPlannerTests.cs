using System.Collections.Immutable;
using GitOpsOperator.Operator.Admission;
using GitOpsOperator.Operator.Rollouts;
using GitOpsOperator.Specs;

namespace GitOpsOperator.Operator.Tests.Rollouts;

/// <summary>
/// Tests a rollout to 60 clusters. The two configured waves have 6 and 18 clusters, and the final wave has the remaining 36.
/// </summary>
public sealed class RolloutPlannerTests
{
    private const string Old = "old";
    private const string New = "new";
    private const string Newer = "newer";

    private static readonly TimeSpan Soak = TimeSpan.FromMinutes(10);

    private readonly Dictionary<ClusterKey, (ClusterOutcome Outcome, DateTimeOffset Since)> _live = [];
    private Rollout _rollout = Rollout.None with { Base = Old };
    private DateTimeOffset _now = DateTimeOffset.UnixEpoch;
    private int _stopAfter = 1;
    private int _atOnce;

    /// <summary>The clusters that have an invalid manifest.</summary>
    private readonly HashSet<int> _unusable = [];

    /// <summary>The clusters that skip a selected resource of the change.</summary>
    private readonly HashSet<int> _lacking = [];

    [Fact]
    public void Wave_starts_after_the_previous_wave_is_healthy_for_its_soak_time()
    {
        Assert.Equal(6, Follow(New).Begins.Length);
        Heal();
        Assert.Empty(Follow(New).Begins);

        _now += Soak - TimeSpan.FromSeconds(1);
        var waits = Follow(New);
        Assert.Empty(waits.Begins);
        Assert.Equal("wave 1 of 3 (canary): 0 of 60 clusters done", waits.Report!.Summary);
        Assert.Matches(@"^wave 2 of 3 \(second\) .* wave 1 of 3 \(canary\) .* 10m$", waits.Held[Cluster(6)].Reason);
        Assert.Equal(_now + TimeSpan.FromSeconds(1), waits.Due);

        _now += TimeSpan.FromSeconds(1);
        Assert.Equal(18, Follow(New).Begins.Length);
        Heal();
        Assert.Equal("wave 2 of 3 (second): 6 of 60 clusters done", Follow(New).Report!.Summary);
        _now += Soak;
        Assert.Equal(36, Follow(New).Begins.Length);
        Assert.NotNull(Follow(New).Report);
        Heal();
        Assert.Null(Follow(New).Report);
        Assert.Equal(New, _rollout.Base);
        Assert.Empty(_rollout.Begun);
    }

    [Fact]
    public void Soak_time_restarts_if_a_cluster_is_briefly_unhealthy()
    {
        Follow(New);
        Heal();
        _now += Soak / 2;
        _live[Cluster(0)] = (ClusterOutcome.UnderWay, _now);
        Assert.Empty(Follow(New).Begins);
        Heal();
        _now += Soak / 2;
        Assert.Empty(Follow(New).Begins);
        _now += Soak / 2;
        Assert.Equal(18, Follow(New).Begins.Length);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Reaching_the_failure_threshold_stops_the_rollout_and_names_the_failed_clusters(int stopAfter)
    {
        _stopAfter = stopAfter;
        Follow(New);
        Heal();
        _now += Soak;
        Follow(New);
        Heal();
        var broken = Enumerable.Range(6, stopAfter).Select(Cluster).ToList();
        broken.ForEach(cluster => _live[cluster] = (ClusterOutcome.Failed, _now));
        _now += Soak * 10;

        var stopped = Follow(New);
        Assert.Empty(stopped.Begins);
        Assert.Equal(36, stopped.Held.Count);
        Assert.All(stopped.Held.Values, held => Assert.Equal(AdmissionBlockers.RolloutStopped, held.Kind));
        Assert.Contains($"because {string.Join(", ", broken)} failed", stopped.Report!.Stopped, StringComparison.Ordinal);

        // The rollout continues if the number of failures is below the threshold.
        _live[broken[0]] = (ClusterOutcome.Healthy, _now - Soak);
        Assert.Equal(36, Follow(New).Begins.Length);
    }

    [Fact]
    public void Rollback_skips_the_waves()
    {
        Follow(New);
        Heal();
        _now += Soak;
        Follow(New);
        _live[Cluster(7)] = (ClusterOutcome.Failed, _now);

        var back = Follow(Old);
        Assert.Equal(24, back.Begins.Length);
        Assert.Empty(back.Held);
        Heal();
        Assert.Null(Follow(Old).Report);
    }

    [Fact]
    public void Rollback_skips_the_waves_after_the_rollout_has_completed()
    {
        foreach (var _ in Enumerable.Range(0, 4))
        {
            Follow(New);
            Heal();
            _now += Soak;
        }

        Assert.Null(Follow(New).Report);
        Assert.Equal(60, Follow(Old).Begins.Length);
    }

    [Fact]
    public void Newer_commit_reaches_failed_clusters_immediately_and_others_by_wave()
    {
        Follow(New);
        Heal();
        _now += Soak;
        Follow(New);
        Heal();
        _live[Cluster(7)] = (ClusterOutcome.Failed, _now);
        Follow(New);

        var mended = Follow(Newer);
        Assert.Equal([.. Enumerable.Range(0, 6).Select(Cluster), Cluster(7)], mended.Begins);
        Heal();
        _now += Soak;
        Assert.Equal(17, Follow(Newer).Begins.Length);
    }

    [Fact]
    public void Wave_limits_the_number_of_concurrent_changes()
    {
        _atOnce = 4;
        Assert.Equal(4, Follow(New).Begins.Length);
        var full = Follow(New);
        Assert.Empty(full.Begins);
        Assert.Matches(@"wave 1 of 3 \(canary\).* limit of 4$", full.Held[Cluster(5)].Reason);
        _live[Cluster(0)] = (ClusterOutcome.Healthy, _now);
        Assert.Equal([Cluster(4)], Follow(New).Begins);
    }

    [Fact]
    public void Suspended_cluster_does_not_block_the_next_wave()
    {
        Follow(New);
        Heal();
        _live[Cluster(3)] = (ClusterOutcome.SwitchedOff, _now);
        _now += Soak;
        Assert.Equal(18, Follow(New).Begins.Length);
        Assert.False(_rollout.Begun[Cluster(3)].IsDone);
    }

    [Fact]
    public void Change_to_a_single_cluster_does_not_wait_for_earlier_waves()
    {
        var plan = Follow(New, only: 59);
        Assert.Equal([Cluster(59)], plan.Begins);
        Assert.Equal("wave 1 of 1 (rest): 0 of 1 clusters done", plan.Report!.Summary);
    }

    /// <summary>The canary's desired state is unknown, so its health does not show that the change is safe.</summary>
    [Fact]
    public void Invalid_manifest_blocks_later_waves_until_it_is_fixed()
    {
        _unusable.Add(0);
        var plan = Follow(New);
        Assert.Equal(Enumerable.Range(1, 5).Select(Cluster), plan.Begins);
        Heal();
        _now += Soak * 10;

        var waits = Follow(New);

        Assert.Empty(waits.Begins);
        Assert.Matches(@"^wave 2 of 3 \(second\) .* wave 1 of 3 \(canary\).* etcd/c00 .* invalid manifest$", waits.Held[Cluster(6)].Reason);
        _unusable.Clear();
        Assert.Equal([Cluster(0)], Follow(New).Begins);
        Heal();
        _now += Soak;
        Assert.Equal(18, Follow(New).Begins.Length);
    }

    [Fact]
    public void Invalid_fix_for_a_failed_cluster_keeps_the_rollout_stopped()
    {
        Follow(New);
        Heal();
        _live[Cluster(0)] = (ClusterOutcome.Failed, _now);
        Assert.NotNull(Follow(New).Report!.Stopped);

        _unusable.Add(0);
        var stopped = Follow(Newer);

        Assert.Empty(stopped.Begins);
        Assert.All(stopped.Held.Values, held => Assert.Equal(AdmissionBlockers.RolloutStopped, held.Kind));
    }

    /// <summary>Otherwise, the cluster would roll back to its previous spec and later roll forward again.</summary>
    [Fact]
    public void Cluster_keeps_its_rollout_revision_after_its_manifest_becomes_invalid()
    {
        Follow(New);
        Heal();
        _unusable.Add(0);
        Follow(New);

        Assert.Equal(New, _rollout.Begun[Cluster(0)].Revision);
    }

    [Fact]
    public void Cluster_with_a_skipped_resource_blocks_later_waves_until_it_is_fixed()
    {
        _lacking.Add(0);
        Assert.Equal(6, Follow(New).Begins.Length);
        Heal();
        _now += Soak;

        var waits = Follow(New);

        Assert.Empty(waits.Begins);
        Assert.EndsWith("etcd/c00 has selected an invalid resource", waits.Held[Cluster(6)].Reason, StringComparison.Ordinal);
        _lacking.Clear();
        Assert.Equal(18, Follow(New).Begins.Length);
    }

    /// <summary>A restarted operator has not observed the failure and needs time to detect it again.</summary>
    [Fact]
    public void Failure_persists_until_the_cluster_is_healthy_or_gets_a_newer_commit()
    {
        _atOnce = 4;
        Follow(New);
        _live[Cluster(0)] = (ClusterOutcome.Failed, _now);
        Follow(New);
        _live[Cluster(0)] = (ClusterOutcome.UnderWay, _now);
        _live[Cluster(1)] = (ClusterOutcome.Healthy, _now);

        var stopped = Follow(New);

        Assert.Empty(stopped.Begins);
        Assert.Contains("because etcd/c00 failed", stopped.Report!.Stopped, StringComparison.Ordinal);
        Assert.Contains(Cluster(0), Follow(Newer).Begins);
        Assert.Null(Follow(Newer).Report!.Stopped);
    }

    /// <summary>A rollout cannot complete while a manifest is invalid, but new commits are still rolled out.</summary>
    [Fact]
    public void Rollback_skips_the_waves_while_another_manifest_is_invalid()
    {
        _unusable.Add(59);
        foreach (var revision in (string[])[New, New, New, Newer, Newer])
        {
            Follow(revision);
            Heal();
            _now += Soak;
        }

        // The last wave has not received the newer commit yet.
        Assert.Equal(24, Follow(New).Begins.Length);
    }

    [Fact]
    public void Invalid_manifest_alone_does_not_start_a_rollout()
    {
        _unusable.Add(0);
        Assert.Null(Follow(Old).Report);
    }

    /// <summary>The next wave must start when the wait ends, even if there is no new commit.</summary>
    [Fact]
    public void Planner_schedules_the_next_wave_after_a_tolerated_failure()
    {
        _stopAfter = 2;
        Follow(New);
        Heal();
        _now += Soak;
        _live[Cluster(0)] = (ClusterOutcome.Failed, _now);
        Assert.Equal(_now + Soak, Follow(New).Due);
        _now += Soak;
        Assert.Equal(18, Follow(New).Begins.Length);
    }

    private static ClusterKey Cluster(int number) => new("etcd", "default", $"c{number:00}");

    /// <summary>
    /// Runs the planner and marks the clusters that it starts as progressing. The rollout state is serialized and read back on every call.
    /// </summary>
    private RolloutPlan Follow(string revision, int? only = null)
    {
        var waves = new Waves([new("canary", null, ["*"], Soak, _atOnce), new("second", null, ["*"], Soak, 0)], _stopAfter);
        var clusters = Enumerable
            .Range(0, 60)
            .Select(number =>
            {
                var (outcome, since) = _live.GetValueOrDefault(Cluster(number), (ClusterOutcome.Healthy, DateTimeOffset.UnixEpoch));
                return new RolloutCluster(
                    Cluster(number),
                    number < 6 ? 0
                        : number < 24 ? 1
                        : 2,
                    only is null || only == number ? revision : Old,
                    _rollout.Base,
                    outcome,
                    since
                )
                {
                    IsUnusable = _unusable.Contains(number),
                    LacksPart = _lacking.Contains(number),
                };
            });
        var plan = RolloutPlanner.Decide(waves, Rollout.Read(_rollout.Write()), revision, clusters, isWhole: _unusable.Count == 0, _now);
        _rollout = plan.Rollout;
        foreach (var cluster in plan.Begins)
        {
            _live[cluster] = (ClusterOutcome.UnderWay, _now);
        }

        return plan;
    }

    private void Heal()
    {
        foreach (var cluster in _live.Keys.Where(cluster => _live[cluster].Outcome != ClusterOutcome.Healthy).ToList())
        {
            _live[cluster] = (ClusterOutcome.Healthy, _now);
        }
    }
}
