using GitOpsOperator.Domains.Etcd.Live.Access;
using GitOpsOperator.Domains.Etcd.Spec.Pods;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Objects.Writing;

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

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            if (execution.FindMember(Index) is not { StatefulSet: { } statefulSet } member)
            {
                return new StepOutcome.NotYet($"{execution.Names.GetMemberName(Index)} has no StatefulSet");
            }

            if (await FindReasonToPostponeAsync(member, execution, cancellationToken) is { } reasonToPostpone)
            {
                return new StepOutcome.NotYet(reasonToPostpone);
            }

            execution.EnsureFresh();
            var desiredTarget = SelectTarget(execution.GetTarget(Index));
            var differsFromClusterTarget = desiredTarget != execution.Accepted;
            var switchesPeerUrl = !IsRepair && differsFromClusterTarget;
            if (switchesPeerUrl && member.Entry is { } memberEntry)
            {
                // Changing the peer URL does not close the existing peer connections. They last until this member restarts, which happens
                // next.
                var voter = execution.FindVoter(excludedIndex: Index) ?? execution.FindVoter();
                if (voter is null)
                {
                    return NoVoter;
                }

                await SwitchPeerUrlAsync(voter, memberEntry.Id, desiredTarget, execution, cancellationToken);
            }

            return await ApplyStatefulSetAndRestartAsync(member, statefulSet, desiredTarget, execution, cancellationToken);
        }

        private async Task<StepOutcome> ApplyStatefulSetAndRestartAsync(
            MemberLive member,
            StatefulSetLive statefulSet,
            EtcdTarget desiredTarget,
            EtcdExecution execution,
            CancellationToken cancellationToken
        )
        {
            var objects = execution.Objects;
            var names = execution.Names;
            var applicableTarget = desiredTarget.WithStorageFrom(statefulSet);
            var renderedSet = EtcdRendering.RenderStatefulSet(applicableTarget, Index, statefulSet.HasVoterRole);
            var setToApply = execution.Accepted.KeepsManualEdits
                ? await KeepManualEditsAsync(renderedSet, applicableTarget, statefulSet, execution, cancellationToken)
                : renderedSet;
            await objects.ApplyAsync(objects.Kinds.StatefulSets, setToApply, cancellationToken);
            if (member.Pod is not { Terminating: false } pod)
            {
                return Done;
            }

            var mustReconnectToPeers = pod.Uid == Pod;
            var isPodOutdated = pod.SpecHash != setToApply.GetAnnotation(ObjectLabels.SpecHashAnnotation);
            if (pod.IsRestartDue || mustReconnectToPeers || isPodOutdated)
            {
                return await TerminatePodAsync(member, pod, execution, cancellationToken);
            }

            var hasDesiredStorage = applicableTarget == desiredTarget;
            return hasDesiredStorage
                ? Done
                : new StepOutcome.NotYet($"{names.GetMemberName(Index)} is up to date except for its volume settings");
        }

        private async Task<string?> FindReasonToPostponeAsync(
            MemberLive member,
            EtcdExecution execution,
            CancellationToken cancellationToken
        )
        {
            // Query the member again, because a leader must transfer leadership before it restarts. An election may have happened after the
            // last observation, and even a member that was down may be the leader now.
            var status = MemberHealth.IsHealthyVoter(member)
                ? await execution.GetEndpoint(Index).GetStatusAsync(cancellationToken)
                : await execution.QueryStatusAsync(Index, cancellationToken);
            return status is null ? null : FindRestartObstacle(member, status, execution);
        }

        private string? FindRestartObstacle(MemberLive member, EndpointStatus status, EtcdExecution execution)
        {
            var memberName = execution.Names.GetMemberName(Index);
            var isLeader = status.LeaderId == status.MemberId;
            var isOnlyVoter = CountVoters(execution.Live) == 1;
            if (isLeader && !isOnlyVoter)
            {
                return $"{memberName} is now the leader";
            }

            if (MemberHealth.HasNoProcess(member))
            {
                return $"{memberName} is running again";
            }

            if (IsDataTooNew(status, wasUnresponsive: MemberHealth.IsUnresponsive(member)))
            {
                return $"{memberName} runs etcd {status.Version}, and its data may not be compatible with {To.MinorRelease}";
            }

            return null;
        }

        private async Task SwitchPeerUrlAsync(
            IEtcdEndpoint voter,
            ulong memberId,
            EtcdTarget desiredTarget,
            EtcdExecution execution,
            CancellationToken cancellationToken
        )
        {
            var peerUrl = execution.Names.GetPeerUrl(Index, desiredTarget.Transport.IsEncrypted(Index));
            await voter.UpdatePeerUrlAsync(memberId, peerUrl, cancellationToken);
            var boot = EtcdRendering.RenderSealedBoot(desiredTarget, Index, execution.Incarnation);
            await execution.Objects.ApplyAsync(execution.Objects.Kinds.ConfigMaps, boot, cancellationToken);
        }

        private async Task<StepOutcome> TerminatePodAsync(
            MemberLive member,
            PodLive pod,
            EtcdExecution execution,
            CancellationToken cancellationToken
        )
        {
            var objects = execution.Objects;
            var names = execution.Names;
            if (await HoldsDataOfDeletedClaimAsync(member, execution, cancellationToken))
            {
                return new StepOutcome.NotYet($"PVC {names.GetClaimName(Index)} has been deleted");
            }

            // Earlier writes wait for the watch, which can take seconds. The quorum check must still be recent when the member stops.
            execution.EnsureFresh();
            var key = execution.GetKey(names.GetPodName(Index));
            var quorumSurvivesRestart = CountVoters(execution.Live) > 2;
            var shouldEvict = MemberHealth.IsHealthyVoter(member) && execution.Live.ServesDisruptionBudgets && quorumSurvivesRestart;
            if (shouldEvict)
            {
                await objects.EvictAsync(key, execution.Owner, pod.Uid, cancellationToken);
            }
            else
            {
                await objects.DeleteAsync(objects.Kinds.Pods, key, execution.Owner, pod.Uid, cancellationToken);
            }
            return Done;
        }

        private static int CountVoters(EtcdLive live) => live.Membership?.Entries.Count(memberEntry => !memberEntry.IsLearner) ?? 0;

        /// <summary>
        /// Checks whether the member's PVC has been deleted, so that only the pod preserves the data. The PVC is read from the API server,
        /// because a lagging watch would miss a recent deletion.
        /// </summary>
        private async Task<bool> HoldsDataOfDeletedClaimAsync(
            MemberLive member,
            EtcdExecution execution,
            CancellationToken cancellationToken
        )
        {
            if (member.Claim is not { } observedClaim)
            {
                return false;
            }

            var key = execution.GetKey(execution.Names.GetClaimName(Index));
            var claim = await OwnedObjects.FindAsync(execution.Objects.Kinds.Claims, key, cancellationToken);
            var isClaimIntact = claim is { Metadata.DeletionTimestamp: null };
            if (isClaimIntact)
            {
                return false;
            }

            var remainingClaim = claim is null ? null : observedClaim with { Terminating = true };
            return VolumeHealth.HoldsData(member with { Claim = remainingClaim });
        }

        /// <summary>
        /// Returns the rendered StatefulSet with manual changes preserved. This method is used in <c>report</c> mode, where a restart was
        /// requested or only updates the trusted CAs.
        /// </summary>
        private async Task<V1StatefulSet> KeepManualEditsAsync(
            V1StatefulSet renderedSet,
            EtcdTarget desiredTarget,
            StatefulSetLive statefulSet,
            EtcdExecution execution,
            CancellationToken cancellationToken
        )
        {
            var key = execution.GetKey(execution.Names.GetMemberName(Index));
            var liveSet = await OwnedObjects.FindAsync(execution.Objects.Kinds.StatefulSets, key, cancellationToken);
            if (liveSet is null)
            {
                return renderedSet;
            }

            var lastAppliedSet = MemberDefaults.RenderAsApplied(desiredTarget, Index, statefulSet.HasVoterRole, liveSet);
            var mergedSet = ManualEditMerger.MergeEdits(renderedSet, lastAppliedSet, liveSet);

            // The planner has checked only the manifest's version, and another release may be unable to read the member's data.
            var renderedServer = renderedSet.Spec.Template.Spec.Containers[0];
            var server = mergedSet.Spec.Template.Spec.Containers.FirstOrDefault(container => container.Name == renderedServer.Name);
            if (server is not null && EtcdImage.ParseImageVersion(server.Image) != desiredTarget.Spec.Version)
            {
                server.Image = renderedServer.Image;
            }

            return mergedSet;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model)
        {
            var withPeerUrl = IsRepair ? live : model.UpdatePeerUrl(live, Index);
            return EtcdModel.ChangeMember(withPeerUrl, Index, member => SimulateRestart(member, live, model)) with { IsSettled = false };
        }

        private MemberLive SimulateRestart(MemberLive member, EtcdLive live, EtcdModel model)
        {
            var desiredTarget = SelectTarget(model.GetTarget(live, Index));
            var applicableTarget = member.StatefulSet is { } statefulSet ? desiredTarget.WithStorageFrom(statefulSet) : desiredTarget;
            var locationBeforeRestart = member.Location;
            return member with
            {
                StatefulSet = model.CreateStatefulSet(applicableTarget, Index, member.StatefulSet is { HasVoterRole: true }),
                Pod = member.Pod is { } pod ? pod with { Terminating = true, Ready = false, IsRestartDue = false } : null,
                Endpoint = new EndpointLive.Unreachable(IsBeyondGrace: false),
                Location = locationBeforeRestart,
            };
        }

        private EtcdTarget SelectTarget(MemberTarget target) => IsRepair ? target.Repaired : target.Accepted.WithSwitchedPeerUrl(Index);

        /// <summary>
        /// Returns whether the member's data may be too new for the target version. The planner has already checked this, but the storage
        /// version may have changed in the meantime. The member may also have been unresponsive during the planner's check.
        /// </summary>
        private bool IsDataTooNew(EndpointStatus status, bool wasUnresponsive)
        {
            if (status.StorageVersion is { } storageVersion && storageVersion.HasNewerMinorThan(To))
            {
                return true;
            }

            return wasUnresponsive && EtcdVersion.TryParse(status.Version, out var version) && version.HasNewerMinorThan(To);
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
