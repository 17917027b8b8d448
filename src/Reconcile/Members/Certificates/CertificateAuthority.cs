using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace GitOpsOperator.Reconcile.Members.Certificates;

/// <summary>Creates a cluster's CA and issues certificates from it (RFC 5280). All generated keys use ECDSA with the P-256 curve.</summary>
public static class CertificateAuthority
{
    /// <summary>
    /// The lifetime of a CA, which exceeds any reasonable rotation interval. The certificates that the CA issues are renewed long before
    /// the CA expires.
    /// </summary>
    public static readonly TimeSpan Lifetime = TimeSpan.FromDays(3650);

    public static readonly TimeSpan DefaultLeafLifetime = TimeSpan.FromDays(90);

    /// <summary>How far a certificate's start time is backdated, to tolerate clock skew between nodes.</summary>
    public static readonly TimeSpan ClockSkew = TimeSpan.FromMinutes(5);

    private const double LifetimeFractionBeforeRenewal = 2.0 / 3;

    /// <summary>The maximum length of a common name (ub-common-name in RFC 5280, appendix A.1).</summary>
    private const int MaxCommonNameLength = 64;

    private const int SerialBytes = 16;

    /// <summary>The minimum RSA key size that NIST SP 800-131A allows for signatures.</summary>
    private const int MinRsaBits = 2048;

    public static DateTimeOffset ComputeRenewalTime(DateTimeOffset notBefore, DateTimeOffset notAfter) =>
        notBefore + ((notAfter - notBefore) * LifetimeFractionBeforeRenewal);

    /// <param name="product">The name of the software, with which the subject starts.</param>
    /// <param name="clusterName">
    /// The cluster's name. The subject also contains a timestamp, which distinguishes successive CAs of the same cluster.
    /// </param>
    public static KeyPair Create(string product, string clusterName, DateTimeOffset now)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var generation = now.ToString("yyyyMMddHHmmss", CultureInfo.InvariantCulture);
        var request = new CertificateRequest(BuildSubject($"{product} CA {generation} {clusterName}"), key, HashAlgorithmName.SHA256);
        request.CertificateExtensions.Add(X509BasicConstraintsExtension.CreateForCertificateAuthority(pathLengthConstraint: 0));
        request.CertificateExtensions.Add(
            new X509KeyUsageExtension(X509KeyUsageFlags.KeyCertSign | X509KeyUsageFlags.CrlSign, critical: true)
        );
        request.CertificateExtensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        using var certificate = request.CreateSelfSigned(now - ClockSkew, now + Lifetime);
        return new(certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }

    public static bool ContainsGeneratedCa(string? trustBundle, string product, string clusterName) =>
        TrustBundle.Read(trustBundle).Any(authority => HasGeneratedSubject(authority.Pem, product, clusterName));

    private static bool HasGeneratedSubject(string authorityPem, string product, string clusterName)
    {
        using var authority = X509Certificate2.CreateFromPem(authorityPem);
        var subject = authority.GetNameInfo(X509NameType.SimpleName, forIssuer: false);
        return subject.StartsWith($"{product} CA ", StringComparison.Ordinal)
            && subject.EndsWith($" {clusterName}", StringComparison.Ordinal);
    }

    /// <summary>
    /// Issues a certificate. A server certificate also allows client authentication, because each member acts as a client of its peers. A
    /// member's gRPC gateway also uses this certificate to connect to its own member (https://github.com/etcd-io/etcd/issues/9785).
    /// </summary>
    /// <param name="lifetime">The requested lifetime. The certificate never outlives the CA.</param>
    public static KeyPair Issue(KeyPair authority, LeafRequest leaf, TimeSpan lifetime, DateTimeOffset now)
    {
        using var issuer = X509Certificate2.CreateFromPem(authority.Certificate, authority.Key);
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = CreateSigningRequest(leaf, key, issuer);

        // The certificate's validity period must be within the CA's validity period.
        var requestedStart = now - ClockSkew;
        var requestedEnd = now + lifetime;
        var notBefore = requestedStart > issuer.NotBefore ? requestedStart : issuer.NotBefore;
        var notAfter = requestedEnd < issuer.NotAfter ? requestedEnd : issuer.NotAfter;
        using var certificate = request.Create(issuer.SubjectName, CreateSigner(issuer), notBefore, notAfter, GenerateSerial());
        return new(certificate.ExportCertificatePem(), key.ExportPkcs8PrivateKeyPem());
    }

    private static CertificateRequest CreateSigningRequest(LeafRequest leaf, ECDsa key, X509Certificate2 issuer)
    {
        var request = new CertificateRequest(BuildSubject(leaf.CommonName, leaf.Unit), key, HashAlgorithmName.SHA256);
        var isServer = !leaf.Names.IsEmpty;
        var extensions = request.CertificateExtensions;
        extensions.Add(X509BasicConstraintsExtension.CreateForEndEntity(critical: true));
        extensions.Add(new X509KeyUsageExtension(X509KeyUsageFlags.DigitalSignature, critical: true));
        extensions.Add(new X509EnhancedKeyUsageExtension(ListKeyUsages(isServer), critical: false));
        extensions.Add(new X509SubjectKeyIdentifierExtension(request.PublicKey, critical: false));
        var issuerKeyId = Convert.FromHexString(TrustBundle.GetKeyId(issuer));
        extensions.Add(X509AuthorityKeyIdentifierExtension.CreateFromSubjectKeyIdentifier(issuerKeyId));
        if (isServer)
        {
            extensions.Add(BuildAlternativeNames(leaf));
        }

        return request;
    }

    /// <summary>Returns a signature generator for the CA's key type. A user-provided CA may use RSA instead of ECDSA.</summary>
    private static X509SignatureGenerator CreateSigner(X509Certificate2 issuer)
    {
        if (issuer.GetECDsaPrivateKey() is { } ecdsa)
        {
            return X509SignatureGenerator.CreateForECDsa(ecdsa);
        }

        return issuer.GetRSAPrivateKey() is { } rsa
            ? X509SignatureGenerator.CreateForRSA(rsa, RSASignaturePadding.Pkcs1)
            : throw new CryptographicException(
                $"Cannot sign with a key of type {issuer.PublicKey.Oid.FriendlyName}. Use an ECDSA or RSA key"
            );
    }

    public static string? FindUnusableCaReason(X509Certificate2 certificate)
    {
        if (!IsSelfSignedCa(certificate))
        {
            return "must be a self-signed CA certificate. Intermediate CAs are not supported";
        }

        var rsaKey = certificate.GetRSAPublicKey();
        if (rsaKey is { KeySize: < MinRsaBits and var bits })
        {
            return string.Create(CultureInfo.InvariantCulture, $"has a {bits}-bit RSA key, but the minimum is {MinRsaBits} bits");
        }

        var hasSupportedKey = rsaKey is not null || certificate.GetECDsaPublicKey() is not null;
        return hasSupportedKey ? null : "has a key that is neither ECDSA nor RSA";
    }

    /// <summary>
    /// Returns whether the certificate is a self-signed CA. Intermediate CAs are not allowed, because members would then accept every
    /// certificate that the parent CA has signed.
    /// </summary>
    private static bool IsSelfSignedCa(X509Certificate2 certificate) =>
        certificate.SubjectName.RawData.AsSpan().SequenceEqual(certificate.IssuerName.RawData)
        && certificate.Extensions.OfType<X509BasicConstraintsExtension>().Any(constraints => constraints.CertificateAuthority);

    private static X500DistinguishedName BuildSubject(string commonName, string? unit = null)
    {
        var subject = new X500DistinguishedNameBuilder();
        if (unit is not null)
        {
            subject.AddOrganizationalUnitName(unit);
        }

        if (commonName.Length > 0)
        {
            subject.AddCommonName(commonName.Length <= MaxCommonNameLength ? commonName : commonName[..MaxCommonNameLength]);
        }

        return subject.Build();
    }

    private static OidCollection ListKeyUsages(bool isServer)
    {
        var usages = new OidCollection { new Oid("1.3.6.1.5.5.7.3.2", "clientAuth") };
        if (isServer)
        {
            usages.Add(new Oid("1.3.6.1.5.5.7.3.1", "serverAuth"));
        }

        return usages;
    }

    private static X509Extension BuildAlternativeNames(LeafRequest leaf)
    {
        var names = new SubjectAlternativeNameBuilder();
        foreach (var name in leaf.Names.Concat(leaf.OptionalNames).Distinct())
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

        // The subject alternative name extension must be marked critical if the subject is empty (RFC 5280, 4.2.1.6).
        return names.Build(critical: leaf.CommonName.Length == 0);
    }

    /// <summary>Returns a random serial number. It must be positive and at most 20 octets long (RFC 5280, 4.1.2.2).</summary>
    private static byte[] GenerateSerial()
    {
        const byte SignBit = 0x80;
        const byte HighestValueBit = 0x40;
        var serial = RandomNumberGenerator.GetBytes(SerialBytes);
        var positiveLeadingByte = serial[0] & ~SignBit;
        serial[0] = (byte)(positiveLeadingByte | HighestValueBit);
        return serial;
    }
}
