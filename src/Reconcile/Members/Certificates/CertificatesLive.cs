using System.Text.Json.Serialization;

namespace GitOpsOperator.Reconcile.Members.Certificates;

/// <summary>The certificates in a cluster's Secrets. This type never contains private keys.</summary>
public sealed record CertificatesLive
{
    /// <summary>The cluster's CA. Null if the cluster has no CA and no member trusts any CA.</summary>
    public AuthorityLive? Authority { get; init; }

    /// <summary>
    /// The CA for the restored cluster that will replace this cluster. Null if no replacement is pending or the replacement does not use
    /// TLS.
    /// </summary>
    public AuthorityLive? SuccessorAuthority { get; init; }

    /// <summary>The CA that the operator generated, or null if that CA is missing or unusable.</summary>
    public StoredAuthority? GeneratedAuthority { get; init; }

    /// <summary>
    /// The members' server and peer certificates, by member index. The dictionary may include certificates for removed members and for
    /// members that have not been created yet.
    /// </summary>
    public ImmutableSortedDictionary<int, IssuedCertificate> Members { get; init; } =
        ImmutableSortedDictionary<int, IssuedCertificate>.Empty;

    public IssuedCertificate? Clients { get; init; }

    /// <summary>The client certificates of database users, by user name.</summary>
    public ImmutableSortedDictionary<string, IssuedCertificate> Users { get; init; } =
        ImmutableSortedDictionary<string, IssuedCertificate>.Empty;

    /// <summary>All client certificates, which belong to database users, applications and the operator.</summary>
    [JsonIgnore]
    public IEnumerable<IssuedCertificate> ClientCertificates => Users.Values.Append(Clients).Append(Operator).OfType<IssuedCertificate>();

    public IssuedCertificate? Operator { get; init; }

    /// <summary>
    /// The externally provided certificate for members. Null if the operator issues the certificates, or if the provided certificate is
    /// unusable.
    /// </summary>
    [JsonPropertyName("GivenToMembers")]
    public IssuedCertificate? ProvidedForMembers { get; init; }

    /// <summary>
    /// The externally provided client certificate for the operator. Null if the operator issues the certificates, or if the provided
    /// certificate is unusable. See also <see cref="ProvidedForMembers"/>.
    /// </summary>
    [JsonPropertyName("GivenToOperator")]
    public IssuedCertificate? ProvidedForOperator { get; init; }

    /// <summary>
    /// The previous CA that signs the members' certificates until its overlap period has ended. Many clients load their CA file only
    /// once, so they would reject a certificate from the new CA. Null if the members use the current CA, or must switch to it now.
    /// </summary>
    [JsonIgnore]
    public string? OverlapSigner
    {
        get
        {
            if (Authority is not { Error: null, MustLeavePreviousSigner: false, PreviousSignerKeyId: { } previousCa })
            {
                return null;
            }

            var isInOverlapPeriod = Authority.ReplacedAtByKeyId.ContainsKey(previousCa) && !Authority.KeysPastOverlap.Contains(previousCa);
            if (!isInOverlapPeriod)
            {
                return null;
            }

            var hasSignedAllMembers = Members.Values.All(certificate => certificate.Issuer == previousCa || certificate.Serial.Length == 0);
            return hasSignedAllMembers ? previousCa : null;
        }
    }
}

/// <summary>The CA that signs the cluster's certificates.</summary>
/// <param name="KeyId">The hexadecimal ID of the CA's key.</param>
/// <param name="TrustedKeys">All CAs that members should trust, starting with this CA.</param>
/// <param name="Bundle">The PEM certificates of the trusted CAs, in the same order.</param>
public sealed record AuthorityLive(string KeyId, TrustSet TrustedKeys, string Bundle)
{
    /// <summary>The last line of each certificate in <see cref="Bundle"/>.</summary>
    public const string EndOfCertificate = "-----END CERTIFICATE-----\n";

    /// <summary>The value of <see cref="Error"/> while the cluster migrates from TLS to plain text.</summary>
    public const string NoCaInManifestError = "the manifest no longer specifies a CA";

    /// <summary>
    /// The previous CAs whose overlap period (<c>spec.tls.overlap</c>) has ended. Such a CA remains trusted only while a certificate that
    /// it signed is still in use.
    /// </summary>
    public TrustSet KeysPastOverlap { get; init; } = TrustSet.Empty;

    /// <summary>The time at which each previous CA was replaced, by key ID. Contains only CAs that are still trusted.</summary>
    public ImmutableSortedDictionary<string, DateTimeOffset> ReplacedAtByKeyId { get; init; } =
        ImmutableSortedDictionary<string, DateTimeOffset>.Empty;

    /// <summary>The CAs that were removed from the trust bundle. Members that have not restarted yet still trust these CAs.</summary>
    public TrustSet RetiredKeys { get; init; } = TrustSet.Empty;

    /// <summary>
    /// The earliest time at which the overlap period of a previous CA ends, or null if no overlap period is in progress. At that time, the
    /// members stop trusting that CA.
    /// </summary>
    public DateTimeOffset? OverlapEnds { get; init; }

    /// <summary>
    /// The reason why the CA cannot sign certificates, or null if the CA can sign. Members keep their current certificates until the error
    /// is fixed.
    /// </summary>
    [JsonPropertyName("Fault")]
    public string? Error { get; init; }

    public DateTimeOffset Expires { get; init; }

    /// <summary>The time at which the CA is due for renewal.</summary>
    public DateTimeOffset Renews { get; init; }

    /// <summary>The value that <c>spec.tls.rotate</c> had when the CA was created, or null if the field was not set.</summary>
    public string? Rotation { get; init; }

    /// <summary>
    /// True if the CA is due for renewal, because two thirds of its lifetime have passed or its validity period has not started.
    /// </summary>
    public bool IsRenewalDue { get; init; }

    /// <summary>True if the operator has yet to create its own CA for a cluster whose members currently trust other CAs.</summary>
    public bool IsAbsent { get; init; }

    /// <summary>
    /// The key ID of a previous CA that can still sign certificates, or null if there is no such CA. Until all existing members trust the
    /// current CA, the previous CA signs the certificates of new members.
    /// </summary>
    public string? PreviousSignerKeyId { get; init; }

    /// <summary>
    /// True if members cannot stay with <see cref="PreviousSignerKeyId"/>, because it expires or the manifest provides certificates.
    /// </summary>
    public bool MustLeavePreviousSigner { get; init; }

    /// <summary>The time of the observation, from which a plan determines whether a shorter overlap period has already ended.</summary>
    [JsonIgnore]
    public DateTimeOffset? ObservedAt { get; init; }

    internal AuthorityLive WithoutTrustedKeys(IReadOnlyCollection<string> removedKeyIds)
    {
        var certificatePems = Bundle.Split(EndOfCertificate, StringSplitOptions.RemoveEmptyEntries);
        var remainingCas = TrustedKeys
            .Keys.Zip(certificatePems, (keyId, pem) => (KeyId: keyId, Pem: pem))
            .Where(ca => !removedKeyIds.Contains(ca.KeyId))
            .ToArray();
        var isFormerCaRemoved = PreviousSignerKeyId is not null && removedKeyIds.Contains(PreviousSignerKeyId);
        return this with
        {
            TrustedKeys = new([.. remainingCas.Select(ca => ca.KeyId)]),
            Bundle = string.Concat(remainingCas.Select(ca => ca.Pem + EndOfCertificate)),
            KeysPastOverlap = TrustSet.Empty,
            ReplacedAtByKeyId = ReplacedAtByKeyId.RemoveRange(removedKeyIds),
            PreviousSignerKeyId = isFormerCaRemoved ? null : PreviousSignerKeyId,
        };
    }
}

/// <summary>The CA that the operator generated and stores in a Secret. A different CA may be signing the cluster's certificates.</summary>
/// <param name="Certificate">The CA certificate in PEM format.</param>
public sealed record StoredAuthority(string KeyId, string Certificate, string? Rotation);

/// <summary>A certificate that a CA has signed.</summary>
/// <param name="Serial">The hexadecimal serial number.</param>
/// <param name="Issuer">The <see cref="AuthorityLive.KeyId"/> of the signing CA.</param>
/// <param name="Names">The sorted, comma-separated DNS names and IP addresses for which the certificate is valid.</param>
/// <param name="TrustedKeys">The CAs in the trust bundle of the same Secret.</param>
public sealed record IssuedCertificate(string Serial, string Issuer, string Names, TrustSet TrustedKeys)
{
    public DateTimeOffset Expires { get; init; }

    /// <summary>The time at which the certificate is due for renewal.</summary>
    public DateTimeOffset Renews { get; init; }

    /// <summary>Whether the certificate should be renewed, because two thirds of its lifetime have passed or it is unusable.</summary>
    public bool IsRenewalDue { get; init; }

    /// <summary>True if the certificate contains no user name. Set only for the certificates of database users.</summary>
    public bool IsAnonymous { get; init; }

    /// <summary>
    /// A copy of <see cref="AuthorityLive.Rotation"/>, in case the CA's Secret is lost. Set only for the operator's certificate.
    /// </summary>
    public string? Rotation { get; init; }

    /// <summary>
    /// True if the certificate is in use. A member's certificate is in use once the member presents it in a TLS handshake. Other
    /// certificates are assumed to be in use once kubelets have had time to update the mounted Secret.
    /// </summary>
    [JsonPropertyName("IsTakenUp")]
    public bool IsLoaded { get; init; }
}
