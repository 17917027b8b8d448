namespace GitOpsOperator.Domains.Valkey.Steps;

internal sealed record ApplyAccess(int Index) : ValkeyStep
{
    public override StepDescription Describe(ValkeyLive liveBefore)
    {
        var mode = liveBefore.Record!.Spec.DefaultUser?.Mode ?? LoginMode.Password;
        var description = DescribeHarmless(
            liveBefore,
            Index,
            $"apply the users and their passwords to {liveBefore.Names.GetMember(Index)}"
        );
        var servedMode = liveBefore.Routed == Index ? liveBefore.Slots[Index].Server?.Users?.DefaultMode : null;
        return (servedMode, mode) switch
        {
            (LoginMode.NoPassword, LoginMode.Password) => description with
            {
                Risk = RiskClass.Outage,
                ClientImpact = "clients without a password cannot connect",
            },
            (LoginMode.NoPassword or LoginMode.Password, LoginMode.Disabled) => description with
            {
                Risk = RiskClass.Outage,
                ClientImpact = "clients that name no user lose their access",
            },
            (_, LoginMode.NoPassword) => description with { ClientImpact = "new connections that name a user need its password" },
            _ => description with { ClientImpact = "new connections need a password from the Secret", Undo = "restore the Secret" },
        };
    }

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new Write.SetAccess(Index)];
}
