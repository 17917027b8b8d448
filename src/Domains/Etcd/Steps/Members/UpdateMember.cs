using GitOpsOperator.Domains.Etcd.Spec.Pods;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Restarts a member with its existing data by applying the desired StatefulSet and then terminating the old pod. If the member is a
    /// healthy voter in a cluster of three or more, the pod is evicted. The PodDisruptionBudget can then block the restart during a
    /// concurrent node drain. In all other cases, the pod is deleted directly.
    /// </summary>
    /// <param name="From">The version that the member reports. Null if the member does not respond.</param>
    /// <param name="IsIrreversible">
    /// True if this restart raises the cluster version irreversibly, because no other member runs the older minor version.
    /// </param>
    public sealed record UpdateMember(int Index, EtcdVersion? From, EtcdVersion To, bool IsIrreversible) : EtcdStep, IGatedStep
    {
        /// <inheritdoc cref="EtcdIntent.Update.Pod"/>
        public string? Pod { get; init; }

        /// <inheritdoc cref="EtcdIntent.IsRepair"/>
        public bool IsRepair { get; init; }

        int? IGatedStep.Subject => Index;

        GatedEffect IGatedStep.Effect => GatedEffect.Restarts;

        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = GetNames(liveBefore).GetMemberName(Index),
                Sentence =
                    DescribeAction(GetNames(liveBefore).GetMemberName(Index), From ?? FindPodVersion(liveBefore))
                    + DescribeClusterVersionChange(liveBefore),
                ClientImpact = liveBefore.Voters.Count() switch
                {
                    1 => "reads and writes fail until the cluster's only member has restarted",
                    2 => "writes fail until the member has restarted, because a two-member cluster needs both members for quorum",
                    _ => "open connections move to other members",
                },
                Risk = liveBefore.Voters.Count() <= 2 ? RiskClass.Outage : RiskClass.Availability,
                PermanentLoss = IsIrreversible ? $"etcd releases before {To.MinorRelease} can no longer read the data" : null,
                Undo = IsIrreversible ? null : DescribeUndo(liveBefore),
                IsMinor = false,
                IsDisruptive = true,
            };

        private string DescribeUndo(EtcdLive liveBefore) =>
            EndsDowngrade(liveBefore) ? "upgrade etcd again" : "revert the change, which restarts the member again";

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs)
        {
            if (inputs.FindMember(Index) is not { StatefulSet: { } liveSet } member)
            {
                return [new EtcdWrite.Postpone($"{inputs.Names.GetMemberName(Index)} has no StatefulSet")];
            }

            var target = SelectTarget(inputs, Index, IsRepair);
            var set = CreateSet(target, Index, liveSet);
            return
            [
                new EtcdWrite.ConfirmRestart(Index, To),
                new EtcdWrite.ConfirmFresh(),
                .. ListPeerUrlWrites(inputs, member, target),
                new Write.Apply(set),
                .. ListPodWrites(inputs, member, set, hasDesiredStorage: set.Target == target),
            ];
        }

        internal static EtcdTarget SelectTarget(StepInputs inputs, int memberIndex, bool isRepair) =>
            isRepair ? inputs.GetTarget(memberIndex).Repaired : inputs.Accepted.WithSwitchedPeerUrl(memberIndex);

        internal static EtcdObject.MemberSet CreateSet(EtcdTarget target, int memberIndex, StatefulSetLive liveSet) =>
            new(memberIndex, target.WithStorageFrom(liveSet), liveSet.HasVoterRole) { IsRestart = true };

        internal static int CountVoters(EtcdLive live) => live.Membership?.Entries.Count(memberEntry => !memberEntry.IsLearner) ?? 0;

        /// <summary>Switches the member's peer URL between plaintext and TLS.</summary>
        private Write[] ListPeerUrlWrites(StepInputs inputs, MemberLive member, EtcdTarget target)
        {
            var switchesPeerUrl = !IsRepair && target != inputs.Accepted;
            if (!switchesPeerUrl || member.Entry is null)
            {
                return [];
            }

            var newEntry = member.Entry with { PeerUrl = inputs.Names.GetPeerUrl(Index, target.Transport.IsEncrypted(Index)) };
            return [new EtcdWrite.UpdatePeerUrl(Index, newEntry), new Write.Apply(new EtcdObject.Boot(Index, target))];
        }

        private Write[] ListPodWrites(StepInputs inputs, MemberLive member, EtcdObject.MemberSet set, bool hasDesiredStorage)
        {
            if (member.Pod is not { Terminating: false } pod)
            {
                return [];
            }

            var mustReconnectToPeers = pod.Uid == Pod;
            var isPodOutdated = pod.SpecHash != inputs.Hashes.StatefulSet(set.Target, Index);
            if (!pod.IsRestartDue && !mustReconnectToPeers && !isPodOutdated)
            {
                var name = inputs.Names.GetMemberName(Index);
                return hasDesiredStorage ? [] : [new EtcdWrite.Postpone($"{name} is up to date except for its volume settings")];
            }

            var quorumSurvivesRestart = CountVoters(inputs.Live) > 2;
            var evicts = MemberHealth.IsHealthyVoter(member) && inputs.Live.ServesDisruptionBudgets && quorumSurvivesRestart;
            return
            [
                new EtcdWrite.ConfirmClaim(Index),
                // Earlier writes wait for the watch, which can take seconds. The quorum check must still be recent when the member stops.
                new EtcdWrite.ConfirmFresh(),
                new Write.DeletePod(Index, inputs.Names.GetPodName(Index), pod.Uid, set, evicts),
            ];
        }

        /// <summary>Returns the version of the member's pod, which is known even if the member does not respond.</summary>
        private EtcdVersion? FindPodVersion(EtcdLive liveBefore) =>
            liveBefore.Members.FirstOrDefault(member => member.Index == Index)?.Pod?.Image is { } image
                ? EtcdImage.ParseImageVersion(image)
                : null;

        private string DescribeAction(string name, EtcdVersion? runningVersion) =>
            this switch
            {
                { Pod: not null } => $"restart {name} to re-establish peer connections (data is kept)",
                { IsRepair: true } => $"restart {name} with only the pending settings that may cure the outage (version and data are kept)",
                _ when runningVersion == To => $"restart {name} with the desired configuration (data is kept)",
                { IsIrreversible: true } => $"restart {name} with {To}, which permanently raises the cluster version to {To.MinorRelease}",
                _ => $"restart {name} with {To}",
            };

        private string DescribeClusterVersionChange(EtcdLive liveBefore)
        {
            if (EndsDowngrade(liveBefore))
            {
                return $", which completes the downgrade (after this step, returning to {From?.MinorRelease} requires an upgrade)";
            }

            var isMinorUpgrade = From is { } from && To.HasNewerMinorThan(from);
            var isReversibleMinorUpgrade = isMinorUpgrade && !IsIrreversible;
            return isReversibleMinorUpgrade && IsLastOfItsMinor(liveBefore)
                ? $", which raises the cluster version to {To.MinorRelease} (after this step, rolling back requires a downgrade)"
                : "";
        }

        private bool EndsDowngrade(EtcdLive liveBefore)
        {
            var isMinorDowngrade = From is { } runningVersion && runningVersion.HasNewerMinorThan(To);
            return isMinorDowngrade && IsLastOfItsMinor(liveBefore) && IsDowngradeEnabledOnMember(liveBefore);
        }

        private bool IsDowngradeEnabledOnMember(EtcdLive liveBefore) =>
            liveBefore.Members.Any(member => member.Index == Index && MemberHealth.GetStatus(member)?.DowngradeTarget is not null);

        /// <summary>Returns whether all other voters already run the target minor version.</summary>
        private bool IsLastOfItsMinor(EtcdLive liveBefore) =>
            liveBefore.Voters.All(voter => voter.Index == Index || MemberHealth.GetVersion(voter)?.FirstOfMinor == To.FirstOfMinor);
    }
}
