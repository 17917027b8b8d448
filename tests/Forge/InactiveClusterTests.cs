using GitOpsOperator.Domains.Etcd;
using GitOpsOperator.Domains.Etcd.Live.Desired;
using GitOpsOperator.Domains.Etcd.Reporting;
using GitOpsOperator.Domains.Etcd.Spec;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Drift.Owners;
using GitOpsOperator.Reconcile.Reviews;

namespace GitOpsOperator.Forge.Tests;

/// <summary>
/// Tests pull requests for clusters that the operator deliberately leaves unchanged: suspended, hibernating, deleted or in report mode.
/// Plans and reports both come from the real planner.
/// </summary>
[Tier(Tier.Long)]
public sealed class InactiveClusterTests
{
    private const string File = ReviewedRepository.File;
    private const string Suspend = "  suspend: true";
    private const string Hibernate = "  hibernate: true";
    private const string Report = "  mode: report";

    private static readonly DriftFact Edit = new("Service/orders-peers", "spec.x", DriftClass.Drift, "1", "2", null, true, "reverted");

    [GitHubTheory]
    [InlineData("", 3, Suspend, "Suspended: ", "Done: 1 cluster suspended")]
    [InlineData(Suspend, 5, Suspend, "Suspended: ", "Waiting: 1 cluster on hold")]
    [InlineData(Suspend, 5, "", "Safe: ", "Done: 1 cluster updated")]
    [InlineData("", 3, Hibernate, "Outage: ", "Done: 1 cluster updated")]
    [InlineData(Hibernate, 5, Hibernate, "Suspended: ", "Incomplete: 1 cluster suspended")]
    [InlineData(Hibernate, 3, "", "Safe: ", "Done: 1 cluster updated")]
    [InlineData("", 3, Report, "Safe: ", "Done: 1 cluster updated")]
    public async Task Change_passes_the_check_and_its_comment_finishes(string before, int size, string after, string heading, string result)
    {
        await using var repository = await StartAsync(before);

        await AssertPassesAsync(repository, ReviewedRepository.Document(size, more: after), heading, result);
    }

    [GitHubFact]
    public async Task Drift_in_report_mode_does_not_hold_a_pull_request()
    {
        await using var repository = await StartAsync(Report);
        AddDrift(repository);

        await AssertPassesAsync(repository, WithAnnotation("note: hello", Report), "", "Done: 1 cluster updated", AddDrift);
    }

    [GitHubFact]
    public async Task Deletion_passes_the_check_and_its_comment_finishes()
    {
        await using var repository = await StartAsync("");
        var uid = repository.Clusters.Live[EtcdTestStates.Orders].Record!.Incarnation;

        await AssertPassesAsync(repository, WithAnnotation($"{ClusterManifest.TombstoneAnnotation}: {uid}"), "", "Done: 1 cluster updated");
    }

    [GitHubTheory]
    [Tier(Tier.Test)]
    [InlineData(true, "No changes needed for 1 of 2 clusters")]
    [InlineData(false, "Stops managing 1 of 2 clusters, which will keep running")]
    public async Task Removed_manifest_leaves_a_running_cluster_only_until_the_deletion_has_finished(bool isFinished, string headline)
    {
        await using var repository = await StartAsync("");
        var running = repository.Clusters.Live[EtcdTestStates.Orders];
        var manifest = WithAnnotation($"{ClusterManifest.TombstoneAnnotation}: {running.Record!.Incarnation}", "  deletionPolicy: Delete");
        repository.Git.Commit("Delete", (File, manifest), ("clusters/other.yaml", ReviewedRepository.Document(3, "other")));
        await repository.FollowAsync();
        var desired = RunPlanner(repository, manifest, "deletion");
        var live = isFinished ? repository.Clusters.Live[EtcdTestStates.Orders] : running;
        repository.Clusters.Reports[EtcdTestStates.Orders] = EtcdReport.Create(desired, live, EtcdTestStates.Next(desired, live), null);
        repository.Propose(7, files: (File, null));

        await repository.PassAsync();

        Assert.Equal(headline, Assert.Single(repository.Forge.Statuses).Description);
        Assert.Equal(isFinished, repository.Comment(7).Contains("already deleted", StringComparison.Ordinal));
        Assert.Equal(!isFinished, repository.Comment(7).Contains("keeps running", StringComparison.Ordinal));
    }

    /// <summary>In both states, the planner stops before it reaches the rule that rejects the change.</summary>
    [GitHubTheory]
    [InlineData(Hibernate, Hibernate, Hibernate + "\n  tls: {}")]
    [InlineData(Report, "3.5.16", "3.7.0")]
    public async Task Forbidden_change_fails_the_check_and_is_not_done_after_a_forced_merge(string state, string was, string becomes)
    {
        await using var repository = await StartAsync(state);
        AddDrift(repository);
        var manifest = ReviewedRepository.Document(3, more: state).Replace(was, becomes, StringComparison.Ordinal);
        repository.Propose(7, files: (File, manifest));

        await repository.PassAsync();
        Assert.Equal("failure", Assert.Single(repository.Forge.Statuses).State);

        await MergeAsync(repository, manifest, AddDrift);
        Assert.Matches("Waiting: 1 cluster on hold|Failed: 1 cluster blocked", repository.Headline(7));
    }

    [GitHubFact]
    public async Task Change_that_is_held_in_report_mode_is_not_done()
    {
        await using var repository = await StartAsync(Report);
        var manifest = ReviewedRepository.Document(1, more: Report);
        repository.Propose(7, files: (File, manifest));
        await repository.PassAsync();

        await MergeAsync(repository, manifest, AddDrift, new("pull request 7", true, null, false, 0, RemovalCount: 0, 0, 0));

        Assert.NotNull(repository.Clusters.Live[EtcdTestStates.Orders].Record!.Held);
        Assert.Equal("worse-than-reviewed", repository.Clusters.Reports[EtcdTestStates.Orders].Blocker?.Rule);
        Assert.StartsWith("**Waiting: 1 cluster on hold", repository.Headline(7), StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Change_to_a_hibernating_cluster_is_not_reported_as_applied_after_a_restart()
    {
        await using var repository = await StartAsync(Hibernate);
        var manifest = ReviewedRepository.Document(5, more: Hibernate);
        repository.Propose(7, files: (File, manifest));
        await repository.PassAsync();

        await MergeAsync(repository, manifest, restarted => restarted.Forget());

        Assert.StartsWith("**Incomplete: 1 cluster suspended**", repository.Headline(7), StringComparison.Ordinal);
    }

    private static async Task AssertPassesAsync(
        ReviewedRepository repository,
        string manifest,
        string heading,
        string result,
        Action<ReviewedRepository>? afterwards = null
    )
    {
        repository.Propose(7, files: (File, manifest));

        await repository.PassAsync();
        var status = Assert.Single(repository.Forge.Statuses);
        Assert.True(status.State == "success", repository.Comment(7));
        Assert.StartsWith(heading, status.Description, StringComparison.Ordinal);

        await MergeAsync(repository, manifest, afterwards);
        Assert.StartsWith($"**{result}**", repository.Headline(7), StringComparison.Ordinal);
        Assert.DoesNotContain("is waiting", repository.Comment(7), StringComparison.Ordinal);
    }

    /// <summary>Merges the pull request, runs the planner until it stops, and updates the comment.</summary>
    private static async Task MergeAsync(
        ReviewedRepository repository,
        string manifest,
        Action<ReviewedRepository>? afterwards,
        ReviewedPlan? reviewed = null
    )
    {
        var merge = repository.Clusters.AppliedRevision = await repository.MergeAsync(7);
        var desired = RunPlanner(repository, manifest, repository.Mirror.FindLastChanges(merge, [new(File)])[new(File)], reviewed);
        afterwards?.Invoke(repository);
        repository.Clusters.Desired[EtcdTestStates.Orders] = desired;
        var live = repository.Clusters.Live[EtcdTestStates.Orders];
        repository.Clusters.Reports[EtcdTestStates.Orders] = EtcdReport.Create(desired, live, EtcdTestStates.Next(desired, live), null);
        await repository.PassAsync();
    }

    private static async Task<ReviewedRepository> StartAsync(string fields)
    {
        var repository = await ReviewedRepository.StartAsync();
        var manifest = ReviewedRepository.Document(3, more: fields);
        if (fields.Length > 0)
        {
            repository.Git.Commit("Before", (File, manifest));
            await repository.FollowAsync();
        }

        RunPlanner(repository, manifest, "before");
        return repository;
    }

    private static EtcdDesired RunPlanner(ReviewedRepository repository, string manifest, string commit, ReviewedPlan? reviewed = null)
    {
        var read = new ManifestReader(new EtcdModule().Kinds).Read([new(File, commit, System.Text.Encoding.UTF8.GetBytes(manifest))]);
        var desired = EtcdDomain.CreateDesired(
            new OwnerId("default"),
            (EtcdClusterManifest)Assert.Single(read.Manifests),
            new("", commit) { ReviewedPlan = reviewed }
        );
        repository.Clusters.Live[EtcdTestStates.Orders] = EtcdTestStates.AtRest(desired, repository.Clusters.Live[EtcdTestStates.Orders]);
        return desired;
    }

    private static void AddDrift(ReviewedRepository repository) =>
        repository.Clusters.Live[EtcdTestStates.Orders] = repository.Clusters.Live[EtcdTestStates.Orders] with { Drifts = [Edit] };

    private static string WithAnnotation(string annotation, string fields = "") =>
        ReviewedRepository
            .Document(3, more: fields)
            .Replace("  name: orders", $"  name: orders\n  annotations:\n    {annotation}", StringComparison.Ordinal);
}
