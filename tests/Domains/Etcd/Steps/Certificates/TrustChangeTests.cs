using GitOpsOperator.Reconcile.Members.Certificates;
using GitOpsOperator.Reconcile.Members.Settings;

namespace GitOpsOperator.Domains.Etcd.Tests.Steps.Certificates;

/// <summary>
/// Tests the switch between every pair of certificate sources while new members join. Members, clients and the operator must be able to
/// connect at all times with the certificates that they have mounted.
/// </summary>
[Tier(Tier.Long)]
public sealed class TrustChangeTests(ITestOutputHelper output)
{
    private const string Company = "company-ca";
    private const string Authority = "orders-ca";
    private static readonly EtcdTls Own = new();
    private static readonly EtcdTls Issuer = new() { Issuer = Company };
    private static readonly EtcdTls External = new() { Certificates = new("company-members", "company-clients") };

    /// <summary>The most common transitions.</summary>
    private static readonly (TlsSetup From, TlsSetup To)[] Often = [(TlsSetup.Off, TlsSetup.Own), (TlsSetup.Own, TlsSetup.Rotating)];

    private int _rotations;

    public enum TlsSetup
    {
        Off,
        Own,
        Issuer,
        External,
        Damaged,
        Lost,
        Rotating,
        Retiring,
    }

    public static TheoryData<TlsSetup, TlsSetup, int> Cases()
    {
        var cases = new TheoryData<TlsSetup, TlsSetup, int>();
        foreach (var from in Enum.GetValues<TlsSetup>())
        {
            foreach (var to in Enum.GetValues<TlsSetup>())
            {
                cases.Add(from, to, 1);
                cases.Add(from, to, 3);
            }
        }

        return cases;
    }

    public static IEnumerable<TheoryDataRow<TlsSetup, TlsSetup, int>> TieredCases =>
        Cases()
            .LongUnless(row => row.Data is (var from, var to, 1) && Often.Contains((from, to)))
            .SampleCovering(row => (row.Data.Item1, row.Data.Item2));

    [Theory]
    [Tier(Tier.Test)]
    [MemberData(nameof(TieredCases))]
    public void Switching_between_certificate_sources_never_rejects_a_connection(TlsSetup from, TlsSetup to, int size)
    {
        using var cluster = new TrustedCluster(seed: 1 + (int)to, size, from == TlsSetup.Off ? null : Own);
        cluster.UntilAtRest();
        var before = Begin(cluster, from);
        var after = End(cluster, before, to);
        Grow(cluster);
        cluster.UntilAtRest();
        if (after is not null)
        {
            cluster.Commit(after with { Overlap = TimeSpan.Zero });
            cluster.UntilAtRest();
            Assert.Equal([cluster.SignerUnder(after)], cluster.Issuers());
        }

        output.WriteLine($"{cluster.Rounds} rounds");
    }

    /// <summary>An application may use a certificate that the company CA issued directly.</summary>
    [Fact]
    [Tier(Tier.Test)]
    public void Previous_issuer_is_trusted_until_the_overlap_ends()
    {
        using var cluster = new TrustedCluster(seed: 1, size: 1, Own);
        cluster.PutAuthority(Company);
        cluster.Commit(Issuer with { Overlap = TimeSpan.Zero });
        cluster.UntilAtRest();
        cluster.Commit(Issuer);
        cluster.UntilAtRest();
        var application = CertificateAuthority.Issue(
            CertificateSecret.ReadKeyPair(cluster.Run.Secret(Company)!)!,
            new("application", []),
            EtcdTls.DefaultDuration,
            cluster.Run.Now
        );
        cluster.LastingCertificate = application.Certificate;

        cluster.PutAuthority(Company);
        cluster.Until("another issuer to sign", () => cluster.Issuers().All(issuer => issuer == cluster.SignerUnder(Issuer)));
        cluster.Run.Skip(TimeSpan.FromDays(1));
        cluster.UntilAtRest();

        // A zero overlap must immediately lock out any client that has the previous CA's key.
        cluster.LastingCertificate = null;
        cluster.Commit(Issuer with { Overlap = TimeSpan.Zero });
        cluster.UntilAtRest();
        Assert.Equal([cluster.SignerUnder(Issuer)], cluster.TrustedByMembers());
    }

    [Fact]
    public void Wiped_member_is_replaced_during_an_issuer_rotation()
    {
        using var cluster = new TrustedCluster(seed: 1, size: 3, Own);
        cluster.PutAuthority(Company);
        cluster.Commit(Issuer with { Overlap = TimeSpan.Zero });
        cluster.UntilAtRest();
        cluster.Commit(Issuer);
        cluster.UntilAtRest();

        cluster.PutAuthority(Company);
        cluster.Until("members to be between two authorities", () => cluster.TrustedByMembers().Count == 2);
        cluster.Run.Kubernetes.Wipe(cluster.Run.Etcd.Running.First(member => !member.Leads).Index);
        cluster.UntilAtRest();

        Assert.Equal([cluster.SignerUnder(Issuer)], cluster.Issuers());
    }

    /// <summary>Scales up the cluster while the certificate change is in progress.</summary>
    private static void Grow(TrustedCluster cluster)
    {
        for (var round = 0; round < 20; round++)
        {
            cluster.Round();
        }

        cluster.Grow();
    }

    /// <summary>Brings the cluster to the test's initial state, which can be in the middle of a change.</summary>
    private EtcdTls? Begin(TrustedCluster cluster, TlsSetup way)
    {
        switch (way)
        {
            case TlsSetup.Off:
                return null;
            case TlsSetup.Own:
                return Own;
            case TlsSetup.Issuer:
            case TlsSetup.External:
                var tls = End(cluster, Own, way);
                cluster.UntilAtRest();
                return tls;
            case TlsSetup.Damaged:
                cluster.Run.PutSecret(Authority, ("tls.crt", "damaged"), ("tls.key", "damaged"));
                return Own;
            case TlsSetup.Lost:
                cluster.Run.DeleteSecret(Authority);
                return Own;
            default:
                var rotating = End(cluster, Own, way);
                cluster.Until("members to be between two authorities", () =>
                    cluster.TrustedByMembers().Count == (cluster.Run.Etcd.Running.Count > 1 ? 2 : 1)
                );
                return rotating;
        }
    }

    /// <summary>
    /// Commits the manifest and modifies the Secrets to start the transition. Does not wait for the transition to complete.
    /// </summary>
    private EtcdTls? End(TrustedCluster cluster, EtcdTls? before, TlsSetup way)
    {
        var isRepaired = before is not null && before.ExternalSecret is null;
        var tls = way switch
        {
            TlsSetup.Off => null,
            TlsSetup.Issuer => Issuer,
            TlsSetup.External => External,
            TlsSetup.Retiring => Own with { Rotate = Next(), Overlap = TimeSpan.Zero },
            _ => Own with { Rotate = isRepaired || way != TlsSetup.Own ? Next() : null },
        };
        switch (way)
        {
            case TlsSetup.Issuer:
                cluster.PutAuthority(Company);
                break;
            case TlsSetup.External:
                cluster.PutCertificates(External.Certificates!);
                break;
            case TlsSetup.Damaged when cluster.Run.Secret(Authority) is not null:
                cluster.Run.PutSecret(Authority, ("tls.crt", "damaged"), ("tls.key", "damaged"));
                break;
            case TlsSetup.Lost:
                cluster.Run.DeleteSecret(Authority);
                break;
        }

        if (before is null != tls is null)
        {
            // Allow both TLS and plaintext clients first, so that no client is locked out.
            cluster.Commit((before ?? tls!) with { Clients = TlsMode.Allowed });

            // While TLS is enabled, a lost or damaged CA is still reported after the change is complete.
            var quiet = 0;
            cluster.Until("plain clients to be allowed", () => (quiet = IsSettled(cluster) ? quiet + 1 : 0) >= 3);
        }

        cluster.Commit(tls);
        return tls;
    }

    private static bool IsSettled(TrustedCluster cluster) =>
        cluster.Run.IsAsDesired || cluster.Run.Last?.Blocker?.Rule == "authority-unusable";

    private string Next() => $"rotation {++_rotations}";
}
