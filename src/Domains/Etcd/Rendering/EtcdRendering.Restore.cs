using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Specs;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Rendering;

public static partial class EtcdRendering
{
    private const string LoopbackKeysVolume = "keys";
    private const string LoopbackKeysMount = "/keys";
    private static readonly string LoopbackUrl = $"https://127.0.0.1:{EtcdNames.ClientPort}";

    /// <summary>
    /// The flags that raise the etcd revision of a restored cluster. The increase must exceed the number of revisions that were written
    /// after the snapshot was taken. One billion is enough for a day of writes at 10,000 revisions per second.
    /// </summary>
    private static readonly string[] RaisedRevisions = ["--bump-revision=1000000000", "--mark-compacted"];

    /// <summary>
    /// Returns whether the peer URL in the restored data uses TLS. The restored member starts alone, so the result depends only on the
    /// manifest, even if the current members are still migrating to or from TLS.
    /// </summary>
    private static bool IsSeedEncrypted(EtcdTarget desired) => desired.Spec.Tls?.Peers == TlsMode.Required;

    /// <summary>Returns whether the release's restore tool supports <c>--bump-revision</c>.</summary>
    private static bool RaisesRevisions(EtcdVersion version) =>
        version >= new EtcdVersion(3, 5, 10) || (version.Minor == 4 && version >= new EtcdVersion(3, 4, 27));

    /// <summary>
    /// Renders the PVC for the first member of a restored cluster. The PVC is identical to the one that the member's StatefulSet would
    /// create.
    /// </summary>
    public static V1PersistentVolumeClaim RestoredClaim(EtcdTarget desired, int index)
    {
        var storage =
            desired.Spec.Storage as EtcdStorage.Persistent
            ?? throw new InvalidOperationException($"{desired.Cluster}: cannot restore a snapshot without persistent storage");
        var claim = ClaimTemplate(desired, index, storage);
        claim.Metadata = Metadata(desired, new EtcdNames(desired.Cluster).Claim(index), MemberLabels(desired, index));
        return claim;
    }

    /// <summary>
    /// Renders the pod that restores a snapshot to the volume of a new cluster's first member. The restore raises the revision above any
    /// value that clients may have seen and marks older revisions as compacted. Clients with watches or caches are therefore forced to
    /// resynchronize (see "Disaster recovery" in the etcd documentation).
    /// </summary>
    /// <param name="incarnation">The initial cluster token of the new cluster.</param>
    /// <param name="own">
    /// The operator's image, or null if the image is unknown. The pod uses this image to download the snapshot from an object store. If the
    /// cluster does not require client certificates, the pod also uses this image to disable etcd authentication.
    /// </param>
    public static V1Pod RestorePod(
        EtcdTarget desired,
        int index,
        string incarnation,
        EtcdRestore from,
        string? own = null,
        ToolPodContext? context = null
    )
    {
        context ??= ToolPodContext.Empty;
        var names = new EtcdNames(desired.Cluster);
        var store = own is null ? null : from.Store;
        var opened = own is not null && desired.Spec.Tls is not { Clients: TlsMode.Required };
        var isThere = store is null && from.Etcd is null;
        var path = $"{SnapshotsMount}/{(isThere ? from.File : "fetched.db")}";
        var image = desired.Spec.Image;
        var tool = SnapshotTool(desired, desired.Spec.Image, desired.Spec.Version);
        var snapshots = ReadOnlySnapshots();
        var pod = ToolPod(
            desired,
            names.RestorePod,
            index,
            [
                .. store is null
                    ? Array.Empty<V1Container>()
                    : [OwnTool("fetch", own!, store, ["fetch-snapshot", from.File, path], Snapshots())],
                .. from.Etcd is { } other ? [Copy(desired, other, path)] : Array.Empty<V1Container>(),
                Tool("status", image, [tool, "snapshot", "status", path], snapshots),
                .. own is null
                    ? Array.Empty<V1Container>()
                    : [OwnTool("check", own, null, ["check-snapshot", path, $"{desired.Spec.Version}"], snapshots)],
                Tool(
                    "restore",
                    image,
                    [
                        tool,
                        "snapshot",
                        "restore",
                        path,
                        $"--data-dir={DataMount}/data",
                        $"--name={names.Member(index)}",
                        $"--initial-cluster={EtcdBoot.Alone(names, index, IsSeedEncrypted(desired))}",
                        $"--initial-cluster-token={incarnation}",
                        $"--initial-advertise-peer-urls={names.PeerUrl(index, IsSeedEncrypted(desired))}",
                        .. RaisesRevisions(desired.Spec.Version) ? RaisedRevisions : [],
                    ],
                    snapshots,
                    Data()
                ),
                .. opened
                    ? [OwnTool("keys", own!, null, ["make-loopback-keys", LoopbackKeysMount], KeysMount())]
                    : Array.Empty<V1Container>(),
            ],
            atLast: opened ? [ServeRestored(desired, index), Open(own!)] : [],
            [
                isThere
                    ? Claimed("snapshots", from.Claim ?? names.SnapshotClaim)
                    : new V1Volume { Name = "snapshots", EmptyDir = new V1EmptyDirVolumeSource() },
                Claimed(DataVolume, names.Claim(index)),
                .. from.Etcd is { Secret: { } secret } ? [SecretAt(secret)] : Array.Empty<V1Volume>(),
                .. opened
                    ?
                    [
                        new V1Volume
                        {
                            Name = LoopbackKeysVolume,
                            EmptyDir = new V1EmptyDirVolumeSource { Medium = "Memory" },
                        },
                    ]
                    : Array.Empty<V1Volume>(),
            ],
            context
        );

        // A request in the manifest takes precedence, because the user may know the size of the snapshot.
        var hasRequest = pod.Spec.Containers[0].Resources?.Requests?.ContainsKey(EphemeralStorage) == true;
        if (!isThere && !hasRequest && context.DatabaseBytes is { } estimate)
        {
            RequestScratchSpace(pod, estimate);
            pod.Metadata.Annotations[SnapshotLive.ScratchAnnotation] = "true";
        }

        pod.Metadata.Annotations[SnapshotLive.FileAnnotation] = RestoredAs(desired.Cluster, index, from);
        pod.Metadata.Annotations[SnapshotLive.ImageAnnotation] = image;
        pod.Metadata.Annotations[SnapshotLive.CommitAnnotation] = desired.Source.Commit;
        return pod;
    }

    private static V1VolumeMount Data() => new() { Name = DataVolume, MountPath = DataMount };

    private static V1VolumeMount KeysMount() => new() { Name = LoopbackKeysVolume, MountPath = LoopbackKeysMount };

    /// <summary>
    /// Renders a container that runs a temporary etcd server on the restored data. The server listens only on the loopback interface and
    /// authenticates clients by certificate.
    /// </summary>
    private static V1Container ServeRestored(EtcdTarget desired, int index) =>
        Tool(
            SnapshotLive.ServingContainer,
            desired.Spec.Image,
            [
                $"{Programs(desired)}/etcd",
                $"--name={new EtcdNames(desired.Cluster).Member(index)}",
                $"--data-dir={DataMount}/data",
                $"--listen-client-urls={LoopbackUrl}",
                $"--advertise-client-urls={LoopbackUrl}",
                $"--listen-peer-urls=http://127.0.0.1:{EtcdNames.PeerPort}",
                $"--cert-file={LoopbackKeysMount}/{LoopbackKeys.Certificate}",
                $"--key-file={LoopbackKeysMount}/{LoopbackKeys.Key}",
                $"--trusted-ca-file={LoopbackKeysMount}/{LoopbackKeys.Authority}",
                "--client-cert-auth",
                .. FlagsOfTrial(desired.Spec),
            ],
            Data(),
            KeysMount()
        );

    private static V1Container Open(string own) =>
        OwnTool(SnapshotLive.ProvingContainer, own, null, ["open-restored", LoopbackUrl, LoopbackKeysMount], KeysMount());

    private static V1Container Copy(EtcdTarget desired, ExternalEtcd other, string path) =>
        Tool(
            "copy",
            desired.Spec.Image,
            [
                $"{Programs(desired)}/etcdctl",
                $"--endpoints={other.Endpoint}",
                .. other.Secret is null ? [] : ClientFlags,
                SaveLimit(desired),
                "snapshot",
                "save",
                path,
            ],
            [Snapshots(), .. other.Secret is null ? Array.Empty<V1VolumeMount>() : [CertificatesAt()]]
        );

    /// <summary>Returns a string that identifies a restore by its source and its target PVC.</summary>
    public static string RestoredAs(ClusterKey cluster, int index, EtcdRestore from)
    {
        var names = new EtcdNames(cluster);
        return $"{from.GetStableKey(names.SnapshotClaim)} to {names.Claim(index)}";
    }
}
