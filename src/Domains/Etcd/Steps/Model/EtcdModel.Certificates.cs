using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Reconcile.Certificates;

namespace GitOpsOperator.Domains.Etcd.Steps;

/// <summary>Models which CAs are trusted, and which members and clients have loaded their certificates.</summary>
public sealed partial record EtcdModel
{
    private const string FirstKey = "A0";

    internal static AuthorityLive CreateFirstCa() => new(FirstKey, new([FirstKey]), CreatePlaceholderPem(FirstKey));

    /// <param name="formerKeyId">The key ID of the previous CA, or null if no previous CA can sign.</param>
    internal static EtcdLive WithNewAuthority(EtcdLive live, EtcdTls? tls, string? formerKeyId)
    {
        var certificates = live.Certificates ?? new();
        var newCa = CreateUniqueCa(certificates) with { Rotation = tls?.Rotate };
        return live with
        {
            Certificates = certificates with { Authority = WithSigner(certificates.Authority, newCa, tls, formerKeyId), Stored = newCa },
        };
    }

    /// <summary>
    /// Returns the certificate state after the TLS settings change. If the new settings select a different CA, no member trusts that CA
    /// yet, and all previous CAs remain trusted.
    /// </summary>
    internal static CertificatesLive? ApplyTlsChange(CertificatesLive? certificates, EtcdTls? before, EtcdTls? after)
    {
        if (certificates is not { Authority: { } authority })
        {
            return certificates;
        }

        if (after is null)
        {
            var formerKeyId = certificates.Stored?.KeyId;
            return certificates with
            {
                Authority = authority with { KeyId = "", Error = AuthorityLive.NotNamed, Former = formerKeyId, Leaving = TrustSet.Empty },
            };
        }

        if (before is not null && before.ExternalSecret == after.ExternalSecret)
        {
            return certificates with { Authority = authority with { Leaving = FindRetiringCas(authority, after) } };
        }

        return certificates with
        {
            ProvidedForMembers = null,
            ProvidedForOperator = null,
            Authority = SwitchToConfiguredCa(certificates, authority, after),
        };
    }

    private static AuthorityLive SwitchToConfiguredCa(CertificatesLive certificates, AuthorityLive authority, EtcdTls tls)
    {
        if (tls.ExternalSecret is not null)
        {
            return WithSigner(authority, CreateUniqueCa(certificates), tls, certificates.Stored?.KeyId);
        }

        if (certificates.Stored is { } storedCa)
        {
            return WithSigner(authority, storedCa, tls, formerKeyId: null);
        }

        return authority with
        {
            KeyId = "",
            Error = null,
            IsAbsent = true,
            Former = null,
            Rotation = null,
        };
    }

    private static AuthorityLive WithSigner(AuthorityLive? before, StoredAuthority signer, EtcdTls? tls, string? formerKeyId)
    {
        var otherCas = before?.Without([signer.KeyId]);
        var otherKeyIds = otherCas?.Trusted.Keys ?? [];
        var authority = new AuthorityLive(signer.KeyId, new([signer.KeyId, .. otherKeyIds]), signer.Certificate + otherCas?.Bundle)
        {
            Rotation = signer.Rotation,
            Replaced = otherKeyIds.ToImmutableSortedDictionary(key => key, key => before!.Replaced.GetValueOrDefault(key)),
            Former = formerKeyId == signer.KeyId ? null : formerKeyId,
            MustLeaveFormer = tls?.Certificates is not null,
            Leaving = before?.Leaving ?? TrustSet.Empty,
        };
        return authority with { Leaving = FindRetiringCas(authority, tls) };
    }

    /// <summary>
    /// Returns the previous CAs that no longer have to be trusted alongside the current CA. Old and new CAs are both trusted for an overlap
    /// period. The model has no clock, so that period ends during a simulation only if it is zero or has already elapsed.
    /// </summary>
    private static TrustSet FindRetiringCas(AuthorityLive authority, EtcdTls? tls)
    {
        var hasNoOverlap = tls is { EffectiveOverlap.Ticks: 0 };
        bool HasOverlapEnded(string keyId) => hasNoOverlap || authority.Replaced[keyId] + tls?.EffectiveOverlap <= authority.ObservedAt;

        var expiredKeyIds = authority.Replaced.Keys.Where(HasOverlapEnded);
        return new([.. expiredKeyIds.Union(authority.Leaving.Keys)]);
    }

    private static StoredAuthority CreateUniqueCa(CertificatesLive certificates)
    {
        bool IsTrusted(string keyId) => certificates.Authority is { } authority && authority.Trusted.Contains(keyId);

        var key = FirstKey;
        while (IsTrusted(key) || certificates.Stored?.KeyId == key)
        {
            key += "+";
        }

        return new(key, CreatePlaceholderPem(key), Rotation: null);
    }

    private static string CreatePlaceholderPem(string key) => $"-----BEGIN CERTIFICATE-----\n{key}\n{AuthorityLive.EndOfCertificate}";

    /// <summary>
    /// Marks all new certificates as loaded by their members and clients. Returns the input state if all certificates are already loaded.
    /// </summary>
    private static CertificatesLive? MarkLoaded(CertificatesLive? certificates)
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
