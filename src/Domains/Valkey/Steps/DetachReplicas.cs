using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record DetachReplicas(int Candidate) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive before) =>
        DescribeHarmless(before, null, "detach the replicas, so that they receive no more writes from the failed primary");

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) =>
        [
            .. from member in live.Replicas
            where
                member.Server is { IsLoading: false } server
                && server.Follows != member.Index
                && !(server.IsPrimary && member.Index == Candidate)
            select new Write.SetRole(member.Index, member.Index),
        ];
}
