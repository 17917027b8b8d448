using GitOpsOperator.Operator.Commands;
using GitOpsOperator.Operator.Commands.Running;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Tests.Outputs.Page;
using GitOpsOperator.Operator.Tests.Running;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Reconcile.Reporting;

namespace GitOpsOperator.Operator.Tests.Commands;

/// <summary>Tests the output of <c>plan</c> for a cluster that the running operator cannot currently change.</summary>
[Tier(Tier.Test)]
public sealed class LivePlansTests
{
    /// <summary>A user who runs <c>plan</c> while the window is closed wants to see the steps that will run when it opens.</summary>
    [Theory]
    [InlineData("maintenance-window", PlanVerdict.Changes)]
    [InlineData("operator-stopped", PlanVerdict.Changes)]
    [InlineData("quorum-lost", PlanVerdict.Waits)]
    public async Task Plan_shows_changes_despite_a_closed_window_or_stop_but_waits_on_quorum_loss(string rule, PlanVerdict verdict)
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

        var plans = await LivePlans.PlanRepositoriesAsync(configuration, operators, loss: null, TestContext.Current.CancellationToken);

        Assert.Equal(verdict, Assert.Single(plans.Answers).Verdict);
    }
}
