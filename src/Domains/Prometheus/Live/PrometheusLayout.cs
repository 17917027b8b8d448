using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Specs;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>
/// Determines how many rule ConfigMaps and job Secrets the pods of a Prometheus mount. Every change restarts the pods, so the numbers grow
/// in large steps and never shrink.
/// </summary>
/// <remarks>
/// Pods mount more ConfigMaps and Secrets than currently exist, so that adding rules or monitors normally needs no restart.
/// </remarks>
public static class PrometheusLayout
{
    public const int Leap = 4;
    public const int FirstJobSecrets = 8;
    public const int MaxJobSecrets = 512;

    /// <summary>The name of the volume that projects all job Secrets.</summary>
    public const string JobVolume = "jobs";

    /// <summary>
    /// The minimum layout. prometheus-operator mounts the same number of rule ConfigMaps, which is enough for most installations.
    /// </summary>
    public static readonly FileLayout Smallest = new(RuleMaps: 3, JobSecrets: 0);

    /// <summary>Returns the minimum layout for a cluster. Agents mount no rule ConfigMaps.</summary>
    public static FileLayout SmallestOf(ClusterKey cluster) =>
        PrometheusMode.FromKey(cluster).IsAgent ? new(RuleMaps: 0, JobSecrets: 0) : Smallest;

    /// <summary>Returns a layout that covers the rendered files, the last known good files and the existing mounts.</summary>
    public static FileLayout FromLive(PrometheusLive live)
    {
        var layout = SmallestOf(live.Cluster) with { FilesApart = live.FilesApart };
        foreach (var files in new[] { live.Rendered.Files, live.Confirmed }.OfType<PrometheusFiles>())
        {
            layout = layout.With(new(files.Rules.Length, files.Jobs.Length));
        }

        return live.Shards.Select(shard => shard.Set?.Layout).OfType<FileLayout>().Aggregate(layout, (all, one) => all.With(one));
    }

    /// <summary>
    /// Returns the layout that the pods of all shards mount. If this operator manages no set yet, the layout allows the maximum number of
    /// job Secrets.
    /// </summary>
    public static FileLayout Mounted(PrometheusLive? live)
    {
        var layouts = (live?.Shards ?? []).Where(shard => shard.Set is { IsOthers: false }).Select(shard => shard.Set!.Layout).ToList();
        return layouts.Count == 0
            ? new(Smallest.RuleMaps, MaxJobSecrets)
            : new(layouts.Min(layout => layout.RuleMaps), layouts.Min(layout => layout.JobSecrets));
    }

    /// <summary>Reads the layout from the spec of a pod or pod template.</summary>
    public static FileLayout FromPod(V1PodSpec? pod, PrometheusNames names) =>
        new(
            pod?.Volumes?.Count(volume => names.IsRuleVolume(volume.Name)) ?? 0,
            pod?.Volumes?.FirstOrDefault(volume => volume.Name == JobVolume)?.Projected?.Sources.Count ?? 0
        )
        {
            FilesApart = names.FilesApart,
        };

    /// <summary>Returns true if pods with this layout mount all of the files.</summary>
    public static bool Covers(this FileLayout layout, PrometheusFiles files) =>
        layout.RuleMaps >= files.Rules.Length && layout.JobSecrets >= files.Jobs.Length;

    private static FileLayout With(this FileLayout layout, FileLayout other)
    {
        var maps = layout.RuleMaps;
        while (maps < other.RuleMaps)
        {
            maps *= Leap;
        }

        return layout with
        {
            RuleMaps = maps,
            JobSecrets = Math.Max(layout.JobSecrets, other.JobSecrets),
        };
    }
}
