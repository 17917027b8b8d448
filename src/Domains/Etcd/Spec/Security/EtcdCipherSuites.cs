namespace GitOpsOperator.Domains.Etcd.Spec.Security;

/// <summary>The cipher suites that etcd accepts, named as in Go's crypto/tls package.</summary>
internal static class EtcdCipherSuites
{
    public const string Flag = "cipher-suites";

    private static readonly ImmutableHashSet<string> KnownSuites =
    [
        "TLS_AES_128_GCM_SHA256",
        "TLS_AES_256_GCM_SHA384",
        "TLS_CHACHA20_POLY1305_SHA256",
        "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA",
        "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256",
        "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
        "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA",
        "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
        "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305",
        "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
        "TLS_ECDHE_ECDSA_WITH_RC4_128_SHA",
        "TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA",
        "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA",
        "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256",
        "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
        "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA",
        "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
        "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305",
        "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
        "TLS_ECDHE_RSA_WITH_RC4_128_SHA",
        "TLS_RSA_WITH_3DES_EDE_CBC_SHA",
        "TLS_RSA_WITH_AES_128_CBC_SHA",
        "TLS_RSA_WITH_AES_128_CBC_SHA256",
        "TLS_RSA_WITH_AES_128_GCM_SHA256",
        "TLS_RSA_WITH_AES_256_CBC_SHA",
        "TLS_RSA_WITH_AES_256_GCM_SHA384",
        "TLS_RSA_WITH_RC4_128_SHA",
    ];

    /// <summary>
    /// Returns a warning if the value contains an unknown cipher suite, or null otherwise. An unknown name is not an error, because the
    /// valid names depend on the Go version that etcd was built with.
    /// </summary>
    public static string? FindWarning(string value)
    {
        if (value.Length == 0)
        {
            return null;
        }

        var unknownSuite = value.Split(',').FirstOrDefault(name => !KnownSuites.Contains(name));
        return unknownSuite is null
            ? null
            : $"unknown cipher suite '{unknownSuite}'. etcd fails to start if it does not recognize a cipher suite. Use names from "
                + "Go's crypto/tls package, such as TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256, separated by commas without spaces";
    }
}
