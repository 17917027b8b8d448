using GitOpsOperator.Reconcile.Members.Writes;

namespace GitOpsOperator.Reconcile.Members.Hibernation;

/// <summary>Stores the decision to hibernate. This step passes change control for the shutdown of all members.</summary>
public sealed record StartHibernation(ClusterKey Cluster, IClusterRecord Record) : MemberStep
{
    public override StepDescription Describe() => HibernationReport.DescribeStart(Cluster);

    public override ImmutableArray<Write> ListWrites() => [new Write.Store(Record)];
}
