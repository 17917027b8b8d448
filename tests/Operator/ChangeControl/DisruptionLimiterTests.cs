using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Operator.ChangeControl;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Operator.Tests.ChangeControl;

public sealed class DisruptionLimiterTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly ChangeSignal _changes = new();

    [Fact]
    public void Limiter_rejects_clusters_over_the_limit_and_keeps_admitting_slot_holders()
    {
        var limiter = new DisruptionLimiter(2, _changes, _time);

        Assert.Null(limiter.AcquireOrExplainWait(Of("a"), false));
        Assert.Null(limiter.AcquireOrExplainWait(Of("b"), false));
        Assert.Matches(@"2 clusters .*changed.*: etcd/a, etcd/b\)$", limiter.AcquireOrExplainWait(Of("c"), false));
        Assert.EndsWith("at a time", limiter.AcquireOrExplainWait(new("etcd", "tenant", "d"), false), StringComparison.Ordinal);
        Assert.Null(limiter.AcquireOrExplainWait(Of("a"), false));
    }

    [Fact]
    public void Release_notifies_waiters_and_the_longest_waiter_gets_the_slot()
    {
        var limiter = new DisruptionLimiter(1, _changes, _time);
        limiter.AcquireOrExplainWait(Of("a"), false);
        Assert.NotNull(limiter.AcquireOrExplainWait(Of("c"), false));
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.NotNull(limiter.AcquireOrExplainWait(Of("b"), false));
        var notified = _changes.Count;

        limiter.Release(Of("a"));

        Assert.Equal(notified + 1, _changes.Count);
        Assert.NotNull(limiter.AcquireOrExplainWait(Of("b"), false));
        Assert.NotNull(limiter.AcquireOrExplainWait(Of("a"), false));
        Assert.Null(limiter.AcquireOrExplainWait(Of("c"), false));
    }

    [Fact]
    public void Repairs_and_changes_have_separate_limits()
    {
        var limiter = new DisruptionLimiter(1, _changes, _time);
        Assert.Null(limiter.AcquireOrExplainWait(Of("a"), false));
        Assert.NotNull(limiter.AcquireOrExplainWait(Of("b"), false));

        Assert.Null(limiter.AcquireOrExplainWait(Of("c"), true));
        Assert.Matches(@"1 cluster .*repaired.*: etcd/c\)$", limiter.AcquireOrExplainWait(Of("d"), true));

        limiter.Release(Of("a"));
        Assert.Null(limiter.AcquireOrExplainWait(Of("b"), false));
    }

    [Fact]
    public void Cluster_with_a_change_slot_needs_no_second_slot_for_a_repair()
    {
        var limiter = new DisruptionLimiter(1, _changes, _time);
        limiter.AcquireOrExplainWait(Of("a"), false);
        limiter.AcquireOrExplainWait(Of("b"), true);

        Assert.Null(limiter.AcquireOrExplainWait(Of("a"), true));
    }

    [Fact]
    public void Cluster_with_a_repair_slot_must_still_wait_for_a_change_slot()
    {
        var limiter = new DisruptionLimiter(1, _changes, _time);
        limiter.AcquireOrExplainWait(Of("a"), false);
        limiter.AcquireOrExplainWait(Of("b"), true);

        Assert.NotNull(limiter.AcquireOrExplainWait(Of("b"), false));
        Assert.Null(limiter.AcquireOrExplainWait(Of("c"), true));
    }

    /// <summary>Otherwise, a change that is waiting for its maintenance window would run right after the repair.</summary>
    [Fact]
    public void Repair_slot_does_not_count_as_a_change_in_progress()
    {
        var limiter = new DisruptionLimiter(1, _changes, _time);
        limiter.AcquireOrExplainWait(Of("a"), false);
        limiter.AcquireOrExplainWait(Of("b"), true);

        Assert.True(limiter.IsChanging(Of("a")));
        Assert.False(limiter.IsChanging(Of("b")));
    }

    [Fact]
    public void Waiter_that_stops_retrying_does_not_block_the_queue()
    {
        var limiter = new DisruptionLimiter(1, _changes, _time);
        limiter.AcquireOrExplainWait(Of("a"), false);
        limiter.AcquireOrExplainWait(Of("b"), false);
        limiter.Release(Of("a"));
        _time.Advance(TimeSpan.FromMinutes(3));

        Assert.Null(limiter.AcquireOrExplainWait(Of("c"), false));
    }

    [Fact]
    public void Slot_expires_after_the_timeout_without_progress()
    {
        var limiter = new DisruptionLimiter(1, _changes, _time);
        limiter.AcquireOrExplainWait(Of("a"), false);
        _time.Advance(DisruptionLimiter.SlotTimeout - TimeSpan.FromSeconds(1));
        Assert.Null(limiter.AcquireOrExplainWait(Of("a"), false));
        Assert.NotNull(limiter.AcquireOrExplainWait(Of("b"), false));
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.Null(limiter.AcquireOrExplainWait(Of("b"), false));
        Assert.False(limiter.IsChanging(Of("a")));
    }

    [Fact]
    public void Renewed_slot_does_not_expire()
    {
        var limiter = new DisruptionLimiter(1, _changes, _time);
        limiter.AcquireOrExplainWait(Of("a"), false);
        _time.Advance(DisruptionLimiter.SlotTimeout - TimeSpan.FromSeconds(1));
        limiter.Renew(Of("a"));
        limiter.Renew(Of("b"));
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.NotNull(limiter.AcquireOrExplainWait(Of("b"), false));
        Assert.True(limiter.IsChanging(Of("a")));
    }

    [Theory, InlineData(1), InlineData(3), InlineData(7)]
    public void Random_workload_never_exceeds_the_limit_and_starves_no_cluster(int limit)
    {
        var random = new Random(limit);
        var limiter = new DisruptionLimiter(limit, _changes, _time);
        var clusters = Enumerable.Range(0, 20).Select(number => Of($"c{number}")).ToArray();
        var turns = clusters.ToDictionary(cluster => cluster, _ => 0);
        var inside = new HashSet<ClusterKey>();
        for (var round = 0; round < 20_000; round++)
        {
            _time.Advance(TimeSpan.FromMilliseconds(500));
            var cluster = clusters[random.Next(clusters.Length)];
            if (inside.Contains(cluster) && random.Next(3) == 0)
            {
                limiter.Release(cluster);
                inside.Remove(cluster);
            }
            else if (limiter.AcquireOrExplainWait(cluster, isUrgent: false) is null && inside.Add(cluster))
            {
                turns[cluster]++;
            }

            Assert.True(inside.Count <= limit);
        }

        Assert.True(
            turns.Values.Min() * 3 >= turns.Values.Max(),
            string.Join(", ", turns.Select(entry => $"{entry.Key} had {entry.Value} turns"))
        );
    }

    private static ClusterKey Of(string name) => new("etcd", "default", name);
}
