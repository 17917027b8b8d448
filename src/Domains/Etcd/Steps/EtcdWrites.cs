using GitOpsOperator.Domains.Etcd.Steps.Certificates;
using GitOpsOperator.Reconcile.Preflight.Admission;

namespace GitOpsOperator.Domains.Etcd.Steps;

/// <summary>Lists the Kubernetes objects that a step writes, so that plans can check them.</summary>
internal sealed class EtcdWrites(EtcdTarget accepted, EtcdLive live, EtcdHashes hashes)
{
    private readonly EtcdNames _names = new(live.Cluster);

    public IEnumerable<ObjectWrite> List(EtcdStep step) =>
        step switch
        {
            EtcdStep.WriteRecord(var record, _) when live.Record is null || record.Accepted?.Spec != live.Record.Accepted?.Spec =>
            [
                StoreRecord(record),
            ],
            // An announced restart holds back other work, so it is refused together with its StatefulSet.
            EtcdStep.WriteRecord { Record.Intent: EtcdIntent.Update restart } when live.Record!.Intent is not EtcdIntent.Update =>
                ListRestartWrites(restart.Index, restart.IsRepair).OfType<ObjectWrite.Apply>(),
            // The record also identifies the manifest's file, so even a change outside the spec needs a write.
            EtcdStep.WriteRecord(var record, _) when record.Accepted != live.Record!.Accepted => [StoreRecord(record)],
            EtcdStep.UpdateMember update => ListRestartWrites(update.Index, update.IsRepair),
            EtcdStep.KeepPod keep when keep.RenderStatefulSet(accepted, live) is { } set => [new ObjectWrite.Apply(set)],
            EtcdStep.StartSeed seed => ListStartWrites(seed.Index, isVoter: false),
            EtcdStep.StartMember start => ListStartWrites(start.Index, isVoter: false),
            EtcdStep.RestoreMember restore when FindMember(restore.Index)?.StatefulSet is null => ListStartWrites(
                restore.Index,
                restore.HasVoterRole
            ),
            EtcdStep.OrphanStatefulSet orphan =>
            [
                new ObjectWrite.Apply(orphan.RenderReplacement(accepted, live, hashes)) { Recreates = true },
            ],
            EtcdStep.DeleteMember(var index, _) =>
            [
                new ObjectWrite.Delete(V1StatefulSet.KubeKind, _names.GetMemberName(index)),
                new ObjectWrite.Delete(V1ConfigMap.KubeKind, _names.GetBootName(index)),
            ],
            EtcdStep.GrowClaim grow => [new ObjectWrite.Expand(_names.GetClaimName(grow.Index), grow.To)],
            EtcdStep.DeleteClaim deletion =>
            [
                new ObjectWrite.Delete(V1PersistentVolumeClaim.KubeKind, _names.GetClaimName(deletion.Index)),
            ],
            EtcdStep.ApplyShared shared => ListSharedWrites(shared),
            EtcdStep.ApplyNetworkPolicy => [new ObjectWrite.Apply(EtcdRendering.RenderNetworkPolicy(accepted))],
            EtcdStep.ApplyUser { User.Password: { } password } => [new ObjectWrite.UseSecret(password.Secret, password.Key)],
            EtcdStep.IssueCertificate(var holder) when accepted.Spec.Tls?.ExternalSecret is { } source =>
            [
                new ObjectWrite.UseSecret(source),
                StoreSecret(holder.GetSecretName(_names), (holder as CertificateHolder.Member)?.Index),
            ],
            EtcdStep.CreateAuthority => [StoreSecret(_names.Authority, member: null)],
            EtcdStep.IssueCertificate(var holder) =>
            [
                StoreSecret(holder.GetSecretName(_names), (holder as CertificateHolder.Member)?.Index),
            ],
            EtcdStep.DeleteCertificate(var holder) => [new ObjectWrite.Delete(V1Secret.KubeKind, holder.GetSecretName(_names))],
            EtcdStep.TakeSnapshot snapshot when IsPartOfChange(snapshot) => ListSnapshotWrites(snapshot),
            EtcdStep.EndSnapshot => [new ObjectWrite.Delete(V1Pod.KubeKind, _names.SnapshotPod)],
            EtcdStep.RestoreSnapshot restore => ListRestoreWrites(restore),
            EtcdStep.EndRestore => [new ObjectWrite.Delete(V1Pod.KubeKind, _names.RestorePod)],
            _ => [],
        };

    public IEnumerable<ObjectWrite> ListBackup() =>
        accepted.Spec is { Backup: not null, Hibernate: false } spec
            ? ListSnapshotWrites(new("backup.db", "backup.db", Index: 0, spec.Version, spec.Image))
            : [];

    private ObjectWrite.Store StoreRecord(EtcdRecord record) =>
        new(V1ConfigMap.KubeKind, EtcdRecordStore.Render(live.Cluster, accepted.Owner, record, writer: "").Metadata);

    private ObjectWrite.Store StoreSecret(string name, int? member) =>
        new(V1Secret.KubeKind, EtcdRendering.RenderSecret(accepted, name, member).Metadata);

    private MemberLive? FindMember(int memberIndex) => live.Members.FirstOrDefault(member => member.Index == memberIndex);

    /// <summary>A change does not wait for a backup or for the snapshot of a rescue that fails.</summary>
    private bool IsPartOfChange(EtcdStep.TakeSnapshot snapshot) =>
        snapshot.File != live.RequestedSnapshot && snapshot.File != live.Record?.Rescue?.Snapshot;

    private IEnumerable<ObjectWrite> ListStartWrites(int memberIndex, bool isVoter)
    {
        var target = new MemberTarget(accepted, live, memberIndex, hashes).OnCreation;
        yield return new ObjectWrite.Store(
            V1ConfigMap.KubeKind,
            EtcdRendering.RenderSealedBoot(target, memberIndex, incarnation: "").Metadata
        );
        yield return new ObjectWrite.Apply(EtcdRendering.RenderStatefulSet(target, memberIndex, isVoter));
    }

    private IEnumerable<ObjectWrite> ListRestartWrites(int memberIndex, bool isRepair)
    {
        if (FindMember(memberIndex) is not { StatefulSet: { } liveSet } member)
        {
            yield break;
        }

        var target = isRepair ? new MemberTarget(accepted, live, memberIndex, hashes).Repaired : accepted.WithSwitchedPeerUrl(memberIndex);
        var set = EtcdRendering.RenderStatefulSet(target.WithStorageFrom(liveSet), memberIndex, liveSet.HasVoterRole);
        yield return new ObjectWrite.Apply(set);
        if (member.Pod is not null)
        {
            yield return new ObjectWrite.Restart(_names.GetPodName(memberIndex), set);
        }
    }

    private IEnumerable<ObjectWrite> ListSharedWrites(EtcdStep.ApplyShared step)
    {
        yield return new ObjectWrite.Apply(EtcdRendering.RenderPeerService(accepted));
        if (step.MinAvailable is { } minAvailable)
        {
            yield return new ObjectWrite.Apply(EtcdRendering.RenderDisruptionBudget(accepted, minAvailable));
        }

        if (!step.SkipsClientService)
        {
            yield return new ObjectWrite.Apply(EtcdRendering.RenderClientService(accepted));
        }
    }

    /// <summary>
    /// A command does not know the operator's image, so etcd's image stands in for it. The pods request no scratch space, because the steps
    /// retry without it.
    /// </summary>
    private IEnumerable<ObjectWrite> ListSnapshotWrites(EtcdStep.TakeSnapshot step)
    {
        // The room for further snapshots is omitted, because the step continues if the PVC cannot be expanded.
        if (EtcdRendering.RenderSnapshotClaim(accepted) is { } claim)
        {
            yield return new ObjectWrite.Apply(claim);
        }

        var verifier = new SnapshotVerifierSettings(step.Image, step.ServedBy ?? step.Image, live.Record?.Incarnation ?? "new")
        {
            IsTrial = step.ServedBy is not null,
        };
        var usesTls = FindMember(step.Index)?.Pod is { ServesTls: true };
        yield return new ObjectWrite.Apply(
            EtcdRendering.RenderSnapshotPod(accepted, step.File, step.Location, step.Index, step.Version, step.Image, usesTls, verifier)
        );
    }

    /// <inheritdoc cref="ListSnapshotWrites"/>
    private IEnumerable<ObjectWrite> ListRestoreWrites(EtcdStep.RestoreSnapshot step)
    {
        var target = live.Record?.Successor is { } successor ? accepted.WithManifest(successor.Accepted, live) : accepted;
        yield return new ObjectWrite.Apply(
            EtcdRendering.RenderRestorePod(target, step.Index, step.Incarnation, step.From, target.Spec.Image)
        );
        yield return new ObjectWrite.Apply(EtcdRendering.RenderRestoredClaim(target, step.Index));
    }
}
