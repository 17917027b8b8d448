using GitOpsOperator.Domains.Alertmanager.Reporting;
using static GitOpsOperator.Domains.Alertmanager.Tests.AlertmanagerTestStates;

namespace GitOpsOperator.Domains.Alertmanager.Tests.Assembling;

public sealed class SelectedConfigStatusTests
{
    private const string Spec = "alertmanagerConfigSelector: {}\nalertmanagerConfiguration: {name: base}";

    [Fact]
    public async Task Only_the_changed_config_is_not_running_its_commit_yet()
    {
        var (before, after) = (Commit("0123abcd", "chat"), Commit("4567cdef", "mail"));
        var live = await ReachedAsync(before);

        Assert.Equal(["base 0123abcd", "pay 0123abcd", "shop 0123abcd"], ListRunningCommits(before, live));
        Assert.Equal(["base 4567cdef", "pay ", "shop 4567cdef"], ListRunningCommits(after, await live.SeenByAsync(after)));
    }

    private static IEnumerable<string> ListRunningCommits(AlertmanagerDesired desired, AlertmanagerLive live) =>
        AlertmanagerReport
            .Create(desired, live, new Decision<ServerStep>.Converged(), note: null)
            .SelectedResources.Select(resource => $"{resource.Name.Split('/')[1]} {resource.RunningCommit}");

    private static AlertmanagerDesired Commit(string commit, string payReceiver) =>
        Desired(Spec, Route("base", "web"), Route("pay", payReceiver), Route("shop", "chat")) with
        {
            ResourceCommits = ImmutableDictionary<string, string>.Empty.Add("clusters/main.yaml", commit),
        };

    private static string Route(string name, string receiver) =>
        Config("monitoring", name, $"route: {{receiver: {receiver}}}\nreceivers: [{{name: {receiver}}}]");
}
