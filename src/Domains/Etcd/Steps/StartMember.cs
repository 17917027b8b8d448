using System.Collections.Immutable;
using GitOpsOperator.Domains.Etcd.Live;
using GitOpsOperator.Domains.Etcd.Rendering;
using GitOpsOperator.Reconcile.Steps;
using GitOpsOperator.Reconcile.Writing;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>Boot ConfigMap with state <c>existing</c> and these members, then the StatefulSet: the first start of a learner.</summary>
    /// <remarks>
    /// TLS reverses the order. Peers refuse a certificate until DNS ties it to the caller's address, and a joining etcd asks them
    /// once and exits. Without its boot ConfigMap the pod gets an address and a name, and the kubelet does not start etcd yet.
    /// </remarks>
    public sealed record StartMember(int Index, ImmutableArray<MemberEntry> InitialCluster) : EtcdStep
    {
        /// <summary>Whether members connect by TLS, and so look up the newcomer in DNS.</summary>
        internal bool NeedsName => InitialCluster.Any(entry => EtcdNames.IsEncrypted(entry.PeerUrl));

        public override StepDescription Describe(EtcdLive before) =>
            new()
            {
                Symbol = StepSymbol.Add,
                Subject = Names(before).Member(Index),
                Sentence = $"start {Names(before).Member(Index)}",
                ClientImpact = "none",
                Risk = RiskClass.None,
                Undo = "the former objects are applied again",
                IsMinor = true,
                IsDisruptive = false,
            };

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            var boot = EtcdRendering.JoiningBoot(execution.Desired, Index, InitialCluster, execution.Incarnation);
            if (!NeedsName || execution.Member(Index) is not { Boot: null } member)
            {
                await execution.StartAsync(Index, boot, cancellationToken);
                return Done;
            }

            if (member.StatefulSet is null)
            {
                execution.EnsureFresh();
                await execution.ApplyFirstStatefulSetAsync(Index, cancellationToken);
            }

            // After the grace period the planner has to report what keeps the pod from starting, which it does once the boot exists.
            if (!MemberHealth.IsSilentForLong(member) && await FindWaitReasonAsync(member, execution, cancellationToken) is { } reason)
            {
                return new StepOutcome.NotYet(reason);
            }

            execution.EnsureFresh();
            await execution.Objects.ApplyAsync(execution.Objects.Kinds.ConfigMaps, boot, cancellationToken);
            execution.NewPodNames.Forget(execution.Live.Cluster);
            return Done;
        }

        /// <summary>Returns why DNS may not have the member's pod yet. Null once it has had time to publish it.</summary>
        private async Task<string?> FindWaitReasonAsync(MemberLive member, EtcdExecution execution, CancellationToken cancellationToken)
        {
            const string Unnamed = "its peers accept it only once DNS has the name of its pod";
            if ((member.Pod?.NodeNotReadyReason ?? member.StatefulSet?.PodRefusal) is { } trouble)
            {
                return trouble;
            }

            if (member.Pod is null)
            {
                return Unnamed;
            }

            var key = execution.Key(execution.Names.Pod(Index));
            var pod = await OwnedObjects.FindAsync(execution.Objects.Kinds.Pods, key, cancellationToken);
            var hasAddress = pod is { Status.PodIP.Length: > 0, Metadata.DeletionTimestamp: null };
            if (!hasAddress && member.Pod.WaitingReason is { } waiting)
            {
                return $"its pod has no address yet: {waiting}";
            }

            return hasAddress && execution.NewPodNames.HasHadTime(execution.Live.Cluster, pod!.Metadata.Uid) ? null : Unnamed;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) =>
            model.Start(live, Index, string.Join(',', InitialCluster.Select(entry => entry.PeerUrl)));
    }
}
