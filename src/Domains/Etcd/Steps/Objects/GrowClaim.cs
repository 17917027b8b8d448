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

        internal override async Task<StepOutcome> ExecuteAsync(EtcdExecution execution, CancellationToken cancellationToken)
        {
            var claimKey = execution.GetKey(execution.Names.GetClaimName(Index));
            await execution.Objects.ExpandClaimAsync(claimKey, ClaimUid, To, cancellationToken);
            return Done;
        }

        internal override EtcdLive ApplyTo(EtcdLive live, EtcdModel model) =>
            EtcdModel.ChangeMember(live, Index, member =>
                member with
                {
                    Claim = member.Claim is { } claim ? claim with { Size = To, ExpansionError = null } : null,
                }
            );
    }
}
