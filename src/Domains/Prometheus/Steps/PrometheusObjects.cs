using GitOpsOperator.Domains.Prometheus.Checking;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Rendering;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Steps;

/// <param name="desired">The desired state, in which the pods mount all required configuration and rule files.</param>
internal sealed class PrometheusObjects(PrometheusDesired desired, PrometheusLive live, ProcessOutput output) : ServerRendering
{
    /// <summary>Receives the last known good files before they are stored.</summary>
    public Action<PrometheusFiles>? OnStoring { get; init; }

    public override V1Service GoverningService => PrometheusRendering.RenderGoverningService(desired, live.ServiceHash);

    public override Workload CreateWorkload(int shard) => PrometheusRendering.CreateWorkload(desired, shard);

    public override IEnumerable<V1Secret> RenderStateSecrets(ServersLive live, Func<string, V1Secret?> findSecret)
    {
        var state = (PrometheusLive)live;
        if (state.Confirmed is { } files)
        {
            OnStoring?.Invoke(files);
        }

        return ChunkedSecret.SplitEntry(PrometheusRendering.RenderConfirmed(desired, state), ConfirmedFiles.FilesKey, findSecret);
    }

    public override V1Secret? RenderPublished(ShardLive shard, string? generation) =>
        WrittenFiles.RenderConfiguration(desired, live, shard, generation);

    public override IEnumerable<MountedFiles> ListMountedFiles(IEnumerable<MountedFiles> configurations) =>
        [
            .. from shard in live.Shards
            from jobs in shard.AdditionalFiles.Index()
            select new MountedFiles(
                V1Secret.KubeKind,
                desired.Names.GetJobSecret(shard.Index, jobs.Index),
                jobs.Item.Digest,
                generation => WrittenFiles.RenderJobs(desired, live, shard, jobs.Index, generation)
            )
            {
                Inputs = WrittenFiles.FindJobInputs(live, shard, jobs.Index),
            },
            .. configurations,
            .. from digest in live.RuleDigests.Index()
            select new MountedFiles(
                V1ConfigMap.KubeKind,
                desired.Names.GetRuleMap(digest.Index),
                digest.Item,
                generation => WrittenFiles.RenderRules(desired, live, digest.Index, generation),
                IsRequired: digest.Index < Math.Min(live.Confirmed!.Rules.Length, live.Rendered.Files!.Rules.Length)
            ),
        ];

    public override IEnumerable<string[]> ListCheckCommands(ServerFiles files, int shard)
    {
        const string Promtool = "/bin/promtool";
        var configuration = $"{PrometheusPod.ConfigurationFolder}/{PrometheusNames.ConfigurationKey}";
        var published = (PrometheusFiles)files;

        // A syntax check does not follow scrape_config_files.
        var jobCount = shard < published.ShardCount ? published.GetJobs(shard).Length : 0;
        var jobFiles = Enumerable.Range(0, jobCount).Select(index => $"{JobFiles.Folder}/{JobFiles.GetFileName(index, jobCount)}");
        yield return [Promtool, .. PromtoolCheck.BuildConfigurationCheckArguments(desired.IsAgent), configuration, .. jobFiles];

        string[] ruleFiles =
        [
            .. from map in published.Rules.Index()
            from name in map.Item.Files.Keys
            select $"{PrometheusPod.RuleFolder}/{desired.Names.GetRuleFolder(map.Index)}/{name}",
        ];
        if (ruleFiles.Length > 0)
        {
            yield return [Promtool, .. PromtoolCheck.BuildRuleCheckArguments(desired.Spec["enableFeatures"].Texts), .. ruleFiles];
        }
    }

    /// <summary>The manifest's validation covers the values of all other flags.</summary>
    public override string? FirstFileFlag => desired.Spec["additionalArgs"].Count > 0 ? "--config.file" : null;

    public override string MaskSecrets(string message, int shard) => output.Mask(message, live, shard);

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
        for (var index = 0; index < Math.Max(files.Rules.Length, live.RuleDigests.Length); index++)
        {
            var liveDigest = live.RuleDigests.ElementAtOrDefault(index);
            if (index < files.Rules.Length && request.Step.NeedsWrite(liveDigest, files.Rules[index].Digest))
            {
                var ruleMap = PrometheusRendering.RenderRules(desired, files, index, request.Generation);
                await request.Execution.ApplyAsync(objects.Kinds.ConfigMaps, ruleMap, cancellationToken);
            }
            else if (index >= files.Rules.Length && liveDigest is not null)
            {
                var key = request.Execution.GetKey(live.Names.GetRuleMap(index));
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
                var jobSecret = PrometheusRendering.RenderJobs(desired, files, shard, index, request.Generation);
                await request.Execution.ApplyAsync(objects.Kinds.Secrets, jobSecret, cancellationToken);
            }
        }

        var configuration = PrometheusRendering.RenderConfiguration(desired, files, shard, request.Generation);
        await request.Execution.ApplyAsync(objects.Kinds.Secrets, configuration, cancellationToken);
    }

    /// <param name="Generation">The generation marker, or null for the first files of a Prometheus.</param>
    private sealed record PublishRequest(ServerExecution Execution, PrometheusFiles Files, ServerStep.Publish Step, string? Generation);
}
