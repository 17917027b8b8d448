using System.Globalization;
using System.Text.Json;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Specs;
using k8s.Models;

namespace GitOpsOperator.Domains.Etcd.Rendering;

public static partial class EtcdRendering
{
    private const string ScratchMount = "/scratch";
    private const string RestoredFolder = $"{ScratchMount}/restored";
    private static readonly string CopyUrl = $"http://127.0.0.1:{EtcdNames.ClientPort}";

    /// <summary>
    /// As large as a member's, or as the snapshots that are kept and the one that is being written need if the data fills its quota. Null
    /// where there are no claims at all.
    /// </summary>
    public static V1PersistentVolumeClaim? SnapshotClaim(EtcdDesired desired)
    {
        if (desired.Spec.Storage is not EtcdStorage.Persistent storage)
        {
            return null;
        }

        var names = new EtcdNames(desired.Cluster);
        var claim = ClaimTemplate(desired, 0, storage with { Size = SnapshotRoom(desired.Spec, storage) });
        claim.Metadata = Metadata(desired, names.SnapshotClaim, ToolLabels(desired, names.SnapshotPod));
        return claim;
    }

    private static Quantity SnapshotRoom(EtcdSpec spec, EtcdStorage.Persistent storage)
    {
        var needed = Quantity.OfMebibytes(
            ((spec.KeptSnapshots + 1) * EtcdVolumeSizing.QuotaOf(spec) + EtcdVolumeSizing.Mebibyte - 1) / EtcdVolumeSizing.Mebibyte
        );
        return storage.Size < needed ? needed : storage.Size;
    }

    /// <summary>
    /// Three programs of etcd's own, one after the other: save; open and sum up; restore into a scratch folder, which compares the
    /// checksum that the server sent along. Then an etcd serves what came of it, and is asked what that is: a backup is what can be served.
    /// </summary>
    /// <param name="file">What it is for.</param>
    /// <param name="place">The file on the claim.</param>
    /// <param name="index">The member that it is taken from.</param>
    /// <param name="of">The version of that member.</param>
    /// <param name="image">What holds etcd's programs.</param>
    /// <param name="encrypted">That member is asked over TLS, with this operator's own certificate.</param>
    /// <param name="prover">Null where this operator's image is not known: then it is restored, and not served.</param>
    public static V1Pod SnapshotPod(
        EtcdDesired desired,
        string file,
        string place,
        int index,
        EtcdVersion of,
        string image,
        bool encrypted = false,
        SnapshotProver? prover = null
    )
    {
        var names = new EtcdNames(desired.Cluster);
        var path = $"{SnapshotsMount}/{place}";

        // Where the member's own image can open no snapshot, the one that is to follow may.
        var opener = EtcdImage.SnapshotTool(image, of) is null && prover is not null ? prover.Etcd : image;
        var tool = SnapshotTool(desired, opener, of);
        var scratch = new V1VolumeMount { Name = "scratch", MountPath = ScratchMount };
        V1VolumeMount[] mounts = [Snapshots(), scratch];
        V1Container[] steps =
        [
            Tool(
                "save",
                image,
                [
                    $"{Programs(desired)}/etcdctl",
                    $"--endpoints={names.ClientUrl(index, encrypted)}",
                    .. encrypted ? ClientFlags : [],
                    SaveLimit(desired.Spec),
                    "snapshot",
                    "save",
                    path,
                ],
                [.. mounts, .. encrypted ? [CertificatesAt()] : Array.Empty<V1VolumeMount>()]
            ),
            Tool("status", opener, [tool, "snapshot", "status", path], mounts),
            Tool(SnapshotLive.RestoringContainer, opener, [tool, "snapshot", "restore", path, $"--data-dir={RestoredFolder}"], mounts),
        ];
        V1Container[] atLast = prover is null ? [] : [Serve(desired, prover, scratch), Prove(desired, prover, path, file)];
        var pod = ToolPod(
            desired,
            names.SnapshotPod,
            index,
            steps,
            atLast,
            [
                Claimed("snapshots", names.SnapshotClaim),
                new V1Volume { Name = "scratch", EmptyDir = new V1EmptyDirVolumeSource() },
                .. encrypted ? [OperatorCertificate(names)] : Array.Empty<V1Volume>(),
            ]
        );
        pod.Metadata.Annotations[SnapshotLive.FileAnnotation] = file;
        pod.Metadata.Annotations[SnapshotLive.PlaceAnnotation] = place;
        return pod;
    }

    /// <summary>
    /// It has no peers and is heard by its own pod alone, whatever the cluster's own connections are: what it serves is a copy of all data.
    /// </summary>
    private static V1Container Serve(EtcdDesired desired, SnapshotProver prover, V1VolumeMount scratch) =>
        Tool(
            SnapshotLive.ServingContainer,
            prover.Etcd,
            [
                $"{Programs(desired)}/etcd",
                $"--data-dir={RestoredFolder}",
                $"--listen-client-urls={CopyUrl}",
                $"--advertise-client-urls={CopyUrl}",
                $"--listen-peer-urls=http://127.0.0.1:{EtcdNames.PeerPort}",
                .. prover.IsTrial ? FlagsOfTrial(desired.Spec) : [],
            ],
            scratch
        );

    private static V1Container Prove(EtcdDesired desired, SnapshotProver prover, string path, string purpose)
    {
        string[] stored = desired.Spec.Backup is { Store: not null } backup
            ?
            [
                "--file",
                path,
                "--folder",
                $"{desired.Cluster.Namespace}/{desired.Cluster.Name}/{prover.Incarnation}",
                "--purpose",
                purpose,
                "--keep",
                backup.Keep.ToString(CultureInfo.InvariantCulture),
                .. backup.Retain is { } retain ? ["--retain", JsonSerializer.Serialize(retain)] : Array.Empty<string>(),
            ]
            : [];
        return OwnTool(
            SnapshotLive.ProvingContainer,
            prover.Image,
            desired.Spec.Backup?.Store,
            ["prove-snapshot", CopyUrl, .. stored],
            ReadOnlySnapshots()
        );
    }
}
