using GitOpsOperator.Reconcile.Objects.References;

namespace GitOpsOperator.Reconcile.Members.Certificates;

/// <summary>
/// The externally managed Secrets that a manifest references. Each property contains either the Secret or the reason why the Secret could
/// not be read.
/// </summary>
/// <param name="Issuer">
/// A CA with its private key. Null if the manifest references <paramref name="Member"/> and <paramref name="Client"/> instead.
/// </param>
public sealed record ExternalSecrets(
    (V1Secret? Secret, string? Error)? Issuer,
    (V1Secret? Secret, string? Error)? Member = null,
    (V1Secret? Secret, string? Error)? Client = null
)
{
    /// <returns>Null if the TLS settings reference no external Secret.</returns>
    public static async Task<ExternalSecrets?> ReadAsync(
        SecretReader secrets,
        string @namespace,
        ICertificateSettings? tls,
        ExternalSecrets? previous,
        CancellationToken cancellationToken
    )
    {
        if (tls?.Issuer is { } issuerSecretName)
        {
            var issuerSecret = await secrets.ReadAsync(@namespace, issuerSecretName, cancellationToken, previous?.Issuer?.Secret);
            return new(issuerSecret);
        }

        if (tls?.Certificates is { } providedCertificates)
        {
            var memberSecret = await secrets.ReadAsync(
                @namespace,
                providedCertificates.MemberSecret,
                cancellationToken,
                previous?.Member?.Secret
            );
            var clientSecret = await secrets.ReadAsync(
                @namespace,
                providedCertificates.ClientSecret,
                cancellationToken,
                previous?.Client?.Secret
            );
            return new(Issuer: null, memberSecret, clientSecret);
        }

        return null;
    }
}
