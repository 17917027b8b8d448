using System.Security.Cryptography.X509Certificates;

namespace GitOpsOperator.Reconcile.Members.Certificates;

/// <summary>
/// Determines which CA signs a cluster's certificates and which other CAs must be trusted. A previous CA remains trusted until its overlap
/// period (<c>spec.tls.overlap</c>) has ended and the certificates that it signed are no longer in use.
/// </summary>
public sealed class AuthorityReader
{
    private readonly ICertificateNames _names;
    private readonly ICertificateSettings? _tls;
    private readonly ExternalSecrets? _externalSecrets;
    private readonly DateTimeOffset _now;
    private readonly V1Secret? _caSecret;
    private readonly LoadedAuthority? _storedCa;

    /// <param name="ownSecret">The Secret that contains the operator's own CA, or null if the Secret does not exist.</param>
    /// <param name="tls">The TLS settings of the accepted manifest, or null for plain text.</param>
    /// <param name="externalSecrets">The Secrets that the manifest references, or null if the operator issues all certificates.</param>
    public AuthorityReader(
        ICertificateNames names,
        V1Secret? ownSecret,
        ICertificateSettings? tls,
        ExternalSecrets? externalSecrets,
        DateTimeOffset now
    )
    {
        _names = names;
        _caSecret = ownSecret;
        _tls = tls;
        _externalSecrets = externalSecrets;
        _now = now;
        _storedCa = ownSecret is null ? null : LoadedAuthority.Load(ownSecret, now);
        Signer = externalSecrets is null ? _storedCa : LoadIssuer(externalSecrets, now);
    }

    /// <summary>The CA that signs new certificates. Null if certificates are provided externally or the CA's Secret is missing.</summary>
    public LoadedAuthority? Signer { get; }

    private V1Secret? SignerSecret => _externalSecrets is null ? _caSecret : _externalSecrets.Issuer?.Secret;

    public StoredAuthority? Stored =>
        _storedCa is { Error: null, KeyId: var keyId, Pem: var pem }
            ? new(keyId, pem, _caSecret!.GetAnnotation(CertificateSecret.RotationAnnotation))
            : null;

    /// <returns>The cluster's CA. Null if the cluster has no CA and no member or client trusts any CA.</returns>
    public AuthorityLive? ReadAuthority(TrustInUse trust)
    {
        if (ReadCurrentAuthority(trust) is not { } authority)
        {
            return null;
        }

        var (_, previousCaPem) = trust.KnownCas.FirstOrDefault(ca => ca.KeyId == authority.PreviousSignerKeyId);
        if (previousCaPem is null)
        {
            return authority;
        }

        using var previousCa = X509Certificate2.CreateFromPem(previousCaPem);
        var isValidForAnotherDay = _now >= previousCa.NotBefore && _now.AddDays(1) <= previousCa.NotAfter;
        return authority with { MustLeavePreviousSigner = _tls?.Certificates is not null || !isValidForAnotherDay };
    }

    private AuthorityLive? ReadCurrentAuthority(TrustInUse trust)
    {
        if (_externalSecrets is not null)
        {
            return _externalSecrets.Issuer is { } issuer
                ? ReadFromIssuer(trust, issuer.Error)
                : ReadFromProvidedCertificates(trust, _externalSecrets);
        }

        if (_tls is null)
        {
            return ReadWhileDisablingTls(trust);
        }

        return _caSecret is null ? ReadWithoutSecret(trust) : ReadFromCaSecret(trust, _caSecret);
    }

    private AuthorityLive ReadFromIssuer(TrustInUse trust, string? readError) =>
        Signer is null ? BuildAuthorityWithoutSigner(trust, readError) : ReadWithSigner(trust, Signer, previousKeyId: _storedCa?.KeyId);

    private AuthorityLive ReadFromCaSecret(TrustInUse trust, V1Secret caSecret)
    {
        var previousKeyId = CertificateSecret.ReadPreviousCa(caSecret) is { } previousCa ? GetKeyId(previousCa) : null;
        var authority = ReadWithSigner(trust, _storedCa!, previousKeyId);
        return authority with { Rotation = caSecret.GetAnnotation(CertificateSecret.RotationAnnotation) ?? trust.History?.Rotation };
    }

    private static LoadedAuthority? LoadIssuer(ExternalSecrets externalSecrets, DateTimeOffset now) =>
        externalSecrets.Issuer?.Secret is { } issuer ? LoadedAuthority.Load(issuer, now) : null;

    /// <summary>
    /// Returns the CA state while TLS is being disabled. Members need certificates until all peer URLs use plain text. The operator does
    /// not change the trust bundle during this migration, because a change would require additional restarts.
    /// </summary>
    private AuthorityLive? ReadWhileDisablingTls(TrustInUse trust)
    {
        if (trust.KnownCas.Count == 0)
        {
            return null;
        }

        return BuildAuthorityWithoutSigner(trust, AuthorityLive.NoCaInManifestError) with
        {
            PreviousSignerKeyId = _storedCa is { Error: null } ownCa ? ownCa.KeyId : null,
        };
    }

    private AuthorityLive? ReadWithoutSecret(TrustInUse trust)
    {
        if (trust.KnownCas.Count == 0)
        {
            return null;
        }

        var possibleIssuers = trust.KnownCas.Where(ca => trust.Issuers.IsEmpty || trust.Issuers.Contains(ca.KeyId));
        var isGeneratedCaLost = possibleIssuers.Any(ca =>
            CertificateAuthority.ContainsGeneratedCa(ca.Pem, _names.Product, _names.Cluster.Name)
        );
        if (isGeneratedCaLost)
        {
            return BuildAuthorityWithoutSigner(trust, $"Secret {_names.Authority} is missing") with { Rotation = trust.History?.Rotation };
        }

        return BuildAuthorityWithoutSigner(trust, error: null) with
        {
            IsAbsent = true,
        };
    }

    private AuthorityLive ReadWithSigner(TrustInUse trust, LoadedAuthority signer, string? previousKeyId)
    {
        if (signer.Pem == "")
        {
            return BuildAuthorityWithoutSigner(trust, signer.Error);
        }

        var isPostdated = _now < signer.NotBefore && !signer.WasValidWhenStored;
        return BuildAuthorityWithPreviousCas(trust, [(signer.KeyId, signer.Pem)]) with
        {
            Error = signer.Error,
            Expires = signer.NotAfter,
            Renews = signer.RenewsAt,
            IsRenewalDue = _now >= signer.RenewsAt || isPostdated,
            PreviousSignerKeyId = previousKeyId == signer.KeyId ? null : previousKeyId,
        };
    }

    /// <summary>
    /// Returns the CA state for externally provided certificates. The operator does not have the CA's private key in this case.
    /// </summary>
    private AuthorityLive ReadFromProvidedCertificates(TrustInUse trust, ExternalSecrets externalSecrets)
    {
        var (memberCaPem, memberError) = ValidateCertificate(externalSecrets.Member!.Value, isServer: true);
        var (clientCaPem, clientError) = ValidateCertificate(externalSecrets.Client!.Value, isServer: false);
        var error = memberError ?? clientError;
        if (error is not null)
        {
            return BuildAuthorityWithoutSigner(trust, error);
        }

        using var memberCa = X509Certificate2.CreateFromPem(memberCaPem);
        var currentCas = TrustBundle.Read(memberCaPem).Concat(TrustBundle.Read(clientCaPem)).DistinctBy(ca => ca.KeyId);
        return BuildAuthorityWithPreviousCas(trust, [.. currentCas]) with
        {
            Expires = memberCa.NotAfter,
            Renews = CertificateAuthority.ComputeRenewalTime(memberCa.NotBefore, memberCa.NotAfter),
            PreviousSignerKeyId = _storedCa is { Error: null } ownCa ? ownCa.KeyId : null,
        };
    }

    private (string? Authority, string? Error) ValidateCertificate((V1Secret? Secret, string? Error) secretRead, bool isServer) =>
        secretRead.Secret is { } secret
            ? ExternalCertificateValidator.ValidateAndFindSigningCa(secret, isServer, _now)
            : (null, secretRead.Error);

    /// <summary>Returns the CA state when new certificates cannot be signed. Members keep their current trust bundle.</summary>
    private AuthorityLive BuildAuthorityWithoutSigner(TrustInUse trust, string? error) =>
        BuildAuthorityWithPreviousCas(trust, []) with
        {
            Error = error,
        };

    /// <param name="currentCas">
    /// The current signing CA. For externally provided certificates, the CAs that issued those certificates. Empty if no CA is usable.
    /// </param>
    private AuthorityLive BuildAuthorityWithPreviousCas(TrustInUse trust, IReadOnlyList<(string KeyId, string Pem)> currentCas)
    {
        var hasCurrentCa = currentCas.Count > 0;
        var previousCas = trust.KnownCas.ExceptBy(currentCas.Select(ca => ca.KeyId), ca => ca.KeyId).ToArray();
        var stillTrustedCas = previousCas.Where(ca => RemainsTrusted(trust, ca.KeyId, hasCurrentCa)).ToArray();
        var retiredKeyIds = previousCas.Except(stillTrustedCas).Select(ca => ca.KeyId);
        var replacedAtByKeyId = GetReplacementTimes(trust, stillTrustedCas, hasCurrentCa);

        (string KeyId, string Pem)[] trustedCas = [.. currentCas, .. stillTrustedCas];
        var currentKeyId = hasCurrentCa ? currentCas[0].KeyId : "";
        var trustedKeys = new TrustSet([.. trustedCas.Select(ca => ca.KeyId)]);
        var authority = new AuthorityLive(currentKeyId, trustedKeys, JoinPem(trustedCas)) { RetiredKeys = new([.. retiredKeyIds]) };
        return WithOverlapPeriods(authority, replacedAtByKeyId);
    }

    private ImmutableSortedDictionary<string, DateTimeOffset> GetReplacementTimes(
        TrustInUse trust,
        (string KeyId, string Pem)[] previousCas,
        bool hasCurrentCa
    )
    {
        var replacedCas = previousCas.Where(ca => hasCurrentCa || HasRecordedReplacement(trust, ca.KeyId));
        return replacedCas.ToImmutableSortedDictionary(ca => ca.KeyId, ca => GetReplacementTime(trust, ca.KeyId));
    }

    private AuthorityLive WithOverlapPeriods(AuthorityLive authority, ImmutableSortedDictionary<string, DateTimeOffset> replacedAtByKeyId)
    {
        var overlap = _tls?.EffectiveOverlap ?? CertificateAuthority.DefaultLeafLifetime;
        var expiredKeyIds = replacedAtByKeyId.Keys.Where(keyId => replacedAtByKeyId[keyId] + overlap <= _now).ToArray();
        var ongoingOverlapStarts = replacedAtByKeyId.RemoveRange(expiredKeyIds).Values.ToArray();
        return authority with
        {
            ReplacedAtByKeyId = replacedAtByKeyId,
            ObservedAt = replacedAtByKeyId.IsEmpty ? null : _now,
            KeysPastOverlap = new([.. expiredKeyIds]),
            OverlapEnds = ongoingOverlapStarts.Length == 0 ? null : ongoingOverlapStarts.Min() + overlap,
        };
    }

    private bool RemainsTrusted(TrustInUse trust, string keyId, bool hasCurrentCa) =>
        hasCurrentCa ? IsTrusted(trust, keyId) : !IsRetired(trust, keyId);

    private static bool HasRecordedReplacement(TrustInUse trust, string keyId) => trust.History?.Replaced?.ContainsKey(keyId) == true;

    private static bool IsRetired(TrustInUse trust, string keyId) =>
        trust.History?.Retired is { } retiredKeyIds && retiredKeyIds.Contains(keyId) && !trust.Issuers.Contains(keyId);

    /// <summary>
    /// Returns true if a previous CA is still trusted. The trust history annotation normally decides this, but Secrets from the operator's
    /// first release lack the annotation. Without the annotation, a previous CA is trusted if the signing CA's Secret lists the previous
    /// CA. A previous CA is also trusted while certificates that it signed may still be in use.
    /// </summary>
    private bool IsTrusted(TrustInUse trust, string keyId)
    {
        if (trust.History is not null)
        {
            return !IsRetired(trust, keyId);
        }

        var mayUseOldCertificates = _externalSecrets is not null && !trust.AreCertificatesLoaded;
        return trust.Issuers.Contains(keyId) || IsInTrustBundle(SignerSecret, keyId) || mayUseOldCertificates;
    }

    private static bool IsInTrustBundle(V1Secret? secret, string keyId) =>
        secret is not null && TrustBundle.Read(CertificateSecret.ReadText(secret, CertificateSecret.TrustKey)).Any(ca => ca.KeyId == keyId);

    private DateTimeOffset GetReplacementTime(TrustInUse trust, string keyId)
    {
        if (trust.History?.Replaced is { } replacedAtByKeyId && replacedAtByKeyId.TryGetValue(keyId, out var replacedAt))
        {
            return replacedAt;
        }

        if (_externalSecrets is null && _storedCa is { Error: null } && IsInTrustBundle(_caSecret, keyId))
        {
            var storedCaCreatedAt = _storedCa.NotBefore + CertificateAuthority.ClockSkew;
            return storedCaCreatedAt;
        }

        return _now;
    }

    private static string GetKeyId(KeyPair pair) => TrustBundle.Read(pair.Certificate).Select(ca => ca.KeyId).FirstOrDefault("");

    private static string JoinPem(IEnumerable<(string KeyId, string Pem)> authorities) =>
        string.Concat(authorities.Select(ca => ca.Pem + "\n"));
}

/// <summary>The CAs that the members and clients of a cluster currently use.</summary>
/// <param name="KnownCas">
/// The CAs that members loaded at startup. If no member is running, the CAs that clients trust are used instead.
/// </param>
/// <param name="Issuers">The key IDs of the CAs that signed the current certificates.</param>
/// <param name="AreCertificatesLoaded">True if all members and clients have switched to their current certificates.</param>
/// <param name="History">The history of the cluster's CAs, or null if no Secret has the trust history annotation.</param>
public sealed record TrustInUse(
    IReadOnlyList<(string KeyId, string Pem)> KnownCas,
    ImmutableHashSet<string> Issuers,
    bool AreCertificatesLoaded,
    TrustHistory? History
);
