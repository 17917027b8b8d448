using GitOpsOperator.Domains.Prometheus.Rendering;
using GitOpsOperator.Monitoring.Steps;

namespace GitOpsOperator.Domains.Prometheus.Steps;

/// <summary>Predicts how a Prometheus responds to each step if no failures occur.</summary>
public sealed class PrometheusModel(PrometheusDesired desired, PrometheusHashes hashes) : ServerModel<PrometheusLive>
{
    public override PrometheusComparison Compare(ServersLive live) => new(desired, (PrometheusLive)live, hashes);

    public override PrometheusLive SimulatePublish(ServersLive live, ServerStep.Publish step)
    {
        var originalLive = (PrometheusLive)live;
        var files = (PrometheusFiles)step.Files;
        var updatedLive = originalLive;
        foreach (var shardIndex in step.Shards)
        {
            updatedLive = WithShardFiles(updatedLive, shardIndex, files, step);
        }

        if (step.Reason == PublishReason.NewShards)
        {
            return updatedLive;
        }

        var ruleMapCount = Math.Max(files.Rules.Length, PrometheusLayout.GetSmallest(live.Cluster).RuleMaps);
        return updatedLive with
        {
            RuleDigests = [.. Enumerable.Range(0, ruleMapCount).Select(index => files.Rules.ElementAtOrDefault(index)?.Digest)],
            RuleGenerations = [.. files.Rules.Select((rules, index) => PredictRuleGeneration(originalLive, step, rules, index))],
        };
    }

    private static string? PredictRuleGeneration(PrometheusLive live, ServerStep.Publish step, MarkedRules rules, int index)
    {
        var needsWrite = step.NeedsWrite(live.RuleDigests.ElementAtOrDefault(index), rules.Digest);
        return needsWrite ? GetNextGeneration(live) : live.RuleGenerations.ElementAtOrDefault(index);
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
        var oldProcess = replica.GetProcess()!;
        var loadsDesiredRetention =
            PrometheusVersion.TryParse(oldProcess.Version, out var version)
            && VersionGates.Storage.Retention.Supports(version)
            && Compare(live).FilePlan.FilesToLoad?.Digest == ((PrometheusLive)live).Rendered.Files?.Digest;
        return SimulateStatus(live, shard, replica) with
        {
            Version = oldProcess.Version,
            Work = oldProcess.Work,
            Retention = loadsDesiredRetention ? desired.Retention : oldProcess.Retention,
        };
    }

    /// <summary>Assumes that a new replica will scrape the same targets and fire the same alerts as the other replicas.</summary>
    protected override IEnumerable<ReplicaLive> SimulatePeers(ImmutableArray<ReplicaLive> replicas)
    {
        var maxTargets = replicas.Select(replica => replica.GetProcess()?.Targets).OfType<ScrapedTargets>().MaxBy(targets => targets.Known);
        var firingReplicas = replicas.Select(SimulateFiring);
        return maxTargets is null ? firingReplicas : firingReplicas.Select(replica => SimulateFinishedDiscovery(replica, maxTargets));
    }

    private static ReplicaLive SimulateFiring(ReplicaLive replica) =>
        replica.GetProcess() is { } process && (!process.AwaitedAlerts.IsEmpty || process.LostAlerts.Any(loss => !loss.IsCertain))
            ? replica with
            {
                Server = process with { AwaitedAlerts = [], LostAlerts = process.LostAlerts.RemoveAll(loss => !loss.IsCertain) },
            }
            : replica;

    private static ReplicaLive SimulateFinishedDiscovery(ReplicaLive replica, ScrapedTargets allTargets)
    {
        if (replica.GetProcess() is { Targets: { } targets } process && CanaryComparison.IsStillDiscovering(targets, allTargets))
        {
            return replica with { Server = process with { Targets = allTargets } };
        }

        return replica;
    }

    private static PrometheusLive WithShardFiles(PrometheusLive live, int shardIndex, PrometheusFiles files, ServerStep.Publish step) =>
        WithShard(live, shardIndex, shard =>
            shard with
            {
                ConfigurationDigest = files.Shards[shardIndex].Digest,
                ConfigurationGeneration = GetNextGeneration(live),
                AdditionalFiles = [.. SimulateJobFiles(shard, files.GetJobs(shardIndex), step, GetNextGeneration(live))],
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
    )
    {
        foreach (var (index, file) in jobs.Index())
        {
            var publishedFile = shard.AdditionalFiles.ElementAtOrDefault(index);
            if (publishedFile is null || step.NeedsWrite(publishedFile.Digest, file.Digest))
            {
                yield return new AdditionalFilesLive(file.Digest, generation);
            }
            else
            {
                yield return publishedFile;
            }
        }
    }

    private static int CountScrapingShards(PrometheusLive live, ShardLive shard) =>
        live.KnownFiles.Select(files => files.Shards.ElementAtOrDefault(shard.Index))
            .FirstOrDefault(shardFile => shardFile?.Digest == shard.ConfigurationDigest)
            ?.ScrapingShards
        ?? 0;
}
