using System.Text;
using GitOpsOperator.Monitoring.Rendering.Containers;

namespace GitOpsOperator.Domains.Prometheus.Assembling;

/// <summary>Finds the monitors whose certificates do not fit into the configuration Secret.</summary>
/// <remarks>
/// If the Secret is full, the operator skips the monitors whose certificates have grown the most compared with the last known good
/// configuration. Changes to all other monitors are still applied.
/// </remarks>
internal static class LargeMonitors
{
    private static readonly string TooLargeMessage =
        "adding this resource would push the configuration and its certificates over the Secret size limit of "
        + $"{PrometheusLimits.ConfigurationBytes >> 10} KiB";

    /// <summary>Reverts or skips monitors in order to free the excess bytes (see <see cref="SecretSpaceAllocation"/>).</summary>
    /// <param name="contentByFileName">The certificates and keys, keyed by file name.</param>
    /// <returns>False if the monitors are not the reason that the Secret is too large.</returns>
    public static bool TryRejectMonitorsToFit(
        PrometheusLedger ledger,
        long excessBytes,
        IReadOnlyDictionary<string, string> contentByFileName,
        IEnumerable<ValueUse> uses,
        PrometheusFiles? activeFiles
    )
    {
        var contributions = ComputeContributions(ComputeShares(contentByFileName, uses), activeFiles);
        var heldBackMonitors = SecretSpaceAllocation.ChooseResourcesToHoldBack(contributions, excessBytes);
        foreach (var monitor in heldBackMonitors)
        {
            if (monitor.HasGrown)
            {
                ledger.TryReject(monitor.Name, TooLargeMessage);
            }
            else
            {
                ledger.Skip(monitor.Name, TooLargeMessage);
            }
        }

        return heldBackMonitors.Count > 0;
    }

    private static List<Contribution> ComputeContributions(IEnumerable<Share> shares, PrometheusFiles? activeFiles)
    {
        var activeAssets = (activeFiles?.Shards.FirstOrDefault()?.Assets.Values ?? []).ToHashSet(StringComparer.Ordinal);
        var activeMonitors = LastKnownGoodMonitors.FromFiles(activeFiles);
        var contributions = new List<Contribution>();
        foreach (var monitorShares in shares.GroupBy(share => share.Monitor))
        {
            // A file does not count toward a monitor's growth if another monitor already uses the file. A renewed certificate does not
            // count either, because it replaces the previous certificate.
            var alreadyStoredBytes = SumBytes(monitorShares.Where(share => activeAssets.Contains(share.Content)));
            var previousBytes = activeMonitors.GetValueOrDefault(monitorShares.Key)?.Assets.Values.Sum(CountBytes) ?? 0;
            contributions.Add(new(monitorShares.Key, SumBytes(monitorShares), Math.Max(alreadyStoredBytes, previousBytes)));
        }

        return contributions;
    }

    private static long SumBytes(IEnumerable<Share> shares) => shares.Sum(share => share.Bytes);

    private static long CountBytes(string content) => Encoding.UTF8.GetByteCount(content);

    /// <summary>
    /// Divides the size of each file among the monitors that use the file. Files that the Prometheus resource itself uses are not counted,
    /// because removing a monitor would not free their space.
    /// </summary>
    private static IEnumerable<Share> ComputeShares(IReadOnlyDictionary<string, string> contentByFileName, IEnumerable<ValueUse> uses)
    {
        var usesByFileName = uses.Where(use => use.FileName is not null && contentByFileName.ContainsKey(use.FileName))
            .GroupBy(use => use.FileName!);
        foreach (var fileUses in usesByFileName)
        {
            var monitorNames = fileUses.Select(use => RenderingWithValues.FindMonitorName(use.JobName)).Distinct().ToList();
            var isUsedByPrometheusItself = monitorNames.Contains(null);
            if (isUsedByPrometheusItself)
            {
                continue;
            }

            var content = contentByFileName[fileUses.Key];
            foreach (var monitorName in monitorNames)
            {
                yield return new Share(monitorName!, content, CountBytes(content) / monitorNames.Count);
            }
        }
    }

    private sealed record Share(string Monitor, string Content, long Bytes);
}
