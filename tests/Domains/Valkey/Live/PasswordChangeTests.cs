using static GitOpsOperator.Domains.Valkey.Tests.ValkeyTestStates;

namespace GitOpsOperator.Domains.Valkey.Tests.Live;

public sealed class PasswordChangeTests
{
    [Theory]
    [InlineData("old", "new", 1)]
    [InlineData("old", "new old", 0)]
    [InlineData("new old", "new", 0)]
    [InlineData("", "new", 0)]
    public void Password_that_skips_the_rotation_gets_one_warning(string onServers, string inSecret, int warningCount)
    {
        var desired = Desire("auth: {users: [{name: app, password: {secret: own, key: token}, rules: '~* +get'}]}");
        var user = desired.Spec.Users![0];
        var command = ServerUsers.CreateSetCommand(user, onServers.Split(' ', StringSplitOptions.RemoveEmptyEntries));
        var users = new ServerUsers([$"user app {string.Join(' ', command[5..])}"]);
        var live = Enumerable
            .Range(0, 3)
            .Aggregate(Converge(desired), (next, index) => next.WithServer(index, server => server with { Users = users }));

        live = live with { UnrotatedUsers = new AccessDrift(live, [new(user, inSecret.Split(' '), Error: null)]).FindUnrotatedUsers() };

        var warnings = live.Members.Select(member => new ApplyAccess(member.Index).Describe(live).Warning?.Text).OfType<string>().ToList();
        Assert.Equal(warningCount, warnings.Count);
        Assert.All(warnings, text => Assert.Matches("user app .* previous-token .* Secret own", text));
    }
}
