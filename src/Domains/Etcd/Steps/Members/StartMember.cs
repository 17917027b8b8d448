using GitOpsOperator.Reconcile.Objects.Writing;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Starts a learner for the first time. The step applies the boot ConfigMap and then the StatefulSet. The ConfigMap sets the initial
    /// cluster state to <c>existing</c> and contains the current etcd member list.
    /// </summary>
    /// <remarks>
    /// With TLS, the StatefulSet is applied first. Peers reject the learner's certificate until the certificate's DNS name resolves to the
    /// learner's address, and a joining member exits after one failed attempt. While the boot ConfigMap is missing, the pod gets an address
    /// and a DNS name, but the kubelet does not start etcd.
    /// </remarks>
    public sealed record StartMember(int Index, ImmutableArray<MemberEntry> InitialCluster) : EtcdStep
    {
        /// <summary>The index of the voter that leaves once this member has joined, or null if the cluster grows.</summary>
        public int? Replaces { get; init; }

        /// <summary>Whether the members use peer TLS and therefore need to resolve the new member's DNS name.</summary>
        internal bool NeedsDnsName => InitialCluster.Any(memberEntry => EtcdNames.IsEncrypted(memberEntry.PeerUrl));

        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Add,
                Subject = GetNames(liveBefore).GetMemberName(Index),
                Sentence = $"start {GetNames(liveBefore).GetMemberName(Index)}",
                ClientImpact = ClientImpact.None,
                Risk = RiskClass.None,
                Undo = "reapply the previous Kubernetes objects",
                IsMinor = true,
                IsDisruptive = false,
            };

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            var boot = EtcdRendering.RenderJoiningBoot(execution.Accepted, Index, InitialCluster, execution.Incarnation);
            if (NeedsDnsName && execution.FindMember(Index) is { Boot: null } unbootedMember)
            {
                return await StartOnceDnsIsReadyAsync(unbootedMember, boot, execution, cancellationToken);
            }

            await execution.StartMemberAsync(Index, boot, Replaces, cancellationToken);
            return Done;
        }

        private async Task<StepOutcome> StartOnceDnsIsReadyAsync(
            MemberLive member,
            V1ConfigMap boot,
            EtcdExecution execution,
            CancellationToken cancellationToken
        )
        {
            if (member.StatefulSet is null)
            {
                execution.EnsureFresh();
                await execution.ApplyFirstStatefulSetAsync(Index, Replaces, cancellationToken);
            }

            // Stop waiting after the grace period. Until the boot ConfigMap exists, the planner cannot report why the pod fails to start.
            var isWithinGrace = !MemberHealth.IsUnresponsiveForLong(member);
            if (isWithinGrace && await TrackDnsDelayAndFindWaitReasonAsync(member, execution, cancellationToken) is { } reason)
            {
                return new StepOutcome.NotYet(reason);
            }

            execution.EnsureFresh();
            await execution.Objects.ApplyAsync(execution.Objects.Kinds.ConfigMaps, boot, cancellationToken);
            execution.PodDnsDelay.Forget(execution.Live.Cluster);
            return Done;
        }

        /// <summary>Returns the reason why the pod's DNS name may not be published yet, or null if enough time has passed.</summary>
        private async Task<string?> TrackDnsDelayAndFindWaitReasonAsync(
            MemberLive member,
            EtcdExecution execution,
            CancellationToken cancellationToken
        )
        {
            const string WaitingForDns = "waiting for the pod's DNS record, which peers need to verify the new member";
            var startError = member.Pod?.NodeNotReadyReason ?? member.StatefulSet?.PodRefusal;
            if (startError is not null)
            {
                return startError;
            }

            if (member.Pod is null)
            {
                return WaitingForDns;
            }

            var key = execution.GetKey(execution.Names.GetPodName(Index));
            var pod = await OwnedObjects.FindAsync(execution.Objects.Kinds.Pods, key, cancellationToken);
            if (pod is { Status.PodIP.Length: > 0, Metadata.DeletionTimestamp: null })
            {
                execution.PodDnsDelay.StartUnlessRunning(execution.Live.Cluster, pod.Metadata.Uid);
                return execution.PodDnsDelay.HasElapsed(execution.Live.Cluster) ? null : WaitingForDns;
            }

            return member.Pod.WaitingReason is { } reason ? $"the pod has no IP address yet: {reason}" : WaitingForDns;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) =>
            model.StartMember(live, Index, string.Join(',', InitialCluster.Select(memberEntry => memberEntry.PeerUrl)));
    }
}
