using GitOpsOperator.Reconcile.Preflight.Restarts;

namespace GitOpsOperator.Domains.Etcd.Steps;

/// <summary>
/// Identifies the steps that must pass the restart gate. The announcement of a restart passes it too, because an announced member gets the
/// new template as soon as it stops for any reason.
/// </summary>
internal sealed class EtcdReplacements(EtcdDesired desired, EtcdLive live)
{
    public PodReplacement? FindPodReplacement(EtcdStep step)
    {
        if (step is EtcdStep.UpdateMember update)
        {
            return CreateRestartReplacement(update.Index, update.IsRepair);
        }

        var isRestartAlreadyRecorded = live.Record?.Intent is EtcdIntent.Update;
        if (step is EtcdStep.WriteRecord { Record.Intent: EtcdIntent.Update restart } && !isRestartAlreadyRecorded)
        {
            return CreateRestartReplacement(restart.Index, restart.IsRepair);
        }

        var startsRestore = step is EtcdStep.WriteRecord { Purpose: RecordPurpose.Restore };
        if (startsRestore && live.Voters.FirstOrDefault(MemberHealth.IsHealthyVoter) is { } voter)
        {
            return CreatePodReplacement(desired.CreateTarget(desired.Source, live), voter.Index, isLastServing: true);
        }

        return null;
    }

    /// <summary>Returns the pod that the manifest would start, or null if it needs no new pod.</summary>
    public ProposedPod? FindProposedPod()
    {
        var startsPods = desired is { IsFromGit: true, Tombstone: null, Spec.Suspend: false };
        if (!startsPods || live.Record?.Accepted?.Spec == desired.Spec)
        {
            return null;
        }

        var nextTarget = desired.CreateTarget(desired.Source, live);
        var hashes = RenderCache.For(desired).Hashes;
        var isNewCluster = live.Record?.ClusterId is null;
        if (isNewCluster)
        {
            return new(CreateNewPod(nextTarget, memberIndex: 0), Current: null);
        }

        var currentTarget = desired.GetEffectiveTarget(live);
        var isPodUnchanged = hashes.MemberSettings(currentTarget, 0) == hashes.MemberSettings(nextTarget, 0);
        var addsPods = desired.Spec.Size > currentTarget.Spec.Size || desired.Spec.Restore != currentTarget.Spec.Restore;
        if (isPodUnchanged && !addsPods)
        {
            return null;
        }

        var currentSet = EtcdRendering.RenderStatefulSet(currentTarget, memberIndex: 0, isVoter: true);
        return new(CreateNewPod(nextTarget, memberIndex: 0), currentSet);
    }

    private static NewPod CreateNewPod(EtcdTarget target, int memberIndex)
    {
        var names = new EtcdNames(target.Cluster);
        return new(EtcdRendering.RenderStatefulSet(target, memberIndex, isVoter: true), IsGenerated: name =>
            name == names.GetBootName(memberIndex) || name == names.GetMemberSecretName(memberIndex)
        );
    }

    private PodReplacement CreateRestartReplacement(int memberIndex, bool isRepair)
    {
        var member = live.Members.FirstOrDefault(candidate => candidate.Index == memberIndex);
        var isReadyOrReachable = member is { Pod.Ready: true } or { Endpoint: EndpointLive.Reachable };
        var isWorking = member is { Pod.Terminating: false } && isReadyOrReachable;
        var memberTarget = new MemberTarget(desired.GetEffectiveTarget(live), live, memberIndex, RenderCache.For(desired).Hashes);
        var restartTarget = isRepair ? memberTarget.Repaired : memberTarget.Accepted;

        // Two voters both belong to the quorum.
        var voterCount = live.Voters.Count() + live.ForeignVoters.Length;
        var quorumNeedsEveryVoter = voterCount <= 2;
        var replacement = CreatePodReplacement(restartTarget, memberIndex, isLastServing: quorumNeedsEveryVoter);
        return replacement with { IsRepair = !isWorking };
    }

    private PodReplacement CreatePodReplacement(EtcdTarget target, int memberIndex, bool isLastServing) =>
        new(
            live.Cluster,
            new EtcdNames(live.Cluster).GetPodName(memberIndex),
            CreateNewPod(target, memberIndex),
            RenderCache.For(desired).Hashes.MemberSettings(target, 0),
            desired.Approvals
        )
        {
            IsLastServing = isLastServing,
        };
}
