using GitOpsOperator.Domains.Prometheus.Live;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Rendering;

/// <summary>Renders the Secrets and ConfigMaps that the operator has published, optionally with a new generation marker.</summary>
internal static class WrittenFiles
{
    /// <summary>
    /// Returns a shard's configuration Secret as the operator wrote it, or null if the Secret is missing or its content is unknown.
    /// </summary>
    public static V1Secret? RenderConfiguration(
        PrometheusDesired desired,
        PrometheusLive live,
        ShardLive shard,
        string? generation = null
    ) =>
        FindPublishedFiles(shard, live) is { } files
            ? PrometheusRendering.RenderConfiguration(desired, files, shard.Index, generation ?? shard.ConfigurationGeneration)
            : null;

    /// <summary>Returns a job Secret as the operator wrote it, or null if the Secret is missing or its content is unknown.</summary>
    public static V1Secret? RenderJobs(
        PrometheusDesired desired,
        PrometheusLive live,
        ShardLive shard,
        int index,
        string? generation = null
    ) =>
        FindPublishedFiles(shard, live) is { } files && index < files.GetJobs(shard.Index).Length
            ? PrometheusRendering.RenderJobs(desired, files, shard.Index, index, generation ?? shard.AdditionalFiles[index].Generation)
            : null;

    /// <summary>Returns the values on which the content of a job Secret depends, or null if the content is unknown.</summary>
    public static object? FindJobInputs(PrometheusLive live, ShardLive shard, int index)
    {
        if (FindPublishedFiles(shard, live) is not { } files)
        {
            return null;
        }

        var jobs = files.GetJobs(shard.Index);
        var generation = shard.AdditionalFiles[index].Generation;
        return (jobs.ElementAtOrDefault(index)?.Digest, jobs.Length, generation, files.Settings?.Spec, files.IsNewShard(shard.Index));
    }

    /// <summary>Returns a rule ConfigMap as the operator wrote it, or null if the ConfigMap is missing or its content is unknown.</summary>
    public static V1ConfigMap? RenderRules(PrometheusDesired desired, PrometheusLive live, int index, string? generation = null) =>
        live.RuleDigests[index] is { } digest
        && live.KnownFiles.FirstOrDefault(files => files.Rules.ElementAtOrDefault(index)?.Digest == digest) is { } files
            ? PrometheusRendering.RenderRules(desired, files, index, generation ?? live.RuleGenerations.ElementAtOrDefault(index))
            : null;

    /// <summary>Returns the expected live state after the operator rewrites a Secret or ConfigMap with a new generation marker.</summary>
    public static PrometheusLive WithGeneration(PrometheusLive live, string target, string generation)
    {
        var names = live.Names;
        return live with
        {
            Shards = [.. live.Shards.Select(UpdateShard)],
            RuleGenerations = [.. Enumerable.Range(0, live.RuleDigests.Length).Select(GetRuleGeneration)],
        };

        string? GetRuleGeneration(int index) =>
            target == $"ConfigMap/{names.GetRuleMap(index)}" ? generation : live.RuleGenerations.ElementAtOrDefault(index);

        ShardLive UpdateShard(ShardLive shard)
        {
            if (target == $"Secret/{names.GetSecretName(shard.Index)}")
            {
                return shard with { ConfigurationGeneration = generation };
            }

            return shard with
            {
                AdditionalFiles = [.. shard.AdditionalFiles.Select((jobs, index) => UpdateJobs(jobs, shard, index))],
            };
        }

        AdditionalFilesLive UpdateJobs(AdditionalFilesLive jobs, ShardLive shard, int index) =>
            target == $"Secret/{names.GetJobSecret(shard.Index, index)}" ? jobs with { Generation = generation } : jobs;
    }

    private static PrometheusFiles? FindPublishedFiles(ShardLive shard, PrometheusLive live) =>
        shard.ConfigurationDigest is { } digest
            ? live.KnownFiles.FirstOrDefault(files => files.Shards.ElementAtOrDefault(shard.Index)?.Digest == digest)
            : null;
}
