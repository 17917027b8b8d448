using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Rendering;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Steps;

/// <summary>Provides the Kubernetes objects that the steps of a plan write for one Prometheus.</summary>
/// <param name="desired">The desired state, in which the pods mount all required configuration and rule files.</param>
internal sealed class PrometheusObjects(PrometheusDesired desired, PrometheusLive live, ProcessOutput output) : ServerRendering
{
    /// <inheritdoc/>
    public override V1Service GoverningService => PrometheusRendering.GoverningService(desired, live.ServiceHash);

    /// <inheritdoc/>
    public override Workload Workload(int shard) => PrometheusRendering.Workload(desired, shard);

    /// <inheritdoc/>
    public override IEnumerable<V1Secret> Remembered(ServersLive live, Func<string, V1Secret?> find) =>
        ChunkedSecret.Divide(PrometheusRendering.Confirmed(desired, (PrometheusLive)live), ConfirmedFiles.FilesKey, find);

    /// <inheritdoc/>
    protected override IKubernetesObject<V1ObjectMeta>? RevertedFiles(string target, string? generation) =>
        RevertedObject.Render(desired, live, target, generation);

    public override IEnumerable<string[]> ListCheckCommands(ServerFiles files, int shard)
    {
        const string Promtool = "/bin/promtool";
        var configuration = $"{PrometheusPod.ConfigurationFolder}/{PrometheusNames.ConfigurationKey}";
        var published = (PrometheusFiles)files;

        // A syntax check does not follow scrape_config_files.
        var jobCount = shard < published.ShardCount ? published.JobsOf(shard).Length : 0;
        var jobFiles = Enumerable.Range(0, jobCount).Select(index => $"{JobFiles.Folder}/{JobFiles.NameOf(index, jobCount)}");
        yield return [Promtool, .. PromtoolCheck.BuildConfigurationCheckArguments(desired.IsAgent), configuration, .. jobFiles];

        string[] ruleFiles =
        [
            .. from map in published.Rules.Index()
            from name in map.Item.Files.Keys
            select $"{PrometheusPod.RuleFolder}/{desired.Names.RuleFolder(map.Index)}/{name}",
        ];
        if (ruleFiles.Length > 0)
        {
            yield return [Promtool, .. PromtoolCheck.BuildRuleCheckArguments(desired.Spec["enableFeatures"].Texts), .. ruleFiles];
        }
    }

    /// <inheritdoc/>
    public override string Mask(string words, int shard) => output.Mask(words, live, shard);

    /// <summary>
    /// Writes the rules before the configurations, so that a configuration never refers to missing rule files. If the step adds shards, it
    /// writes only the configurations of the new shards and leaves the existing configurations and rules unchanged.
    /// </summary>
    public override async Task PublishAsync(ServerExecution execution, ServerStep.Publish step, CancellationToken cancellationToken)
    {
        var writing = new Writing(execution, (PrometheusFiles)step.Files, step, live.Confirmed is null ? null : execution.Generation);
        if (step.Reason != PublishReason.NewShards)
        {
            await PublishRulesAsync(writing, cancellationToken);
        }

        foreach (var shard in step.Shards)
        {
            await PublishConfigurationAsync(writing, shard, cancellationToken);
        }
    }

    private async Task PublishRulesAsync(Writing writing, CancellationToken cancellationToken)
    {
        var objects = writing.Execution.Objects;
        var files = writing.Files;
        for (var index = 0; index < Math.Max(files.Rules.Length, live.RuleDigests.Length); index++)
        {
            var there = live.RuleDigests.ElementAtOrDefault(index);
            if (index < files.Rules.Length && writing.Step.Writes(there, files.Rules[index].Digest))
            {
                await writing.Execution.ApplyAsync(
                    objects.Kinds.ConfigMaps,
                    PrometheusRendering.Rules(desired, files, index, writing.Generation),
                    cancellationToken
                );
            }
            else if (index >= files.Rules.Length && there is not null)
            {
                var key = writing.Execution.Key(live.Names.Rules(index));
                await objects.DeleteAsync(objects.Kinds.ConfigMaps, key, desired.Owner, uid: null, cancellationToken);
            }
        }
    }

    private async Task PublishConfigurationAsync(Writing writing, int shard, CancellationToken cancellationToken)
    {
        var objects = writing.Execution.Objects;
        var files = writing.Files;
        var there = live.Shard(shard)?.FurtherFiles ?? [];
        var jobs = files.JobsOf(shard);
        for (var index = 0; index < jobs.Length; index++)
        {
            if (writing.Step.Writes(there.ElementAtOrDefault(index)?.Digest, jobs[index].Digest))
            {
                await writing.Execution.ApplyAsync(
                    objects.Kinds.Secrets,
                    PrometheusRendering.Jobs(desired, files, shard, index, writing.Generation),
                    cancellationToken
                );
            }
        }

        await writing.Execution.ApplyAsync(
            objects.Kinds.Secrets,
            PrometheusRendering.Configuration(desired, files, shard, writing.Generation),
            cancellationToken
        );
    }

    /// <param name="Generation">The generation marker, or null for the first files of a Prometheus.</param>
    private sealed record Writing(ServerExecution Execution, PrometheusFiles Files, ServerStep.Publish Step, string? Generation);
}
