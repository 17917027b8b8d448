namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record DetachReplicas(int Candidate) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore)
    {
        if (liveBefore.Primary.Server is not { IsPrimary: true })
        {
            return DescribeHarmless(
                liveBefore,
                memberIndex: null,
                "detach the replicas, so that they receive no more writes from the failed primary"
            );
        }

        return DescribeHarmless(
            liveBefore,
            memberIndex: null,
            "detach the replicas, so that the primary's new pod cannot overwrite their data"
        ) with
        {
            Risk = RiskClass.Outage,
            ClientImpact = "writes can fail until a primary is approved",
        };
    }

    public override ImmutableArray<Write> ListWrites(ValkeyLive live)
    {
        Write[] disputeEvidence = live.HasTwoPrimaryProcesses ? [new Write.Store(live.Record! with { IsDisputed = true })] : [];
        var detachments = live
            .Replicas.Where(NeedsDetachment)
            .Select(member => new ValkeyWrite.SetRole(member.Index, Follows: member.Index));
        return [.. disputeEvidence, .. detachments];
    }

    private bool NeedsDetachment(MemberLive member)
    {
        if (member.Server is not { IsLoading: false } server)
        {
            return false;
        }

        var isDetached = server.Follows == member.Index;
        var isServingCandidate = server.IsPrimary && member.Index == Candidate;
        return !isDetached && !isServingCandidate;
    }
}
