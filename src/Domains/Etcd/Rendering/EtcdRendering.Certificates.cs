using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Certificates;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Specs.Reading;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Rendering;

public static partial class EtcdRendering
{
    private const string CertificatesVolume = "certificates";

    private const string CertificatesMount = "/etc/etcd/tls";

    /// <summary>Readable for etcd's group alone, which fsGroup makes the files' own.</summary>
    private const int CertificatesMode = 0b100_100_000;

    /// <summary>
    /// What a member's certificate says. A member refuses a peer whose certificate has names of which none leads to the peer's address, so
    /// its own comes first (https://etcd.io/docs/latest/op-guide/security/).
    /// </summary>
    internal static LeafRequest MemberCertificate(EtcdDesired desired, int index)
    {
        var names = new EtcdNames(desired.Cluster);
        var tls = desired.Spec.Tls ?? new EtcdTls();
        var service = $"{names.ClientService}.{desired.Cluster.Namespace}";
        var peers = $"{names.PeerService}.{desired.Cluster.Namespace}";
        return new(
            // Whoever shows it is no user of etcd's authentication.
            CommonName: "",
            [
                .. NamesOfMember(desired, index),
                names.ClientService,
                service,
                .. FullName(desired, $"{service}.svc"),
                "localhost",
                "127.0.0.1",
                "::1",
                .. tls.SubjectAltNames?.Split(',') ?? [],
            ]
        )
        {
            Further =
            [
                $"{names.Pod(index)}.{names.PeerService}",
                $"{names.Pod(index)}.{peers}",
                names.PeerService,
                peers,
                .. FullName(desired, $"{peers}.svc").Prepend($"{peers}.svc"),
                .. FullName(desired, $"*.{peers}.svc").Prepend($"*.{peers}.svc"),
            ],
        };
    }

    /// <summary>The least that a member's certificate has to be valid for, whoever makes it.</summary>
    internal static ImmutableArray<string> NamesOfMember(EtcdDesired desired, int index)
    {
        var names = new EtcdNames(desired.Cluster);
        return [names.PodHost(index), .. FullName(desired, names.PodHost(index)), $"{names.ClientService}.{desired.Cluster.Namespace}.svc"];
    }

    /// <summary>Returns the name that ends in the cluster's domain; none where it is too long for a certificate.</summary>
    private static IEnumerable<string> FullName(EtcdDesired desired, string host)
    {
        var name = $"{host}.{(desired.Spec.Tls ?? new EtcdTls()).ClusterDomain}";
        return name.Length <= HostName.Longest ? [name] : [];
    }

    /// <summary>
    /// What a user of etcd's authentication connects with, which means nothing more than its authority while that is off.
    /// </summary>
    internal static LeafRequest UserCertificate(string user) => new(user, ImmutableArray<string>.Empty);

    /// <param name="member">Null for a Secret that is of no member.</param>
    internal static V1Secret CertificateSecretOf(
        EtcdDesired desired,
        string name,
        int? member,
        KeyPair pair,
        string trust,
        TrustHistory history
    )
    {
        var secret = SecretOf(desired, name, member is { } index ? MemberLabels(desired, index) : ClusterLabels(desired));
        secret.Metadata.Annotations[EtcdNames.TrustHistoryAnnotation] = history.ToString();
        secret.Data = CertificateSecret.DataOf(pair, trust);
        return secret;
    }

    /// <summary>Renders the Secret of the authority, which no member mounts.</summary>
    /// <param name="former">The authority before, for certificates of members that join while not all trust the new one. Null for
    /// none.</param>
    /// <param name="rotation">The value of <c>spec.tls.rotate</c> that it was made for. Null if there was none.</param>
    internal static V1Secret AuthoritySecret(EtcdDesired desired, KeyPair pair, string trust, KeyPair? former, string? rotation)
    {
        var secret = SecretOf(desired, new EtcdNames(desired.Cluster).Authority, ClusterLabels(desired));
        secret.Data = CertificateSecret.DataOf(pair, trust, former);
        if (rotation is not null)
        {
            secret.Metadata.Annotations[EtcdNames.RotationAnnotation] = rotation;
        }

        return secret;
    }

    private static V1Secret SecretOf(EtcdDesired desired, string name, Dictionary<string, string> labels) =>
        new()
        {
            ApiVersion = "v1",
            Kind = "Secret",
            Metadata = Metadata(desired, name, labels),
            Type = CertificateSecret.Type,
        };

    private static bool HasCertificates(EtcdDesired desired) => desired.Transport.Trust is not null;

    private static IEnumerable<string> CertificateFlags(EtcdTransport transport) =>
        [.. transport.Clients == TlsMode.Disabled ? [] : Flags(""), .. transport.HasPeerCertificates ? Flags("peer-") : []];

    private static string[] Flags(string side) =>
        [
            $"--{side}cert-file={CertificatesMount}/{CertificateSecret.CertificateKey}",
            $"--{side}key-file={CertificatesMount}/{CertificateSecret.PrivateKey}",
            $"--{side}trusted-ca-file={CertificatesMount}/{CertificateSecret.TrustKey}",
            $"--{side}client-cert-auth=true",
        ];

    /// <summary>
    /// The certificate changes while etcd runs, which reads it at each handshake. Whom it trusts it reads at its start, so that is taken
    /// from the pod itself: no pod can start with another bundle than the one that it was made for.
    /// </summary>
    private static V1Volume Certificates(string secret) =>
        new()
        {
            Name = CertificatesVolume,
            Projected = new V1ProjectedVolumeSource
            {
                DefaultMode = CertificatesMode,
                Sources =
                [
                    new V1VolumeProjection
                    {
                        Secret = new V1SecretProjection
                        {
                            Name = secret,
                            Items = [File(CertificateSecret.CertificateKey), File(CertificateSecret.PrivateKey)],
                        },
                    },
                    new V1VolumeProjection
                    {
                        DownwardAPI = new V1DownwardAPIProjection
                        {
                            Items =
                            [
                                new V1DownwardAPIVolumeFile
                                {
                                    Path = CertificateSecret.TrustKey,
                                    FieldRef = new V1ObjectFieldSelector
                                    {
                                        FieldPath = $"metadata.annotations['{EtcdNames.TrustAnnotation}']",
                                    },
                                },
                            ],
                        },
                    },
                ],
            },
        };

    /// <summary>The variables that let <c>kubectl exec POD -- etcdctl …</c> reach an encrypted member without further flags.</summary>
    private static readonly V1EnvVar[] ToolVariables =
    [
        new() { Name = "ETCDCTL_ENDPOINTS", Value = $"https://localhost:{EtcdNames.ClientPort}" },
        new() { Name = "ETCDCTL_CACERT", Value = $"{CertificatesMount}/{CertificateSecret.TrustKey}" },
        new() { Name = "ETCDCTL_CERT", Value = $"{CertificatesMount}/{CertificateSecret.CertificateKey}" },
        new() { Name = "ETCDCTL_KEY", Value = $"{CertificatesMount}/{CertificateSecret.PrivateKey}" },
    ];

    private static readonly string[] ClientFlags =
    [
        $"--cacert={CertificatesMount}/{CertificateSecret.TrustKey}",
        $"--cert={CertificatesMount}/{CertificateSecret.CertificateKey}",
        $"--key={CertificatesMount}/{CertificateSecret.PrivateKey}",
    ];

    private static V1Volume OperatorCertificate(EtcdNames names) => SecretAt(names.OperatorCertificate);

    /// <summary>What <see cref="ClientFlags"/> name, as it stands in a Secret.</summary>
    private static V1Volume SecretAt(string secret) =>
        new()
        {
            Name = CertificatesVolume,
            Secret = new V1SecretVolumeSource { SecretName = secret, DefaultMode = CertificatesMode },
        };

    private static V1KeyToPath File(string key) => new() { Key = key, Path = key };

    private static V1VolumeMount CertificatesAt() =>
        new()
        {
            Name = CertificatesVolume,
            MountPath = CertificatesMount,
            ReadOnlyProperty = true,
        };
}
