using GitOpsOperator.Domains.Valkey.Live;
using GitOpsOperator.Domains.Valkey.Spec;
using GitOpsOperator.Reconcile.Steps;

namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record ApplyAccess(int Index) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore) =>
        DescribeHarmless(liveBefore, Index, $"apply the users and their passwords to {liveBefore.Names.GetMember(Index)}") with
        {
            ClientImpact = liveBefore.Record!.Spec.DefaultUser is { Mode: LoginMode.NoPassword }
                ? "new connections that name a user need its password"
                : "new connections need a password from the Secret",
            Undo = "restore the Secret",
        };

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new Write.SetAccess(Index)];
}
