using GitOpsOperator.Sandbox.Controllers.Deployments;

namespace GitOpsOperator.Sandbox.Tests;

public sealed class DeploymentPlanTests
{
    [Theory]
    [InlineData("", 2, "")]
    [InlineData("new-ready", 1, "")]
    [InlineData("new-ready new-ready", 0, "")]
    [InlineData("new-ready new-ready new-unready", 0, "new-unready")]
    [InlineData("old-ready old-ready", 1, "")]
    [InlineData("old-ready old-ready new-unready", 0, "")]
    [InlineData("old-ready old-ready new-ready", 0, "old-ready")]
    [InlineData("old-ready new-ready new-ready", 0, "old-ready")]
    [InlineData("old-unready new-ready", 1, "old-unready")]
    [InlineData("new-failed new-ready", 1, "new-failed")]
    public void Rollout_surges_by_at_most_one_pod_and_keeps_ready_replicas_available(string pods, int create, string delete)
    {
        var deployment = new V1Deployment
        {
            Metadata = new() { Name = "web", Uid = "1" },
            Spec = new() { Replicas = 2 },
        };
        var owned = pods.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select((pod, index) => Pod($"{index}", pod.Split('-'))).ToList();
        var actions = DeploymentPlan.Next(deployment, owned, "new");
        Assert.Equal(create, actions.Create);
        Assert.Equal(delete, string.Join(' ', actions.Delete.Select(pod => pod.Metadata.Annotations["is"])));
    }

    private static V1Pod Pod(string name, string[] description) =>
        new()
        {
            Metadata = new()
            {
                Name = name,
                Labels = new Dictionary<string, string> { [DeploymentPlan.HashLabel] = description[0] },
                Annotations = new Dictionary<string, string> { ["is"] = string.Join('-', description) },
            },
            Status = new()
            {
                Phase = description[1] == "failed" ? "Failed" : "Running",
                Conditions = [new() { Type = "Ready", Status = description[1] == "ready" ? "True" : "False" }],
            },
        };
}
