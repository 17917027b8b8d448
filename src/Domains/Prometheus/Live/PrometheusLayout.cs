using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>
/// Determines the layout of a Prometheus pod: how many rule ConfigMaps and how many Secrets with scrape jobs the pod mounts. Changing
/// either number restarts the pods, so the numbers grow in large steps and never shrink.
/// </summary>
/// <remarks>
/// Pods mount more ConfigMaps and Secrets than currently exist, so that adding rules or monitors normally needs no restart.
/// </remarks>
public static class PrometheusLayout
{
    public const int GrowthFactor = 4;
    public const int InitialJobSecretCount = 8;
    public const int MaxJobSecrets = 512;

    /// <summary>The name of the projected volume that combines all Secrets with scrape jobs.</summary>
    public const string JobVolume = "jobs";

    /// <summary>
    /// The minimum number of mounts. prometheus-operator also mounts three rule ConfigMaps, and three are enough for most installations.
    /// </summary>
    public static readonly FileLayout Smallest = new(RuleMaps: 3, JobSecrets: 0);

    /// <summary>Returns the minimum layout for a Prometheus server or agent. Agents mount no rule ConfigMaps.</summary>
    public static FileLayout GetSmallest(ClusterKey cluster) =>
        PrometheusMode.FromKey(cluster).IsAgent ? new(RuleMaps: 0, JobSecrets: 0) : Smallest;

    /// <param name="canSplitJobs">False for agents in a DaemonSet, and if the manifest uses the name of the volume.</param>
    public static FileLayout FromLive(PrometheusLive live, bool canSplitJobs)
    {
        var layout = GetSmallest(live.Cluster) with
        {
            UsesSeparateFileNames = live.UsesSeparateFileNames,
            JobSecrets = canSplitJobs ? CountJobSecrets(live) : 0,
        };
        foreach (var files in new[] { live.Rendered.Files, live.Confirmed }.OfType<PrometheusFiles>())
        {
            layout = layout.GrowToFit(new(files.Rules.Length, files.Jobs.Length));
        }

        return live
            .Shards.Select(shard => shard.Set?.Layout)
            .OfType<FileLayout>()
            .Aggregate(layout, (mergedLayout, shardLayout) => mergedLayout.GrowToFit(shardLayout));
    }

    /// <summary>
    /// Returns the number of rule ConfigMaps and scrape job Secrets that every shard mounts. If this operator manages no StatefulSet or
    /// DaemonSet for the Prometheus yet, the number of Secrets is <c>MaxJobSecrets</c>.
    /// </summary>
    public static FileLayout GetMounted(PrometheusLive? live)
    {
        var layouts = (live?.Shards ?? []).Where(shard => shard.Set is { IsUpstream: false }).Select(shard => shard.Set!.Layout).ToList();
        return layouts.Count == 0
            ? new(Smallest.RuleMaps, MaxJobSecrets)
            : new(layouts.Min(layout => layout.RuleMaps), layouts.Min(layout => layout.JobSecrets));
    }

    public static FileLayout FromPod(V1PodSpec? pod, PrometheusNames names)
    {
        var volumes = pod?.Volumes ?? [];
        var ruleMapCount = volumes.Count(volume => names.IsRuleVolume(volume.Name));
        var jobVolume = volumes.FirstOrDefault(volume => volume.Name == JobVolume);
        var jobSecretCount = jobVolume?.Projected?.Sources.Count ?? 0;
        return new(ruleMapCount, jobSecretCount) { UsesSeparateFileNames = names.UsesSeparateFileNames };
    }

    /// <summary>New and adopted pods mount spare Secrets. Existing pods keep their mounts, because a change would restart them.</summary>
    private static int CountJobSecrets(PrometheusLive live) =>
        live
            .Shards.SelectMany(ListManagedLayouts)
            .Select(layout => layout?.JobSecrets ?? InitialJobSecretCount)
            .DefaultIfEmpty(InitialJobSecretCount)
            .Max();

    private static IEnumerable<FileLayout?> ListManagedLayouts(ShardLive shard) =>
        shard.Set is { IsUpstream: false } set
            ? [set.Layout]
            : shard.Replicas.Where(replica => replica.TemplateHash is not null).Select(replica => replica.Layout);

    private static FileLayout GrowToFit(this FileLayout layout, FileLayout requiredLayout)
    {
        var ruleMapCount = layout.RuleMaps;
        while (ruleMapCount < requiredLayout.RuleMaps)
        {
            ruleMapCount *= GrowthFactor;
        }

        return layout with
        {
            RuleMaps = ruleMapCount,
            JobSecrets = Math.Max(layout.JobSecrets, requiredLayout.JobSecrets),
        };
    }
}
