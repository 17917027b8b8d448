using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace GitOpsOperator.Domains.Etcd.Certificates;

/// <summary>Makes the authority of one cluster, and certificates that it signs (RFC 5280). Keys are ECDSA on P-256.</summary>
internal static class CertificateAuthority
{
    /// <summary>Longer than any cluster should go without a new one; every certificate in use is renewed long before.</summary>
    public static readonly TimeSpan Life = TimeSpan.FromDays(3650);

    /// <summary>A certificate counts from a moment ago, since clocks of nodes differ.</summary>
    public static readonly TimeSpan ClockSkew = TimeSpan.FromMinutes(5);

    private const double LifeBeforeRenewal = 2.0 / 3;

    private const string NamePrefix = "etcd CA ";

    /// <summary>RFC 5280, appendix A.1: ub-common-name.</summary>
    private const int LongestCommonName = 64;

    private const int SerialBytes = 16;

    /// <summary>What NIST SP 800-131A still lets sign.</summary>
    private const int LeastRsaBits = 2048;

    /// <summary>Returns when it is time for another certificate in place of one that is valid for that long.</summary>
    public static DateTimeOffset RenewalOf(DateTimeOffset begins, DateTimeOffset expires) =>
        begins + ((expires - begins) * LifeBeforeRenewal);

    /// <param name="name">Of the cluster. What follows it in the subject tells a later authority of the same cluster from this one.</param>
    public static KeyPair Create(string name, DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var generation = now.ToString("yyyyMMddHHmmss", CultureInfo.InvariantCulture);
        var request = new CertificateRequest(Subject($"{NamePrefix}{generation} {name}"), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(pathLengthConstraint: 0));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true)
        );
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        using var made = request.CreateSelfSigned(now - ClockSkew, now + Life);
        return new(made.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }

    /// <summary>Whether one of these is an authority that <see cref="Create"/> has made for a cluster.</summary>
    public static bool HasMade(string? trusted, string name) =>
        TrustBundle
            .Read(trusted)
            .Any(one =>
            {
                using var authority = X509Certificate2.CreateFromPem(one.Pem);
                var subject = authority.GetNameInfo(X509NameType.SimpleName, forIssuer: false);
                return subject.StartsWith(NamePrefix, StringComparison.Ordinal) && subject.EndsWith($" {name}", StringComparison.Ordinal);
            });

    /// <summary>
    /// One that serves is a client, too: members connect to each other, and each member's own gateway connects to it
    /// (https://github.com/etcd-io/etcd/issues/9785).
    /// </summary>
    /// <param name="life">No longer than the authority's own.</param>
    public static KeyPair Issue(KeyPair authority, LeafRequest wanted, TimeSpan life, DateTimeOffset now)
    {
        using var issuer = X509Certificate2.CreateFromPem(authority.Certificate, authority.Key);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest(Subject(wanted.CommonName), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForEndEntity(critical: true));
        request.CertificateExtensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        request.CertificateExtensions.Add(new X509EnhancedKeyUsageExtension(Usages(serves: !wanted.Names.IsEmpty), critical: false));
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        request.CertificateExtensions.Add(
            X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(Convert.FromHexString(TrustBundle.KeyIdOf(issuer)))
        );
        if (!wanted.Names.IsEmpty)
        {
            request.CertificateExtensions.Add(AlternativeNames(wanted));
        }

        // No part of its life lies outside of the authority's.
        var begin = now - ClockSkew;
        var end = now + life;
        using var made = request.Create(
            issuer.SubjectName,
            SignatureOf(issuer),
            begin > issuer.NotBefore ? begin : issuer.NotBefore,
            end < issuer.NotAfter ? end : issuer.NotAfter,
            Serial()
        );
        return new(made.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }

    /// <summary>An authority of somebody's own may have a key of another kind than those that are made here.</summary>
    private static X509SignatureGenerator SignatureOf(X509Certificate2 issuer)
    {
        if (issuer.GetECDsaPrivateKey() is { } ecdsa)
        {
            return X509SignatureGenerator.CreateForECDsa(ecdsa);
        }

        return issuer.GetRSAPrivateKey() is { } rsa
            ? X509SignatureGenerator.CreateForRSA(rsa, RSASignaturePadding.Pkcs1)
            : throw new CryptographicException($"Keys of {issuer.PublicKey.Oid.FriendlyName} sign nothing here");
    }

    /// <summary>Why an authority is not to be used; null where it may be.</summary>
    public static string? FaultOf(X509Certificate2 certificate)
    {
        if (!IsOne(certificate))
        {
            return "is none of an authority that has signed itself, which is needed";
        }

        if (certificate.GetRSAPublicKey() is { KeySize: < LeastRsaBits and var bits })
        {
            return string.Create(CultureInfo.InvariantCulture, $"has an RSA key of {bits} bits, and {LeastRsaBits} are needed");
        }

        return certificate.GetRSAPublicKey() is null && certificate.GetECDsaPublicKey() is null
            ? "has a key that is neither ECDSA nor RSA"
            : null;
    }

    /// <summary>One that another has signed would have everything accepted that this other one has ever signed.</summary>
    private static bool IsOne(X509Certificate2 certificate) =>
        certificate.SubjectName.RawData.AsSpan().SequenceEqual(certificate.IssuerName.RawData)
        && certificate.Extensions.OfType<X509BasicConstraintsExtension>().Any(constraints => constraints.CertificateAuthority);

    private static X500DistinguishedName Subject(string commonName)
    {
        var subject = new X500DistinguishedNameBuilder();
        if (commonName.Length > 0)
        {
            subject.AddCommonName(commonName.Length <= LongestCommonName ? commonName : commonName[..LongestCommonName]);
        }

        return subject.Build();
    }

    private static OidCollection Usages(bool serves)
    {
        var usages = new OidCollection { new Oid("1.3.6.1.5.5.7.3.2", "clientAuth") };
        if (serves)
        {
            usages.Add(new Oid("1.3.6.1.5.5.7.3.1", "serverAuth"));
        }

        return usages;
    }

    private static X509Extension AlternativeNames(LeafRequest wanted)
    {
        var names = new SubjectAlternativeNameBuilder();
        foreach (var name in wanted.Names.Concat(wanted.Further).Distinct())
        {
            if (IPAddress.TryParse(name, out var address))
            {
                names.AddIpAddress(address);
            }
            else
            {
                names.AddDnsName(name);
            }
        }

        // RFC 5280, 4.2.1.6: where the subject says nothing, these names do.
        return names.Build(critical: wanted.CommonName.Length == 0);
    }

    /// <summary>RFC 5280, 4.1.2.2: positive, and at most 20 octets.</summary>
    private static byte[] Serial()
    {
        var serial = RandomNumberGenerator.GetBytes(SerialBytes);
        serial[0] = (byte)((serial[0] & 0x7F) | 0x40);
        return serial;
    }
}
