using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Rendering;

/// <summary>Renders the Secrets and ConfigMaps that the operator has published, optionally with a new generation marker.</summary>
internal static class WrittenFiles
{
    /// <summary>
    /// Returns a shard's configuration Secret as the operator wrote it, or null if the Secret is missing or its content is unknown.
    /// </summary>
    public static V1Secret? RenderConfiguration(PrometheusDesired desired, PrometheusLive live, ShardLive shard, string? generation = null)
    {
        var publishedFiles = FindPublishedFiles(shard, live);
        if (publishedFiles is null)
        {
            return null;
        }

        return PrometheusRendering.RenderConfiguration(desired, publishedFiles, shard.Index, generation ?? shard.ConfigurationGeneration);
    }

    /// <summary>Returns a job Secret as the operator wrote it, or null if the Secret is missing or its content is unknown.</summary>
    public static V1Secret? RenderJobSecret(
        PrometheusDesired desired,
        PrometheusLive live,
        ShardLive shard,
        int jobFileIndex,
        string? generation = null
    )
    {
        var publishedFiles = FindPublishedFiles(shard, live);
        if (publishedFiles is null || jobFileIndex >= publishedFiles.GetJobs(shard.Index).Length)
        {
            return null;
        }

        generation ??= shard.AdditionalFiles[jobFileIndex].Generation;
        return PrometheusRendering.RenderJobSecret(desired, publishedFiles, shard.Index, jobFileIndex, generation);
    }

    /// <summary>Returns the values on which the content of a job Secret depends, or null if the content is unknown.</summary>
    public static object? FindJobInputs(PrometheusLive live, ShardLive shard, int jobFileIndex)
    {
        if (FindPublishedFiles(shard, live) is not { } files)
        {
            return null;
        }

        var jobs = files.GetJobs(shard.Index);
        var generation = shard.AdditionalFiles[jobFileIndex].Generation;
        return (
            jobs.ElementAtOrDefault(jobFileIndex)?.Digest,
            jobs.Length,
            generation,
            files.Settings?.Spec,
            files.IsNewShard(shard.Index)
        );
    }

    /// <summary>Returns a rule ConfigMap as the operator wrote it, or null if the ConfigMap is missing or its content is unknown.</summary>
    public static V1ConfigMap? RenderRules(PrometheusDesired desired, PrometheusLive live, int configMapIndex, string? generation = null)
    {
        var liveDigest = live.RuleDigests[configMapIndex];
        if (liveDigest is null)
        {
            return null;
        }

        var publishedFiles = live.KnownFiles.FirstOrDefault(files => files.Rules.ElementAtOrDefault(configMapIndex)?.Digest == liveDigest);
        if (publishedFiles is null)
        {
            return null;
        }

        generation ??= live.RuleGenerations.ElementAtOrDefault(configMapIndex);
        return PrometheusRendering.RenderRules(desired, publishedFiles, configMapIndex, generation);
    }

    /// <summary>Returns the expected live state after the operator rewrites a Secret or ConfigMap with a new generation marker.</summary>
    public static PrometheusLive WithGeneration(PrometheusLive live, string rewrittenObject, string generation)
    {
        var names = live.Names;
        var ruleGenerations = new List<string?>();
        for (var index = 0; index < live.RuleDigests.Length; index++)
        {
            var isTarget = rewrittenObject == $"ConfigMap/{names.GetRuleMap(index)}";
            var ruleGeneration = isTarget ? generation : live.RuleGenerations.ElementAtOrDefault(index);
            ruleGenerations.Add(ruleGeneration);
        }

        var shards = live.Shards.Select(shard => WithSecretGeneration(shard, names, rewrittenObject, generation));
        return live with { Shards = [.. shards], RuleGenerations = [.. ruleGenerations] };
    }

    private static ShardLive WithSecretGeneration(ShardLive shard, PrometheusNames names, string rewrittenObject, string generation)
    {
        if (rewrittenObject == $"Secret/{names.GetSecretName(shard.Index)}")
        {
            return shard with { ConfigurationGeneration = generation };
        }

        var jobSecrets = new List<AdditionalFilesLive>();
        foreach (var (index, jobSecret) in shard.AdditionalFiles.Index())
        {
            var isTarget = rewrittenObject == $"Secret/{names.GetJobSecret(shard.Index, index)}";
            var updatedSecret = isTarget ? jobSecret with { Generation = generation } : jobSecret;
            jobSecrets.Add(updatedSecret);
        }

        return shard with
        {
            AdditionalFiles = [.. jobSecrets],
        };
    }

    private static PrometheusFiles? FindPublishedFiles(ShardLive shard, PrometheusLive live) =>
        shard.ConfigurationDigest is { } digest
            ? live.KnownFiles.FirstOrDefault(files => files.Shards.ElementAtOrDefault(shard.Index)?.Digest == digest)
            : null;
}
