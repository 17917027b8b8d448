using System.Security.Cryptography.X509Certificates;

namespace GitOpsOperator.Domains.Etcd.Tests.Simulation;

/// <summary>
/// The TLS settings of a process. A process reads its trusted CAs only at startup, but reloads its certificate for each handshake.
/// </summary>
/// <param name="Trust">The trusted CA certificates in PEM format, or null if the process trusts no CA.</param>
internal sealed record SimulatedTls(string? Trust)
{
    public static readonly SimulatedTls None = new((string?)null);

    /// <summary>The certificate in PEM format, or null if the process has no certificate.</summary>
    public string? Certificate { get; set; }

    public bool TakesPlainClients { get; init; } = true;

    public bool TakesEncryptedClients { get; init; }

    /// <summary>Whether the member has a certificate for peer connections.</summary>
    public bool HasPeerCertificate { get; init; }
}

/// <summary>Simulates certificate verification between members and clients.</summary>
internal sealed class SimulatedTrust(TimeProvider time)
{
    private readonly Dictionary<Pair, (bool IsSigned, DateTime From, DateTime To)> _validations = [];

    /// <summary>Returns whether the TLS settings of two members allow connections in both directions at their current peer URLs.</summary>
    public bool AreConnected(SimulatedMember member, SimulatedMember other) =>
        !(IsEncrypted(member) || IsEncrypted(other))
        || (
            member.Tls.HasPeerCertificate
            && other.Tls.HasPeerCertificate
            && Accepts(member.Tls.Trust, other.Tls.Certificate)
            && Accepts(other.Tls.Trust, member.Tls.Certificate)
        );

    /// <param name="caller">The client's TLS settings, or null for a plaintext client.</param>
    public bool TakesClient(SimulatedMember member, SimulatedTls? caller) =>
        caller is null
            ? member.Tls.TakesPlainClients
            : member.Tls.TakesEncryptedClients
                && Accepts(caller.Trust, member.Tls.Certificate)
                && Accepts(member.Tls.Trust, caller.Certificate);

    public bool HasSigned(string authority, string certificate) => Accepts(authority, certificate);

    private static bool IsEncrypted(SimulatedMember member) => member.PeerUrl.StartsWith("https:", StringComparison.Ordinal);

    private bool Accepts(string? trust, string? certificate)
    {
        if (trust is null || certificate is null)
        {
            return false;
        }

        var pair = new Pair(trust, certificate);
        if (!_validations.TryGetValue(pair, out var validation))
        {
            _validations[pair] = validation = Validate(trust, certificate);
        }

        var now = time.GetUtcNow().UtcDateTime;
        return validation.IsSigned && validation.From <= now && now < validation.To;
    }

    private static (bool IsSigned, DateTime From, DateTime To) Validate(string trust, string certificate)
    {
        using var leaf = X509Certificate2.CreateFromPem(certificate);
        using var chain = new X509Chain
        {
            ChainPolicy =
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                RevocationMode = X509RevocationMode.NoCheck,
                DisableCertificateDownloads = true,
                // The caller checks the validity period against the simulated clock.
                VerificationFlags = X509VerificationFlags.IgnoreNotTimeValid,
            },
        };
        chain.ChainPolicy.CustomTrustStore.ImportFromPem(trust);
        chain.ChainPolicy.ExtraStore.ImportFromPem(certificate);
        return (chain.Build(leaf), leaf.NotBefore.ToUniversalTime(), leaf.NotAfter.ToUniversalTime());
    }

    /// <summary>A cache key that compares by reference, because PEM strings are long and members reuse the same instances.</summary>
    private readonly record struct Pair(string Trust, string Certificate)
    {
        public bool Equals(Pair other) => ReferenceEquals(Trust, other.Trust) && ReferenceEquals(Certificate, other.Certificate);

        public override int GetHashCode() =>
            HashCode.Combine(
                System.Runtime.CompilerServices.RuntimeHelpers.GetHashCode(Trust),
                System.Runtime.CompilerServices.RuntimeHelpers.GetHashCode(Certificate)
            );
    }
}
