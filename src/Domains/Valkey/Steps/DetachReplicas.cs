using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record DetachReplicas(int Candidate) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive before) =>
        before.Primary.Server is { IsPrimary: true }
            ? DescribeHarmless(before, null, "detach the replicas, so that the primary's new pod cannot overwrite their data") with
            {
                Risk = RiskClass.Outage,
                ClientImpact = "writes can fail until a primary is approved",
            }
            : DescribeHarmless(before, null, "detach the replicas, so that they receive no more writes from the failed primary");

    public override ImmutableArray<Write> ListWrites(ValkeyLive live)
    {
        Write[] evidence = live.HasTwoPrimaryProcesses ? [new Write.Store(live.Record! with { IsDisputed = true })] : [];
        return
        [
            .. evidence,
            .. from member in live.Replicas
            where
                member.Server is { IsLoading: false } server
                && server.Follows != member.Index
                && !(server.IsPrimary && member.Index == Candidate)
            select new Write.SetRole(member.Index, member.Index),
        ];
    }
}
