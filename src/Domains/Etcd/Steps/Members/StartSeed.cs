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

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs) =>
            [
                new EtcdWrite.ConfirmFresh(),
                new Write.Apply(new EtcdObject.Boot(Index, inputs.Accepted) { IsSeed = !IsRestored }),
                new Write.Apply(EtcdObject.MemberSet.ForFirstStart(inputs, Index)),
            ];
    }
}
