namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Starts the seed, which is the first member of a cluster. The step applies the boot ConfigMap and then the StatefulSet. The ConfigMap
    /// sets the initial cluster state to <c>new</c> and lists only the seed.
    /// </summary>
    public sealed record StartSeed(int Index) : EtcdStep
    {
        /// <summary>
        /// True if the cluster's first member starts from restored data. The boot ConfigMap then requires existing data from the first
        /// start, so that the member can never create an empty cluster.
        /// </summary>
        public bool IsRestored { get; init; }

        public override StepDescription Describe(EtcdLive liveBefore) =>
            new()
            {
                Symbol = StepSymbol.Add,
                Subject = GetNames(liveBefore).GetMemberName(Index),
                Sentence =
                    $"start {GetNames(liveBefore).GetMemberName(Index)} as the seed of a new cluster"
                    + (IsRestored ? ", using the restored data" : ""),
                ClientImpact = "",
                Risk = RiskClass.None,
                Undo = "reapply the previous Kubernetes objects",
                IsMinor = false,
                IsDisruptive = false,
            };

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            var boot = IsRestored
                ? EtcdRendering.RenderSealedBoot(execution.Accepted, Index, execution.Incarnation)
                : EtcdRendering.RenderNewClusterBoot(execution.Accepted, Index, execution.Incarnation);
            await execution.StartMemberAsync(Index, boot, replacedIndex: null, cancellationToken);
            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model)
        {
            var afterStart = model.StartMember(live, Index, model.GetPeerUrl(live, Index));
            return IsRestored
                ? EtcdModel.ChangeMember(afterStart, Index, member => member with { Boot = model.CreateSealedBoot(live, Index) })
                : afterStart;
        }
    }
}
