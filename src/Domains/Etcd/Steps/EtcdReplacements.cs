using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Reconcile.Restarts;

namespace GitOpsOperator.Domains.Etcd.Steps;

/// <summary>
/// Identifies the steps that must pass the restart gate. The announcement of a restart passes it too, because an announced member gets the
/// new template as soon as it stops for any reason.
/// </summary>
internal sealed class EtcdReplacements(EtcdDesired desired, EtcdLive live)
{
    public PodReplacement? Find(EtcdStep step) =>
        step switch
        {
            EtcdStep.UpdateMember update => FindForRestart(update.Index, update.IsRepair),
            EtcdStep.WriteRecord { Record.Intent: EtcdIntent.Update intent } when live.Record?.Intent is not EtcdIntent.Update =>
                FindForRestart(intent.Index, intent.IsRepair),
            EtcdStep.WriteRecord { Purpose: RecordPurpose.Restore }
                when live.Voters.FirstOrDefault(MemberHealth.IsHealthyVoter) is { } voter => Describe(
                desired.CreateTarget(desired.Source, live),
                voter.Index,
                isLastServing: true
            ),
            _ => null,
        };

    /// <summary>Returns the pod that the manifest would start, or null if it needs no new pod.</summary>
    public ProposedPod? FindProposedPod()
    {
        var startsPods = desired is { IsFromGit: true, Tombstone: null, Spec.Suspend: false } && !live.NamespaceMissing;
        if (!startsPods || live.Record?.Accepted?.Spec == desired.Spec)
        {
            return null;
        }

        var nextTarget = desired.CreateTarget(desired.Source, live);
        var hashes = RenderCache.For(desired).Hashes;
        var currentTarget = live.Record is { ClusterId: not null } ? desired.GetEffectiveTarget(live) : null;
        if (currentTarget is not null && hashes.Desired(currentTarget, 0) == hashes.Desired(nextTarget, 0))
        {
            return null;
        }

        var currentSet = currentTarget is null ? null : EtcdRendering.RenderStatefulSet(currentTarget, index: 0, voter: true);
        return new(DescribePod(nextTarget, index: 0), currentSet);
    }

    private static NewPod DescribePod(EtcdTarget target, int index)
    {
        var names = new EtcdNames(target.Cluster);
        return new(
            EtcdRendering.RenderStatefulSet(target, index, voter: true),
            IsGenerated: name => name == names.GetBootName(index) || name == names.GetMemberSecretName(index)
        );
    }

    private PodReplacement FindForRestart(int index, bool isRepair)
    {
        var member = live.Members.FirstOrDefault(candidate => candidate.Index == index);
        var isWorking = member is { Pod.Terminating: false } and ({ Pod.Ready: true } or { Endpoint: EndpointLive.Reachable });

        // Two voters both belong to the quorum.
        var target = new MemberTarget(desired.GetEffectiveTarget(live), live, index, RenderCache.For(desired).Hashes);
        return Describe(isRepair ? target.Repaired : target.Accepted, index, live.Voters.Count() + live.ForeignVoters.Length <= 2) with
        {
            IsRepair = !isWorking,
        };
    }

    private PodReplacement Describe(EtcdTarget target, int index, bool isLastServing) =>
        new(
            live.Cluster,
            new EtcdNames(live.Cluster).GetPodName(index),
            DescribePod(target, index),
            RenderCache.For(desired).Hashes.Desired(target, 0),
            desired.Approvals
        )
        {
            IsLastServing = isLastServing,
        };
}
