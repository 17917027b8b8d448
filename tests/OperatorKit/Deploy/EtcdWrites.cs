using GitOpsOperator.Domains.Etcd.Live.Desired;
using GitOpsOperator.Domains.Etcd.Live.Record;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Domains.Etcd.Spec.Backups;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Members.Certificates;
using GitOpsOperator.Reconcile.Members.Settings;
using k8s;
using k8s.Models;

namespace GitOpsOperator.OperatorKit.Deploy;

/// <summary>Renders every object that the operator writes for an etcd cluster, both in the steady state and during a change.</summary>
internal static class EtcdWrites
{
    private const string OwnImage = "registry.example/gitops-operator:1.0.0";
    private const string Incarnation = "0123456789abcdef";

    /// <summary>Member indexes are never reused, so an old cluster can have large indexes.</summary>
    private static readonly int[] Indexes = [0, 1000];

    private static readonly DateTimeOffset Now = TimeProvider.System.GetUtcNow();
    private static readonly KeyPair Authority = CertificateAuthority.Create("etcd", "shown", Now);

    public static IEnumerable<IKubernetesObject<V1ObjectMeta>> Of(EtcdClusterManifest manifest)
    {
        var desired = Desired(manifest);
        var names = new EtcdNames(desired.Cluster);
        yield return Record(desired);
        yield return EtcdRendering.RenderPeerService(desired);
        yield return EtcdRendering.RenderClientService(desired);
        yield return EtcdRendering.RenderDisruptionBudget(desired, 2);
        yield return EtcdRendering.RenderNetworkPolicy(desired);
        foreach (var index in Indexes)
        {
            yield return EtcdRendering.RenderNewClusterBoot(desired, index, Incarnation);
            yield return EtcdRendering.RenderSealedBoot(desired, index, Incarnation);
            yield return EtcdRendering.RenderJoiningBoot(
                desired,
                index,
                [new(7, "", names.GetPeerUrl(index), IsLearner: true)],
                Incarnation
            );
            yield return EtcdRendering.RenderStatefulSet(desired, index, isVoter: true);
        }

        foreach (var item in Certificates(desired).Concat(Snapshots(desired)).Concat(Restore(desired)))
        {
            yield return item;
        }
    }

    /// <summary>Returns the desired state of the cluster after its members have adopted the manifest's TLS settings.</summary>
    private static EtcdTarget Desired(EtcdClusterManifest manifest)
    {
        var source = new AcceptedSpec("0123abc", manifest.Location.Path, manifest.Location.Line, "blob", manifest.Spec);
        var tls = manifest.Spec.Tls;
        return new(manifest.Key, new OwnerId("default"), "https://git.example/platform.git", source)
        {
            Transport = tls is null
                ? EtcdTransport.Plain
                : new()
                {
                    TrustBundle = Authority.Certificate,
                    TrustedKeys = new([TrustBundle.Read(Authority.Certificate)[0].KeyId]),
                    HasPeerCertificates = true,
                    Clients = tls.Clients,
                    EncryptsNewMembers = tls.Peers == TlsMode.Required,
                },
        };
    }

    private static V1ConfigMap Record(EtcdTarget desired) =>
        EtcdRecordStore.Render(
            desired.Cluster,
            desired.Owner,
            new()
            {
                OwnerId = desired.Owner.Value,
                Incarnation = Incarnation,
                NextIndex = Indexes[^1],
                Accepted = desired.Source,
            },
            "shown"
        );

    private static IEnumerable<V1Secret> Certificates(EtcdTarget desired)
    {
        if (desired.Spec.Tls is null)
        {
            yield break;
        }

        var authority = CertificateRenderer.RenderAuthority(Authority, Authority.Certificate, previousCa: Authority, rotation: "today");
        yield return EtcdRendering.RenderSecret(desired, holder: null, authority);
        CertificateHolder[] holders =
        [
            new CertificateHolder.Operator(),
            new CertificateHolder.Member(Indexes[^1]),
            new CertificateHolder.Clients(),
            .. (desired.Spec.Auth?.Users ?? []).Select(user => new CertificateHolder.User(user.Name)),
        ];
        var certificate = CertificateRenderer.RenderCertificate(
            Authority,
            Authority.Certificate,
            new() { WrittenAt = Now, Rotation = "today" }
        );
        foreach (var holder in holders)
        {
            yield return EtcdRendering.RenderSecret(desired, holder, certificate);
        }
    }

    /// <summary>Renders the objects for a backup, and for the snapshot that is used to test a new etcd version before an upgrade.</summary>
    private static IEnumerable<IKubernetesObject<V1ObjectMeta>> Snapshots(EtcdTarget desired)
    {
        if (EtcdRendering.RenderSnapshotClaim(desired) is { } claim)
        {
            yield return claim;
        }

        var spec = desired.Spec;
        var encrypted = desired.Transport.Clients != TlsMode.Disabled;
        foreach (var servedBy in (string[])[spec.Image, "registry.example/etcd:3.9.0"])
        {
            yield return EtcdRendering.RenderSnapshotPod(
                desired,
                "backup of 2026-01-31T03:00:00Z",
                "snapshot-1.db",
                Indexes[^1],
                spec.Version,
                spec.Image,
                encrypted,
                new(OwnImage, servedBy, Incarnation)
            );
        }
    }

    /// <summary>
    /// Renders the objects for a restore from the manifest's restore source, and from one of the cluster's own snapshots.
    /// </summary>
    private static IEnumerable<IKubernetesObject<V1ObjectMeta>> Restore(EtcdTarget desired)
    {
        if (desired.Spec.Storage is not MemberStorage.Persistent)
        {
            yield break;
        }

        var index = Indexes[^1];
        yield return EtcdRendering.RenderRestoredClaim(desired, index);
        foreach (var from in (EtcdRestore?[])[desired.Spec.Restore, new(null, "snapshot-1.db")])
        {
            if (from is not null)
            {
                yield return EtcdRendering.RenderRestorePod(desired, index, Incarnation, from, OwnImage);
            }
        }
    }
}
