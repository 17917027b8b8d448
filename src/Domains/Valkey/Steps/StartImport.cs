namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record StartImport(ImportSource Source) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore) =>
        DescribeHarmless(liveBefore, 0, $"replicate {Source} to {liveBefore.Names.GetMember(0)}");

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new ValkeyWrite.SetRole(0, ServerState.ImportedServer)];
}
