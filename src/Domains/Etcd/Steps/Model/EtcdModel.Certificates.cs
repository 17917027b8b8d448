namespace GitOpsOperator.Domains.Etcd.Steps.Model;

/// <summary>Models which CAs are trusted, and which members and clients have loaded their certificates.</summary>
public sealed partial record EtcdModel
{
    private const string FirstKeyId = "A0";

    internal static AuthorityLive CreateFirstCa() => new(FirstKeyId, new([FirstKeyId]), CreatePlaceholderPem(FirstKeyId));

    /// <param name="previousSignerKeyId">The key ID of the previous CA, or null if no previous CA can sign.</param>
    internal static EtcdLive WithNewAuthority(EtcdLive live, EtcdTls? tls, string? previousSignerKeyId)
    {
        var certificates = live.Certificates ?? new();
        var newCa = CreateUniqueCa(certificates) with { Rotation = tls?.Rotate };
        return live with
        {
            Certificates = certificates with
            {
                Authority = WithSigner(certificates.Authority, newCa, tls, previousSignerKeyId),
                GeneratedAuthority = newCa,
            },
        };
    }

    /// <summary>
    /// Returns the certificate state after the TLS settings change. If the new settings select a different CA, no member trusts that CA
    /// yet, and all previous CAs remain trusted.
    /// </summary>
    internal static CertificatesLive? SimulateTlsChange(CertificatesLive? certificates, EtcdTls? previousTls, EtcdTls? newTls)
    {
        if (certificates is not { Authority: { } authority })
        {
            return certificates;
        }

        if (newTls is null)
        {
            var formerKeyId = certificates.GeneratedAuthority?.KeyId;
            return certificates with
            {
                Authority = authority with
                {
                    KeyId = "",
                    Error = AuthorityLive.NoCaInManifestError,
                    PreviousSignerKeyId = formerKeyId,
                    KeysPastOverlap = TrustSet.Empty,
                },
            };
        }

        if (previousTls is not null && previousTls.ExternalSecret == newTls.ExternalSecret)
        {
            return certificates with { Authority = authority with { KeysPastOverlap = FindKeysPastOverlap(authority, newTls) } };
        }

        return certificates with
        {
            ProvidedForMembers = null,
            ProvidedForOperator = null,
            Authority = SwitchToConfiguredCa(certificates, authority, newTls),
        };
    }

    private static AuthorityLive SwitchToConfiguredCa(CertificatesLive certificates, AuthorityLive authority, EtcdTls tls)
    {
        if (tls.ExternalSecret is not null)
        {
            return WithSigner(authority, CreateUniqueCa(certificates), tls, certificates.GeneratedAuthority?.KeyId);
        }

        if (certificates.GeneratedAuthority is { } storedCa)
        {
            return WithSigner(authority, storedCa, tls, previousSignerKeyId: null);
        }

        return authority with
        {
            KeyId = "",
            Error = null,
            IsAbsent = true,
            PreviousSignerKeyId = null,
            Rotation = null,
        };
    }

    private static AuthorityLive WithSigner(
        AuthorityLive? previousAuthority,
        StoredAuthority signer,
        EtcdTls? tls,
        string? previousSignerKeyId
    )
    {
        var authorityWithoutSigner = previousAuthority?.WithoutTrustedKeys([signer.KeyId]);
        var otherKeyIds = authorityWithoutSigner?.TrustedKeys.Keys ?? [];
        var trustBundle = signer.Certificate + authorityWithoutSigner?.Bundle;
        var replacedAtByKeyId = previousAuthority?.ReplacedAtByKeyId ?? ImmutableSortedDictionary<string, DateTimeOffset>.Empty;
        var authority = new AuthorityLive(signer.KeyId, new([signer.KeyId, .. otherKeyIds]), trustBundle)
        {
            Rotation = signer.Rotation,
            ReplacedAtByKeyId = otherKeyIds.ToImmutableSortedDictionary(
                keyId => keyId,
                keyId => replacedAtByKeyId.GetValueOrDefault(keyId)
            ),
            PreviousSignerKeyId = previousSignerKeyId == signer.KeyId ? null : previousSignerKeyId,
            MustLeavePreviousSigner = tls?.Certificates is not null,
            KeysPastOverlap = previousAuthority?.KeysPastOverlap ?? TrustSet.Empty,
        };
        return authority with { KeysPastOverlap = FindKeysPastOverlap(authority, tls) };
    }

    /// <summary>
    /// Returns the previous CAs that no longer have to be trusted alongside the current CA. Old and new CAs are both trusted for an overlap
    /// period. The model has no clock, so that period ends during a simulation only if it is zero or has already elapsed.
    /// </summary>
    private static TrustSet FindKeysPastOverlap(AuthorityLive authority, EtcdTls? tls)
    {
        var hasNoOverlap = tls is { EffectiveOverlap.Ticks: 0 };
        bool HasOverlapEnded(string keyId) =>
            hasNoOverlap || authority.ReplacedAtByKeyId[keyId] + tls?.EffectiveOverlap <= authority.ObservedAt;

        var keyIdsPastOverlap = authority.ReplacedAtByKeyId.Keys.Where(HasOverlapEnded);
        return new([.. keyIdsPastOverlap.Union(authority.KeysPastOverlap.Keys)]);
    }

    private static StoredAuthority CreateUniqueCa(CertificatesLive certificates)
    {
        bool IsTrusted(string keyId) => certificates.Authority is { } authority && authority.TrustedKeys.Contains(keyId);

        var newKeyId = FirstKeyId;
        while (IsTrusted(newKeyId) || certificates.GeneratedAuthority?.KeyId == newKeyId)
        {
            newKeyId += "+";
        }

        return new(newKeyId, CreatePlaceholderPem(newKeyId), Rotation: null);
    }

    private static string CreatePlaceholderPem(string key) => $"-----BEGIN CERTIFICATE-----\n{key}\n{AuthorityLive.EndOfCertificate}";

    /// <summary>
    /// Marks all new certificates as loaded by their members and clients. Returns the input state if all certificates are already loaded.
    /// </summary>
    private static CertificatesLive? MarkCertificatesLoaded(CertificatesLive? certificates)
    {
        if (certificates is null || certificates.Members.Values.Concat(certificates.ClientCertificates).All(leaf => leaf.IsLoaded))
        {
            return certificates;
        }

        return certificates with
        {
            Clients = certificates.Clients is { } clients ? clients with { IsLoaded = true } : null,
            Users = certificates.Users.ToImmutableSortedDictionary(user => user.Key, user => user.Value with { IsLoaded = true }),
            Members = certificates.Members.ToImmutableSortedDictionary(
                member => member.Key,
                member => member.Value with { IsLoaded = true }
            ),
        };
    }
}
