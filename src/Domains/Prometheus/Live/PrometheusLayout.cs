using GitOpsOperator.Domains.Prometheus.Spec;
using GitOpsOperator.Specs;
using k8s.Models;

namespace GitOpsOperator.Domains.Prometheus.Live;

/// <summary>
/// How many ConfigMaps of rules and Secrets of jobs the pods of a Prometheus mount. It grows by leaps, since each restarts the pods once,
/// and does not shrink.
/// </summary>
public static class PrometheusLayout
{
    public const int Leap = 4;
    public const int FirstJobSecrets = 8;
    public const int MaxJobSecrets = 512;

    /// <summary>The volume with all Secrets of jobs.</summary>
    public const string JobVolume = "jobs";

    /// <summary>Upstream's number, which nearly all get by with.</summary>
    public static readonly FileLayout Smallest = new(RuleMaps: 3, JobSecrets: 0);

    /// <summary>Agents have no rules.</summary>
    public static FileLayout SmallestOf(ClusterKey cluster) =>
        PrometheusMode.FromKey(cluster).IsAgent ? new(RuleMaps: 0, JobSecrets: 0) : Smallest;

    /// <summary>What the files that there are need, and what pods have already.</summary>
    public static FileLayout FromLive(PrometheusLive live)
    {
        var layout = SmallestOf(live.Cluster) with { FilesApart = live.FilesApart };
        foreach (var files in new[] { live.Rendered.Files, live.Confirmed }.OfType<PrometheusFiles>())
        {
            layout = layout.With(new(files.Rules.Length, files.Jobs.Length));
        }

        return live.Shards.Select(shard => shard.Set?.Layout).OfType<FileLayout>().Aggregate(layout, (all, one) => all.With(one));
    }

    /// <summary>Returns what the pods of all shards can read. Where no set is ours yet, new pods get room for any number of jobs.</summary>
    public static FileLayout Mounted(PrometheusLive? live)
    {
        var layouts = (live?.Shards ?? []).Where(shard => shard.Set is { IsOthers: false }).Select(shard => shard.Set!.Layout).ToList();
        return layouts.Count == 0
            ? new(Smallest.RuleMaps, MaxJobSecrets)
            : new(layouts.Min(layout => layout.RuleMaps), layouts.Min(layout => layout.JobSecrets));
    }

    /// <summary>As a pod has it, or the template of pods.</summary>
    public static FileLayout FromPod(V1PodSpec? pod, PrometheusNames names) =>
        new(
            pod?.Volumes?.Count(volume => names.IsRuleVolume(volume.Name)) ?? 0,
            pod?.Volumes?.FirstOrDefault(volume => volume.Name == JobVolume)?.Projected?.Sources.Count ?? 0
        )
        {
            FilesApart = names.FilesApart,
        };

    /// <summary>Whether pods with it can read all of these files.</summary>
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
