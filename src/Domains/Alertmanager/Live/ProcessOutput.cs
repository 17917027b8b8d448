using System.Text;
using GitOpsOperator.Domains.Alertmanager.Configuration;
using k8s.Models;

namespace GitOpsOperator.Domains.Alertmanager.Live;

/// <summary>
/// What a process says of its configuration, which may quote it, without the secrets of every configuration that it may be about.
/// </summary>
internal static class ProcessOutput
{
    /// <param name="published">The configuration that lies in Kubernetes; null where there is none.</param>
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

    /// <summary>The same for all that the containers of an Alertmanager have said.</summary>
    /// <param name="published">The Secret with the configuration; null where there is none.</param>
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
