using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Operator.Clusters;

/// <summary>
/// Renews the certificates of clusters that no longer have a manifest. Members and clients would reject each other's connections if the
/// certificates expired. This class makes no other changes to orphaned clusters.
/// </summary>
internal sealed partial class OrphanRenewal(
    IEnumerable<IClusterDomain> domains,
    RepositoryScopes scopes,
    ClusterReportStore reports,
    TimeProvider time,
    ILogger<OrphanRenewal> logger
)
{
    /// <summary>
    /// How often the certificates of an orphaned cluster are checked. The shortest-lived certificates are valid for one hour and must be
    /// renewed in the last 20 minutes of that hour.
    /// </summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromMinutes(5);

    /// <summary>
    /// How often to check for newly orphaned clusters. The interval is short so that certificate checks start soon after a manifest is
    /// removed.
    /// </summary>
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(10);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var lastCheckByOrphan = new Dictionary<Orphan, long>();
        while (true)
        {
            var orphans = reports.Orphans;
            foreach (var formerOrphan in lastCheckByOrphan.Keys.Except(orphans).ToList())
            {
                lastCheckByOrphan.Remove(formerOrphan);
            }

            foreach (var orphan in orphans)
            {
                var isDue = !lastCheckByOrphan.TryGetValue(orphan, out var checkedAt) || time.GetElapsedTime(checkedAt) >= CheckInterval;
                if (isDue)
                {
                    lastCheckByOrphan[orphan] = time.GetTimestamp();
                    await RenewCertificatesAsync(orphan, cancellationToken);
                }
            }

            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    private async Task RenewCertificatesAsync(Orphan orphan, CancellationToken cancellationToken)
    {
        var domain = domains.First(domain => domain.Domain == orphan.Cluster.Domain);
        try
        {
            await Impersonation.RunAsync(scopes.FindServiceAccount(orphan.Repository), async () =>
                reports.UpdateOrphanCertificates(orphan, await domain.RenewCertificatesAsync(orphan.Cluster, cancellationToken))
            );
        }
#pragma warning disable CA1031 // A failure must not block the other orphans. This orphan is retried later.
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
#pragma warning restore CA1031
        {
            LogFailed(orphan.Cluster.ToString(), error.Message);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Cluster}: cannot check the certificates of this orphaned cluster: {Reason}")]
    private partial void LogFailed(string cluster, string reason);
}
