using System.Collections.Immutable;
using System.Text.Json.Serialization;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Reconcile.Approvals;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>
/// How the members of a cluster talk to each other and to clients. The document says where it is to go; how far each member is follows
/// from what it runs and what etcd lists, never from a count of steps.
/// </summary>
public sealed record EtcdTransport
{
    /// <summary>Plain text, as of a document without <c>spec.tls</c>.</summary>
    public static readonly EtcdTransport Plain = new();

    /// <summary>Certificates of the authorities that members trust, in PEM; null where they have no certificates.</summary>
    public string? Trust { get; init; }

    /// <summary>Digest of <see cref="Trust"/>; null where there are no certificates.</summary>
    [JsonIgnore]
    public string? TrustDigest => DigestOf(Trust);

    /// <summary>Their keys, as <see cref="AuthorityLive.Trusted"/>.</summary>
    public string? TrustedKeys { get; init; }

    /// <summary>Members know each other by certificates, whether or not their addresses are encrypted yet.</summary>
    public bool HasPeerCertificates { get; init; }

    public TlsMode Clients { get; init; }

    /// <summary>Whether the address is encrypted at which the others find each member, as etcd lists it.</summary>
    public ImmutableDictionary<int, bool> Addresses { get; init; } = ImmutableDictionary<int, bool>.Empty;

    /// <summary>Members whose addresses are to change, one after the other, each with a restart.</summary>
    public ImmutableHashSet<int> Moving { get; init; } = [];

    /// <summary>Whether addresses of new members are encrypted.</summary>
    public bool NewAreEncrypted { get; init; }

    internal static string? DigestOf(string? trust) => trust is { Length: > 0 } ? ContentDigest.Compute([trust]) : null;

    public bool IsEncrypted(int index) => Addresses.GetValueOrDefault(index, NewAreEncrypted);

    /// <summary>The same with a member's address where it is to be.</summary>
    public EtcdTransport Moved(int index) =>
        Moving.Contains(index)
            ? this with
            {
                Addresses = Addresses.SetItem(index, !IsEncrypted(index)),
                Moving = Moving.Remove(index),
            }
            : this;

    /// <summary>What the members are to run now under a document.</summary>
    public static EtcdTransport Choose(EtcdSpec spec, EtcdLive live)
    {
        var peers = spec.Tls?.Peers ?? TlsMode.Disabled;
        var clients = spec.Tls?.Clients ?? TlsMode.Disabled;
        var members = live.Members.Where(member => live.Membership is null || member.Entry is not null).ToArray();
        var addresses = KnownAddresses(live, members);
        var anyEncrypted = addresses.ContainsValue(true);
        if (peers == TlsMode.Disabled && clients == TlsMode.Disabled && !anyEncrypted)
        {
            return Plain;
        }

        // The other members are told of an address before it changes, which takes a quorum.
        var canMove = live.Membership is not null;
        // A member without certificates can connect to none that is encrypted.
        var all = peers == TlsMode.Required && members.All(RunsWithCertificates);
        return new()
        {
            Trust = live.Certificates?.Authority?.Bundle ?? "",
            TrustedKeys = live.Certificates?.Authority?.Trusted ?? "",
            HasPeerCertificates = peers != TlsMode.Disabled || anyEncrypted,
            Clients = clients,
            Addresses = addresses,
            NewAreEncrypted = all,
            Moving =
            [
                .. addresses
                    .Where(address => canMove && (peers == TlsMode.Required ? all && !address.Value : address.Value))
                    .Select(address => address.Key),
            ],
        };
    }

    private static bool RunsWithCertificates(MemberLive member) =>
        member is { StatefulSet: null or { HasPeerCertificates: true }, Pod: null or { HasPeerCertificates: true } };

    /// <summary>
    /// Returns the members whose addresses are encrypted, for the record. Null where the cluster has nothing to do with TLS.
    /// </summary>
    public static MemberIndexes? Note(EtcdLive live)
    {
        var addresses = KnownAddresses(live, live.Members);
        return live.Record?.Accepted?.Spec.Tls is null && !addresses.ContainsValue(true)
            ? null
            : new([.. addresses.Where(address => address.Value).Select(address => address.Key).Order()]);
    }

    private static ImmutableDictionary<int, bool> KnownAddresses(EtcdLive live, IEnumerable<MemberLive> members) =>
        members
            .Select(member => (member.Index, IsEncrypted: IsAddressEncrypted(live, member)))
            .Where(address => address.IsEncrypted is not null)
            .ToImmutableDictionary(address => address.Index, address => address.IsEncrypted!.Value);

    /// <summary>
    /// Returns whether the member's address is encrypted. It uses etcd's member list, even that of a single member, and otherwise the
    /// address that the member gets at its start or had when it was stopped. Null if none is known.
    /// </summary>
    private static bool? IsAddressEncrypted(EtcdLive live, MemberLive member)
    {
        var names = new EtcdNames(live.Cluster);
        var encrypted = names.PeerUrl(member.Index, encrypted: true);
        if ((member.Entry ?? live.ListOfOne?.Entries.FirstOrDefault(one => names.IndexOfPeerUrl(one.PeerUrl) == member.Index)) is { } entry)
        {
            return EtcdNames.IsEncrypted(entry.PeerUrl) && entry.PeerUrl == encrypted;
        }

        return member.Boot is { } boot
            ? boot.InitialCluster.Contains(encrypted, StringComparison.Ordinal)
            : live.Record?.Encrypted?.Indexes.Contains(member.Index);
    }
}
