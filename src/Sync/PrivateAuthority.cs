using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Sync;

/// <summary>
/// Validates server certificates against the CAs in a file. The file is read for each connection, so a renewed CA requires no restart.
/// </summary>
internal sealed class PrivateAuthority(string file, bool trustsSystemCas)
{
    /// <summary>Implements <see cref="RemoteCertificateValidationCallback"/>.</summary>
    public bool Accepts(object sender, X509Certificate? certificate, X509Chain? presentedChain, SslPolicyErrors errors)
    {
        if (errors == SslPolicyErrors.None && trustsSystemCas)
        {
            return true;
        }

        var authorities = new X509Certificate2Collection();
        try
        {
            authorities.ImportFromPemFile(file);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new HttpRequestException($"cannot read CA certificates from {file} ({exception.GetType().Name})", exception);
        }

        return new TrustedAuthorities(authorities).Accepts(sender, certificate, presentedChain, errors);
    }
}
