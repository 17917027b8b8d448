using GitOpsOperator.Domains.Valkey.Rendering;
using GitOpsOperator.Reconcile.Preflight.Restarts;

namespace GitOpsOperator.Domains.Valkey.Steps;

/// <summary>Identifies the steps that must pass the restart gate.</summary>
internal static class ValkeyReplacements
{
    public static PodReplacement? Find(ValkeyDesired desired, ValkeyLive live, ValkeyStep step) =>
        step is RestartMember(var index) && live.Record!.Operation is not Operation.Bootstrap
            ? CreateReplacement(desired, live, live.Record, live.Slots[index])
            : null;

    public static bool NeedsNewPod(ValkeyDesired desired, ValkeyRecord? record) =>
        record is null or { IsDeleted: true }
        || desired.Spec.Size > record.Size
        || record.ChangesPods(desired.Spec)
        || desired.RequestsRestore(record);

    /// <summary>Returns the pod that the manifest would start, or null if it is accepted or needs no new pod.</summary>
    public static ProposedPod? FindProposedPod(ValkeyDesired desired, ValkeyLive live, KubernetesView? view)
    {
        var record = live.Record;
        var isAccepted = record is { IsDeleted: false } && record.Spec == desired.Spec;
        if (isAccepted || live.Obstacle is not null || desired.RequestsDeletion(record) || !NeedsNewPod(desired, record))
        {
            return null;
        }

        var isDeletedWithoutVolumes = record is { IsDeleted: true } && live.Slots.All(member => member.Claim is null);
        var nextRecord = record is null || isDeletedWithoutVolumes ? desired.CreateRecord() : record with { Spec = desired.Spec };
        var isRestoring = desired.RequestsRestore(nextRecord);
        var memberIndex = isRestoring ? nextRecord.Size : 0;
        return ProposedPod.Replacing(DescribePod(desired, nextRecord with { IsRestoring = isRestoring }, memberIndex), view);
    }

    private static NewPod DescribePod(ValkeyDesired desired, ValkeyRecord record, int memberIndex)
    {
        var names = new ValkeyNames(desired.Cluster);
        return new(new ValkeyRendering(desired, record).RenderStatefulSet(memberIndex, existing: null), IsGenerated: name =>
            name == names.Settings || name == names.Secret || name == names.Certificate
        );
    }

    /// <summary>A server in an unready pod still serves its established connections.</summary>
    private static bool IsWorking(MemberLive member) => member is { IsDown: false, Pod.HasNeverStarted: false };

    private static PodReplacement CreateReplacement(ValkeyDesired desired, ValkeyLive live, ValkeyRecord record, MemberLive member)
    {
        return new PodReplacement(
            live.Cluster,
            live.Names.GetPod(member.Index),
            DescribePod(desired, record, member.Index),
            record.ComputeTemplateHash(),
            [.. desired.Manifest.Approvals, .. desired.ManifestRevision.Approvals]
        )
        {
            IsLastServing = member.Index == record.Primary || live.IsLastSynchronizedReplica(member),
            RequiresTrial = member.Index == record.Primary,
            IsRepair = !IsWorking(member),
            VersionCommand = ["/bin/sh", "-c", "valkey-server --version"],
        };
    }
}
