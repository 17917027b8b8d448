using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace GitOpsOperator.Reconcile.Members.Certificates;

/// <summary>
/// Reads and writes certificate Secrets of type <c>kubernetes.io/tls</c>
/// (https://kubernetes.io/docs/concepts/configuration/secret/#tls-secrets). As in cert-manager, <c>ca.crt</c> holds the trust bundle.
/// </summary>
public static class CertificateSecret
{
    public const string Type = "kubernetes.io/tls";
    public const string CertificateKey = "tls.crt";
    public const string PrivateKey = "tls.key";
    public const string TrustKey = "ca.crt";

    /// <summary>The annotation on the CA's Secret that records the value that <c>spec.tls.rotate</c> had when the CA was created.</summary>
    public const string RotationAnnotation = "gitops-operator.dev/rotation";

    /// <summary>
    /// The name of the Secret entry that holds the previous CA's certificate. The entry is kept until that CA is retired.
    /// </summary>
    private const string FormerCertificateKey = "former.crt";
    private const string FormerPrivateKey = "former.key";

    public static Dictionary<string, byte[]> CreateData(KeyPair keyPair, string trustBundle, KeyPair? previousCa = null)
    {
        var data = new Dictionary<string, byte[]>
        {
            [CertificateKey] = Encoding.UTF8.GetBytes(keyPair.Certificate),
            [PrivateKey] = Encoding.UTF8.GetBytes(keyPair.Key),
            [TrustKey] = Encoding.UTF8.GetBytes(trustBundle),
        };
        if (previousCa is not null)
        {
            data[FormerCertificateKey] = Encoding.UTF8.GetBytes(previousCa.Certificate);
            data[FormerPrivateKey] = Encoding.UTF8.GetBytes(previousCa.Key);
        }

        return data;
    }

    public static KeyPair? ReadKeyPair(V1Secret secret) => ReadPair(secret, CertificateKey, PrivateKey);

    public static KeyPair? ReadPreviousCa(V1Secret secret) => ReadPair(secret, FormerCertificateKey, FormerPrivateKey);

    private static KeyPair? ReadPair(V1Secret secret, string certificateEntryName, string privateKeyEntryName)
    {
        if (ReadText(secret, certificateEntryName) is not { } certificate)
        {
            return null;
        }

        return ReadText(secret, privateKeyEntryName) is { } privateKey ? new(certificate, privateKey) : null;
    }

    public static string? ReadText(V1Secret secret, string key)
    {
        if (secret.Data is null || !secret.Data.TryGetValue(key, out var bytes))
        {
            return null;
        }

        return bytes is { Length: > 0 } ? Encoding.UTF8.GetString(bytes) : null;
    }

    public static (X509Certificate2? Certificate, string? Error) LoadCertificate(V1Secret secret)
    {
        if (ReadText(secret, CertificateKey) is not { } certificatePem)
        {
            return (null, $"Secret {secret.Metadata.Name} has no {CertificateKey}");
        }

        if (ReadText(secret, PrivateKey) is not { } privateKeyPem)
        {
            return (null, $"Secret {secret.Metadata.Name} has no {PrivateKey}");
        }

        try
        {
            return (X509Certificate2.CreateFromPem(certificatePem, privateKeyPem), null);
        }
        catch (Exception exception) when (exception is CryptographicException or ArgumentException)
        {
            // Omit the exception's message, because it might quote the private key.
            return (null, $"{CertificateKey} and {PrivateKey} in Secret {secret.Metadata.Name} are not a valid key pair");
        }
    }
}
