using GitOpsOperator.Domains.Etcd.Live.Observing;
using GitOpsOperator.Domains.Etcd.Spec.Pods;

namespace GitOpsOperator.Domains.Etcd.Rendering;

public static partial class EtcdRendering
{
    /// <summary>
    /// The user and group ID for etcd, which is "nonroot" in distroless images. The pod's fsGroup grants this group access to the volume.
    /// </summary>
    private const long NonRootId = 65532;

    private const long DefaultSnapshotCount = 10000;
    private const string EtcdContainer = "etcd";

    private const string DataMount = "/var/lib/etcd";

    private static V1PodSpec RenderPodSpec(EtcdTarget desired, EtcdNames names, int memberIndex)
    {
        var pod = RenderRequestedPodSpec(desired, names, memberIndex);
        if (desired.Defaults.HasZonePlacement)
        {
            ExcludeToolPodsFromPlacementRules(desired, pod);
            PodPlacement.SpreadAcrossZones(GetClusterSelector(desired), pod);
        }

        return pod;
    }

    /// <summary>Renders the pod with the manifest's pod settings and pod template.</summary>
    private static V1PodSpec RenderRequestedPodSpec(EtcdTarget desired, EtcdNames names, int memberIndex) =>
        desired.Spec.Pods.ApplyTo(RenderDefaultPodSpec(desired, names, memberIndex));

    private static V1PodSpec RenderDefaultPodSpec(EtcdTarget desired, EtcdNames names, int memberIndex) =>
        new()
        {
            AutomountServiceAccountToken = false,
            EnableServiceLinks = false,
            TerminationGracePeriodSeconds = 30,
            SecurityContext = new V1PodSecurityContext
            {
                RunAsNonRoot = true,
                RunAsUser = GetUserId(desired),
                RunAsGroup = GetUserId(desired),
                FsGroup = GetUserId(desired),
                SeccompProfile = new V1SeccompProfile { Type = "RuntimeDefault" },
            },
            Affinity = PodPlacement.RenderAntiAffinity(GetClusterSelector(desired)),
            Containers = [RenderContainer(desired, names, memberIndex)],
            Volumes = RenderVolumesIfAny(desired, names, memberIndex),
        };

    /// <summary>Returns null if the platform assigns the IDs. OpenShift rejects any ID outside the range of the namespace.</summary>
    private static long? GetUserId(EtcdTarget desired) => desired.Defaults.AssignsUserIds ? NonRootId : null;

    private static List<V1Volume>? RenderVolumesIfAny(EtcdTarget desired, EtcdNames names, int memberIndex)
    {
        var volumes = new List<V1Volume>();
        if (desired.Spec.Storage is MemberStorage.Ephemeral)
        {
            volumes.Add(new V1Volume { Name = DataVolume, EmptyDir = new V1EmptyDirVolumeSource() });
        }

        if (HasCertificates(desired))
        {
            volumes.Add(RenderCertificateVolume(names.GetMemberSecretName(memberIndex)));
        }

        return volumes.Count > 0 ? volumes : null;
    }

    private static string GetBinaryFolder(EtcdTarget desired) => (desired.Spec.ImageDetails ?? EtcdImage.Official).BinaryDirectory;

    private static V1Container RenderContainer(EtcdTarget desired, EtcdNames names, int memberIndex) =>
        new()
        {
            Name = EtcdContainer,
            Image = desired.Spec.Image,
            Command = [$"{GetBinaryFolder(desired)}/etcd"],
            Args = ListArguments(desired, names, memberIndex),
            Env = desired.Transport.Clients == TlsMode.Disabled ? null : EtcdctlTlsVariables,
            EnvFrom = [new V1EnvFromSource { ConfigMapRef = new V1ConfigMapEnvSource { Name = names.GetBootName(memberIndex) } }],
            Ports =
            [
                RenderContainerPort("client", EtcdNames.ClientPort),
                RenderContainerPort("peer", EtcdNames.PeerPort),
                RenderContainerPort("metrics", EtcdNames.MetricsPort),
            ],
            Resources = MemberResources.Render(desired.Spec.Resources),
            SecurityContext = new V1SecurityContext
            {
                AllowPrivilegeEscalation = false,
                ReadOnlyRootFilesystem = true,
                Capabilities = new V1Capabilities { Drop = ["ALL"] },
            },
            ReadinessProbe = RenderReadinessProbe(),
            LivenessProbe = RenderLivenessProbe(),

            // The operator uses the termination message to distinguish a lost data directory from other failures.
            TerminationMessagePolicy = "FallbackToLogsOnError",
            VolumeMounts = HasCertificates(desired) ? [MountData(), MountCertificates()] : [MountData()],
        };

    /// <summary>
    /// Returns etcd's command-line arguments. The initial cluster settings are omitted, because the boot ConfigMap provides them.
    /// <c>--snapshot-count</c> is always set, because its default differs between etcd versions. The data directory is a subdirectory of
    /// the volume, because etcd requires mode 0700 and the volume's root may contain lost+found.
    /// </summary>
    private static string[] ListArguments(EtcdTarget desired, EtcdNames names, int memberIndex)
    {
        var spec = desired.Spec;
        var transport = desired.Transport;
        var snapshotCount = spec.Options.SnapshotCount ?? DefaultSnapshotCount;
        string[] quotaFlags = EtcdVolumeSizing.ComputeAutomaticQuota(spec, desired.Defaults.FitsQuota) is { } quota
            ? [string.Create(CultureInfo.InvariantCulture, $"--quota-backend-bytes={quota}")]
            : [];
        return
        [
            $"--name={names.GetMemberName(memberIndex)}",
            $"--data-dir={DataMount}/data",
            $"--listen-peer-urls={GetListenUrl(EtcdNames.PeerPort, transport.IsEncrypted(memberIndex))}",
            $"{EtcdPod.ListenClientUrlsFlag}={GetClientListenUrls(transport.Clients)}",
            $"--listen-metrics-urls={GetListenUrl(EtcdNames.MetricsPort)}",
            $"--initial-advertise-peer-urls={names.GetPeerUrl(memberIndex, transport.IsEncrypted(memberIndex))}",
            $"--advertise-client-urls={names.GetClientUrl(memberIndex, transport.Clients == TlsMode.Required)}",
            string.Create(CultureInfo.InvariantCulture, $"--snapshot-count={snapshotCount}"),
            "--logger=zap",
            .. quotaFlags,
            .. ListCertificateFlags(transport),
            .. spec.Options.Flags,
        ];
    }

    /// <summary>
    /// Returns the client listen URLs. Plaintext and TLS connections can share one port, and only TLS connections require a client
    /// certificate.
    /// </summary>
    private static string GetClientListenUrls(TlsMode mode) =>
        mode switch
        {
            TlsMode.Disabled => GetListenUrl(EtcdNames.ClientPort),
            TlsMode.Required => GetListenUrl(EtcdNames.ClientPort, usesTls: true),
            _ => $"{GetListenUrl(EtcdNames.ClientPort)},{GetListenUrl(EtcdNames.ClientPort, usesTls: true)}",
        };

    private static string GetListenUrl(int port, bool usesTls = false)
    {
        var scheme = usesTls ? "https" : "http";
        return string.Create(CultureInfo.InvariantCulture, $"{scheme}://0.0.0.0:{port}");
    }

    /// <summary>
    /// Renders the readiness probe. /health performs a linearizable read, so a partitioned member receives no client traffic. On etcd 3.4
    /// and 3.5, /health also behaves the same for voters and learners. /readyz is unsuitable for two reasons. It is missing before 3.4.29
    /// and 3.5.11, and in later releases it reports learners as unready. The probe ignores the NOSPACE alarm, because clients must still be
    /// able to read and delete keys to free space. The probe runs every second, as in kubeadm, so that a restarted member serves clients
    /// sooner and rollouts finish faster.
    /// </summary>
    private static V1Probe RenderReadinessProbe() =>
        new()
        {
            HttpGet = new V1HTTPGetAction
            {
                Path = "/health?exclude=NOSPACE",
                Port = EtcdNames.MetricsPort,
                Scheme = "HTTP",
            },
            PeriodSeconds = 1,
            TimeoutSeconds = 5,
            FailureThreshold = 3,
            SuccessThreshold = 1,
        };

    /// <summary>
    /// Renders the liveness probe. It must not depend on quorum, because restarting members after a quorum loss would prevent recovery.
    /// </summary>
    private static V1Probe RenderLivenessProbe() =>
        new()
        {
            TcpSocket = new V1TCPSocketAction { Port = EtcdNames.PeerPort },
            InitialDelaySeconds = 10,
            PeriodSeconds = 10,
            TimeoutSeconds = 5,
            FailureThreshold = 6,
            SuccessThreshold = 1,
        };

    private static V1ContainerPort RenderContainerPort(string name, int port) =>
        new()
        {
            Name = name,
            ContainerPort = port,
            Protocol = "TCP",
        };
}
