namespace GitOpsOperator.EndToEnd.Tests.Operations;

/// <summary>Sends requests between the two pods of a default installation, which has no viewer tokens.</summary>
public sealed class WebAccessTests
{
    [Fact]
    public async Task Other_pod_is_refused_while_the_standby_and_the_commands_reach_the_leader()
    {
        await using var user = await RemoteUserFixture.StartAsync(replicas: 2);
        var remote = await user.Commands.RunAsync(
            user.Commands.Administrator,
            ["status", "-o", "json"],
            TestContext.Current.CancellationToken
        );
        AssertLeaderAnswered(remote);
        var holder = await ReadAsync("lease/gitops-operator-default", "{.spec.holderIdentity}");
        var pods = (await ReadAsync("pods", "{.items[*].metadata.name}")).Split(' ');
        var leader = pods.Single(pod => holder.StartsWith(pod, StringComparison.Ordinal));
        var standby = pods.Single(pod => pod != leader);

        foreach (var (caller, target) in new[] { (standby, leader), (leader, standby) })
        {
            var address = await ReadAsync($"pod/{target}", "{.status.podIP}");
            var refused = await user.RunInPodAsync(caller, "status", "--server", $"http://{address}:8080");
            Assert.Contains("denied access. Omit --server", refused.Error, StringComparison.Ordinal);
            Assert.Equal((2, ""), (refused.ExitCode, refused.Output));
        }

        // The pod's ServiceAccount can read the Lease, but cannot forward ports.
        AssertLeaderAnswered(await user.RunInPodAsync(standby, "status", "-o", "json"));
        AssertLeaderAnswered(await user.RunInPodAsync(standby, "status", "-o", "json", "--server", "http://127.0.0.1:8080"));

        async Task<string> ReadAsync(string resource, string path) =>
            (await user.KubectlAsync("-n", OperatorAccess.Namespace, "get", resource, "-o", $"jsonpath={path}")).Trim();
    }

    private static void AssertLeaderAnswered(ProgramRun.Result result) =>
        Assert.Matches(@"""isActive"": ?true", result.Output + result.Error);
}
