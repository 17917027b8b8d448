using GitOpsOperator.Specs;
using GitOpsOperator.Specs.Reading;
using GitOpsOperator.Specs.Yaml;

namespace GitOpsOperator.Domains.Etcd.Spec;

/// <summary>Reads <c>spec.tls</c>.</summary>
internal static class EtcdTlsReader
{
    private const string Allowed = "give {} for certificates that the operator makes, between members and for clients";
    private const string ModeAllowed = "give Required, Allowed (encrypted or not) or Disabled";
    private const string DurationAllowed = "give a duration from 1h to 3650d, such as 90d";
    private const string IssuerAllowed = "give {secret: NAME} of a Secret with tls.crt and tls.key of an authority";
    private const string CertificatesAllowed =
        "give {memberSecret: NAME, clientSecret: NAME} of Secrets with tls.crt, tls.key and ca.crt, or leave it out for certificates "
        + "that the operator makes";
    private const string RotationAllowed = "give any text that is another one each time, such as the day";
    private const string OverlapAllowed = "give a duration from 0s to 3650d, such as 7d";
    private const string NamesAllowed = "give a list of DNS names and IP addresses, such as [etcd.example.com]";
    private const string DomainAllowed = "give the domain that names in the cluster end in, such as cluster.local";

    private const string LabelLimit = "DNS takes at most 63 characters between two dots";

    /// <summary>They mean nothing of a certificate that somebody else makes.</summary>
    private static readonly string[] OfMaking = ["issuer", "duration", "subjectAltNames", "rotate"];

    private const int MostNames = 32;
    private const int LongestName = 253;

    /// <summary>Shorter than that, a member may not have been given the next certificate in time.</summary>
    private static readonly TimeSpan ShortestLife = TimeSpan.FromHours(1);

    private static readonly TimeSpan LongestLife = TimeSpan.FromDays(3650);

    public static EtcdTls? Read(Fields spec, Metadata? metadata)
    {
        if (spec.Nested("tls", Allowed) is not { } tls)
        {
            // Whoever writes "tls:" and nothing more does not mean plain text.
            if (spec.Mapping["tls"] is YamlScalar { Type: ScalarType.Null })
            {
                spec.Error("tls", $"has no value; {Allowed}", EtcdRules.Tls);
            }

            return null;
        }

        var read = new EtcdTls
        {
            Peers = ReadMode(tls, "peer"),
            Clients = ReadMode(tls, "client"),
            Issuer = ReadIssuer(tls),
            Certificates = ReadCertificates(tls, metadata),
            Duration = tls.DurationFrom(ShortestLife, LongestLife, "duration", DurationAllowed, EtcdRules.Tls) ?? EtcdTls.DefaultDuration,
            SubjectAltNames = ReadNames(tls),
            Rotate = tls.NumberOrText(
                "rotate",
                RotationAllowed,
                text => text.Length is > 0 and <= LongestName,
                "is not taken",
                EtcdRules.Tls
            ),
            Overlap = tls.DurationFrom(TimeSpan.Zero, LongestLife, "overlap", OverlapAllowed, EtcdRules.Tls),
            ClusterDomain = ReadDomain(tls, metadata) ?? EtcdTls.DefaultClusterDomain,
        };
        if (read is { Issuer: not null, Rotate: not null })
        {
            tls.Error("rotate", "is for an authority that the operator makes; to change that of issuer, replace its Secret", EtcdRules.Tls);
        }

        if (read.Certificates is not null)
        {
            foreach (var field in OfMaking.Where(tls.Has))
            {
                tls.Error(
                    field,
                    "is for certificates that the operator makes, and certificates names others; remove one of the two",
                    EtcdRules.Tls
                );
            }
        }

        tls.Close(EtcdWordsOfOthers.Here);
        return read;
    }

    private static TlsMode ReadMode(Fields tls, string side)
    {
        if (tls.Nested(side, $"give {{mode: Required}}; {ModeAllowed}") is not { } fields)
        {
            return TlsMode.Required;
        }

        var mode = fields.Choice<TlsMode>("mode", ModeAllowed, "is no mode", EtcdRules.Tls);
        fields.Close(EtcdWordsOfOthers.Here);
        return mode ?? TlsMode.Required;
    }

    private static string? ReadIssuer(Fields tls)
    {
        if (tls.Nested("issuer", IssuerAllowed) is not { } issuer)
        {
            return null;
        }

        var secret = ReadSecret(issuer, "secret", IssuerAllowed);
        issuer.Close(EtcdWordsOfOthers.Here);
        return secret;
    }

    private static GivenCertificates? ReadCertificates(Fields tls, Metadata? metadata)
    {
        if (tls.Nested("certificates", CertificatesAllowed) is not { } certificates)
        {
            return null;
        }

        var member = ReadGiven(certificates, "memberSecret", metadata);
        var client = ReadGiven(certificates, "clientSecret", metadata);
        certificates.Close(EtcdWordsOfOthers.Here);
        return member is null || client is null ? null : new(member, client);
    }

    /// <summary>A Secret that the operator writes would wait for itself.</summary>
    private static string? ReadGiven(Fields certificates, string name, Metadata? metadata)
    {
        var secret = ReadSecret(certificates, name, CertificatesAllowed);
        if (secret is not null && metadata is not null && IsWritten(secret, metadata.Key.Name))
        {
            certificates.Error(
                name,
                $"{secret} is a Secret that the operator writes itself, from the certificates that are named here; give another name",
                EtcdRules.Tls
            );
        }

        return secret;
    }

    /// <summary>Whether the operator puts certificates of the cluster into a Secret of that name.</summary>
    private static bool IsWritten(string secret, string cluster) =>
        secret.StartsWith(cluster, StringComparison.Ordinal) && EtcdSecretSuffixes.IsOfCertificate(secret[cluster.Length..]);

    private static string? ReadSecret(Fields fields, string name, string allowed) =>
        fields.RequiredText(name, allowed, MetadataStyle.Object.IsName, "is no name of a Secret", EtcdRules.Tls);

    private static string? ReadNames(Fields tls)
    {
        tls.Ignore(["subjectAltNames"]);
        if (tls.Mapping["subjectAltNames"] is not { } node)
        {
            return null;
        }

        if (node is not YamlSequence { Items: { Count: <= MostNames } items })
        {
            tls.Error("subjectAltNames", $"is no list of at most {MostNames} names; {NamesAllowed}", EtcdRules.Tls);
            return null;
        }

        var names = new List<string>();
        foreach (var item in items)
        {
            if (tls.TextOf(item, tls.PathOf("subjectAltNames"), NamesAllowed) is not { } name)
            {
                continue;
            }

            CheckName(tls, name);
            names.Add(name);
        }

        return names.Count == 0 ? null : string.Join(',', names);
    }

    private static void CheckName(Fields tls, string name)
    {
        var normal = HostName.Normalize(name);
        if (normal is null)
        {
            tls.Error("subjectAltNames", $"{Shown.Quoted(name)} is neither a DNS name nor an IP address; {NamesAllowed}", EtcdRules.Tls);
        }
        else if (HostName.HasLongLabel(normal))
        {
            tls.Warn(
                "subjectAltNames",
                $"{Shown.Quoted(name)} is left out of certificates: {LabelLimit}; give a shorter name",
                EtcdRules.Tls
            );
        }
        else if (!name.Contains(':', StringComparison.Ordinal) && !normal.Equals(name, StringComparison.OrdinalIgnoreCase))
        {
            tls.Warn("subjectAltNames", $"{Shown.Quoted(name)} is read as the address {normal}; write that", EtcdRules.Tls);
        }
    }

    private static string? ReadDomain(Fields tls, Metadata? metadata)
    {
        if (tls.Text("clusterDomain", DomainAllowed) is not { } domain)
        {
            return null;
        }

        if (!MetadataStyle.Object.IsName(domain))
        {
            tls.Error("clusterDomain", $"{Shown.Quoted(domain)} is no domain; {DomainAllowed}", EtcdRules.Tls);
        }
        else if (HostName.HasLongLabel(domain))
        {
            tls.Warn(
                "clusterDomain",
                $"cannot be in a certificate, so {EtcdTls.DefaultClusterDomain} is used: {LabelLimit}; {DomainAllowed}",
                EtcdRules.Tls
            );
        }
        else if (metadata is not null && HostName.Longest - LongestHost(metadata.Key) is var most && domain.Length > most)
        {
            tls.Warn(
                "clusterDomain",
                $"is too long for members' full names, which certificates may lack; at most {most} characters fit",
                EtcdRules.Tls
            );
        }

        return domain;
    }

    /// <summary>The longest name of a member, <c>NAME-INDEX-0.NAME-peers.NAMESPACE.svc.</c>, in characters.</summary>
    private static int LongestHost(ClusterKey cluster) =>
        (2 * cluster.Name.Length) + cluster.Namespace.Length + "-1000000-0.-peers..svc.".Length;
}
