using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record ApplyAccess(int Index) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive before) =>
        DescribeHarmless(before, Index, $"apply the users and their passwords to {before.Names.GetMember(Index)}") with
        {
            ClientImpact = "new connections need a password from the Secret",
            Undo = "restore the Secret",
        };

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new Write.SetAccess(Index)];
}
