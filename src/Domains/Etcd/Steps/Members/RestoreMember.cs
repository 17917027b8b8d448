namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Recreates the boot ConfigMap and the StatefulSet of a member that has run before. The ConfigMap is sealed, which means that the
    /// member can start only from its existing data. The ConfigMap is applied first, so that the member never starts with an unsealed
    /// configuration.
    /// </summary>
    public sealed record RestoreMember(int Index, bool HasVoterRole) : EtcdStep
    {
        /// <summary>The cluster's UID, for use when the cluster record is missing. Null if the record provides the UID.</summary>
        public string? Incarnation { get; init; }

        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Change,
                Subject = GetNames(liveBefore).GetMemberName(Index),
                Sentence = $"recreate the Kubernetes objects for {GetNames(liveBefore).GetMemberName(Index)}, keeping its data",
                ClientImpact = "the member is unavailable until it starts",
                Risk = RiskClass.None,
                Undo = "reapply the previous Kubernetes objects",
                IsMinor = false,
                IsDisruptive = false,
            };

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            await execution.SealBootAsync(Index, Incarnation ?? execution.Incarnation, cancellationToken);

            // Leave an existing StatefulSet unchanged. The desired state may have changed, and this step must not perform an update.
            if (execution.FindMember(Index)?.StatefulSet is null)
            {
                var statefulSet = EtcdRendering.RenderStatefulSet(execution.GetTarget(Index).OnCreation, Index, HasVoterRole);
                await execution.Objects.ApplyAsync(execution.Objects.Kinds.StatefulSets, statefulSet, cancellationToken);
            }

            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) =>
            EtcdModel.ChangeMember(live, Index, member =>
                member with
                {
                    Boot = model.CreateSealedBoot(live, Index) with { Token = Incarnation },
                    StatefulSet = member.StatefulSet ?? model.CreateStatefulSet(live, Index, HasVoterRole),
                    IsSetRefused = false,
                }
            );
    }
}
