using GitOpsOperator.Reconcile.Reviews;
using GitOpsOperator.Reconcile.Reviews.Text;
using static GitOpsOperator.Domains.Valkey.Tests.ValkeyTestStates;

namespace GitOpsOperator.Domains.Valkey.Tests.Planning;

public sealed class ClientEffectTests
{
    private const string Cache = "config: {maxmemory: 400Mi, maxmemory-policy: allkeys-lru}";

    [Theory]
    [InlineData("+get +set", "+@all -@dangerous", "^Safe: .*cluster$")]
    [InlineData("+@read +@connection", "+@all -@dangerous", "^Safe: .*with 1 warning$")]
    [InlineData("+@read +keys", "+@all -@dangerous", "^Outage: user default loses access to keys, sort_ro$")]
    [InlineData("+@read", "+@read -@dangerous", "^Outage: user default loses access to keys, sort_ro$")]
    [InlineData("+@all", "+@read", "^Outage: user default loses access to .* and [0-9]+ more$")]
    public void Headline_names_the_commands_that_a_user_loses(string before, string after, string headline)
    {
        static ValkeyDesired WithRules(string rules) => Desire($"auth: {{defaultUser: {{rules: '~* {rules}'}}}}");

        Assert.Matches(headline, DescribeVerdict(Plan(WithRules(after), Converge(WithRules(before)))));
    }

    [Theory]
    [InlineData("maxmemory: 400Mi, maxmemory-policy: noeviction", "^Outage: maxmemory .* so writes fail$")]
    [InlineData("maxmemory: 300Mi, maxmemory-policy: allkeys-lru", "^Needs approval: maxmemory .* evicts keys")]
    [InlineData("maxmemory: 300Mi, maxmemory-policy: noeviction", "^Needs approval: maxmemory .* so writes fail$")]
    public void Headline_distinguishes_failed_writes_from_evicted_keys(string config, string headline) =>
        Assert.Matches(headline, DescribeVerdict(Plan(Desire($"config: {{{config}}}"), Fill(Converge(Desire(Cache))))));

    [Theory]
    [InlineData("maxmemory: 500Mi, maxmemory-policy: allkeys-lru", true)]
    [InlineData("maxmemory: 400Mi, maxmemory-policy: noeviction", true)]
    [InlineData("maxmemory: 400Mi, maxmemory-policy: allkeys-lfu", false)]
    public void Plan_mentions_that_a_later_revert_can_evict_keys(string config, bool hasNote)
    {
        var plan = Plan(Desire($"config: {{{config}}}"), Converge(Desire(Cache)));

        Assert.StartsWith("Safe", DescribeVerdict(plan), StringComparison.Ordinal);
        Assert.Equal(hasNote, plan.Notes.Any(note => note.StartsWith("a revert needs an approval", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("", "proto-max-bulk-len: 1gb, maxclients: 20000, hz: 50, io-threads: 4, tcp-backlog: 1024", "^Safe")]
    [InlineData("proto-max-bulk-len: 1gb", "", "^At risk: proto-max-bulk-len .* larger values are rejected$")]
    [InlineData("", "maxclients: 200", "^Safe")]
    [InlineData("", "maxclients: 199", "^At risk: maxclients changes from 10000 to 199")]
    [InlineData("", "maxmemory: 1000mb", "^At risk: maxmemory exceeds 75%")]
    [InlineData("maxmemory: 1000mb", "maxmemory: 1000mb, hz: 20", "^Safe")]
    [InlineData("timeout: 300", "", "^Safe")]
    [InlineData("", "timeout: 300", "^At risk: timeout")]
    [InlineData("", "appendfsync: always", "^Safe")]
    [InlineData("", "appendfsync: 'no'", "^At risk: appendfsync")]
    [InlineData("notify-keyspace-events: Ex", "notify-keyspace-events: KEA", "^Safe")]
    [InlineData("notify-keyspace-events: Ex", "", "^At risk: notify-keyspace-events changes from xE to none")]
    [InlineData("", "client-output-buffer-limit: pubsub 64mb 0 0", "^Safe")]
    [InlineData("", "client-output-buffer-limit: normal 1mb 0 0", "^At risk: client-output-buffer-limit")]
    [InlineData("", "client-output-buffer-limit: pubsub 64mb 16mb 0", "^Partly checked.* client-output-buffer-limit on valkey/")]
    [InlineData("", "hash-seed: a", "^Partly checked.* hash-seed on valkey/")]
    public void Setting_is_safe_only_in_a_harmless_direction(string before, string after, string headline)
    {
        var live = Converge(Desire($"config: {{{before}}}"));
        live = live.WithServer(live.Primary.Index, server => server with { Connections = 100 });

        Assert.Matches(headline, DescribeVerdict(Plan(Desire($"config: {{{after}}}"), live)));
    }

    [Theory, InlineData(300, true), InlineData(600, false)]
    public void Larger_backlog_is_safe_only_if_the_keys_leave_room_for_it(int usedMebibytes, bool isSafe)
    {
        var live = Converge(Desire("config: {maxmemory: 750Mi}"));
        live = live.WithServer(live.Primary.Index, server => server with { UsedMemory = usedMebibytes << 20 });

        var verdict = DescribeVerdict(Plan(Desire("config: {maxmemory: 750Mi, repl-backlog-size: 150Mi}"), live));

        Assert.Equal(isSafe, verdict.StartsWith("Safe", StringComparison.Ordinal));
    }

    [Fact]
    public void Upgrade_states_that_older_releases_cannot_read_the_data() =>
        Assert.Equal(
            "Cannot be undone: Valkey releases before 9.2 can no longer read the data",
            DescribeVerdict(Plan(Desire("version: 9.2.0"), Converge(Desire())))
        );

    [Theory, InlineData(1, true), InlineData(2, false)]
    public void Single_member_has_no_failover(int size, bool endsFailover) =>
        Assert.Equal(endsFailover, Plan(Desire($"size: {size}"), Converge(Desire())).EndsFailover);

    private static ValkeyLive Fill(ValkeyLive live) =>
        live.Members.Aggregate(live, (state, member) => state.WithServer(member.Index, server => server with { UsedMemory = 399 << 20 }));

    private static PlanForecast Plan(ValkeyDesired desired, ValkeyLive live)
    {
        var plan = ValkeyForecast.ComputePlan(desired, live);
        var revert = ValkeyForecast.ComputeRevert(desired, live, (ValkeyLive)plan.End!);
        return new PlanDraft(plan, [PlanFindings.FromRevert(plan, revert)]).Conclude();
    }

    private static string DescribeVerdict(PlanForecast plan) =>
        ReviewMessages.DescribeVerdict(
            new()
            {
                Head = "",
                TotalClusterCount = 1,
                Clusters = [new(plan.Cluster, ManifestChangeKind.Changed, [], plan)],
            }
        );
}
