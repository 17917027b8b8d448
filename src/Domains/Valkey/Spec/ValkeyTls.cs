using System.Text.Json.Serialization;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Valkey.Spec;

/// <param name="IsRequired">False if the members also accept plaintext connections.</param>
/// <param name="MemberSecret">The Secret with the user's certificate, or null if the operator issues the certificate.</param>
/// <param name="SubjectAltNames">Additional names, separated by commas.</param>
internal sealed record ValkeyTls(
    [property: JsonPropertyName("IsRequired")] bool IsRequired,
    [property: JsonPropertyName("MemberSecret")] string? MemberSecret,
    [property: JsonPropertyName("Duration")] TimeSpan Duration,
    [property: JsonPropertyName("SubjectAltNames")] string? SubjectAltNames,
    [property: JsonPropertyName("ClusterDomain")] string ClusterDomain
) : ICertificateSettings
{
    private static readonly string[] IssuanceFields = ["duration", "subjectAltNames", "clusterDomain", "rotate", "overlap"];

    [JsonPropertyName("Rotate")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Rotate { get; init; }

    /// <summary>Null selects <see cref="Duration"/>.</summary>
    [JsonPropertyName("Overlap")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TimeSpan? Overlap { get; init; }

    string? ICertificateSettings.ExternalSecret => MemberSecret;

    TimeSpan ICertificateSettings.EffectiveOverlap => Overlap ?? Duration;

    public static ValkeyTls? Read(SpecSection spec)
    {
        if (spec.GetSection("tls") is not { } tls)
        {
            return null;
        }

        var memberSecret = tls.GetSection("certificates")?["memberSecret"].Text;
        foreach (var field in IssuanceFields.Where(field => memberSecret is not null && tls.Has(field)))
        {
            tls.AddError(
                field,
                "applies only to certificates that the operator issues. Remove it, or remove tls.certificates",
                ValkeyFields.Tls
            );
        }

        return new(
            IsRequired: tls.GetSection("client")?["mode"].Text != nameof(TlsMode.Allowed),
            memberSecret,
            tls.GetDuration("duration") ?? CertificateAuthority.DefaultLeafLifetime,
            SubjectAltNamesReader.Read(tls, ValkeyFields.Tls),
            tls["clusterDomain"].Text ?? "cluster.local"
        )
        {
            Rotate = tls["rotate"].Text,
            Overlap = tls.GetDuration("overlap"),
        };
    }

    public LeafRequest CreateRequest(ValkeyNames names) => new(names.ClientService, ListCertificateNames(names));

    /// <summary>Lists the DNS names and addresses of an issued certificate, which all members share.</summary>
    public ImmutableArray<string> ListCertificateNames(ValkeyNames names)
    {
        string[] ListServiceNames(string name)
        {
            var host = $"{name}.{names.Cluster.Namespace}";
            return [name, host, $"{host}.svc", $"{host}.svc.{ClusterDomain}"];
        }

        var members = $"*.{names.PeerService}.{names.Cluster.Namespace}.svc";
        string[] requestedNames =
        [
            .. ListServiceNames(names.ClientService),
            .. new[] { names.AdditionalService, names.ReplicaService }.OfType<string>().SelectMany(ListServiceNames),
            members,
            $"{members}.{ClusterDomain}",
            "localhost",
            ValkeyNames.Loopback,
            .. SubjectAltNames?.Split(',') ?? [],
        ];
        return [.. requestedNames.Select(HostName.Normalize).OfType<string>().Where(name => !HostName.HasLongLabel(name))];
    }
}
