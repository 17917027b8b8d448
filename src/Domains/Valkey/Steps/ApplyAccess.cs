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
        var isPrimary = liveBefore.Routed == Index;
        if (isPrimary && liveBefore.UnrotatedUsers is { } users)
        {
            description = description with { Warning = new("PasswordReplaced", string.Join(". ", users.Select(DescribeReplacedPassword))) };
        }

        var servedMode = isPrimary ? liveBefore.Slots[Index].Server?.Users?.DefaultMode : null;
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

    public override ImmutableArray<Write> ListWrites(ValkeyLive live) => [new ValkeyWrite.SetAccess(Index)];

    private static string DescribeReplacedPassword(ValkeyUser user) =>
        $"the password of user {user.Name} changed without a rotation, so clients with the previous one cannot reconnect. "
        + $"Store it as {user.PreviousKey} in Secret {user.Secret} until they have restarted (docs/valkey/users.md#rotate-a-password)";
}
