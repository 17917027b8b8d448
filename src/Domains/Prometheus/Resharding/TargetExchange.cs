namespace GitOpsOperator.Domains.Prometheus.Resharding;

/// <summary>
/// If neither number of shards divides the other, each existing shard both gains and loses targets. It then scrapes its old and its new
/// share for a while, so that no shard has to drop a target first.
/// </summary>
internal static partial class TargetExchange
{
    /// <summary>Returns true if existing shards exchange targets, and an alert may move with them.</summary>
    public static bool IsNeeded(PrometheusDesired desired, PrometheusLive live) =>
        live.Confirmed is { Shards: [{ ScrapingShards: > 1 and var shardCount }, ..], Settings: { } settings } confirmed
        && Math.Max(shardCount, desired.Shards) % Math.Min(shardCount, desired.Shards) != 0
        && (ZoneShards.FromSpec(settings.Spec) ?? ZoneShards.FromSpec(desired.Spec)) is null
        && (
            confirmed.NextShardCount is not null
            || live.Shards.SelectMany(shard => shard.Replicas).Any(replica => replica.ListAlertRules().Any(rule => rule.IsFiring))
        );

    public static PrometheusFiles AddNextShares(PrometheusFiles files, int nextShardCount)
    {
        string AddRules(string text, string digest, string shard) =>
            HashRuleRegex()
                .Replace(text, rule => WrapHashRule(rule.Value, shard, nextShardCount))
                .Replace(digest, Rehash(digest), StringComparison.Ordinal);

        string Rehash(string digest) => Digests.HashParts([digest, $"{nextShardCount}"]);

        MarkedText AddToShard(MarkedText shard, int index) =>
            shard.ScrapingShards == files.Shards[0].ScrapingShards
                ? shard with
                {
                    Digest = Rehash(shard.Digest),
                    Text = $"{AddRules(shard.Text, shard.Digest, $"{index}")}{PrometheusFiles.NextShardCountComment}{nextShardCount}\n",
                }
                : shard;

        return files.Shards[0].ScrapingShards == nextShardCount
            ? files
            : files with
            {
                Shards = [.. files.Shards.Select(AddToShard)],
                Jobs =
                [
                    .. files.Jobs.Select(jobs => new MarkedJobs(
                        Rehash(jobs.Digest),
                        AddRules(jobs.Text, jobs.Digest, Sharding.ShardPlaceholder)
                    )),
                ],
            };
    }

    /// <summary>The rules leave no label behind, because Prometheus identifies a target by its temporary labels too.</summary>
    private static string WrapHashRule(string hashRule, string shard, int nextShardCount) =>
        $"  - {{source_labels: [__tmp_hash], target_label: {Sharding.NextShardLabel}, modulus: {nextShardCount}, action: hashmod}}\n"
        + hashRule
        + $"  - {{source_labels: [{Sharding.NextShardLabel}], regex: '({shard})', target_label: __tmp_hash, action: replace}}\n"
        + $"  - {{regex: {Sharding.NextShardLabel}, action: labeldrop}}\n";

    [GeneratedRegex(
        @"^  - source_labels:\n    - __tmp_hash\n    target_label: __tmp_hash\n    modulus: \d+\n    action: hashmod\n",
        RegexOptions.Multiline
    )]
    private static partial Regex HashRuleRegex();
}
