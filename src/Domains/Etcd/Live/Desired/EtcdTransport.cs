using System.Text.Json.Serialization;
using GitOpsOperator.Reconcile.Decisions.Approvals;

namespace GitOpsOperator.Domains.Etcd.Live.Desired;

/// <summary>
/// The TLS configuration for a cluster's peer and client connections. The manifest defines the target configuration. The operator does not
/// store the progress of a migration to or from TLS. Instead, the operator derives each member's progress from the member's pod and the
/// etcd member list.
/// </summary>
public sealed record EtcdTransport
{
    public static readonly EtcdTransport Plain = new();

    /// <summary>The PEM certificates of the CAs that members trust, or null if members do not use TLS.</summary>
    public string? TrustBundle { get; init; }

    /// <summary>The digest of <see cref="TrustBundle"/>, or null if there are no certificates.</summary>
    [JsonIgnore]
    public string? TrustDigest => ComputeDigest(TrustBundle);

    public TrustSet? TrustedKeys { get; init; }

    /// <summary>True if members have peer certificates. Members can have these certificates before their peer URLs use TLS.</summary>
    public bool HasPeerCertificates { get; init; }

    public TlsMode Clients { get; init; }

    /// <summary>Maps each member index to true if the member's peer URL uses TLS according to the etcd member list.</summary>
    public ImmutableDictionary<int, bool> IsEncryptedByIndex { get; init; } = ImmutableDictionary<int, bool>.Empty;

    /// <summary>
    /// The members whose peer URLs must switch between plain text and TLS. The operator changes one URL at a time and restarts that member.
    /// </summary>
    public ImmutableHashSet<int> IndexesToSwitch { get; init; } = [];

    public bool EncryptsNewMembers { get; init; }

    internal static string? ComputeDigest(string? trust) => trust is { Length: > 0 } ? ContentDigest.Compute([trust]) : null;

    public bool IsEncrypted(int memberIndex) => IsEncryptedByIndex.GetValueOrDefault(memberIndex, EncryptsNewMembers);

    public EtcdTransport WithSwitchedPeerUrl(int memberIndex) =>
        IndexesToSwitch.Contains(memberIndex)
            ? this with
            {
                IsEncryptedByIndex = IsEncryptedByIndex.SetItem(memberIndex, !IsEncrypted(memberIndex)),
                IndexesToSwitch = IndexesToSwitch.Remove(memberIndex),
            }
            : this;

    /// <summary>
    /// Returns the TLS configuration that members should use now. During a migration, the result is the next stage on the way to the spec's
    /// TLS settings.
    /// </summary>
    public static EtcdTransport ChooseNextStage(EtcdSpec spec, EtcdLive live)
    {
        var peerMode = spec.Tls?.Peers ?? TlsMode.Disabled;
        var clientMode = spec.Tls?.Clients ?? TlsMode.Disabled;
        var hasQuorum = live.Membership is not null;
        var currentMembers = hasQuorum ? live.Members.Where(member => member.Entry is not null).ToArray() : [.. live.Members];
        var isEncryptedByIndex = GetEncryptionByMember(live, currentMembers);
        var hasEncryptedPeerUrl = isEncryptedByIndex.ContainsValue(true);
        if (peerMode == TlsMode.Disabled && clientMode == TlsMode.Disabled && !hasEncryptedPeerUrl)
        {
            return Plain;
        }

        // A member without certificates cannot connect to a peer that uses TLS.
        var canEncryptAll = peerMode == TlsMode.Required && currentMembers.All(RunsWithCertificates);
        var mustDecryptAll = peerMode != TlsMode.Required;
        bool MustSwitch(int memberIndex) => isEncryptedByIndex[memberIndex] ? mustDecryptAll : canEncryptAll;

        // Changing a peer URL updates the etcd member list, which requires a quorum.
        var indexesToSwitch = hasQuorum ? isEncryptedByIndex.Keys.Where(MustSwitch).ToImmutableHashSet() : [];

        return new()
        {
            TrustBundle = live.Certificates?.Authority?.Bundle ?? "",
            TrustedKeys = live.Certificates?.Authority?.TrustedKeys ?? TrustSet.Empty,
            HasPeerCertificates = peerMode != TlsMode.Disabled || hasEncryptedPeerUrl,
            Clients = clientMode,
            IsEncryptedByIndex = isEncryptedByIndex,
            EncryptsNewMembers = canEncryptAll,
            IndexesToSwitch = indexesToSwitch,
        };
    }

    private static bool RunsWithCertificates(MemberLive member) =>
        member is { StatefulSet: null or { HasPeerCertificates: true }, Pod: null or { HasPeerCertificates: true } };

    /// <summary>
    /// Returns the members whose peer URLs use TLS. The operator stores the result in the cluster record. Returns null if the cluster does
    /// not use TLS at all.
    /// </summary>
    public static MemberIndexes? FindEncryptedIndexes(EtcdLive live)
    {
        var isEncryptedByIndex = GetEncryptionByMember(live, live.Members);
        var usesTls = live.Record?.Accepted?.Spec.Tls is not null || isEncryptedByIndex.ContainsValue(true);
        if (!usesTls)
        {
            return null;
        }

        var encryptedIndexes = isEncryptedByIndex.Keys.Where(index => isEncryptedByIndex[index]);
        return new([.. encryptedIndexes.Order()]);
    }

    private static ImmutableDictionary<int, bool> GetEncryptionByMember(EtcdLive live, IEnumerable<MemberLive> members) =>
        members
            .Select(member => (member.Index, IsEncrypted: FindWhetherPeerUrlUsesTls(live, member)))
            .Where(address => address.IsEncrypted is not null)
            .ToImmutableDictionary(address => address.Index, address => address.IsEncrypted!.Value);

    /// <summary>
    /// Returns whether a member's peer URL uses TLS, or null if the URL is unknown. The method prefers the authoritative etcd member list,
    /// followed by one member's local copy of that list. If neither has the URL, the method checks the boot ConfigMap and finally the
    /// cluster record.
    /// </summary>
    private static bool? FindWhetherPeerUrlUsesTls(EtcdLive live, MemberLive member)
    {
        var names = new EtcdNames(live.Cluster);
        var tlsUrl = names.GetPeerUrl(member.Index, encrypted: true);
        var memberEntry = member.Entry
            ?? live.LocalMembership?.Entries.FirstOrDefault(localEntry => names.ParsePeerIndex(localEntry.PeerUrl) == member.Index);
        if (memberEntry is not null)
        {
            return memberEntry.PeerUrl == tlsUrl;
        }

        return member.Boot is { } boot
            ? boot.InitialCluster.Contains(tlsUrl, StringComparison.Ordinal)
            : live.Record?.Encrypted?.Indexes.Contains(member.Index);
    }
}
