using GitOpsOperator.Domains.Etcd.Spec.Pods;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Reconcile.Objects.Writing;
using k8s;

namespace GitOpsOperator.Domains.Etcd.Steps.Writes;

/// <summary>A Kubernetes object that a step applies.</summary>
internal abstract record EtcdObject : IObjectId
{
    /// <summary>Renders the object for a dry run, which reads nothing.</summary>
    public abstract IKubernetesObject<V1ObjectMeta> Render(StepInputs inputs);

    /// <summary>Renders the object that the operator sends, including the parts that a plan cannot know.</summary>
    public virtual Task<IKubernetesObject<V1ObjectMeta>> RenderAsync(EtcdExecution execution, CancellationToken cancellationToken) =>
        Task.FromResult(Render(execution.Inputs));

    /// <param name="MinAvailable">Lets the model reuse the cached hashes, which cover both Services and the budget.</param>
    public sealed record PeerService(int? MinAvailable) : EtcdObject
    {
        public override V1Service Render(StepInputs inputs) => EtcdRendering.RenderPeerService(inputs.Accepted);
    }

    /// <inheritdoc cref="PeerService"/>
    public sealed record ClientService(int? MinAvailable) : EtcdObject
    {
        public override V1Service Render(StepInputs inputs) => EtcdRendering.RenderClientService(inputs.Accepted);
    }

    public sealed record Budget(int MinAvailable) : EtcdObject
    {
        public override V1PodDisruptionBudget Render(StepInputs inputs) =>
            EtcdRendering.RenderDisruptionBudget(inputs.Accepted, MinAvailable);
    }

    public sealed record NetworkPolicy : EtcdObject
    {
        public override V1NetworkPolicy Render(StepInputs inputs) => EtcdRendering.RenderNetworkPolicy(inputs.Accepted);
    }

    /// <summary>A member's boot ConfigMap. By default, it is sealed, so that the member can start only from its existing data.</summary>
    public sealed record Boot(int Index, EtcdTarget Target) : EtcdObject
    {
        /// <summary>True for the first start of a seed, which forms a new cluster.</summary>
        public bool IsSeed { get; init; }

        /// <summary>The etcd member list for the first start of a learner.</summary>
        public ImmutableArray<MemberEntry>? Peers { get; init; }

        /// <summary>The cluster's UID, for use when the cluster record is missing. Null if the record provides the UID.</summary>
        public string? Incarnation { get; init; }

        public override V1ConfigMap Render(StepInputs inputs) =>
            new() { Kind = V1ConfigMap.KubeKind, Metadata = EtcdRendering.RenderSealedBoot(Target, Index, incarnation: "").Metadata };

        public override Task<IKubernetesObject<V1ObjectMeta>> RenderAsync(EtcdExecution execution, CancellationToken cancellationToken) =>
            Task.FromResult<IKubernetesObject<V1ObjectMeta>>(
                this switch
                {
                    { IsSeed: true } => EtcdRendering.RenderNewClusterBoot(Target, Index, execution.Incarnation),
                    { Peers: { } peers } => EtcdRendering.RenderJoiningBoot(Target, Index, peers, execution.Incarnation),
                    _ => EtcdRendering.RenderSealedBoot(Target, Index, Incarnation ?? execution.Incarnation),
                }
            );
    }

    public sealed record AcceptedSet(int Index, bool IsVoter) : EtcdObject
    {
        public override V1StatefulSet Render(StepInputs inputs) => EtcdRendering.RenderStatefulSet(inputs.Accepted, Index, IsVoter);
    }

    /// <summary>The StatefulSet that <see cref="EtcdStep.RestoreMember"/> will create once the current one is orphaned.</summary>
    public sealed record ReplacementSet(int Index) : EtcdObject
    {
        public override V1StatefulSet Render(StepInputs inputs)
        {
            var orphanedState = EtcdModel.ChangeMember(inputs.Live, Index, member => member with { StatefulSet = null });
            var target = new MemberTarget(inputs.Accepted, orphanedState, Index, inputs.Hashes).OnCreation;
            return EtcdRendering.RenderStatefulSet(target, Index, isVoter: inputs.FindMember(Index)?.Entry is not { IsLearner: true });
        }
    }

    public sealed record MemberSet(int Index, EtcdTarget Target, bool IsVoter) : EtcdObject
    {
        /// <summary>The voter that leaves once this member has joined. The new pod avoids the nodes of the other voters.</summary>
        public int? Replaces { get; init; }

        /// <summary>True if the StatefulSet is updated for a restart of the member.</summary>
        public bool IsRestart { get; init; }

        /// <summary>Omits the voter label, so that a new member receives no client traffic yet.</summary>
        public static MemberSet ForFirstStart(StepInputs inputs, int memberIndex) =>
            new(memberIndex, inputs.GetTarget(memberIndex).OnCreation, IsVoter: false);

        public override V1StatefulSet Render(StepInputs inputs) => EtcdRendering.RenderStatefulSet(Target, Index, IsVoter);

        public override async Task<IKubernetesObject<V1ObjectMeta>> RenderAsync(
            EtcdExecution execution,
            CancellationToken cancellationToken
        )
        {
            var renderedSet = Render(execution.Inputs);
            if (IsRestart && execution.Accepted.KeepsManualEdits)
            {
                var liveSet = await OwnedObjects.FindAsync(
                    execution.Objects.Kinds.StatefulSets,
                    execution.GetKey(renderedSet.Name()),
                    cancellationToken
                );
                return liveSet is null ? renderedSet : KeepManualEdits(renderedSet, liveSet);
            }

            var votersToAvoid = Replaces is null ? [] : execution.Live.Voters.Where(voter => voter.Index != Replaces);
            return PlacementHint.AddPreferredAntiAffinity(
                renderedSet,
                [.. votersToAvoid.Select(voter => execution.Names.GetMemberName(voter.Index))]
            );
        }

        /// <summary>In <c>report</c> mode, a restart was requested or only updates the trusted CAs, so it preserves manual edits.</summary>
        private V1StatefulSet KeepManualEdits(V1StatefulSet renderedSet, V1StatefulSet liveSet)
        {
            var lastAppliedSet = MemberDefaults.RenderAsApplied(Target, Index, IsVoter, liveSet);
            var mergedSet = ManualEditMerger.MergeEdits(renderedSet, lastAppliedSet, liveSet);

            // The planner has checked only the manifest's version, and another release may be unable to read the member's data.
            var renderedServer = renderedSet.Spec.Template.Spec.Containers[0];
            var server = mergedSet.Spec.Template.Spec.Containers.FirstOrDefault(container => container.Name == renderedServer.Name);
            if (server is not null && EtcdImage.ParseImageVersion(server.Image) != Target.Spec.Version)
            {
                server.Image = renderedServer.Image;
            }

            return mergedSet;
        }
    }
}
