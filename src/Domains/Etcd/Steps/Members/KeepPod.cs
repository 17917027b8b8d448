using GitOpsOperator.Drift.Comparison.Adoption;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>Updates a member without a restart, because its pod already runs the accepted manifest.</summary>
    public sealed record KeepPod(int Index, MatchingPod Pod) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore) => CommonSteps.DescribeKeptPod(Pod.Name);

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs)
        {
            // A later step recreates a StatefulSet that has another PVC template.
            Write[] update =
                inputs.FindMember(Index)!.StatefulSet is { } liveSet && liveSet.Storage == inputs.Accepted.Spec.Storage
                    ? [new Write.Apply(new EtcdObject.MemberSet(Index, inputs.Accepted, liveSet.HasVoterRole))]
                    : [];

            // The pod comes last, because its old hashes make the operator repeat an interrupted step.
            return [.. update, new Write.KeepPod(Index, Pod)];
        }
    }
}
