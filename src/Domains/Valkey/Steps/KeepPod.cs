using GitOpsOperator.Drift.Comparison.Adoption;

namespace GitOpsOperator.Domains.Valkey.Steps;

/// <summary>Marks a pod that already runs the accepted spec as up to date. Its StatefulSet is applied next.</summary>
internal sealed record KeepPod(int Index, MatchingPod Pod) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore) => CommonSteps.DescribeKeptPod(Pod.Name);

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new Write.KeepPod(Index, Pod)];
}
