using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Configuration.Jobs;
using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Drift.Comparison.Adoption;
using GitOpsOperator.Monitoring.Rendering;
using GitOpsOperator.Monitoring.Steps;
using GitOpsOperator.Monitoring.Steps.Execution;
using GitOpsOperator.Reconcile.Preflight.Admission;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Steps;

/// <param name="desired">The desired state, in which the pods mount all required configuration and rule files.</param>
/// <param name="output">Null in a simulation, which starts no process.</param>
internal sealed class PrometheusObjects(PrometheusDesired desired, PrometheusLive live, ProcessOutput? output) : ServerRendering
{
    /// <summary>Receives the last known good files before they are stored.</summary>
    public Action<PrometheusFiles>? OnStoring { get; init; }

    public override V1Service GoverningService => PrometheusRendering.RenderGoverningService(desired, live.ServiceHash);

    public override Workload CreateWorkload(int shard) => PrometheusRendering.CreateWorkload(desired, shard);

    public override IEnumerable<V1Secret> RenderStateSecrets(ServersLive live, Func<string, V1Secret?> findSecret)
    {
        var prometheusLive = (PrometheusLive)live;
        if (prometheusLive.Confirmed is { } files)
        {
            OnStoring?.Invoke(files);
        }

        return ChunkedSecret.SplitEntry(
            PrometheusRendering.RenderConfirmedFilesSecret(desired, prometheusLive),
            ConfirmedFiles.FilesKey,
            findSecret
        );
    }

    public override V1Secret? RenderPublishedSecret(ShardLive shard, string? generation) =>
        WrittenFiles.RenderConfiguration(desired, live, shard, generation);

    public override IEnumerable<MountedFiles> ListMountedFiles(IEnumerable<MountedFiles> configurations) =>
        [.. live.Shards.SelectMany(ListJobSecrets), .. configurations, .. ListRuleMaps()];

    public override IEnumerable<ObjectWrite> ListAdditionalFiles(ServerStep.Publish step)
    {
        var files = (PrometheusFiles)step.Files;
        var ruleMaps =
            from index in Enumerable.Range(0, step.Reason == PublishReason.NewShards ? 0 : files.Rules.Length)
            where step.NeedsWrite(live.RuleDigests.ElementAtOrDefault(index), files.Rules[index].Digest)
            let ruleMap = PrometheusRendering.RenderRules(desired, files, index)
            select new ObjectWrite.Store(ruleMap.Kind, ruleMap.Metadata, ruleMap.Data);
        var jobSecrets =
            from shard in step.Shards
            from job in files.GetJobs(shard).Index()
            let name = desired.Names.GetJobSecret(shard, job.Index)
            select new ObjectWrite.Store(V1Secret.KubeKind, ServerObjects.RenderMetadata(desired, name, job.Item.Digest));
        return ruleMaps.Concat(jobSecrets);
    }

    private IEnumerable<MountedFiles> ListJobSecrets(ShardLive shard)
    {
        foreach (var (index, jobFile) in shard.AdditionalFiles.Index())
        {
            yield return new MountedFiles(V1Secret.KubeKind, desired.Names.GetJobSecret(shard.Index, index), jobFile.Digest, generation =>
                WrittenFiles.RenderJobSecret(desired, live, shard, index, generation)
            )
            {
                Inputs = WrittenFiles.FindJobInputs(live, shard, index),
            };
        }
    }

    private IEnumerable<MountedFiles> ListRuleMaps()
    {
        foreach (var (mapIndex, digest) in live.RuleDigests.Index())
        {
            var requiredMapCount = Math.Min(live.Confirmed!.Rules.Length, live.Rendered.Files!.Rules.Length);
            yield return new MountedFiles(
                V1ConfigMap.KubeKind,
                desired.Names.GetRuleMap(mapIndex),
                digest,
                generation => WrittenFiles.RenderRules(desired, live, mapIndex, generation),
                IsRequired: mapIndex < requiredMapCount
            );
        }
    }

    public override IEnumerable<string[]> ListCheckCommands(ServerFiles files, int shard)
    {
        const string Promtool = "/bin/promtool";
        var configurationPath = $"{PrometheusPod.ConfigurationFolder}/{PrometheusNames.ConfigurationKey}";
        var publishedFiles = (PrometheusFiles)files;

        // A syntax check does not follow scrape_config_files.
        var jobCount = shard < publishedFiles.ShardCount ? publishedFiles.GetJobs(shard).Length : 0;
        var jobFilePaths = Enumerable.Range(0, jobCount).Select(index => $"{JobFiles.Folder}/{JobFiles.GetFileName(index, jobCount)}");
        yield return [Promtool, .. PromtoolCheck.BuildConfigurationCheckArguments(desired.IsAgent), configurationPath, .. jobFilePaths];

        string[] ruleFilePaths =
        [
            .. from map in publishedFiles.Rules.Index()
            from name in map.Item.Files.Keys
            select $"{PrometheusPod.RuleFolder}/{desired.Names.GetRuleFolder(map.Index)}/{name}",
        ];
        if (ruleFilePaths.Length > 0)
        {
            yield return [Promtool, .. PromtoolCheck.BuildRuleCheckArguments(desired.Spec["enableFeatures"].Texts), .. ruleFilePaths];
        }
    }

    public override string FirstFileFlag => "--config.file";

    public override string MaskSecrets(string message, int shard) => output!.Mask(message, live, shard);

    /// <summary>
    /// Writes the rules before the configurations, so that a configuration never refers to missing rule files. If the step adds shards, it
    /// writes only the configurations of the new shards and leaves the existing configurations and rules unchanged.
    /// </summary>
    public override async Task PublishAsync(ServerExecution execution, ServerStep.Publish step, CancellationToken cancellationToken)
    {
        var generation = live.Confirmed is null ? null : execution.Generation;
        var request = new PublishRequest(execution, (PrometheusFiles)step.Files, step, generation);
        if (step.Reason != PublishReason.NewShards)
        {
            await PublishRulesAsync(request, cancellationToken);
        }

        foreach (var shard in step.Shards)
        {
            await PublishConfigurationAsync(request, shard, cancellationToken);
        }
    }

    private async Task PublishRulesAsync(PublishRequest request, CancellationToken cancellationToken)
    {
        var objects = request.Execution.Objects;
        var files = request.Files;
        for (var index = 0; index < files.Rules.Length; index++)
        {
            if (request.Step.NeedsWrite(live.RuleDigests.ElementAtOrDefault(index), files.Rules[index].Digest))
            {
                var ruleMap = PrometheusRendering.RenderRules(desired, files, index, request.Generation);
                await request.Execution.ApplyAsync(objects.Kinds.ConfigMaps, ruleMap, cancellationToken);
            }
        }

        for (var surplusIndex = files.Rules.Length; surplusIndex < live.RuleDigests.Length; surplusIndex++)
        {
            if (live.RuleDigests[surplusIndex] is not null)
            {
                var key = request.Execution.GetKey(live.Names.GetRuleMap(surplusIndex));
                await objects.DeleteAsync(objects.Kinds.ConfigMaps, key, desired.Owner, uid: null, cancellationToken);
            }
        }
    }

    private async Task PublishConfigurationAsync(PublishRequest request, int shard, CancellationToken cancellationToken)
    {
        var objects = request.Execution.Objects;
        var files = request.Files;
        var liveJobs = live.FindShard(shard)?.AdditionalFiles ?? [];
        var jobs = files.GetJobs(shard);
        for (var index = 0; index < jobs.Length; index++)
        {
            if (request.Step.NeedsWrite(liveJobs.ElementAtOrDefault(index)?.Digest, jobs[index].Digest))
            {
                var jobSecret = PrometheusRendering.RenderJobSecret(desired, files, shard, index, request.Generation);
                await request.Execution.ApplyAsync(objects.Kinds.Secrets, jobSecret, cancellationToken);
            }
        }

        var configuration = PrometheusRendering.RenderConfiguration(desired, files, shard, request.Generation);
        await request.Execution.ApplyAsync(objects.Kinds.Secrets, configuration, cancellationToken);
    }

    /// <param name="Generation">The generation marker, or null for the first files of a Prometheus.</param>
    private sealed record PublishRequest(ServerExecution Execution, PrometheusFiles Files, ServerStep.Publish Step, string? Generation);

    public override IEnumerable<ManifestLine> ListFlagLines(string name, IReadOnlyDictionary<string, string> flags) =>
        PrometheusArguments.ListFlagLines(name, flags);
}
