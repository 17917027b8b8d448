using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Domains.Etcd.Steps;

public abstract partial record EtcdStep
{
    /// <summary>Increases the requested size of a member's PVC. Most storage classes can expand the volume while it is in use.</summary>
    public sealed record GrowClaim(int Index, string ClaimUid, Quantity From, Quantity To) : EtcdStep
    {
        public override StepDescription Describe(EtcdLive liveBefore) =>
            CommonSteps.DescribeExpansion(
                GetNames(liveBefore).GetMemberName(Index),
                From,
                To,
                "revert the size, which replaces the member"
            );

        internal override ImmutableArray<Write> ListWrites(StepInputs inputs) =>
            [new Write.ExpandClaim(Index, inputs.Names.GetClaimName(Index), ClaimUid, To)];
    }
}
