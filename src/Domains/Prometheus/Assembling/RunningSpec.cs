using System.Text.Json.Nodes;

namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>
/// Derives a Prometheus spec that keeps the version, shard count and retention of the running pods. While a change to those settings is
/// pending, the operator renders files from the derived spec, so that the running pods can load them. This class has no side effects.
/// </summary>
internal static class RunningSpec
{
    /// <summary>Returns the derived spec, or null if the running pods can use the given spec unchanged.</summary>
    public static SpecNode? DeriveForRunningPods(SpecNode spec, PrometheusManifest manifest, PrometheusLive live)
    {
        if (live.Confirmed is not { Shards: [var firstShard, ..] })
        {
            return null;
        }

        var servingVersion = live.VersionStillServing ?? live.Version;
        if (servingVersion is not { } liveVersion)
        {
            return null;
        }

        var overrides = new JsonObject();
        var desiredVersion = PrometheusVersion.TryParse(spec["version"].Text, out var version) ? version : live.EffectiveVersion;
        if (desiredVersion != liveVersion)
        {
            overrides["version"] = $"v{liveVersion}";
        }

        var desiredShards = (int)(spec["shards"].WholeNumber ?? 1);
        var waitsForShards = spec["replicas"].WholeNumber != 0 && live.HasNewShardWithoutTargets(desiredShards);
        if (waitsForShards || MovedAlerts.HoldShards(manifest, live))
        {
            AddShardingOverrides(overrides, firstShard.ScrapingShards, live.Confirmed.Settings);
        }

        var reloadsRetention = VersionGates.Storage.Retention.Supports(liveVersion);
        if (reloadsRetention && FindLongerLiveRetention(Retention.FromSpec(spec, liveVersion), live) is { } retention)
        {
            AddRetentionOverrides(overrides, retention, spec);
        }

        return overrides.Count == 0 ? null : spec.WithFields(overrides);
    }

    private static void AddShardingOverrides(JsonObject overrides, int confirmedShardCount, OwnSettings? confirmedSettings)
    {
        overrides["shards"] = confirmedShardCount;

        // Keep the old sharding strategy too. The old shard count may be lower than the number of zones in Git, which would leave a
        // zone unscraped.
        if (confirmedSettings?.Spec["shardingStrategy"] is { } strategy)
        {
            overrides["shardingStrategy"] = strategy.Exists ? JsonNode.Parse(strategy.ToString()) : null;
        }
    }

    private static void AddRetentionOverrides(JsonObject overrides, Retention liveRetention, SpecNode spec)
    {
        overrides["retention"] = liveRetention.TimeText ?? "";
        overrides["retentionSize"] = liveRetention.SizeText ?? "";
        if (liveRetention.Percentage is not null || spec["retentionPercentage"].Exists)
        {
            overrides["retentionPercentage"] = liveRetention.Percentage;
        }
    }

    /// <summary>
    /// Returns the longest retention currently in use, if the desired retention is shorter than that. Otherwise, returns null. Newer
    /// Prometheus versions apply a shorter retention as soon as they reload the configuration, and the deleted data cannot be recovered.
    /// </summary>
    private static Retention? FindLongerLiveRetention(Retention desired, PrometheusLive live) =>
        live
            .Shards.SelectMany(shard => shard.Replicas)
            .Select(replica => replica.GetProcess()?.Retention)
            .Append(live.KeptHistory?.Retention)
            .OfType<Retention>()
            .Where(retention => retention != Retention.None && desired.IsShorterThan(retention))
            .MaxBy(retention => (retention.Time ?? TimeSpan.MaxValue, retention.Bytes ?? long.MaxValue, retention.Percentage ?? 100));
}
