using GitOpsOperator.Domains.Valkey.Access;
using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Planning;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Reconcile.Caching;
using GitOpsOperator.Reconcile.Certificates;
using GitOpsOperator.Reconcile.Deciding;
using k8s.Models;

namespace GitOpsOperator.Domains.Valkey.Observing;

/// <summary>
/// Produces the content of the Secret that the members mount. A user's certificate is checked and copied there, so that a mistake in the
/// user's Secret never reaches a member.
/// </summary>
internal sealed class MemberCertificates(ClusterSecrets secrets, ValkeyNames names, DateTimeOffset now)
{
    private V1Secret? Mounted => secrets.FindGenerated(names.Certificate);

    /// <param name="tls">The accepted settings, or null to read only the stored certificate.</param>
    public async Task<CertificateLive> ObserveAsync(ValkeyTls? tls, CancellationToken cancellationToken)
    {
        var stored = Mounted is { } mounted ? StoredCertificate.Read(mounted) : null;
        var live = new CertificateLive(stored) { HasGeneratedCa = stored is not null && HasGeneratedCa() };
        try
        {
            return tls switch
            {
                null => live,
                { MemberSecret: { } name } => live with { IsOutdated = DiffersFrom(await ReadSourceAsync(name, cancellationToken)) },
                _ => live with { IsOutdated = NeedsRenewal(stored) },
            };
        }
        catch (IOException error)
        {
            return error is HttpIOException ? live : live with { Error = CreateBlocker(tls!, error.Message) };
        }
    }

    /// <exception cref="IOException">The CA or the user's Secret is unusable.</exception>
    public async Task<Dictionary<string, byte[]>> CreateDataAsync(ValkeyTls tls, CancellationToken cancellationToken)
    {
        if (tls.MemberSecret is { } name)
        {
            var source = await ReadSourceAsync(name, cancellationToken);
            return CertificateSecret.CreateData(CertificateSecret.ReadKeyPair(source)!, AddPreviousIssuers(ReadTrust(source)));
        }

        var secret = FindAuthority() ?? throw new IOException($"Secret {names.Authority} does not exist");
        var authority = CertificateSecret.ReadKeyPair(secret)!;
        var pair = CertificateAuthority.Issue(authority, new(names.ClientService, tls.ListNames(names)), tls.Duration, now);
        return CertificateSecret.CreateData(pair, AddPreviousIssuers(authority.Certificate));
    }

    public Dictionary<string, byte[]> CreateAuthorityData()
    {
        var authority = CertificateAuthority.Create(ValkeyNames.Application, names.Cluster.Name, now);
        return CertificateSecret.CreateData(authority, authority.Certificate);
    }

    /// <exception cref="IOException">The Secret is missing, or a member could not use it.</exception>
    public async Task<V1Secret> ReadSourceAsync(string name, CancellationToken cancellationToken)
    {
        var source = await secrets.RequireAsync(name, cancellationToken);
        return ServerCertificateValidator.FindError(source, now) is { } error ? throw new IOException(error) : source;
    }

    public Blocker CreateBlocker(ValkeyTls tls, string error) =>
        tls.MemberSecret is null
            ? ValkeyBlockers.CreateAuthorityBlocker(names, error)
            : new(ValkeyBlockers.Certificate, error, "Correct the Secret or its issuer, or correct spec.tls.certificates.memberSecret");

    private bool HasGeneratedCa() =>
        ResultCache
            .For(Mounted!)
            .GetOrCompute(
                nameof(HasGeneratedCa),
                inputs: null,
                () => CertificateAuthority.ContainsGeneratedCa(ReadTrust(Mounted), ValkeyNames.Application, names.Cluster.Name)
            );

    private bool NeedsRenewal(StoredCertificate? stored) =>
        FindAuthority() is { } authority
        && (
            stored?.Issuer != LoadedAuthority.Load(authority, now).KeyId
            || !stored.Trusted.Contains(stored.Issuer)
            || now >= CertificateAuthority.ComputeRenewalTime(stored.NotBefore, stored.NotAfter)
        );

    private bool DiffersFrom(V1Secret source) =>
        Mounted is not { } mounted
        || StoredCertificate.Read(mounted) is null
        || ReadCertificate(source) != ReadCertificate(mounted)
        || !ReadTrust(mounted).StartsWith(FormatBundle(ReadTrust(source), []), StringComparison.Ordinal);

    private V1Secret? FindAuthority()
    {
        var secret = secrets.FindGenerated(names.Authority);
        return secret is not null && LoadedAuthority.Load(secret, now).Error is { } error ? throw new IOException(error) : secret;
    }

    /// <summary>Each kubelet updates its member's files at another time, so the previous certificate must remain trusted.</summary>
    private string AddPreviousIssuers(string trustBundle)
    {
        using var verifier = new ChainVerifier(ReadTrust(Mounted));
        return FormatBundle(trustBundle, verifier.FindIssuers(ReadCertificate(Mounted)) ?? []);
    }

    private static string FormatBundle(string trustBundle, string[] additions) =>
        string.Concat(TrustBundle.Read(trustBundle).Select(authority => authority.Pem).Union(additions).Select(pem => $"{pem}\n"));

    private static string ReadTrust(V1Secret? secret) => Read(secret, CertificateSecret.TrustKey);

    private static string ReadCertificate(V1Secret? secret) => Read(secret, CertificateSecret.CertificateKey);

    private static string Read(V1Secret? secret, string key) => secret is null ? "" : CertificateSecret.ReadText(secret, key) ?? "";
}
