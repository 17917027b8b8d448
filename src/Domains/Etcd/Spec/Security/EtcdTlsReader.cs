using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Etcd.Spec.Security;

internal static class EtcdTlsReader
{
    /// <summary>The fields that apply only to certificates that the operator issues.</summary>
    private static readonly string[] IssuanceFields = ["issuer", "duration", "subjectAltNames", "rotate"];

    public static EtcdTls? Read(SpecSection spec, Metadata? metadata)
    {
        if (spec.GetSection("tls") is not { } tls)
        {
            return null;
        }

        var settings = new EtcdTls
        {
            Peers = tls.GetSection("peer")?.GetChoice<TlsMode>("mode") ?? TlsMode.Required,
            Clients = tls.GetSection("client")?.GetChoice<TlsMode>("mode") ?? TlsMode.Required,
            Issuer = tls.GetSection("issuer")?["secret"].Text,
            Certificates = ReadCertificates(tls, metadata),
            Duration = tls.GetDuration("duration") ?? EtcdTls.DefaultDuration,
            SubjectAltNames = SubjectAltNamesReader.Read(tls, EtcdValidationRules.Tls),
            Rotate = tls["rotate"].Text,
            Overlap = tls.GetDuration("overlap"),
            ClusterDomain = ReadClusterDomain(tls, metadata) ?? EtcdTls.DefaultClusterDomain,
        };
        RejectConflictingFields(tls, settings);
        return settings;
    }

    private static void RejectConflictingFields(SpecSection tls, EtcdTls settings)
    {
        if (settings is { Issuer: not null, Rotate: not null })
        {
            tls.AddError(
                "rotate",
                "tls.rotate works only with a CA that the operator generates. To rotate your own CA, update the Secret named in tls.issuer",
                EtcdValidationRules.Tls
            );
        }

        if (settings.Certificates is not null)
        {
            foreach (var field in IssuanceFields.Where(tls.Has))
            {
                tls.AddError(
                    field,
                    "cannot be combined with tls.certificates, because this field applies only to certificates that the "
                        + "operator issues. Remove one of the two fields",
                    EtcdValidationRules.Tls
                );
            }
        }
    }

    private static ExternalCertificates? ReadCertificates(SpecSection tls, Metadata? metadata)
    {
        if (tls.GetSection("certificates") is not { } certificates)
        {
            return null;
        }

        var memberSecretName = ReadSecretName(certificates, "memberSecret", metadata);
        var clientSecretName = ReadSecretName(certificates, "clientSecret", metadata);
        return memberSecretName is null || clientSecretName is null ? null : new(memberSecretName, clientSecretName);
    }

    /// <summary>
    /// Reads the name of a user-provided Secret. Rejects the names of Secrets that the operator writes, because the operator would
    /// otherwise use one Secret as both the source and the target of a copy.
    /// </summary>
    private static string? ReadSecretName(SpecSection certificates, string fieldName, Metadata? metadata)
    {
        var secretName = certificates[fieldName].Text;
        if (secretName is not null && metadata is not null && EtcdSecretSuffixes.IsCertificateSecret(secretName, metadata.Key.Name))
        {
            certificates.AddError(
                fieldName,
                $"the Secret name {secretName} is reserved, because the operator copies your certificates to that Secret. "
                    + "Use a different name",
                EtcdValidationRules.Tls
            );
        }

        return secretName;
    }

    private static string? ReadClusterDomain(SpecSection tls, Metadata? metadata)
    {
        var domain = tls["clusterDomain"].Text;
        if (domain is null || !MetadataStyle.Object.IsValidName(domain))
        {
            return null;
        }

        var maxLength = metadata is null ? int.MaxValue : HostName.MaxLength - GetMaxHostLength(metadata.Key);
        if (HostName.HasLongLabel(domain))
        {
            tls.Warn(
                "clusterDomain",
                $"certificates use {EtcdTls.DefaultClusterDomain} instead of this domain, because {HostName.LabelLimit}. To fix this, "
                    + $"{tls.GetAdvice("clusterDomain")}",
                EtcdValidationRules.Tls
            );
        }
        else if (domain.Length > maxLength)
        {
            tls.Warn(
                "clusterDomain",
                "the domain is too long, so the members' fully qualified names may not fit in certificates. "
                    + $"Use at most {maxLength} characters",
                EtcdValidationRules.Tls
            );
        }

        return domain;
    }

    /// <summary>
    /// Returns the maximum length of a member's host name without the cluster domain: <c>NAME-INDEX-0.NAME-peers.NAMESPACE.svc.</c>
    /// </summary>
    private static int GetMaxHostLength(ClusterKey cluster) =>
        $"{cluster.Name}-1000000-0.{cluster.Name}-peers.{cluster.Namespace}.svc.".Length;
}
