using GitOpsOperator.Domains.Prometheus.Spec;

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
    private const string Zone = "__tmp_topology";
    private const string Hash = "__tmp_hash";
    private const string EveryShard = "__tmp_disable_sharding";
    private const string CurrentShard = "__tmp_current_shard";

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
        var prefix = context.Input.Options.PodsHaveZones ? "__meta_kubernetes_pod" : "__meta_kubernetes_node";
        var label = Relabeling.ToLabelName(ZoneShards.NodeLabel);
        rules.Add(SetIfEmpty(Zone, "(.+);", "__meta_kubernetes_endpointslice_endpoint_zone"));
        rules.Add(SetIfEmpty(Zone, "(.+);true;", $"{prefix}_label_{label}", $"{prefix}_labelpresent_{label}"));
        rules.Add(KeepShardTargets(Zone, ZonePlaceholder));
        rules.AddHashFilter("__address__", zones.PerZone, ZoneIndexPlaceholder);
    }

    public static void AddSharding(this ConfigSequence rules, RenderingContext context, string hashedLabel = "__address__")
    {
        rules.AddActiveShardFilter(context);
        rules.AddHashFilter(hashedLabel, context.Shards, ShardPlaceholder);
    }

    /// <summary>Updates the sharding rules of a previously rendered job for the current number of shards.</summary>
    public static ConfigMapping UpdateSharding(ConfigMapping job, RenderingContext context)
    {
        var (count, placeholder) = context.Zones is { } zones ? (zones.PerZone, ZoneIndexPlaceholder) : (context.Shards, ShardPlaceholder);
        if (job["relabel_configs"] is not ConfigSequence rules)
        {
            return job;
        }

        var updatedRules = new ConfigSequence(rules.Select(rule => rule is ConfigMapping mapping ? UpdateRule(mapping) : rule));
        if (context.Shards != 1)
        {
            updatedRules.AddShardingIfMissing(context);
        }

        return job.With("relabel_configs", updatedRules);

        ConfigMapping UpdateRule(ConfigMapping rule)
        {
            if (rule["action"] is ConfigScalar { Text: "hashmod" } && rule["target_label"] is ConfigScalar { Text: Hash })
            {
                return rule.With("modulus", count);
            }

            if (GetSourceLabels(rule).SequenceEqual([Hash, EveryShard]))
            {
                return KeepShardTargets(Hash, placeholder);
            }

            return GetSourceLabels(rule).SequenceEqual([Zone, EveryShard]) ? KeepShardTargets(Zone, ZonePlaceholder) : rule;
        }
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
                    { "target_label", CurrentShard },
                    { "replacement", ShardPlaceholder },
                    { "action", "replace" },
                }
            );
            rules.Add(
                new ConfigMapping
                {
                    { "source_labels", Relabeling.ToLabelList(CurrentShard) },
                    { "regex", string.Join('|', Enumerable.Range(0, (int)context.Shards)) },
                    { "action", "keep" },
                }
            );
        }
    }

    private static void AddHashFilter(this ConfigSequence rules, string hashedLabel, long modulus, string placeholder)
    {
        rules.Add(SetIfEmpty(Hash, "(.+);", hashedLabel));
        rules.Add(
            new ConfigMapping
            {
                { "source_labels", Relabeling.ToLabelList(Hash) },
                { "target_label", Hash },
                { "modulus", modulus },
                { "action", "hashmod" },
            }
        );
        rules.Add(KeepShardTargets(Hash, placeholder));
    }

    private static ConfigMapping SetIfEmpty(string label, string regex, params string[] sources) =>
        new()
        {
            { "source_labels", Relabeling.ToLabelList([.. sources, label]) },
            { "target_label", label },
            { "regex", regex },
            { "replacement", "$1" },
            { "action", "replace" },
        };

    private static ConfigMapping KeepShardTargets(string label, string placeholder) =>
        new()
        {
            { "source_labels", Relabeling.ToLabelList(label, EveryShard) },
            { "regex", $"{placeholder};|.+;.+" },
            { "action", "keep" },
        };

    /// <summary>
    /// Adds sharding rules unless the job already has a <c>hashmod</c> rule. Such a rule indicates that the user controls sharding.
    /// </summary>
    public static void AddShardingIfMissing(this ConfigSequence rules, RenderingContext context)
    {
        if (!rules.OfType<ConfigMapping>().Any(rule => rule["action"] is ConfigScalar { Text: "hashmod" }))
        {
            rules.AddSharding(context);
        }
    }
}
