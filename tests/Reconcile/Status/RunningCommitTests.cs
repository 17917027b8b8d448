namespace GitOpsOperator.Reconcile.Tests.Status;

public sealed class RunningCommitTests
{
    /// <param name="states">The state and the commit of one resource in successive reports.</param>
    [Theory]
    [InlineData("active a, loading b", "a", null)]
    [InlineData("active a, refused b, refused c", "a", "c")]
    [InlineData("active a, loading b, refused b", "a", "b")]
    [InlineData("active a, refused b, active c", "c", null)]
    [InlineData("active a, refused a", "a", null)]
    [InlineData("active a, skipped b", null, "b")]
    [InlineData("active a, loading b, refused c", null, "c")]
    public void Resource_keeps_the_commit_of_its_last_loaded_version(string states, string? running, string? refused)
    {
        var status = new ClusterStatus(new("prometheus", "default", "main"), _ => { }, () => { }, TimeProvider.System);

        foreach (var words in states.Split(", ").Select(state => state.Split(' ')))
        {
            var resource = new SelectedResourceReport("PodMonitor default/api", "api.yaml:1", words[0] == "active", words[0])
            {
                IsIncluded = words[0] != "skipped",
                IsRefused = words[0] is "refused" or "skipped",
                Commit = words[1],
                RunningCommit = words[0] == "active" ? words[1] : null,
            };
            status.Publish(
                ClusterReport.CreateUnobserved(new("prometheus", "default", "main"), "a") with
                {
                    SelectedResources = [resource],
                }
            );
        }

        var result = Assert.Single(status.Report!.SelectedResources);
        Assert.Equal((running, refused), (result.RunningCommit, result.RefusedCommit));
    }
}
