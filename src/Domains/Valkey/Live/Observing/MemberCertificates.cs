using GitOpsOperator.Domains.Valkey.Live.Access;
using GitOpsOperator.Domains.Valkey.Planning;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Objects.Caching;

namespace GitOpsOperator.Domains.Valkey.Live.Observing;

/// <summary>
/// Produces the content of the Secret that the members mount. A user's certificate is checked and copied there, so that a mistake in the
/// user's Secret never reaches a member.
/// </summary>
internal sealed class MemberCertificates(ClusterSecrets secrets, ValkeyNames names, DateTimeOffset now)
{
    private V1Secret? MountedSecret => secrets.FindGeneratedSecret(names.Certificate);

    /// <param name="tls">The accepted settings, or null to read only the stored certificate.</param>
    public async Task<CertificateLive> ObserveAsync(ValkeyTls? tls, CancellationToken cancellationToken)
    {
        var storedCertificate = MountedSecret is { } mounted ? StoredCertificate.Read(mounted) : null;
        var certificate = new CertificateLive(storedCertificate) { HasGeneratedCa = storedCertificate is not null && HasGeneratedCa() };
        try
        {
            return tls switch
            {
                null => certificate,
                { MemberSecret: { } name } => certificate with
                {
                    IsOutdated = MountedSecretDiffersFrom(await ReadValidatedUserSecretAsync(name, cancellationToken)),
                },
                _ => certificate with { IsOutdated = NeedsRenewal(storedCertificate) },
            };
        }
        catch (IOException error)
        {
            return error is HttpIOException ? certificate : certificate with { Error = CreateBlocker(tls!, error.Message) };
        }
    }

    /// <exception cref="IOException">The CA or the user's Secret is unusable.</exception>
    public async Task<Dictionary<string, byte[]>> CreateSecretDataAsync(ValkeyTls tls, CancellationToken cancellationToken)
    {
        if (tls.MemberSecret is { } name)
        {
            var userSecret = await ReadValidatedUserSecretAsync(name, cancellationToken);
            return CertificateSecret.CreateData(
                CertificateSecret.ReadKeyPair(userSecret)!,
                AddPreviousIssuers(ReadTrustBundle(userSecret))
            );
        }

        var authoritySecret = FindAndValidateAuthoritySecret() ?? throw new IOException($"Secret {names.Authority} does not exist");
        var authority = CertificateSecret.ReadKeyPair(authoritySecret)!;
        var issuedKeyPair = CertificateAuthority.Issue(
            authority,
            new(names.ClientService, tls.ListCertificateNames(names)),
            tls.Duration,
            now
        );
        return CertificateSecret.CreateData(issuedKeyPair, AddPreviousIssuers(authority.Certificate));
    }

    public Dictionary<string, byte[]> CreateAuthorityData()
    {
        var authority = CertificateAuthority.Create(ValkeyNames.Application, names.Cluster.Name, now);
        return CertificateSecret.CreateData(authority, authority.Certificate);
    }

    /// <exception cref="IOException">The Secret is missing, or a member could not use it.</exception>
    public async Task<V1Secret> ReadValidatedUserSecretAsync(string name, CancellationToken cancellationToken)
    {
        var userSecret = await secrets.ReadRequiredSecretAsync(name, cancellationToken);
        return ServerCertificateValidator.FindError(userSecret, now) is { } error ? throw new IOException(error) : userSecret;
    }

    public Blocker CreateBlocker(ValkeyTls tls, string error) =>
        tls.MemberSecret is null
            ? ValkeyBlockers.CreateAuthorityBlocker(names, error)
            : new(ValkeyBlockers.Certificate, error, "Correct the Secret or its issuer, or correct spec.tls.certificates.memberSecret");

    private bool HasGeneratedCa() =>
        ResultCache
            .For(MountedSecret!)
            .GetOrCompute(nameof(HasGeneratedCa), inputs: null, () =>
                CertificateAuthority.ContainsGeneratedCa(ReadTrustBundle(MountedSecret), ValkeyNames.Application, names.Cluster.Name)
            );

    private bool NeedsRenewal(StoredCertificate? storedCertificate)
    {
        if (FindAndValidateAuthoritySecret() is not { } authority)
        {
            return false;
        }

        var authorityKeyId = LoadedAuthority.Load(authority, now).KeyId;
        return storedCertificate is null
            || storedCertificate.Issuer != authorityKeyId
            || !storedCertificate.Trusted.Contains(storedCertificate.Issuer)
            || now >= CertificateAuthority.ComputeRenewalTime(storedCertificate.NotBefore, storedCertificate.NotAfter);
    }

    private bool MountedSecretDiffersFrom(V1Secret userSecret)
    {
        var mountedSecret = MountedSecret;
        if (mountedSecret is null || StoredCertificate.Read(mountedSecret) is null)
        {
            return true;
        }

        if (ReadCertificate(userSecret) != ReadCertificate(mountedSecret))
        {
            return true;
        }

        var mountedBundle = ReadTrustBundle(mountedSecret);
        var userBundle = FormatBundle(ReadTrustBundle(userSecret), additions: []);
        return !mountedBundle.StartsWith(userBundle, StringComparison.Ordinal);
    }

    private V1Secret? FindAndValidateAuthoritySecret()
    {
        var secret = secrets.FindGeneratedSecret(names.Authority);
        return secret is not null && LoadedAuthority.Load(secret, now).Error is { } error ? throw new IOException(error) : secret;
    }

    /// <summary>Each kubelet updates its member's files at another time, so the previous certificate must remain trusted.</summary>
    private string AddPreviousIssuers(string trustBundle)
    {
        using var verifier = new ChainVerifier(ReadTrustBundle(MountedSecret));
        return FormatBundle(trustBundle, verifier.FindIssuersIfTrusted(ReadCertificate(MountedSecret)) ?? []);
    }

    private static string FormatBundle(string trustBundle, string[] additions) =>
        string.Concat(TrustBundle.Read(trustBundle).Select(authority => authority.Pem).Union(additions).Select(pem => $"{pem}\n"));

    private static string ReadTrustBundle(V1Secret? secret) => ReadKeyOrEmpty(secret, CertificateSecret.TrustKey);

    private static string ReadCertificate(V1Secret? secret) => ReadKeyOrEmpty(secret, CertificateSecret.CertificateKey);

    private static string ReadKeyOrEmpty(V1Secret? secret, string key) =>
        secret is null ? "" : CertificateSecret.ReadText(secret, key) ?? "";
}
