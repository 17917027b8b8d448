using System.Collections.Immutable;
using System.Text;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Members.Certificates;

namespace GitOpsOperator.Domains.Etcd.Tests.Live;

/// <summary>Tests how the operator derives a cluster's trusted CAs from its Secrets and members.</summary>
public sealed class EtcdAuthoritiesTests
{
    private static readonly DateTimeOffset Now = new(2026, 12, 23, 12, 0, 0, TimeSpan.Zero);
    private static readonly EtcdTls Tls = new();
    private static readonly KeyPair First = CertificateAuthority.Create("etcd", "orders", Now.AddDays(-100));
    private static readonly KeyPair Second = CertificateAuthority.Create("etcd", "orders", Now.AddDays(-10));
    private static readonly KeyPair Company = CertificateAuthority.Create("etcd", "company", Now.AddDays(-50));
    private static readonly KeyPair Other = CertificateAuthority.Create("etcd", "company", Now.AddDays(-40));

    /// <summary>
    /// Secrets from the first operator release have no trust history. The trust bundle must exactly match the bundle that the first release
    /// produced, because any difference would restart the members.
    /// </summary>
    [Fact]
    public void Secrets_from_the_first_operator_release_yield_an_unchanged_trust_bundle()
    {
        var alone = Secret(Second, trust: Second.Certificate);
        var beside = Secret(Second, trust: $"{Second.Certificate}\n{First.Certificate}", former: First);

        Assert.Equal(List(Second), Read(alone, Tls, [Second], issuers: [Second]).Bundle);
        Assert.Equal(List(Second, First), Read(beside, Tls, [Second, First], issuers: [Second]).Bundle);
        Assert.Equal(List(Second, First), Read(beside, Tls, [First], issuers: [First]).Bundle);

        // The previous CA has been retired, but some members have not restarted yet.
        Assert.Equal(List(Second), Read(alone, Tls, [Second, First], issuers: [Second]).Bundle);

        // The company CA has just been replaced.
        var issuer = new ExternalSecrets((Secret(Other), null));
        Assert.Equal(List(Other, Company), Read(null, new() { Issuer = "ca" }, [Company], [Company], outside: issuer).Bundle);
        Assert.Equal(List(Other), Read(null, new() { Issuer = "ca" }, [Other, Company], [Other], outside: issuer).Bundle);
    }

    /// <summary>
    /// The first operator release trusted these CAs indefinitely, although some may have been replaced because their keys leaked.
    /// </summary>
    [Fact]
    public void Extra_CAs_in_the_issuer_Secret_are_trusted_until_they_are_retired()
    {
        var issuer = new ExternalSecrets((Secret(Company, trust: First.Certificate), null));
        var tls = new EtcdTls { Issuer = "ca" };

        var authority = Read(null, tls, [Company, First], [Company], outside: issuer);

        Assert.Equal(List(Company, First), authority.Bundle);
        Assert.Equal([GetKeyId(First)], authority.ReplacedAtByKeyId.Keys);
        Assert.Equal(List(Company), Read(null, tls, [Company, First], [Company], new() { Retired = [GetKeyId(First)] }, issuer).Bundle);
    }

    /// <summary>
    /// The first operator release could publish a client trust bundle with only the new CA while members still used certificates from
    /// another CA.
    /// </summary>
    [Fact]
    public void CA_that_signed_member_certificates_is_restored_to_the_trust_bundle()
    {
        var authority = Read(Secret(Second, trust: Second.Certificate), Tls, [Company], issuers: [Company]);

        Assert.Equal(List(Second, Company), authority.Bundle);
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData(11, false)]
    [InlineData(9, true)]
    [InlineData(0, true)]
    public void Previous_CA_is_retired_when_its_overlap_ends(int? days, bool isOver)
    {
        var tls = new EtcdTls { Overlap = days is { } some ? TimeSpan.FromDays(some) : null };
        var former = GetKeyId(First);
        var history = new TrustHistory { Replaced = Times(former, Now.AddDays(-10)) };

        var authority = Read(Secret(Second), tls, [Second, First], [Second], history);

        Assert.Equal(List(Second, First), authority.Bundle);
        Assert.Equal(isOver ? [former] : [], authority.KeysPastOverlap.Keys);
        Assert.Equal(isOver ? null : Now.AddDays(-10) + tls.EffectiveOverlap, authority.OverlapEnds);
        Assert.Equal(List(Second), Read(Secret(Second), tls, [Second, First], [Second], new() { Retired = [former] }).Bundle);
    }

    /// <summary>
    /// The last completed rotation must also be preserved. Otherwise, an unchanged manifest would trigger a new rotation.
    /// </summary>
    [Fact]
    public void Missing_or_corrupt_CA_stays_trusted()
    {
        var history = new TrustHistory { Rotation = "today" };

        var lost = Read(null, Tls, [First], [First], history);
        var damaged = Read(Secret(new("damaged", "damaged")), Tls, [First], [First], history);

        Assert.Equal(("Secret orders-ca is missing", false), (lost.Error, lost.IsAbsent));
        Assert.Contains("not a valid key pair", damaged.Error, StringComparison.Ordinal);
        foreach (var authority in (AuthorityLive[])[lost, damaged])
        {
            Assert.Equal((List(First), "today"), (authority.Bundle, authority.Rotation));
        }
    }

    /// <summary>If an external CA signed all certificates, the operator's CA is not lost. The operator has yet to create it.</summary>
    [Fact]
    public void CA_that_was_never_created_is_absent_and_not_an_error()
    {
        var authority = Read(null, Tls, [Company], [Company]);

        Assert.Equal((List(Company), null, true), (authority.Bundle, authority.Error, authority.IsAbsent));
        Assert.Null(new AuthorityReader(new EtcdNames(EtcdTestStates.Orders), null, Tls, null, Now).ReadAuthority(new([], [], true, null)));
    }

    /// <summary>The API server's timestamp shows whether the clock was ahead when the CA was created, or is behind now.</summary>
    [Theory]
    [InlineData(0, true)]
    [InlineData(1, false)]
    public void CA_that_is_not_valid_yet_is_rotated_only_if_it_was_created_with_a_wrong_clock(int storedHoursLater, bool isDue)
    {
        var authority = CertificateAuthority.Create("etcd", "orders", Now.AddHours(1));
        var secret = Secret(authority);
        secret.Metadata.ManagedFields = [new() { Time = Now.AddHours(storedHoursLater).UtcDateTime }];

        Assert.Equal(isDue, Read(secret, Tls, [authority], [authority]).IsRenewalDue);
    }

    private static AuthorityLive Read(
        V1Secret? own,
        EtcdTls tls,
        KeyPair[] members,
        KeyPair[] issuers,
        TrustHistory? history = null,
        ExternalSecrets? outside = null
    ) =>
        new AuthorityReader(new EtcdNames(EtcdTestStates.Orders), own, tls, outside, Now).ReadAuthority(
            new(TrustBundle.Read(List(members)), [.. issuers.Select(GetKeyId)], AreCertificatesLoaded: true, history)
        )!;

    private static ImmutableSortedDictionary<string, DateTimeOffset> Times(string key, DateTimeOffset time) =>
        ImmutableSortedDictionary<string, DateTimeOffset>.Empty.Add(key, time);

    private static string GetKeyId(KeyPair authority) => TrustBundle.Read(authority.Certificate)[0].KeyId;

    /// <summary>Formats a trust bundle as the first operator release wrote it to pods.</summary>
    private static string List(params KeyPair[] authorities) => string.Concat(authorities.Select(pair => pair.Certificate + "\n"));

    private static V1Secret Secret(KeyPair authority, string trust = "", KeyPair? former = null)
    {
        var data = new Dictionary<string, string>
        {
            ["tls.crt"] = authority.Certificate,
            ["tls.key"] = authority.Key,
            ["ca.crt"] = trust,
            ["former.crt"] = former?.Certificate ?? "",
            ["former.key"] = former?.Key ?? "",
        };
        return new()
        {
            Metadata = new V1ObjectMeta { Name = "orders-ca" },
            Data = data.ToDictionary(pair => pair.Key, pair => Encoding.UTF8.GetBytes(pair.Value)),
        };
    }
}
