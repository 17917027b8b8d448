namespace GitOpsOperator.Domains.Etcd.Rendering;

/// <summary>
/// Manages the TLS files for a temporary etcd server that listens only on the loopback interface. One certificate acts as both the server
/// certificate and the client certificate of the root user. A single-use CA signs that certificate.
/// </summary>
internal static class LoopbackKeys
{
    public const string Authority = "ca.crt";
    public const string Certificate = "tls.crt";
    public const string Key = "tls.key";

    /// <summary>The certificate's lifetime, which exceeds the time that etcd needs to open the largest supported database.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromDays(1);

    public static async Task WriteAsync(string folder, TimeProvider time, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var authority = CertificateAuthority.Create("etcd", "loopback", now);
        var rootKeyPair = CertificateAuthority.Issue(authority, new(EtcdAuth.Root, ["127.0.0.1"]), Lifetime, now);
        await File.WriteAllTextAsync(Path.Combine(folder, Authority), authority.Certificate, cancellationToken);
        await File.WriteAllTextAsync(Path.Combine(folder, Certificate), rootKeyPair.Certificate, cancellationToken);
        await File.WriteAllTextAsync(Path.Combine(folder, Key), rootKeyPair.Key, cancellationToken);
    }

    public static async Task<(KeyPair Pair, string Trust)> ReadAsync(string folder, CancellationToken cancellationToken)
    {
        var certificatePem = await File.ReadAllTextAsync(Path.Combine(folder, Certificate), cancellationToken);
        var keyPem = await File.ReadAllTextAsync(Path.Combine(folder, Key), cancellationToken);
        var caPem = await File.ReadAllTextAsync(Path.Combine(folder, Authority), cancellationToken);
        return (new KeyPair(certificatePem, keyPem), caPem);
    }
}
