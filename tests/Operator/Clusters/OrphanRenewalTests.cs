using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace GitOpsOperator.Operator.Tests.Clusters;

/// <summary>
/// The operator keeps renewing the certificates of clusters that no longer have a manifest, and reports the expiry in their status.
/// </summary>
public sealed class OrphanRenewalTests
{
    private static readonly ClusterKey Orders = new("etcd", "default", "orders");
    private static readonly ClusterKey Broken = new("etcd", "default", "broken");
    private static readonly DateTimeOffset Expires = new(2027, 3, 1, 8, 30, 0, TimeSpan.Zero);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>A Git server outage can outlast a certificate.</summary>
    [Fact]
    public async Task Certificates_are_still_renewed_while_the_repository_is_unreadable()
    {
        var domain = new RecordingDomain { Renew = _ => [new("orders-tls-0", Expires, Expires.AddDays(-30))] };
        domain.LiveOrigins[Orders] = new("https://git.example/fleet.git", "orders.yaml");
        var known = new ClusterReportStore();
        var scopes = new RepositoryScopes([new("fleet", "https://git.example/fleet.git", "", [])]);
        await using var clusters = new ClusterSupervisor([domain], scopes, known, Shard.Unsharded, _ => { });
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var renewal = new OrphanRenewal([domain], scopes, known, new FakeTimeProvider(), NullLogger<OrphanRenewal>.Instance);
        KeepUnread();

        var running = renewal.RunAsync(stop.Token);

        await Eventually.TrueAsync(() => known.Find("fleet", Orders) is { Certificates.Length: 1 }, "its certificate to be known", Token);
        KeepUnread();
        Assert.Single(known.Find("fleet", Orders)!.Certificates);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => running);

        void KeepUnread() =>
            clusters.KeepAcceptedWhileUnreadable("fleet", new HashSet<ClusterKey> { Orders }, new("https://git.example/fleet.git", ""));
    }

    [Fact]
    public async Task Orphan_status_shows_the_earliest_certificate_expiry()
    {
        var time = new FakeTimeProvider();
        var domain = new RecordingDomain
        {
            Renew = cluster =>
                cluster == Orders
                    ? [new("orders-ca", Expires.AddYears(9), Expires), new("orders-tls-0", Expires, Expires.AddDays(-30))]
                    : throw new IOException("no answer"),
        };
        var known = new ClusterReportStore();
        known.MarkFullyListedAndUpdateOrphans("fleet", [], [Broken, Orders]);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var renewal = new OrphanRenewal([domain], new(), known, time, NullLogger<OrphanRenewal>.Instance).RunAsync(stop.Token);

        await Eventually.TrueAsync(() => known.Find("fleet", Orders) is { Certificates.Length: 2 }, "its certificates to be known", Token);

        var report = known.Find("fleet", Orders)!;
        Assert.Equal(ClusterPhase.Orphaned, report.Phase);
        Assert.Contains("valid until 2027-03-01 08:30 UTC (orders-tls-0)", report.Conditions[^1].Message, StringComparison.Ordinal);
        Assert.Equal(ClusterPhase.Orphaned, known.Find("fleet", Broken)?.Phase);

        // After the manifest is restored, a late renewal result must not overwrite the cluster's report.
        known.MarkManagedAndRemoveOldReports("fleet", Orders);
        known.UpdateOrphanCertificates(new("fleet", Orders), []);
        Assert.Null(known.Find("fleet", Orders));
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => renewal);
    }
}
