namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>
    /// Reapplies an object that was modified outside Git. Fields that the operator manages are reverted, and other fields are kept.
    /// </summary>
    /// <param name="Target">The object's kind and name, as in <see cref="Drift.Comparison.DriftFact.Target"/>.</param>
    /// <param name="Index">The index of the member that the object belongs to. Null for a shared object.</param>
    public sealed record RevertDrift(string Target, int? Index) : EtcdStep, IRevertStep
    {
        public override StepDescription Describe(EtcdLive liveBefore) => CommonSteps.DescribeRevert(Target);

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs) => [new Write.Revert(Target)];
    }
}
