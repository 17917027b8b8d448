using System.Text.RegularExpressions;
using GitOpsOperator.Domains.Prometheus.Resharding;
using GitOpsOperator.Preview;
using static GitOpsOperator.Domains.Prometheus.Live.Access.RecentAlertState;
using static GitOpsOperator.Domains.Prometheus.Tests.Planning.PrometheusTestStates;

namespace GitOpsOperator.Domains.Prometheus.Tests.Live;

/// <summary>
/// In these tests, a replica is three characters: its shard, its number of shards, and the initial of the alert's state. The alert became
/// active in the order of the replicas.
/// </summary>
public sealed class AlertHandoverTests
{
    private static readonly AlertLabels Down = AlertLabels.None.With("alertname", "Down");

    [Theory]
    [InlineData("01F 12P", 2, "")]
    [InlineData("01F 12F", 2, "0")]
    [InlineData("02R 12F", 2, "0")]
    [InlineData("02F 12R", 2, "1")]
    [InlineData("02R 12R", 2, "")]
    [InlineData("03F 13F 23F", 3, "01")]
    [InlineData("01F 12F", 1, "")]
    [InlineData("12F 02F", 3, "1")]
    [InlineData("02F 02R 12F 12R", 2, "")]
    public void Shard_mutes_an_alert_only_while_another_shard_sends_it(string replicas, int desiredShards, string expected)
    {
        var alerts = new ShardAlerts(Parse(replicas), desiredShards);

        Assert.Equal(expected, string.Concat(Enumerable.Range(0, 3).Where(shard => alerts.ListMuted(shard).Any())));
    }

    [Theory]
    [InlineData("12P 01F", 30, true)]
    [InlineData("12P 01F", 61, false)]
    [InlineData("12R 01F", 0, true)]
    [InlineData("12R 01F", 1, false)]
    [InlineData("12F 01F", 0, false)]
    [InlineData("12P 01P", 0, false)]
    [InlineData("12P 02F", 0, false)]
    public void New_shard_is_behind_until_it_fires_the_alerts_of_its_targets(string replicas, int minutes, bool expected)
    {
        var parsed = Parse(replicas);

        Assert.Equal(expected, new ShardAlerts(parsed, desiredShards: 2).IsBehind(parsed[0], TimeSpan.FromMinutes(minutes)));
    }

    [Theory]
    [InlineData(" []\n")]
    [InlineData("\n  - action: labeldrop\n")]
    public void Rule_drops_exactly_its_alert_whatever_the_labels_contain(string existingRules)
    {
        const string Value = "it's \"a\" (b|c) $1\nü # x";
        var replicas = Parse("02R 12F");
        replicas.ForEach(replica => replica.Alerts[0] = new(Down.With("a\"b", Value), replica.Alerts[0].State, replica.Alerts[0].ActiveAt));
        replicas[0].Alerts.Add(new(Down.With("a\"b", Value).With("pod", "a"), Firing, ActiveAt: 1));
        var original = new MarkedText("0123456789abcdef", $"alerting:\n  alert_relabel_configs:{existingRules}  alertmanagers: []\n");

        var muted = MuteRules.AddTo(original, new ShardAlerts(replicas, desiredShards: 2).ListMuted(0));

        var withDotNetEscapes = Regex.Replace(muted.Text, @"\\x\{(\w+)\}", match => $@"\u{match.Groups[1].Value.PadLeft(4, '0')}");
        var rule = new Prometheus.Preview.RelabelRule(
            ConfigReader.ListItems(ConfigReader.ReadSection(withDotNetEscapes, "alerting"), "alert_relabel_configs").First()
        );
        Assert.Equal([true, false], replicas[0].Alerts.Select(alert => rule.Apply(alert.Labels) is null));
        Assert.NotEqual(original.Digest, muted.Digest);
        Assert.DoesNotContain("action: drop", MuteRules.RemoveFrom(muted.Text), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(2, 3)]
    [InlineData(3, 2)]
    public async Task Exchanging_shards_scrape_both_shares_before_they_drop_a_target(int shardsBefore, int shardsAfter)
    {
        var desired = Desired($"shards: {shardsAfter}\nserviceMonitorSelector: {{}}");
        var running = await RunningAsync(Desired($"shards: {shardsBefore}\nserviceMonitorSelector: {{}}"));
        var live = await (running with { ExchangesAlerts = true }).SeenByAsync(desired);
        var bothShares = TargetExchange.AddNextShares(live.Rendered.ForRunningPods!, shardsAfter);

        var (end, steps) = Walk(desired, live with { Rendered = live.Rendered with { ForRunningPods = bothShares } });

        var published = steps.OfType<ServerStep.Publish>().Where(step => step.Reason == PublishReason.Change);
        Assert.Equal([bothShares.Digest, live.Rendered.Files!.Digest], published.Select(step => step.Files.Digest));
        Assert.Contains($"__tmp_next_shard, modulus: {shardsAfter},", bothShares.Shards[0].Text, StringComparison.Ordinal);
        Assert.IsType<Decision<ServerStep>.Converged>(PrometheusPlanner.DecideNext(desired, end));
    }

    private static List<ShardReplica> Parse(string replicas) =>
        [
            .. from item in replicas.Split(' ').Index()
            let text = item.Item
            let process = new PrometheusProcess("3.5.3", true, null, [], true, 1) { ScrapingShards = text[1] - '0' }
            let state = new[] { Resolved, Pending, Firing }.Single(candidate => $"{candidate}"[0] == text[2])
            select new ShardReplica(
                text[0] - '0',
                text,
                process,
                LoadedAt: 0,
                [new(Down, state, ActiveAt: state == Resolved ? 0 : item.Index + 1)]
            ),
        ];
}
