using System.Security.Cryptography.X509Certificates;
using GitOpsOperator.Domains.Etcd.Certificates;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Reconcile.Certificates;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>
/// Determines which CA signs a cluster's certificates and which other CAs must be trusted. A previous CA remains trusted until its overlap
/// period (<c>spec.tls.overlap</c>) has ended and the certificates that it signed are no longer in use.
/// </summary>
internal sealed class EtcdAuthorities
{
    private readonly EtcdNames _names;
    private readonly EtcdTls? _tls;
    private readonly ExternalSecrets? _external;
    private readonly DateTimeOffset _now;
    private readonly V1Secret? _ownSecret;
    private readonly LoadedAuthority? _storedCa;

    /// <param name="ownSecret">The Secret that contains the operator's own CA, or null if the Secret does not exist.</param>
    /// <param name="tls">The TLS settings of the accepted manifest, or null for plain text.</param>
    /// <param name="external">The Secrets that the manifest references, or null if the operator issues all certificates.</param>
    public EtcdAuthorities(EtcdNames names, V1Secret? ownSecret, EtcdTls? tls, ExternalSecrets? external, DateTimeOffset now)
    {
        _names = names;
        _ownSecret = ownSecret;
        _tls = tls;
        _external = external;
        _now = now;
        _storedCa = ownSecret is null ? null : LoadedAuthority.Load(ownSecret, now);
        Signer = external is null ? _storedCa : LoadIssuer(external, now);
    }

    /// <summary>The CA that signs new certificates. Null if certificates are provided externally or the CA's Secret is missing.</summary>
    public LoadedAuthority? Signer { get; }

    private V1Secret? SignerSecret => _external is null ? _ownSecret : _external.Issuer?.Secret;

    public StoredAuthority? Stored =>
        _storedCa is { Error: null, KeyId: var key, Pem: var pem }
            ? new(key, pem, _ownSecret!.GetAnnotation(EtcdNames.RotationAnnotation))
            : null;

    /// <returns>The cluster's CA. Null if the cluster has no CA and no member or client trusts any CA.</returns>
    public AuthorityLive? Read(TrustInUse trust)
    {
        var authority = ReadSigner(trust);
        if (trust.KnownCas.FirstOrDefault(ca => ca.KeyId == authority?.Former).Pem is not { } pem)
        {
            return authority;
        }

        using var previousCa = X509Certificate2.CreateFromPem(pem);
        var isUsableForDay = _now >= previousCa.NotBefore && _now.AddDays(1) <= previousCa.NotAfter;
        return authority! with { MustLeaveFormer = _tls?.Certificates is not null || !isUsableForDay };
    }

    private AuthorityLive? ReadSigner(TrustInUse trust)
    {
        if (_external is { Issuer: { } issuer })
        {
            return Signer is null ? WithSigningError(trust, issuer.Error) : ReadWithSigner(trust, Signer, _storedCa?.KeyId);
        }

        if (_external is not null)
        {
            return ReadExternal(trust, _external);
        }

        if (_tls is null)
        {
            return ReadWhileDisablingTls(trust);
        }

        if (_ownSecret is null)
        {
            return ReadWithoutSecret(trust);
        }

        var previousKeyId = CertificateSecret.ReadPreviousCa(_ownSecret) is { } previousCa ? GetKeyId(previousCa) : null;
        var authority = ReadWithSigner(trust, _storedCa!, previousKeyId);
        return authority with { Rotation = _ownSecret.GetAnnotation(EtcdNames.RotationAnnotation) ?? trust.History?.Rotation };
    }

    private static LoadedAuthority? LoadIssuer(ExternalSecrets external, DateTimeOffset now) =>
        external.Issuer?.Secret is { } issuer ? LoadedAuthority.Load(issuer, now) : null;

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

        return WithSigningError(trust, AuthorityLive.NotNamed) with
        {
            Former = _storedCa is { Error: null } ownCa ? ownCa.KeyId : null,
        };
    }

    private AuthorityLive? ReadWithoutSecret(TrustInUse trust)
    {
        if (trust.KnownCas.Count == 0)
        {
            return null;
        }

        var possibleIssuers = trust.KnownCas.Where(ca => trust.Issuers.IsEmpty || trust.Issuers.Contains(ca.KeyId));
        var isLost = possibleIssuers.Any(ca => CertificateAuthority.ContainsGeneratedCa(ca.Pem, "etcd", _names.Cluster.Name));
        var authority = WithSigningError(trust, isLost ? $"Secret {_names.Authority} is missing" : null);
        return isLost ? authority with { Rotation = trust.History?.Rotation } : authority with { IsAbsent = true };
    }

    private AuthorityLive ReadWithSigner(TrustInUse trust, LoadedAuthority signer, string? previousKeyId)
    {
        if (signer.Pem == "")
        {
            return WithSigningError(trust, signer.Error);
        }

        var isPostdated = _now < signer.NotBefore && !signer.WasValidWhenStored;
        return CombineWithPrevious(trust, [(signer.KeyId, signer.Pem)]) with
        {
            Error = signer.Error,
            Expires = signer.NotAfter,
            Renews = signer.RenewsAt,
            IsDue = _now >= signer.RenewsAt || isPostdated,
            Former = previousKeyId == signer.KeyId ? null : previousKeyId,
        };
    }

    /// <summary>
    /// Returns the CA state for externally provided certificates. The operator does not have the CA's private key in this case.
    /// </summary>
    private AuthorityLive ReadExternal(TrustInUse trust, ExternalSecrets external)
    {
        var member = ValidateCertificate(external.Member!.Value, isServer: true);
        var client = ValidateCertificate(external.Client!.Value, isServer: false);
        if ((member.Error ?? client.Error) is { } error)
        {
            return WithSigningError(trust, error);
        }

        using var signer = X509Certificate2.CreateFromPem(member.Authority);
        var currentCas = TrustBundle.Read(member.Authority).Concat(TrustBundle.Read(client.Authority)).DistinctBy(ca => ca.KeyId);
        return CombineWithPrevious(trust, [.. currentCas]) with
        {
            Expires = signer.NotAfter,
            Renews = CertificateAuthority.ComputeRenewalTime(signer.NotBefore, signer.NotAfter),
            Former = _storedCa is { Error: null } ownCa ? ownCa.KeyId : null,
        };
    }

    private (string? Authority, string? Error) ValidateCertificate((V1Secret? Secret, string? Error) result, bool isServer) =>
        result.Secret is { } secret ? ExternalCertificateValidator.Check(secret, isServer, _now) : (null, result.Error);

    /// <summary>Returns the CA state when new certificates cannot be signed. Members keep their current trust bundle.</summary>
    private AuthorityLive WithSigningError(TrustInUse trust, string? error) => CombineWithPrevious(trust, []) with { Error = error };

    /// <param name="currentCas">
    /// The current signing CA. For externally provided certificates, the CAs that issued those certificates. Empty if no CA is usable.
    /// </param>
    private AuthorityLive CombineWithPrevious(TrustInUse trust, IReadOnlyList<(string KeyId, string Pem)> currentCas)
    {
        var otherCas = trust.KnownCas.ExceptBy(currentCas.Select(ca => ca.KeyId), ca => ca.KeyId).ToArray();
        var hasCurrentCa = currentCas.Count > 0;
        var previousCas = otherCas.Where(ca => hasCurrentCa ? IsTrusted(trust, ca.KeyId) : !IsRetired(trust, ca.KeyId)).ToArray();
        var replacedAt = previousCas
            .Where(ca => hasCurrentCa || trust.History?.Replaced?.ContainsKey(ca.KeyId) == true)
            .ToImmutableSortedDictionary(ca => ca.KeyId, ca => GetReplacementTime(trust, ca.KeyId));
        var overlap = _tls?.EffectiveOverlap ?? EtcdTls.DefaultDuration;
        var expiredKeys = replacedAt.Where(ca => ca.Value + overlap <= _now).Select(ca => ca.Key).ToArray();
        (string KeyId, string Pem)[] trustedCas = [.. currentCas, .. previousCas];
        return new(currentCas.Select(ca => ca.KeyId).FirstOrDefault(""), new([.. trustedCas.Select(ca => ca.KeyId)]), JoinPem(trustedCas))
        {
            Replaced = replacedAt,
            ObservedAt = replacedAt.IsEmpty ? null : _now,
            Leaving = new([.. expiredKeys]),
            Retired = new([.. otherCas.Except(previousCas).Select(ca => ca.KeyId)]),
            OverlapEnds = replacedAt.Count == expiredKeys.Length ? null : replacedAt.RemoveRange(expiredKeys).Values.Min() + overlap,
        };
    }

    private static bool IsRetired(TrustInUse trust, string key) =>
        trust.History?.Retired?.Contains(key) == true && !trust.Issuers.Contains(key);

    /// <summary>
    /// Returns true if a previous CA is still trusted. The trust history annotation normally decides this, but Secrets from the operator's
    /// first release lack the annotation. Without the annotation, a previous CA is trusted if the signing CA's Secret lists the previous
    /// CA. A previous CA is also trusted while certificates that it signed may still be in use.
    /// </summary>
    private bool IsTrusted(TrustInUse trust, string key) =>
        trust.History is not null
            ? !IsRetired(trust, key)
            : trust.Issuers.Contains(key) || IsListed(SignerSecret, key) || (_external is not null && !trust.AreLoaded);

    private static bool IsListed(V1Secret? secret, string key) =>
        secret is not null && TrustBundle.Read(CertificateSecret.ReadText(secret, CertificateSecret.TrustKey)).Any(ca => ca.KeyId == key);

    private DateTimeOffset GetReplacementTime(TrustInUse trust, string key)
    {
        if (trust.History?.Replaced?.TryGetValue(key, out var replacedAt) == true)
        {
            return replacedAt;
        }

        return _external is null && _storedCa is { Error: null } ownCa && IsListed(_ownSecret, key)
            ? ownCa.NotBefore + CertificateAuthority.ClockSkew
            : _now;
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
/// <param name="AreLoaded">True if all members and clients have switched to their current certificates.</param>
/// <param name="History">The history of the cluster's CAs, or null if no Secret has the trust history annotation.</param>
internal sealed record TrustInUse(
    IReadOnlyList<(string KeyId, string Pem)> KnownCas,
    ImmutableHashSet<string> Issuers,
    bool AreLoaded,
    TrustHistory? History
);
