using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Domains.Prometheus.Spec;

namespace GitOpsOperator.Domains.Prometheus.Steps;

/// <summary>Predicts how a Prometheus responds to each step if no failures occur.</summary>
public sealed class PrometheusModel(PrometheusDesired desired, PrometheusHashes hashes) : ServerModel<PrometheusLive>
{
    public override PrometheusComparison Compare(ServersLive live) => new(desired, (PrometheusLive)live, hashes);

    public override PrometheusLive SimulatePublish(ServersLive live, ServerStep.Publish step)
    {
        var before = (PrometheusLive)live;
        var files = (PrometheusFiles)step.Files;
        var after = step.Shards.Aggregate(before, (state, index) => WithShardFiles(state, index, files, step));
        if (step.Reason == PublishReason.NewShards)
        {
            return after;
        }

        var ruleMapCount = Math.Max(files.Rules.Length, PrometheusLayout.GetSmallest(live.Cluster).RuleMaps);
        return after with
        {
            RuleDigests = [.. Enumerable.Range(0, ruleMapCount).Select(index => files.Rules.ElementAtOrDefault(index)?.Digest)],
            RuleGenerations = [.. Enumerable.Range(0, files.Rules.Length).Select(PredictRuleGeneration)],
        };

        string? PredictRuleGeneration(int index) =>
            step.NeedsWrite(before.RuleDigests.ElementAtOrDefault(index), files.Rules[index].Digest)
                ? GetNextGeneration(before)
                : before.RuleGenerations.ElementAtOrDefault(index);
    }

    public override PrometheusLive WithNextGeneration(ServersLive live, string target) =>
        WrittenFiles.WithGeneration((PrometheusLive)live, target, NextGeneration);

    protected override PrometheusProcess SimulateStatus(ServersLive live, ShardLive shard, ReplicaLive replica) =>
        new(
            PrometheusRendering.GetVersion(desired).ToString(),
            Ready: true,
            shard.ConfigurationDigest,
            [.. ((PrometheusLive)live).RuleMarks],
            ReloadSucceeded: true,
            replica.GetProcess()?.RuleGroups ?? 0
        )
        {
            ConfigurationGeneration = shard.ConfigurationGeneration,
            JobMarks = [.. shard.ListJobMarks()],
            Retention = desired.Retention,
            ScrapingShards = CountScrapingShards((PrometheusLive)live, shard),
            IsAssumed = replica.Server?.IsAssumed ?? desired.ListensLocally,
        };

    /// <summary>
    /// Predicts the status of a process after a configuration reload. A reload never changes the Prometheus version. The retention changes
    /// only if that version reads retention from the configuration.
    /// </summary>
    protected override PrometheusProcess SimulateStatusAfterReload(ServersLive live, ShardLive shard, ReplicaLive replica)
    {
        var before = replica.GetProcess()!;
        var readsRetention =
            PrometheusVersion.TryParse(before.Version, out var version)
            && VersionGates.Storage.Retention.Supports(version)
            && Compare(live).FilePlan.ToLoad?.Digest == ((PrometheusLive)live).Rendered.Files?.Digest;
        return SimulateStatus(live, shard, replica) with
        {
            Version = before.Version,
            Retention = readsRetention ? desired.Retention : before.Retention,
        };
    }

    /// <summary>Assumes that a replica that is still discovering its targets will scrape the same targets as the other replicas.</summary>
    protected override IEnumerable<ReplicaLive> SimulatePeers(ImmutableArray<ReplicaLive> replicas)
    {
        var maxTargets = replicas.Select(replica => replica.GetProcess()?.Targets).OfType<ScrapedTargets>().MaxBy(targets => targets.Known);
        return replicas.Select(FinishDiscovery);

        ReplicaLive FinishDiscovery(ReplicaLive replica) =>
            replica.GetProcess() is { Targets: { } targets } server && CanaryComparison.IsStillDiscovering(targets, maxTargets!)
                ? replica with
                {
                    Server = server with { Targets = maxTargets },
                }
                : replica;
    }

    private static PrometheusLive WithShardFiles(PrometheusLive live, int index, PrometheusFiles files, ServerStep.Publish step) =>
        WithShard(
            live,
            index,
            shard =>
                shard with
                {
                    ConfigurationDigest = files.Shards[index].Digest,
                    ConfigurationGeneration = GetNextGeneration(live),
                    AdditionalFiles = [.. SimulateJobFiles(shard, files.GetJobs(index), step, GetNextGeneration(live))],
                    Replicas = [.. shard.Replicas.Select(replica => replica with { CreatedAfterFiles = false })],
                }
        );

    /// <summary>
    /// Returns the generation marker for the next write of the files. A new marker forces a reload even if the rest of the content is
    /// unchanged.
    /// </summary>
    private static string? GetNextGeneration(PrometheusLive live) => live.Confirmed is null ? null : NextGeneration;

    private static IEnumerable<AdditionalFilesLive> SimulateJobFiles(
        ShardLive shard,
        ImmutableArray<MarkedJobs> jobs,
        ServerStep.Publish step,
        string? generation
    ) =>
        jobs.Select(
            (file, index) =>
                shard.AdditionalFiles.ElementAtOrDefault(index) is { } published && !step.NeedsWrite(published.Digest, file.Digest)
                    ? published
                    : new AdditionalFilesLive(file.Digest, generation)
        );

    private static int CountScrapingShards(PrometheusLive live, ShardLive shard) =>
        live.KnownFiles.Select(files => files.Shards.ElementAtOrDefault(shard.Index))
            .FirstOrDefault(shardFile => shardFile?.Digest == shard.ConfigurationDigest)
            ?.ScrapingShards
        ?? 0;
}
