namespace GitOpsOperator.Domains.Valkey.Steps;

/// <summary>Repeats a failed rewrite, or prepares a restart with a lower memory limit in the same maintenance window.</summary>
internal sealed record RewriteFiles(int Index) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore) =>
        DescribeHarmless(liveBefore, Index, $"rewrite the append-only file of {liveBefore.Names.GetMember(Index)}", isMinor: true) with
        {
            IsDisruptive =
                liveBefore.Slots[Index].Server is { HasRewriteError: false } && new RestartMember(Index).Describe(liveBefore).IsDisruptive,
        };

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new ValkeyWrite.RewriteFiles(Index)];
}
