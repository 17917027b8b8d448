using System.Text.Json.Serialization;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Etcd.Spec.Security;

/// <summary>The settings in <c>spec.tls</c>. An empty mapping requires mutual TLS for both peer and client connections.</summary>
public sealed record EtcdTls : ICertificateSettings
{
    public const string DefaultClusterDomain = "cluster.local";

    public static readonly TimeSpan DefaultDuration = CertificateAuthority.DefaultLeafLifetime;

    /// <summary>The TLS mode for connections between members.</summary>
    [AlwaysStored]
    [JsonPropertyName("Peers")]
    public TlsMode Peers { get; init; } = TlsMode.Required;

    /// <summary>The TLS mode for clients.</summary>
    [AlwaysStored]
    [JsonPropertyName("Clients")]
    public TlsMode Clients { get; init; } = TlsMode.Required;

    /// <summary>The name of the Secret with a user-provided CA. Null if the operator generates the CA.</summary>
    [JsonPropertyName("Issuer")]
    public string? Issuer { get; init; }

    /// <summary>The externally issued certificates. Null if the operator issues the certificates.</summary>
    [JsonPropertyName("Certificates")]
    public ExternalCertificates? Certificates { get; init; }

    /// <summary>
    /// The name of the externally managed Secret that contains the CA or the member certificate. The Secret's content can change at any
    /// time. Null if the operator manages all certificates.
    /// </summary>
    [JsonIgnore]
    public string? ExternalSecret => Issuer ?? Certificates?.MemberSecret;

    /// <summary>The lifetime of a certificate. The operator renews a certificate after two thirds of its lifetime.</summary>
    [AlwaysStored]
    [JsonPropertyName("Duration")]
    public TimeSpan Duration { get; init; } = DefaultDuration;

    /// <summary>
    /// Additional DNS names and IP addresses for member certificates, separated by commas. The setter normalizes and sorts the names and
    /// drops invalid ones. This is necessary because earlier operator releases stored the names in the cluster record without normalizing
    /// them.
    /// </summary>
    [JsonPropertyName("SubjectAltNames")]
    public string? SubjectAltNames
    {
        get;
        init => field = NormalizeNames(value?.Split(',') ?? []);
    }

    /// <summary>An arbitrary value that triggers a CA rotation whenever it changes. Null if no rotation was requested.</summary>
    [JsonPropertyName("Rotate")]
    public string? Rotate { get; init; }

    /// <summary>
    /// How long certificates from the previous CA remain trusted after a CA rotation. Null selects the certificate lifetime.
    /// </summary>
    [JsonPropertyName("Overlap")]
    public TimeSpan? Overlap { get; init; }

    /// <summary>How long certificates from the previous CA remain trusted after a CA rotation, with the default applied.</summary>
    [JsonIgnore]
    public TimeSpan EffectiveOverlap => Overlap ?? Duration;

    /// <summary>
    /// The DNS domain of the Kubernetes cluster. If the value cannot be used in a certificate, <c>cluster.local</c> is used instead.
    /// </summary>
    [JsonPropertyName("ClusterDomain")]
    public string ClusterDomain
    {
        get;
        init => field = MetadataStyle.Object.IsValidName(value) && !HostName.HasLongLabel(value) ? value : DefaultClusterDomain;
    } = DefaultClusterDomain;

    private static string? NormalizeNames(IEnumerable<string> names)
    {
        var validNames = names.Select(HostName.Normalize).OfType<string>().Where(name => !HostName.HasLongLabel(name));
        var joinedNames = string.Join(',', validNames.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal));
        return joinedNames.Length > 0 ? joinedNames : null;
    }
}
