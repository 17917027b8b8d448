using System.Collections.Immutable;
using System.Security.Cryptography.X509Certificates;
using GitOpsOperator.Domains.Etcd.Certificates;
using GitOpsOperator.Domains.Etcd.Spec;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Live;

/// <summary>
/// Finds out who signs a cluster's certificates, and whom members, clients and the operator are to trust beside it: each former authority
/// until its overlap is over and nothing that it has signed is in use.
/// </summary>
internal sealed class EtcdAuthorities
{
    private readonly EtcdNames _names;
    private readonly EtcdTls? _tls;
    private readonly OutsideSecrets? _outside;
    private readonly DateTimeOffset _now;
    private readonly V1Secret? _own;
    private readonly OpenedAuthority? _stored;

    /// <param name="own">The Secret with the operator's own authority. Null if it does not exist.</param>
    /// <param name="tls">What the accepted document says. Null for plain text.</param>
    /// <param name="outside">The Secrets that it names. Null if the operator makes all certificates.</param>
    public EtcdAuthorities(EtcdNames names, V1Secret? own, EtcdTls? tls, OutsideSecrets? outside, DateTimeOffset now)
    {
        _names = names;
        _own = own;
        _tls = tls;
        _outside = outside;
        _now = now;
        _stored = own is null ? null : OpenedAuthority.Open(own, now);
        Signer = outside is null ? _stored : OpenIssuer(outside, now);
    }

    /// <summary>Who signs new certificates. Null if somebody else makes them, or the Secret is missing.</summary>
    public OpenedAuthority? Signer { get; }

    /// <summary>The operator's own authority, whoever signs now. Null if there is none that can be used.</summary>
    public StoredAuthority? Stored =>
        _stored is { Fault: null, KeyId: var key, Pem: var pem } ? new(key, pem, _own!.GetAnnotation(EtcdNames.RotationAnnotation)) : null;

    /// <param name="use">What members and clients have now.</param>
    /// <returns>Null if there is no authority, and nobody who trusts one.</returns>
    public AuthorityLive? Read(TrustInUse use)
    {
        if (_outside is { Issuer: { } issuer })
        {
            return Signer is null ? Faulty(use, issuer.Fault) : Signing(use, Signer, _stored?.KeyId);
        }

        if (_outside is not null)
        {
            return Given(use, _outside);
        }

        if (_tls is null)
        {
            return OnTheWayToPlainText(use);
        }

        if (_own is null)
        {
            return Missing(use);
        }

        return Signing(use, _stored!, CertificateSecret.FormerIn(_own) is { } former ? KeyOf(former) : null) with
        {
            Rotation = _own.GetAnnotation(EtcdNames.RotationAnnotation) ?? use.History?.Rotation,
        };
    }

    private static OpenedAuthority? OpenIssuer(OutsideSecrets outside, DateTimeOffset now) =>
        outside.Issuer?.Secret is { } issuer ? OpenedAuthority.Open(issuer, now) : null;

    /// <summary>Members need certificates until the last address is plain text, and are restarted for nothing else until then.</summary>
    private AuthorityLive? OnTheWayToPlainText(TrustInUse use)
    {
        if (use.Known.Count == 0)
        {
            return null;
        }

        return Faulty(use, AuthorityLive.NotNamed) with
        {
            Former = _stored is { Fault: null } own ? own.KeyId : null,
        };
    }

    /// <summary>The operator's own Secret is missing: it was lost if certificates that are in use were signed by that authority.</summary>
    private AuthorityLive? Missing(TrustInUse use)
    {
        if (use.Known.Count == 0)
        {
            return null;
        }

        var isLost = use.Known.Any(one =>
            (use.Issuers.IsEmpty || use.Issuers.Contains(one.KeyId)) && CertificateAuthority.HasMade(one.Pem, _names.Cluster.Name)
        );
        return isLost
            ? Faulty(use, $"Secret {_names.Authority} is gone") with
            {
                Rotation = use.History?.Rotation,
            }
            : Faulty(use, fault: null) with
            {
                IsAbsent = true,
            };
    }

    private AuthorityLive Signing(TrustInUse use, OpenedAuthority signer, string? former) =>
        signer.Pem == ""
            ? Faulty(use, signer.Fault)
            : Beside(use, [(signer.KeyId, signer.Pem)]) with
            {
                Fault = signer.Fault,
                Expires = signer.Expires,
                Renews = signer.Renews,
                IsDue = _now >= signer.Renews || _now < signer.Begins,
                Former = former == signer.KeyId ? null : former,
            };

    /// <summary>Somebody else makes the certificates, and nobody here has the key of the authority.</summary>
    private AuthorityLive Given(TrustInUse use, OutsideSecrets given)
    {
        var member = Check(given.Member!.Value, serves: true);
        var client = Check(given.Client!.Value, serves: false);
        if ((member.Fault ?? client.Fault) is { } fault)
        {
            return Faulty(use, fault);
        }

        using var signer = X509Certificate2.CreateFromPem(member.Authority);
        var current = TrustBundle.Read(member.Authority).Concat(TrustBundle.Read(client.Authority)).DistinctBy(one => one.KeyId);
        return Beside(use, [.. current]) with
        {
            Expires = signer.NotAfter,
            Renews = CertificateAuthority.RenewalOf(signer.NotBefore, signer.NotAfter),
            Former = _stored is { Fault: null } own ? own.KeyId : null,
        };
    }

    private (string? Authority, string? Fault) Check((V1Secret? Secret, string? Fault) read, bool serves) =>
        read.Secret is { } secret ? GivenCertificate.Check(secret, serves, _now) : (null, read.Fault);

    /// <summary>Nobody can sign anything new, so members go on trusting whom they trust.</summary>
    private AuthorityLive Faulty(TrustInUse use, string? fault) => Beside(use, []) with { Fault = fault };

    /// <param name="current">Who signs now, or has signed what is given. Empty if nobody can.</param>
    private AuthorityLive Beside(TrustInUse use, IReadOnlyList<(string KeyId, string Pem)> current)
    {
        var others = use.Known.ExceptBy(current.Select(one => one.KeyId), one => one.KeyId).ToArray();
        var former = others.Where(one => current.Count == 0 ? !IsRetired(use, one.KeyId) : IsTrusted(use, one.KeyId)).ToArray();
        var replaced = former
            .Where(one => current.Count > 0 || use.History?.Replaced?.ContainsKey(one.KeyId) == true)
            .ToImmutableSortedDictionary(one => one.KeyId, one => ReplacedAt(use, one.KeyId));
        var overlap = _tls?.TimeToChangeOver ?? EtcdTls.DefaultDuration;
        var leaving = replaced.Where(one => one.Value + overlap <= _now).Select(one => one.Key).ToArray();
        (string KeyId, string Pem)[] trusted = [.. current, .. former];
        return new(current.Select(one => one.KeyId).FirstOrDefault(""), Joined(trusted.Select(one => one.KeyId)) ?? "", Pem(trusted))
        {
            Replaced = replaced,
            Leaving = Joined(leaving),
            Retired = Joined(others.Except(former).Select(one => one.KeyId)),
            OverlapEnds = replaced.Count == leaving.Length ? null : replaced.RemoveRange(leaving).Values.Min() + overlap,
        };
    }

    private static bool IsRetired(TrustInUse use, string key) => use.History?.Retired?.Contains(key) == true && !use.Issuers.Contains(key);

    /// <summary>
    /// Secrets of the first release have no history. There the Secret of who signs lists whom to trust beside it, and one from outside was
    /// trusted for as long as something that it had signed was in use.
    /// </summary>
    private bool IsTrusted(TrustInUse use, string key) =>
        use.History is not null
            ? !IsRetired(use, key)
            : use.Issuers.Contains(key)
                || IsListed(_outside is null ? _own : _outside.Issuer?.Secret, key)
                || (_outside is not null && !use.AreTakenUp);

    private static bool IsListed(V1Secret? secret, string key) =>
        secret is not null && TrustBundle.Read(CertificateSecret.TextOf(secret, CertificateSecret.TrustKey)).Any(one => one.KeyId == key);

    /// <summary>Without a history it was replaced when the operator made the present authority, or just now.</summary>
    private DateTimeOffset ReplacedAt(TrustInUse use, string key)
    {
        if (use.History?.Replaced?.TryGetValue(key, out var since) == true)
        {
            return since;
        }

        return _outside is null && _stored is { Fault: null } own && IsListed(_own, key)
            ? own.Begins + CertificateAuthority.ClockSkew
            : _now;
    }

    private static string KeyOf(KeyPair pair) => TrustBundle.Read(pair.Certificate).Select(one => one.KeyId).FirstOrDefault("");

    private static string? Joined(IEnumerable<string> keys) => string.Join(',', keys) is { Length: > 0 } text ? text : null;

    private static string Pem(IEnumerable<(string KeyId, string Pem)> authorities) =>
        string.Concat(authorities.Select(one => one.Pem + "\n"));
}

/// <summary>What members and clients of a cluster have now.</summary>
/// <param name="Known">The authorities that members were started with, or that clients were told of where no member runs.</param>
/// <param name="Issuers">Keys of the authorities that have signed the present certificates.</param>
/// <param name="AreTakenUp">No holder still uses the certificate before.</param>
/// <param name="History">What is remembered of them. Null if nothing is.</param>
internal sealed record TrustInUse(
    IReadOnlyList<(string KeyId, string Pem)> Known,
    ImmutableHashSet<string> Issuers,
    bool AreTakenUp,
    TrustHistory? History
);
