using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

/// <summary>Prepares a restart with a lower memory limit, and waits for the same maintenance window.</summary>
internal sealed record RewriteFiles(int Index) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive before) =>
        DescribeHarmless(before, Index, $"rewrite the append-only file of {before.Names.GetMember(Index)}", isMinor: true) with
        {
            IsDisruptive = new RestartMember(Index).Describe(before).IsDisruptive,
        };

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new Write.RewriteFiles(Index)];
}
