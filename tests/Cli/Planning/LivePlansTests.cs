using GitOpsOperator.Cli.Planning;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.OperatorKit.Page;

namespace GitOpsOperator.Cli.Tests.Planning;

/// <summary>Tests the output of <c>plan</c> for a cluster that the running operator cannot currently change.</summary>
[Tier(Tier.Test)]
public sealed class LivePlansTests
{
    /// <summary>The command ignores an error of the warm-up, and would only become slower.</summary>
    [Fact]
    public async Task Warm_up_throws_no_exception() => Assert.Null(await Record.ExceptionAsync(() => PlanWarmUp.RunAsync(Modules.Create)));

    /// <summary>A user who runs <c>plan</c> while the window is closed wants to see the steps that will run when it opens.</summary>
    [Theory]
    [InlineData("maintenance-window", ExitCode.Changes)]
    [InlineData("operator-stopped", ExitCode.Changes)]
    [InlineData("write-refused", ExitCode.Progressing)]
    [InlineData("write-forbidden", ExitCode.Progressing)]
    [InlineData("quorum-lost", ExitCode.Progressing)]
    public async Task Plan_shows_changes_despite_a_closed_window_or_stop_but_waits_on_quorum_loss(string rule, ExitCode code)
    {
        await using var world = await OperatorWorld.StartAsync();
        var running = new PageSample(healthy: 0);
        running.Add(
            "platform",
            new()
            {
                Cluster = new("etcd", "default", "orders"),
                Revision = world.Head,
                Desired = "",
                Phase = ClusterPhase.Blocked,
                Summary = "",
                Blocker = new(new(rule), "it cannot be now", "It resumes automatically"),
            }
        );
        await using var page = await ServedPage.StartAsync(running);
        using var operators = new OperatorShards(new("default/default", page.Address, "", null, TimeProvider.System));
        var configuration = new OperatorConfiguration(Modules.Create())
        {
            Kubeconfig = world.Kubeconfig,
            Repositories = [new() { Name = "platform", Url = world.RepositoryUrl }],
        };

        var result = new CommandResult();
        await using var session = await LiveClusterSession.BeginAsync(configuration, new(new()), TestContext.Current.CancellationToken);

        await new LiveResults(session, result, loss: null).AddResultsForNewestCommitsAsync(
            operators,
            TestContext.Current.CancellationToken
        );

        Assert.Equal((1, code), (result.Clusters.Count, ExitCodes.From(result.Verdict)));
    }
}
