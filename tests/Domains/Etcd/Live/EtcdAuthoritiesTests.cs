using System.Collections.Immutable;
using System.Text;
using GitOpsOperator.Domains.Etcd.Certificates;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Tests.Planning;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Tests.Live;

/// <summary>Whom a cluster trusts, by its Secrets and its members.</summary>
public sealed class EtcdAuthoritiesTests
{
    private static readonly DateTimeOffset Now = new(2026, 12, 23, 12, 0, 0, TimeSpan.Zero);
    private static readonly EtcdTls Tls = new();
    private static readonly KeyPair First = CertificateAuthority.Create("orders", Now.AddDays(-100));
    private static readonly KeyPair Second = CertificateAuthority.Create("orders", Now.AddDays(-10));
    private static readonly KeyPair Company = CertificateAuthority.Create("company", Now.AddDays(-50));
    private static readonly KeyPair Other = CertificateAuthority.Create("company", Now.AddDays(-40));

    /// <summary>
    /// Secrets of the first release have no history. What members are to trust is what that release said in the same state, to the letter:
    /// any other text would restart them.
    /// </summary>
    [Fact]
    public void Secrets_from_the_first_operator_release_yield_an_unchanged_trust_bundle()
    {
        var alone = Secret(Second, trust: Second.Certificate);
        var beside = Secret(Second, trust: $"{Second.Certificate}\n{First.Certificate}", former: First);

        Assert.Equal(List(Second), Read(alone, Tls, [Second], issuers: [Second]).Bundle);
        Assert.Equal(List(Second, First), Read(beside, Tls, [Second, First], issuers: [Second]).Bundle);
        Assert.Equal(List(Second, First), Read(beside, Tls, [First], issuers: [First]).Bundle);

        // The former one was given up, and some members are still to be restarted.
        Assert.Equal(List(Second), Read(alone, Tls, [Second, First], issuers: [Second]).Bundle);

        // An authority of the company's was replaced a moment ago.
        var issuer = new ExternalSecrets((Secret(Other), null));
        Assert.Equal(List(Other, Company), Read(null, new() { Issuer = "ca" }, [Company], [Company], outside: issuer).Bundle);
        Assert.Equal(List(Other), Read(null, new() { Issuer = "ca" }, [Other, Company], [Other], outside: issuer).Bundle);
    }

    /// <summary>The first release trusted them for ever, and some may have been replaced since their keys were known to others.</summary>
    [Fact]
    public void Extra_CAs_in_the_issuer_Secret_are_trusted_until_they_are_retired()
    {
        var issuer = new ExternalSecrets((Secret(Company, trust: First.Certificate), null));
        var tls = new EtcdTls { Issuer = "ca" };

        var authority = Read(null, tls, [Company, First], [Company], outside: issuer);

        Assert.Equal(List(Company, First), authority.Bundle);
        Assert.Equal([KeyOf(First)], authority.Replaced.Keys);
        Assert.Equal(List(Company), Read(null, tls, [Company, First], [Company], new() { Retired = [KeyOf(First)] }, issuer).Bundle);
    }

    /// <summary>The first release told clients to trust a new authority alone, while members had certificates of another.</summary>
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
        var former = KeyOf(First);
        var history = new TrustHistory { Replaced = Times(former, Now.AddDays(-10)) };

        var authority = Read(Secret(Second), tls, [Second, First], [Second], history);

        Assert.Equal(List(Second, First), authority.Bundle);
        Assert.Equal(isOver ? former : null, authority.Leaving);
        Assert.Equal(isOver ? null : Now.AddDays(-10) + tls.TimeToChangeOver, authority.OverlapEnds);
        Assert.Equal(List(Second), Read(Secret(Second), tls, [Second, First], [Second], new() { Retired = [former] }).Bundle);
    }

    /// <summary>With the rotation that was carried out last, a document that still asks for it asks for nothing new.</summary>
    [Fact]
    public void Missing_or_corrupt_CA_stays_trusted()
    {
        var history = new TrustHistory { Rotation = "today" };

        var lost = Read(null, Tls, [First], [First], history);
        var damaged = Read(Secret(new("damaged", "damaged")), Tls, [First], [First], history);

        Assert.Equal(("Secret orders-ca is missing", false), (lost.Fault, lost.IsAbsent));
        Assert.Contains("not a valid key pair", damaged.Fault, StringComparison.Ordinal);
        foreach (var authority in (AuthorityLive[])[lost, damaged])
        {
            Assert.Equal((List(First), "today"), (authority.Bundle, authority.Rotation));
        }
    }

    /// <summary>Nothing is lost where somebody else has signed all there is: the operator is to make its first one.</summary>
    [Fact]
    public void CA_that_was_never_created_is_absent_and_not_an_error()
    {
        var authority = Read(null, Tls, [Company], [Company]);

        Assert.Equal((List(Company), null, true), (authority.Bundle, authority.Fault, authority.IsAbsent));
        Assert.Null(new EtcdAuthorities(new(Scene.Orders), null, Tls, null, Now).Read(new([], [], true, null)));
    }

    private static AuthorityLive Read(
        V1Secret? own,
        EtcdTls tls,
        KeyPair[] members,
        KeyPair[] issuers,
        TrustHistory? history = null,
        ExternalSecrets? outside = null
    ) =>
        new EtcdAuthorities(new(Scene.Orders), own, tls, outside, Now).Read(
            new(TrustBundle.Read(List(members)), [.. issuers.Select(KeyOf)], AreTakenUp: true, history)
        )!;

    private static ImmutableSortedDictionary<string, DateTimeOffset> Times(string key, DateTimeOffset time) =>
        ImmutableSortedDictionary<string, DateTimeOffset>.Empty.Add(key, time);

    private static string KeyOf(KeyPair authority) => TrustBundle.Read(authority.Certificate)[0].KeyId;

    /// <summary>As the first release wrote it to pods.</summary>
    private static string List(params KeyPair[] authorities) => string.Concat(authorities.Select(one => one.Certificate + "\n"));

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
            Data = data.ToDictionary(one => one.Key, one => Encoding.UTF8.GetBytes(one.Value)),
        };
    }
}
