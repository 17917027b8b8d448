using GitOpsOperator.Reconcile.Members.Writes;

namespace GitOpsOperator.Reconcile.Members.Objects;

/// <summary>Adds a member's pod to the Service for the replicas, or removes it.</summary>
public sealed record RouteReads(int Index, string MemberName, bool IsIncluded) : MemberStep
{
    /// <summary>The value of the role label that the Service selects.</summary>
    public const string Role = "replica";

    public Write.SetRoleLabel Label => new(Index, V1Pod.KubeKind, $"{MemberName}-0", IsIncluded ? Role : null);

    public override StepDescription Describe() =>
        DescribeChange(MemberName, $"{(IsIncluded ? "route" : "stop routing")} reads to {MemberName}", undo: "revert the change") with
        {
            IsMinor = true,
        };

    public override ImmutableArray<Write> ListWrites() => [Label];
}
