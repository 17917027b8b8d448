using System.Text.Json.Nodes;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>
/// The spec of a Prometheus with the release, the shards and the retention that run now. Files for it can be loaded while a change of these
/// still waits. Pure.
/// </summary>
internal static class RunningSpec
{
    /// <summary>Returns null where the document asks for nothing else than what runs.</summary>
    public static SpecNode? Find(SpecNode spec, PrometheusLive live)
    {
        if (live.Confirmed is not { Shards: [var first, ..] } || (live.VersionLeftServing ?? live.Version) is not { } runs)
        {
            return null;
        }

        var changed = new JsonObject();
        var desired = PrometheusVersion.TryParse(spec["version"].Text, out var version) ? version : live.VersionInForce;
        if (desired != runs)
        {
            changed["version"] = $"v{runs}";
        }

        if (spec["replicas"].WholeNumber != 0 && live.WaitsForShares((int)(spec["shards"].WholeNumber ?? 1)))
        {
            changed["shards"] = first.ScrapingShards;

            // Fewer shards than git's zones need would leave a zone to nobody.
            if (live.Confirmed.Own?.Spec["shardingStrategy"] is { } strategy)
            {
                changed["shardingStrategy"] = strategy.Exists ? JsonNode.Parse(strategy.ToString()) : null;
            }
        }

        if (VersionGates.Storage.Retention.Admits(runs) && LongestKept(spec, live) is { } kept)
        {
            changed["retention"] = kept.TimeText ?? "";
            changed["retentionSize"] = kept.SizeText ?? "";
        }

        return changed.Count == 0 ? null : spec.With(changed);
    }

    /// <summary>From this release on retention is loaded with the configuration, and what goes by it does not come back.</summary>
    private static Retention? LongestKept(SpecNode spec, PrometheusLive live) =>
        live
            .Shards.SelectMany(shard => shard.Replicas)
            .Select(replica => replica.Process()?.Retention)
            .Append(live.Kept?.Retention)
            .OfType<Retention>()
            .Where(kept => kept != Retention.None && Retention.Desired(spec).IsShorterThan(kept))
            .MaxBy(kept => (kept.Time ?? TimeSpan.MaxValue, kept.Bytes ?? long.MaxValue));
}
