using GitOpsOperator.Specs.Reading;

namespace GitOpsOperator.Domains.Etcd.Rendering;

public static partial class EtcdRendering
{
    private const string CertificatesVolume = "certificates";

    private const string CertificatesMount = "/etc/etcd/tls";

    /// <summary>File mode 0440. etcd can read the certificate files, because the pod's fsGroup assigns the files to etcd's group.</summary>
    private const int CertificatesMode = 0b100_100_000;

    internal static LeafRequest CreateCertificateRequest(EtcdTarget desired, CertificateHolder holder) =>
        holder switch
        {
            CertificateHolder.Member(var index) => CreateMemberCertificateRequest(desired, index),
            CertificateHolder.Clients(var isAnonymous) => CreateUserRequest(EtcdAuth.Client, isAnonymous),
            CertificateHolder.User(var name, var isAnonymous) => CreateUserRequest(name, isAnonymous),
            CertificateHolder.Operator => CreateUserRequest(EtcdAuth.Root),
        };

    /// <summary>
    /// Returns the certificate request for a member. The member's own host name is listed first. etcd rejects a peer unless a name in the
    /// peer's certificate resolves to the peer's address (https://etcd.io/docs/latest/op-guide/security/).
    /// </summary>
    internal static LeafRequest CreateMemberCertificateRequest(EtcdTarget desired, int memberIndex)
    {
        var names = new EtcdNames(desired.Cluster);
        var tls = desired.Spec.Tls ?? new EtcdTls();
        var clientServiceHost = $"{names.ClientService}.{desired.Cluster.Namespace}";
        var peerServiceHost = $"{names.PeerService}.{desired.Cluster.Namespace}";
        return new(
            // The common name is empty, so that a member certificate cannot authenticate as an etcd user. The HTTP gateway
            // presents this certificate to its own member, and etcd would apply a name to requests that have no Accept header.
            CommonName: "",
            [
                .. ListHostNames(desired, memberIndex),
                names.ClientService,
                clientServiceHost,
                .. ListQualifiedNameIfItFits(desired, $"{clientServiceHost}.svc"),
                "localhost",
                "127.0.0.1",
                "::1",
                .. tls.SubjectAltNames?.Split(',') ?? [],
            ]
        )
        {
            OptionalNames =
            [
                $"{names.GetPodName(memberIndex)}.{names.PeerService}",
                $"{names.GetPodName(memberIndex)}.{peerServiceHost}",
                names.PeerService,
                peerServiceHost,
                $"{peerServiceHost}.svc",
                .. ListQualifiedNameIfItFits(desired, $"{peerServiceHost}.svc"),
                $"*.{peerServiceHost}.svc",
                .. ListQualifiedNameIfItFits(desired, $"*.{peerServiceHost}.svc"),
            ],
        };
    }

    /// <summary>Returns the host names that every member certificate must cover, including externally issued certificates.</summary>
    internal static ImmutableArray<string> ListHostNames(EtcdTarget desired, int memberIndex)
    {
        var names = new EtcdNames(desired.Cluster);
        return
        [
            names.GetPodHost(memberIndex),
            .. ListQualifiedNameIfItFits(desired, names.GetPodHost(memberIndex)),
            $"{names.ClientService}.{desired.Cluster.Namespace}.svc",
        ];
    }

    /// <summary>Returns the fully qualified host name, or an empty sequence if that name is too long for a certificate.</summary>
    private static IEnumerable<string> ListQualifiedNameIfItFits(EtcdTarget desired, string host)
    {
        var name = $"{host}.{(desired.Spec.Tls ?? new EtcdTls()).ClusterDomain}";
        return name.Length <= HostName.MaxLength ? [name] : [];
    }

    /// <summary>
    /// Returns the certificate request for an etcd user. While authentication is disabled, etcd checks only the issuing CA. The certificate
    /// of a user with a password has no common name, because etcd's HTTP gateway rejects such certificates while authentication is enabled.
    /// </summary>
    internal static LeafRequest CreateUserRequest(string user, bool isAnonymous = false) =>
        isAnonymous ? new(CommonName: "", []) { Unit = user } : new(user, []);

    /// <param name="holder">Null for the CA's Secret.</param>
    /// <param name="content">The data and annotations from <see cref="CertificateRenderer"/>, or null in a dry run.</param>
    internal static V1Secret RenderSecret(EtcdTarget desired, CertificateHolder? holder, V1Secret? content)
    {
        var names = new EtcdNames(desired.Cluster);
        var labels = holder is CertificateHolder.Member(var index) ? GetMemberLabels(desired, index) : GetClusterLabels(desired);
        var metadata = RenderMetadata(desired, holder is null ? names.Authority : names.GetSecretName(holder), labels);
        metadata.Annotations = metadata
            .Annotations.Concat(content?.Annotations() ?? ImmutableDictionary<string, string>.Empty)
            .ToDictionary();
        return new()
        {
            ApiVersion = "v1",
            Kind = "Secret",
            Metadata = metadata,
            Type = CertificateSecret.Type,
            Data = content?.Data,
        };
    }

    private static bool HasCertificates(EtcdTarget desired) => desired.Transport.TrustBundle is not null;

    private static IEnumerable<string> ListCertificateFlags(EtcdTransport transport)
    {
        var clientFlags = transport.Clients == TlsMode.Disabled ? [] : ListTlsFlags(prefix: "");
        var peerFlags = transport.HasPeerCertificates ? ListTlsFlags(prefix: "peer-") : [];
        return [.. clientFlags, .. peerFlags];
    }

    private static string[] ListTlsFlags(string prefix) =>
        [
            $"--{prefix}cert-file={CertificatesMount}/{CertificateSecret.CertificateKey}",
            $"--{prefix}key-file={CertificatesMount}/{CertificateSecret.PrivateKey}",
            $"--{prefix}trusted-ca-file={CertificatesMount}/{CertificateSecret.TrustKey}",
            $"--{prefix}client-cert-auth=true",
        ];

    /// <summary>
    /// Renders the certificate volume. etcd reloads its certificate for each handshake but reads the trust bundle only at startup. The
    /// volume therefore takes the trust bundle from a pod annotation instead of the Secret. As a result, a pod always starts with the trust
    /// bundle from its own pod template.
    /// </summary>
    private static V1Volume RenderCertificateVolume(string secretName) =>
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
                            Name = secretName,
                            Items = [MapKeyToFile(CertificateSecret.CertificateKey), MapKeyToFile(CertificateSecret.PrivateKey)],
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

    /// <summary>
    /// The environment variables that let <c>kubectl exec POD -- etcdctl …</c> connect to a member over TLS without further flags.
    /// </summary>
    private static readonly V1EnvVar[] EtcdctlTlsVariables =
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

    private static V1Volume RenderOperatorTlsVolume(EtcdNames names) => RenderSecretVolume(names.OperatorCertificate);

    private static V1Volume RenderSecretVolume(string secretName) =>
        new()
        {
            Name = CertificatesVolume,
            Secret = new V1SecretVolumeSource { SecretName = secretName, DefaultMode = CertificatesMode },
        };

    private static V1KeyToPath MapKeyToFile(string key) => new() { Key = key, Path = key };

    private static V1VolumeMount MountCertificates() =>
        new()
        {
            Name = CertificatesVolume,
            MountPath = CertificatesMount,
            ReadOnlyProperty = true,
        };
}
