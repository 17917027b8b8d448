using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Monitoring.Steps;

public abstract partial record ServerStep
{
    /// <summary>Requests a larger volume for a replica. Most storage classes can expand a volume while it is in use.</summary>
    public sealed record GrowClaim(int Shard, int Ordinal, string ClaimUid, Quantity From, Quantity To) : ServerStep
    {
        public override StepDescription Describe(ServersLive liveBefore) =>
            CommonSteps.DescribeExpansion(liveBefore.Names.GetPodName(Shard, Ordinal), From, To);

        public override async Task<StepOutcome> ExecuteAsync(ServerExecution execution, CancellationToken cancellationToken)
        {
            if (execution.Live.FindShard(Shard)?.Set?.Claim is not { } template)
            {
                return new StepOutcome.NotYet("the StatefulSet no longer exists");
            }

            var claimName = template.GetClaimName(execution.Names.GetPodName(Shard, Ordinal));
            await execution.Objects.ExpandClaimAsync(execution.GetKey(claimName), ClaimUid, To, cancellationToken);
            return Done;
        }

        public override ServersLive ApplyTo(ServersLive live, ServerModel model) =>
            ServerModel.WithShard(live, Shard, shard => shard with { Claims = [.. shard.Claims.Select(ResizeIfTargeted)] });

        private ReplicaClaimLive ResizeIfTargeted(ReplicaClaimLive claim) =>
            claim.Uid == ClaimUid ? claim with { Size = To, ExpansionError = null } : claim;
    }
}
