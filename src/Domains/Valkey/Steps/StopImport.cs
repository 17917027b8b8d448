namespace GitOpsOperator.Domains.Valkey.Steps;

/// <summary>Detaches a member that cannot load its copy, because each further attempt would make the source fork.</summary>
internal sealed record StopImport(ImportSource Source) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore) =>
        DescribeHarmless(liveBefore, 0, $"stop replicating {Source}, because {liveBefore.Names.GetMember(0)} cannot load its data");

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new ValkeyWrite.SetRole(0, Follows: 0)];
}
