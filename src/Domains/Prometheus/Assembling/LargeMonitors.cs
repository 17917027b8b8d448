using System.Collections.Immutable;
using System.Text;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Reconcile.Serving;

namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>Finds the monitors whose certificates do not fit into the Secret of a configuration.</summary>
internal static class LargeMonitors
{
    /// <summary>Returns the monitors that give way to save so many bytes (<see cref="SecretSpaceAllocation"/>).</summary>
    /// <param name="files">Certificates and keys by name.</param>
    /// <returns>
    /// What is instead of each, by <c>Kind namespace/name</c>: how it was last at work, or null. Empty where something else is too large.
    /// </returns>
    public static ImmutableDictionary<string, KeptMonitor?> Choose(
        long excess,
        IReadOnlyDictionary<string, string> files,
        IEnumerable<ValueUse> uses,
        PrometheusFiles? atWork
    )
    {
        var known = (atWork?.Shards.FirstOrDefault()?.Assets.Values ?? []).ToHashSet(StringComparer.Ordinal);
        var before = MonitorsAtWork.FromFiles(atWork);
        var contributions = SharesOf(files, uses)
            .GroupBy(share => share.Monitor)
            .Select(shares => new Contribution(
                shares.Key,
                Sum(shares),
                BytesAtWork(shares.Key, shares.Where(share => known.Contains(share.Content)))
            ))
            .ToList();
        return SecretSpaceAllocation
            .ChooseToGiveWay(contributions, excess)
            .ToImmutableDictionary(chosen => chosen.Name, chosen => chosen.HasGrown ? before.GetValueOrDefault(chosen.Name) : null);

        // What others had at work already adds nothing, and a renewed certificate takes the place of the last one.
        long BytesAtWork(string monitor, IEnumerable<Share> shared) =>
            Math.Max(Sum(shared), before.GetValueOrDefault(monitor)?.Assets.Values.Sum(BytesOf) ?? 0);
    }

    private static long Sum(IEnumerable<Share> shares) => shares.Sum(share => share.Bytes);

    private static long BytesOf(string content) => Encoding.UTF8.GetByteCount(content);

    /// <summary>
    /// Divides the size of each file among the monitors that need it. One that the Prometheus itself needs stays whoever goes.
    /// </summary>
    private static IEnumerable<Share> SharesOf(IReadOnlyDictionary<string, string> files, IEnumerable<ValueUse> uses) =>
        from file in uses.Where(use => use.File is not null && files.ContainsKey(use.File)).GroupBy(use => use.File!)
        let monitors = file.Select(use => RenderingWithValues.MonitorOf(use.Job)).Distinct().ToList()
        where !monitors.Contains(null)
        let content = files[file.Key]
        from monitor in monitors
        select new Share(monitor, content, BytesOf(content) / monitors.Count);

    private sealed record Share(string Monitor, string Content, long Bytes);
}
