using System.Text.Json.Serialization;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>What <c>spec.tls</c> says of connections to members. An empty mapping asks for all that there is.</summary>
public sealed record EtcdTls
{
    public const string DefaultClusterDomain = "cluster.local";

    public static readonly TimeSpan DefaultDuration = TimeSpan.FromDays(90);

    /// <summary>Between members.</summary>
    public TlsMode Peers { get; init; } = TlsMode.Required;

    /// <summary>The TLS mode for clients.</summary>
    public TlsMode Clients { get; init; } = TlsMode.Required;

    /// <summary>Secret with an authority of one's own; null where the operator makes one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Issuer { get; init; }

    /// <summary>Certificates that somebody else makes; null where the operator does.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public GivenCertificates? Certificates { get; init; }

    /// <summary>
    /// Name of the Secret that others replace when they want to: of an authority, or of what it has signed; null where there is none.
    /// </summary>
    [JsonIgnore]
    public string? Outside => Issuer ?? Certificates?.MemberSecret;

    /// <summary>How long a certificate is valid; it is renewed after two thirds of that.</summary>
    public TimeSpan Duration { get; init; } = DefaultDuration;

    /// <summary>
    /// Names and addresses by which clients reach members beside those in the cluster, separated by commas: as certificates have them, in
    /// order, and without any that no certificate can have. Records of former releases have them as they were written in git.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? SubjectAltNames
    {
        get;
        init => field = Joined(value?.Split(',') ?? []);
    }

    /// <summary>Another value than before asks for another authority; null where nobody has asked for one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Rotate { get; init; }

    /// <summary>
    /// How long certificates of the authority before are still accepted; null: for as long as a certificate is valid.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public TimeSpan? Overlap { get; init; }

    /// <summary>How long certificates of a former authority are accepted once another one has taken its place.</summary>
    [JsonIgnore]
    public TimeSpan TimeToChangeOver => Overlap ?? Duration;

    /// <summary>The domain that names in the cluster end in; the default in the place of one that no certificate can have.</summary>
    public string ClusterDomain
    {
        get;
        init => field = MetadataStyle.Object.IsName(value) && !HostName.HasLongLabel(value) ? value : DefaultClusterDomain;
    } = DefaultClusterDomain;

    private static string? Joined(IEnumerable<string> names)
    {
        var usable = names.Select(HostName.Normalize).OfType<string>().Where(name => !HostName.HasLongLabel(name));
        return string.Join(',', usable.Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal)) is { Length: > 0 } text
            ? text
            : null;
    }
}

/// <param name="MemberSecret">What members serve with, and connect to each other; one for all of them.</param>
/// <param name="ClientSecret">What this operator, and applications, connect with.</param>
public sealed record GivenCertificates(string MemberSecret, string ClientSecret);

/// <summary>Whether connections are encrypted, and both sides show a certificate.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<TlsMode>))]
public enum TlsMode
{
    /// <summary>They are plain text.</summary>
    Disabled,

    /// <summary>They may be either.</summary>
    Allowed,

    /// <summary>No other is accepted.</summary>
    Required,
}
