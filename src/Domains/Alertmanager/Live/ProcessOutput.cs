using System.Text;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using k8s.Models;

namespace GitOpsOperator.Domains.Alertmanager.Live;

/// <summary>
/// Masks secrets in Alertmanager's error messages, which may quote the configuration. The masking covers every configuration that the
/// process may have read.
/// </summary>
internal static class ProcessOutput
{
    /// <param name="published">The text of the published configuration, or null if no configuration is published.</param>
    public static string Mask(string words, AlertmanagerLive live, string? published)
    {
        string?[] texts =
        [
            published,
            live.Confirmed?.Text,
            live.Rendered.Files?.Text,
            live.Rendered.ForWhatRuns?.Text,
            live.Rendered.Fallback?.Text,
        ];
        return texts.OfType<string>().Distinct().Aggregate(words, SensitiveConfigValues.MaskIn);
    }

    /// <summary>Masks secrets in the container messages of all replicas.</summary>
    /// <param name="published">The configuration Secret, or null if it does not exist.</param>
    public static AlertmanagerLive Mask(AlertmanagerLive live, V1Secret? published)
    {
        var text =
            published?.Data?.TryGetValue(ConfigurationFiles.ConfigurationKey, out var content) == true
                ? Encoding.UTF8.GetString(content)
                : null;
        return live with
        {
            Shards =
            [
                .. live.Shards.Select(shard =>
                    shard with
                    {
                        Replicas =
                        [
                            .. shard.Replicas.Select(replica =>
                                replica with
                                {
                                    NotReadyReason = Masked(replica.NotReadyReason),
                                    StartError = Masked(replica.StartError),
                                }
                            ),
                        ],
                    }
                ),
            ],
        };

        string? Masked(string? words) => words is null ? null : Mask(words, live, text);
    }
}
