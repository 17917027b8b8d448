using System.Collections.Immutable;
using System.Text;
using GitOpsOperator.Domains.Prometheus.Configuration;
using GitOpsOperator.Domains.Prometheus.Live;
using GitOpsOperator.Reconcile.Serving;

namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>Finds the monitors whose certificates do not fit into the Secret of a configuration.</summary>
/// <remarks>
/// If the Secret is full, the operator skips the monitors that grew most since the last known good configuration. All other monitors still
/// follow Git.
/// </remarks>
internal static class LargeMonitors
{
    /// <summary>
    /// Chooses the monitors to revert or exclude in order to free <c>excess</c> bytes (see <see cref="SecretSpaceAllocation"/>).
    /// </summary>
    /// <param name="files">The certificates and keys, keyed by file name.</param>
    /// <returns>
    /// The chosen monitors, keyed by <c>Kind namespace/name</c>. Each value is the last known good version to revert to, or null to exclude
    /// the monitor. The result is empty if the monitors are not the cause of the excess.
    /// </returns>
    public static ImmutableDictionary<string, KeptMonitor?> Choose(
        long excess,
        IReadOnlyDictionary<string, string> files,
        IEnumerable<ValueUse> uses,
        PrometheusFiles? atWork
    )
    {
        var known = (atWork?.Shards.FirstOrDefault()?.Assets.Values ?? []).ToHashSet(StringComparer.Ordinal);
        var before = LastKnownGoodMonitors.FromFiles(atWork);
        var contributions = SharesOf(files, uses)
            .GroupBy(share => share.Monitor)
            .Select(shares => new Contribution(
                shares.Key,
                Sum(shares),
                ActiveBytes(shares.Key, shares.Where(share => known.Contains(share.Content)))
            ))
            .ToList();
        return SecretSpaceAllocation
            .ChooseToHoldBack(contributions, excess)
            .ToImmutableDictionary(chosen => chosen.Name, chosen => chosen.HasGrown ? before.GetValueOrDefault(chosen.Name) : null);

        // A monitor has not grown if it only starts using a file that another monitor already uses. A renewed certificate is not growth
        // either, because it replaces the previous certificate.
        long ActiveBytes(string monitor, IEnumerable<Share> shared) =>
            Math.Max(Sum(shared), before.GetValueOrDefault(monitor)?.Assets.Values.Sum(BytesOf) ?? 0);
    }

    private static long Sum(IEnumerable<Share> shares) => shares.Sum(share => share.Bytes);

    private static long BytesOf(string content) => Encoding.UTF8.GetByteCount(content);

    /// <summary>
    /// Divides the size of each file among the monitors that use the file. If the Prometheus resource itself uses a file, that file is
    /// skipped, because removing a monitor would not free any space.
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
