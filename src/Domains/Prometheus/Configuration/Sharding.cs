using GitOpsOperator.Domains.Prometheus.Configuration.Jobs;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// Builds the relabeling rules that assign each target to one shard. The shard number is the hash of the target's address modulo the shard
/// count. A job can set <c>__tmp_hash</c> to hash a value other than the address. If a job sets <c>__tmp_disable_sharding</c>, every shard
/// scrapes the target.
/// </summary>
internal static class Sharding
{
    public const string ShardPlaceholder = "$(SHARD)";
    public const string ZonePlaceholder = "$(TOPOLOGY_ZONE)";
    public const string ZoneIndexPlaceholder = "$(INZONE_SHARD)";
    private const string ZoneLabel = "__tmp_topology";
    private const string HashLabel = "__tmp_hash";
    private const string DisableShardingLabel = "__tmp_disable_sharding";
    private const string CurrentShardLabel = "__tmp_current_shard";

    /// <summary>
    /// Adds zone-aware sharding rules if zones are configured, and ordinary sharding rules otherwise. A target's zone comes from its
    /// endpoint or from its node's label. A job can override the zone by setting <c>__tmp_topology</c>.
    /// </summary>
    public static void AddShardingByZone(this ConfigSequence rules, RenderingContext context)
    {
        if (context.Zones is not { } zones)
        {
            rules.AddSharding(context);
            return;
        }

        rules.AddActiveShardFilter(context);
        var metaLabelPrefix = context.Input.Options.PodsHaveZones ? "__meta_kubernetes_pod" : "__meta_kubernetes_node";
        var topologyKey = Relabeling.ToLabelName(ZoneShards.NodeLabel);
        rules.Add(CreateSetIfEmptyRule(ZoneLabel, regex: "(.+);", "__meta_kubernetes_endpointslice_endpoint_zone"));
        rules.Add(
            CreateSetIfEmptyRule(
                ZoneLabel,
                regex: "(.+);true;",
                $"{metaLabelPrefix}_label_{topologyKey}",
                $"{metaLabelPrefix}_labelpresent_{topologyKey}"
            )
        );
        rules.Add(CreateKeepShardTargetsRule(ZoneLabel, ZonePlaceholder));
        rules.AddHashFilter("__address__", zones.ShardsPerZone, ZoneIndexPlaceholder);
    }

    public static void AddSharding(this ConfigSequence rules, RenderingContext context, string hashedLabel = "__address__")
    {
        rules.AddActiveShardFilter(context);
        rules.AddHashFilter(hashedLabel, context.ShardCount, ShardPlaceholder);
    }

    /// <summary>Updates the sharding rules of a previously rendered job for the current number of shards.</summary>
    public static ConfigMapping UpdateSharding(ConfigMapping job, RenderingContext context)
    {
        if (job["relabel_configs"] is not ConfigSequence rules)
        {
            return job;
        }

        var updatedRules = new ConfigSequence(rules.Select(rule => UpdateShardingRule(rule, context)));
        if (context.ShardCount != 1)
        {
            updatedRules.AddShardingIfMissing(context);
        }

        return job.With("relabel_configs", updatedRules);
    }

    private static ConfigNode UpdateShardingRule(ConfigNode node, RenderingContext context)
    {
        if (node is not ConfigMapping rule)
        {
            return node;
        }

        var computesShardNumber =
            rule["action"] is ConfigScalar { Text: "hashmod" } && rule["target_label"] is ConfigScalar { Text: HashLabel };
        if (computesShardNumber)
        {
            long shardCount = context.Zones is { } zones ? zones.ShardsPerZone : context.ShardCount;
            return rule.With("modulus", shardCount);
        }

        var filtersByShardNumber = GetSourceLabels(rule).SequenceEqual([HashLabel, DisableShardingLabel]);
        if (filtersByShardNumber)
        {
            var placeholder = context.Zones is null ? ShardPlaceholder : ZoneIndexPlaceholder;
            return CreateKeepShardTargetsRule(HashLabel, placeholder);
        }

        var filtersByZone = GetSourceLabels(rule).SequenceEqual([ZoneLabel, DisableShardingLabel]);
        return filtersByZone ? CreateKeepShardTargetsRule(ZoneLabel, ZonePlaceholder) : rule;
    }

    private static IEnumerable<string> GetSourceLabels(ConfigMapping rule) =>
        rule["source_labels"] is ConfigSequence labels ? labels.OfType<ConfigScalar>().Select(label => label.Text) : [];

    private static void AddActiveShardFilter(this ConfigSequence rules, RenderingContext context)
    {
        if (context.Input.Options.OnlyActiveShardsScrape)
        {
            rules.Add(
                new ConfigMapping
                {
                    { "target_label", CurrentShardLabel },
                    { "replacement", ShardPlaceholder },
                    { "action", "replace" },
                }
            );
            rules.Add(
                new ConfigMapping
                {
                    { "source_labels", Relabeling.ToLabelList(CurrentShardLabel) },
                    { "regex", string.Join('|', Enumerable.Range(0, (int)context.ShardCount)) },
                    { "action", "keep" },
                }
            );
        }
    }

    private static void AddHashFilter(this ConfigSequence rules, string hashedLabel, long modulus, string placeholder)
    {
        rules.Add(CreateSetIfEmptyRule(HashLabel, regex: "(.+);", hashedLabel));
        rules.Add(
            new ConfigMapping
            {
                { "source_labels", Relabeling.ToLabelList(HashLabel) },
                { "target_label", HashLabel },
                { "modulus", modulus },
                { "action", "hashmod" },
            }
        );
        rules.Add(CreateKeepShardTargetsRule(HashLabel, placeholder));
    }

    private static ConfigMapping CreateSetIfEmptyRule(string label, string regex, params string[] sourceLabels) =>
        new()
        {
            { "source_labels", Relabeling.ToLabelList([.. sourceLabels, label]) },
            { "target_label", label },
            { "regex", regex },
            { "replacement", "$1" },
            { "action", "replace" },
        };

    private static ConfigMapping CreateKeepShardTargetsRule(string label, string placeholder) =>
        new()
        {
            { "source_labels", Relabeling.ToLabelList(label, DisableShardingLabel) },
            { "regex", $"{placeholder};|.+;.+" },
            { "action", "keep" },
        };

    /// <summary>
    /// Adds sharding rules unless the job already has a <c>hashmod</c> rule. Such a rule indicates that the user controls sharding.
    /// </summary>
    public static void AddShardingIfMissing(this ConfigSequence rules, RenderingContext context)
    {
        var hasShardingRule = rules.OfType<ConfigMapping>().Any(rule => rule["action"] is ConfigScalar { Text: "hashmod" });
        if (!hasShardingRule)
        {
            rules.AddSharding(context);
        }
    }
}
