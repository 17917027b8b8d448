using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Modules;
using GitOpsOperator.Reconcile.Writing;

namespace GitOpsOperator.Operator.Clusters;

/// <summary>
/// Renews the certificates of clusters that no document defines any more, since members and clients turn each other away once these have
/// expired. Nothing else of such a cluster is changed.
/// </summary>
internal sealed partial class OrphanRenewal(
    IEnumerable<IClusterDomain> domains,
    RepositoryScopes scopes,
    ClusterReportStore known,
    TimeProvider time,
    ILogger<OrphanRenewal> logger
)
{
    /// <summary>The shortest certificates are valid for an hour, of which the last 20 minutes are left to renew them.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(5);

    /// <summary>An orphan is cared for soon after its document has gone.</summary>
    private static readonly TimeSpan Look = TimeSpan.FromSeconds(10);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var last = new Dictionary<Orphan, long>();
        while (true)
        {
            var orphans = known.Orphans;
            foreach (var gone in last.Keys.Except(orphans).ToList())
            {
                last.Remove(gone);
            }

            foreach (var orphan in orphans)
            {
                if (!last.TryGetValue(orphan, out var before) || time.GetElapsedTime(before) >= Pause)
                {
                    last[orphan] = time.GetTimestamp();
                    await RenewAsync(orphan, cancellationToken);
                }
            }

            await Task.Delay(Look, time, cancellationToken);
        }
    }

    private async Task RenewAsync(Orphan orphan, CancellationToken cancellationToken)
    {
        var domain = domains.First(domain => domain.Domain == orphan.Cluster.Domain);
        try
        {
            await Impersonation.RunAsync(
                scopes.ServiceAccountOf(orphan.Repository),
                async () => known.Renewed(orphan, await domain.RenewAsync(orphan.Cluster, cancellationToken))
            );
        }
#pragma warning disable CA1031 // Whatever it was, the other orphans are cared for, and this one is tried again.
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
#pragma warning restore CA1031
        {
            LogFailed(orphan.Cluster.ToString(), error.Message);
        }
    }

    [LoggerMessage(Level = LogLevel.Warning, Message = "{Cluster} has no document, and its certificates could not be looked at: {Reason}")]
    private partial void LogFailed(string cluster, string reason);
}
