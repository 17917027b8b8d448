using System.Text;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Drift.Cache;

namespace GitOpsOperator.Domains.Prometheus.Configuration;

/// <summary>
/// Masks secrets in Prometheus output, which may quote the configuration. The masking covers every configuration that the process may have
/// loaded.
/// </summary>
internal static class ProcessOutput
{
    public static string Mask(string words, KubernetesView view, PrometheusDesired desired, PrometheusLive live, int shard)
    {
        string?[] texts =
        [
            Published(view, desired, shard),
            .. live.KnownFiles.Select(files => files.Shards.ElementAtOrDefault(shard)?.Text),
            .. live.KnownFiles.SelectMany(files => files.Jobs).Select(jobs => jobs.Text),
        ];
        return texts.OfType<string>().DefaultIfEmpty("").Distinct().Aggregate(words, ConfigurationSecrets.MaskIn);
    }

    /// <summary>Masks secrets in the readiness and startup error messages of all replicas.</summary>
    public static PrometheusLive Mask(PrometheusLive live, KubernetesView view, PrometheusDesired desired)
    {
        return live with
        {
            Shards =
            [
                .. live.Shards.Select(shard =>
                    shard.Replicas.All(replica => replica is { NotReadyReason: null, StartError: null })
                        ? shard
                        : shard with
                        {
                            Replicas =
                            [
                                .. shard.Replicas.Select(replica =>
                                    replica with
                                    {
                                        NotReadyReason = Masked(replica.NotReadyReason, shard),
                                        StartError = Masked(replica.StartError, shard),
                                    }
                                ),
                            ],
                        }
                ),
            ],
        };

        string? Masked(string? words, ShardLive shard) => words is null ? null : Mask(words, view, desired, live, shard.Index);
    }

    /// <summary>
    /// Returns the configuration that is stored in the shard's Secret, or null if the Secret or the configuration key is missing.
    /// </summary>
    private static string? Published(KubernetesView view, PrometheusDesired desired, int shard)
    {
        var secret = view.Secrets?.Find(desired.Cluster.Namespace, desired.Names.Configuration(shard));
        return secret?.Data is { } data && data.TryGetValue(PrometheusNames.ConfigurationKey, out var text)
            ? Encoding.UTF8.GetString(text)
            : null;
    }
}
