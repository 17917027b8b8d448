using GitOpsOperator.Domains.Etcd;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Sync.Budgets;

namespace GitOpsOperator.Forge.Tests;

/// <summary>After a merge, the operator updates the plan comment with the progress and result of the rollout.</summary>
[Tier(Tier.Long)]
public sealed partial class AfterTheMergeTests
{
    private const string File = ReviewedRepository.File;

    [GitHubFact]
    [Tier(Tier.Test)]
    public async Task Comment_shows_progress_then_the_result_and_is_not_updated_afterwards()
    {
        await using var repository = await ReviewedAsync();
        AssertPageHasComment(repository, PullStage.Reviewed);
        var commit = await repository.MergeAsync(7);

        await repository.PassAsync();
        Golden(repository, commit, "merged-not-yet-seen.md");

        var changed = Follow(repository, commit);
        Report(
            repository,
            changed,
            ClusterPhase.Progressing,
            "3/3 healthy, scaling 3→5",
            "add member orders-3 as a learner",
            ["promote orders-3 to voter"]
        );
        await repository.PassAsync();
        Golden(repository, commit, "progress.md");
        AssertPageHasComment(repository, PullStage.RollingOut);

        Report(repository, changed, ClusterPhase.Converged, "5/5 healthy");
        await repository.PassAsync();
        Golden(repository, commit, "result.md");

        Report(repository, changed, ClusterPhase.Blocked, "2/5 healthy");
        repository.Forge.Requests.Clear();
        await repository.PassAsync();

        // The operator lists only the open pull requests and the merge queue. It no longer requests the finished pull request.
        Assert.Equal(2, repository.Forge.Requests.Count);
        Assert.DoesNotContain(repository.Forge.Requests, request => request.Contains("/7", StringComparison.Ordinal));
        AssertPageHasComment(repository, PullStage.RolledOut);

        repository.Forget();
        await repository.PassAsync();
        AssertPageHasComment(repository, PullStage.RolledOut);
        Assert.False(repository.Pulls.IsLoading("clusters"));
    }

    private static void AssertPageHasComment(ReviewedRepository repository, PullStage stage)
    {
        var report = Assert.Single(repository.Pulls.List("clusters"));
        Assert.Equal((stage, "etcd/orders"), (report.Stage, $"{Assert.Single(report.Clusters)}"));
        Assert.StartsWith(report.Symbol, report.Text, StringComparison.Ordinal);
        Assert.Equal(repository.Comment(7), report.Text);
    }

    [GitHubFact]
    public async Task Merge_over_the_memory_budget_is_not_marked_done_and_is_tracked_later()
    {
        var time = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddYears(56));
        await using var repository = await ReviewedRepository.StartAsync(time);
        var account = new SharedBudget("memory", "limits.memoryBytes", 64 * 1024 * 1024, 0.25, ["clusters"])["clusters"];
        repository.Memory = new(account, TimeSpan.FromHours(1));
        repository.Forget();
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        await repository.PassAsync();
        Follow(repository, await repository.MergeAsync(7));

        using (var others = account.CreateClaim())
        {
            others.GrowUpTo(long.MaxValue);
            repository.Forget();
            await repository.PassAsync();
        }

        Assert.DoesNotContain("Done", repository.Comment(7), StringComparison.Ordinal);
        Assert.Contains("limits.memoryBytes", repository.Log, StringComparison.Ordinal);
        time.Advance(TimeSpan.FromMinutes(1));
        await repository.PassAsync();
        Assert.Contains("not yet observed", repository.Comment(7), StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Report_from_before_the_merge_is_not_used_as_its_result()
    {
        await using var repository = await ReviewedAsync();
        var commit = await repository.MergeAsync(7);
        Follow(repository, commit);
        Report(repository, "the commit before", ClusterPhase.Converged, "3/3 healthy");

        await repository.PassAsync();

        Assert.Contains("not yet observed", repository.Comment(7), StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Live_state_worse_than_at_review_time_is_reported_with_the_reason()
    {
        await using var repository = await ReviewedAsync();
        var commit = await repository.MergeAsync(7);
        var changed = Follow(repository, commit);
        Report(
            repository,
            changed,
            ClusterPhase.Blocked,
            "1/3 healthy, blocked",
            refusal: new(new("voters-answer"), "orders-1, orders-2 do not answer", "It resumes automatically once they do")
        );

        await repository.PassAsync();

        Golden(repository, commit, "worse-than-reviewed.md");
    }

    [GitHubFact]
    public async Task Tracking_resumes_after_a_restart_between_merge_and_result()
    {
        await using var repository = await ReviewedAsync();
        var commit = await repository.MergeAsync(7);
        await repository.PassAsync();
        repository.Forget();

        Report(repository, Follow(repository, commit), ClusterPhase.Converged, "5/5 healthy");
        await repository.PassAsync();

        Assert.StartsWith("**Done", repository.Headline(7), StringComparison.Ordinal);
        Assert.Single(repository.Comment(7).Split("add member orders-4 as a learner").Skip(1));
        repository.Forget();
        await repository.PassAsync();
        Assert.DoesNotContain(repository.Forge.Requests.TakeLast(3), request => request.StartsWith("PATCH", StringComparison.Ordinal));
    }

    [GitHubFact]
    public async Task Later_commit_that_changes_the_same_cluster_supersedes_the_merge()
    {
        await using var repository = await ReviewedAsync();
        await repository.MergeAsync(7);
        var later = repository.Git.Commit("Three again", (File, ReviewedRepository.Document(3)));
        await repository.FollowAsync();
        Follow(repository, later);

        await repository.PassAsync();

        Assert.StartsWith("**Incomplete: 1 cluster superseded", repository.Headline(7), StringComparison.Ordinal);
        Assert.Contains("| etcd/orders | superseded", repository.Comment(7), StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Later_commit_with_an_invalid_manifest_does_not_end_tracking()
    {
        await using var repository = await ReviewedAsync();
        var merged = Follow(repository, await repository.MergeAsync(7));
        repository.Clusters.AppliedRevision = repository.Git.Commit("A slip", (File, ReviewedRepository.Document(0)));
        await repository.FollowAsync();
        Report(repository, merged, ClusterPhase.Progressing, "4/5 healthy");

        await repository.PassAsync();

        Assert.StartsWith("**In progress: 1 cluster", repository.Headline(7), StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Changes_pushed_after_the_last_review_are_tracked()
    {
        await using var repository = await ReviewedAsync();
        repository.Propose(7, files: ("clusters/other.yaml", ReviewedRepository.Document(3, "other")));
        var commit = repository.MergeUnnoticed(7);
        await repository.PassAsync();
        await repository.FollowAsync();
        Report(repository, Follow(repository, commit), ClusterPhase.Converged, "3/3 healthy");

        await repository.PassAsync();

        Assert.StartsWith("**In progress: 1 cluster", repository.Headline(7), StringComparison.Ordinal);
        Assert.Contains("| etcd/other | not yet observed", repository.Comment(7), StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Merge_not_yet_fetched_at_startup_is_tracked_to_completion()
    {
        await using var repository = await ReviewedAsync();
        var commit = repository.MergeUnnoticed(7);
        repository.Forget();
        await repository.PassAsync();

        await repository.FollowAsync();
        Report(repository, Follow(repository, commit), ClusterPhase.Converged, "5/5 healthy");
        await repository.PassAsync();

        Assert.StartsWith("**Done: 1 cluster updated**", repository.Headline(7), StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Later_commit_to_another_cluster_in_the_same_file_does_not_end_tracking()
    {
        await using var repository = await ReviewedAsync();
        await repository.MergeAsync(7);
        var both = $"{ReviewedRepository.Document(5)}\n---\n{ReviewedRepository.Document(3, "stock")}";
        var later = repository.Git.Commit("Another cluster", (File, both));
        await repository.FollowAsync();
        Report(repository, Follow(repository, later), ClusterPhase.Progressing, "4/5 healthy");

        await repository.PassAsync();

        Assert.StartsWith("**In progress: 1 cluster", repository.Headline(7), StringComparison.Ordinal);
        Assert.Contains("| etcd/orders | being updated |", repository.Comment(7), StringComparison.Ordinal);
    }

    /// <summary>A waiting cluster still uses the commit before the merge, so its report contains that commit.</summary>
    [GitHubFact]
    public async Task Cluster_waiting_for_its_wave_is_reported_as_waiting()
    {
        await using var repository = await ReviewedAsync();
        Follow(repository, await repository.MergeAsync(7));
        var wave = new Blocker(new("wave-not-begun"), "it waits for the canary", "It resumes automatically then");
        Report(repository, "the commit before", ClusterPhase.Blocked, "3/3 healthy", refusal: wave);

        await repository.PassAsync();

        Assert.Contains("[wave-not-begun]: it waits for the canary", repository.Comment(7), StringComparison.Ordinal);
        Assert.DoesNotContain("not yet observed", repository.Comment(7), StringComparison.Ordinal);
    }

    /// <summary>The Prometheus is converged whether it loads or skips the rule, so its phase is not enough.</summary>
    [GitHubFact]
    public async Task Merged_PrometheusRule_is_done_only_when_it_is_active()
    {
        const string Prometheus = """
            apiVersion: monitoring.coreos.com/v1
            kind: Prometheus
            metadata: {name: main}
            spec: {ruleSelector: {}}
            """;
        const string Rule = """
            apiVersion: monitoring.coreos.com/v1
            kind: PrometheusRule
            metadata: {name: added}
            spec: {groups: [{name: a, rules: [{alert: Down, expr: up == 0}]}]}
            """;
        await using var repository = await ReviewedRepository.StartAsync();
        var own = repository.Git.Commit("A Prometheus", ("main.yaml", Prometheus));
        await repository.FollowAsync();
        repository.Propose(7, fork: true, files: ("rule.yaml", Rule));
        await repository.PassAsync();
        repository.Clusters.AppliedRevision = await repository.MergeAsync(7);
        var converged = new ClusterReport
        {
            Cluster = new("prometheus", "default", "main"),
            Revision = own,
            Desired = "",
            Phase = ClusterPhase.Converged,
            Summary = "1/1 ready",
        };

        repository.Clusters.Reports[converged.Cluster] = converged with
        {
            Skipped = [SkippedResource.Create("rule.yaml:1", "PrometheusRule default/added", "refused")],
        };
        await repository.PassAsync();
        Assert.StartsWith("**Waiting: 1 cluster on hold", repository.Headline(7), StringComparison.Ordinal);

        repository.Clusters.Reports[converged.Cluster] = converged;
        await repository.PassAsync();
        Assert.StartsWith("**Done: 1 cluster updated**", repository.Headline(7), StringComparison.Ordinal);
    }

    /// <summary>An invalid manifest is never applied, even if the valid manifests in the same commit have converged.</summary>
    [GitHubFact]
    public async Task Invalid_manifest_is_reported_until_a_later_commit_fixes_it()
    {
        const string Other = "clusters/other.yaml";
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Propose(7, files: [(File, ReviewedRepository.Document(5)), (Other, ReviewedRepository.Document(0, "other"))]);
        await repository.PassAsync();
        Report(repository, Follow(repository, await repository.MergeAsync(7)), ClusterPhase.Converged, "5/5 healthy");

        await repository.PassAsync();

        Assert.StartsWith("**Failed: 1 invalid manifest", repository.Headline(7), StringComparison.Ordinal);
        Assert.Contains("other.yaml:6:9", repository.Comment(7), StringComparison.Ordinal);
        var corrected = repository.Git.Commit("Corrected", (Other, ReviewedRepository.Document(1, "other")));
        await repository.FollowAsync();
        Follow(repository, corrected);
        await repository.PassAsync();
        Assert.StartsWith("**Superseded", repository.Headline(7), StringComparison.Ordinal);
    }

    /// <summary>The review already mentioned the maintenance window, so the wait is expected.</summary>
    [GitHubFact]
    public async Task Waiting_for_a_maintenance_window_is_not_reported_as_riskier()
    {
        await using var repository = await ReviewedAsync();
        var changed = Follow(repository, await repository.MergeAsync(7));
        Report(
            repository,
            changed,
            ClusterPhase.Blocked,
            "3/3 healthy",
            refusal: new(new("maintenance-window"), "the next window opens at 22:00", "It resumes automatically then")
        );

        await repository.PassAsync();

        Assert.Contains("waiting [maintenance-window]: the next window opens at 22:00", repository.Comment(7), StringComparison.Ordinal);
        Assert.DoesNotContain("riskier", repository.Comment(7).Split("<details>")[0], StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Tracking_completes_when_another_shard_manages_the_cluster()
    {
        await using var repository = await ReviewedAsync();
        repository.Clusters.OfOtherShards.Add(EtcdTestStates.Orders);
        Follow(repository, await repository.MergeAsync(7));

        await repository.PassAsync();

        Assert.StartsWith("**Incomplete: 1 cluster handled by another operator shard**", repository.Headline(7), StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Reviewed_plan_is_kept_until_the_rollout_completes()
    {
        await using var repository = await ReviewedAsync();
        var reviewed = repository.ReviewedPlans.Find(Read(ReviewedRepository.Document(5)));
        Assert.Equal(
            ("pull request 7", true, 0, 0),
            (reviewed!.ReviewedIn, reviewed.Completes, reviewed.ReplacementCount, reviewed.IrreversibleStepCount)
        );
        Assert.Null(repository.ReviewedPlans.Find(Read(ReviewedRepository.Document(4))));

        var commit = await repository.MergeAsync(7);
        await repository.PassAsync();
        Assert.Equal(reviewed, repository.ReviewedPlans.Find(Read(ReviewedRepository.Document(5))));

        Report(repository, Follow(repository, commit), ClusterPhase.Converged, "5/5 healthy");
        await repository.PassAsync();
        Assert.Null(repository.ReviewedPlans.Find(Read(ReviewedRepository.Document(5))));
    }

    [GitHubFact]
    public async Task Reviewed_plan_is_discarded_when_the_pull_request_is_updated_or_closed()
    {
        await using var repository = await ReviewedAsync();

        repository.Propose(7, files: (File, ReviewedRepository.Document(4)));
        await repository.PassAsync();
        Assert.Null(repository.ReviewedPlans.Find(Read(ReviewedRepository.Document(5))));
        Assert.NotNull(repository.ReviewedPlans.Find(Read(ReviewedRepository.Document(4))));

        repository.Forge.Pulls[7]["state"] = "closed";
        await repository.PassAsync();
        Assert.Null(repository.ReviewedPlans.Find(Read(ReviewedRepository.Document(4))));
    }

    [GitHubFact]
    public async Task Reviewed_plan_survives_an_unrelated_commit_to_the_same_manifest()
    {
        await using var repository = await ReviewedAsync();
        repository.Git.Commit("Add a label", (File, AddLabel(size: 3)));
        await repository.FollowAsync();

        await repository.PassAsync();

        Assert.Equal("pull request 7", repository.ReviewedPlans.Find(Read(AddLabel(size: 5)))?.ReviewedIn);

        static string AddLabel(int size) =>
            ReviewedRepository.Document(size).Replace("metadata:", "metadata:\n  labels: {team: shop}", StringComparison.Ordinal);
    }

    /// <summary>Without the reviewed plan, the operator would not hold a change that has become riskier.</summary>
    [GitHubFact]
    public async Task Reviewed_plan_is_kept_if_a_later_review_cannot_compute_the_plan()
    {
        await using var repository = await ReviewedAsync();
        var reviewed = repository.ReviewedPlans.Find(Read(ReviewedRepository.Document(5)));
        repository.Clusters.BeforePlan = () => throw new InvalidOperationException("a bug");

        await repository.PassAsync();

        Assert.NotNull(reviewed);
        Assert.Equal(reviewed, repository.ReviewedPlans.Find(Read(ReviewedRepository.Document(5))));
    }

    internal static ClusterManifest Read(string document) =>
        Assert.Single(
            new ManifestReader(new EtcdModule().Kinds).Read([new(File, "b10b", System.Text.Encoding.UTF8.GetBytes(document))]).Manifests
        );

    private static async Task<ReviewedRepository> ReviewedAsync()
    {
        var repository = await ReviewedRepository.StartAsync();
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        await repository.PassAsync();
        Assert.Contains("Safe", repository.Comment(7), StringComparison.Ordinal);
        return repository;
    }

    /// <summary>Makes the clusters use the given revision.</summary>
    /// <returns>The commit that last changed the manifest.</returns>
    private static string Follow(ReviewedRepository repository, string revision)
    {
        repository.Clusters.AppliedRevision = revision;
        return repository.Mirror.FindLastChanges(revision, [new(File)])[new(File)];
    }

    private static void Report(
        ReviewedRepository repository,
        string revision,
        ClusterPhase phase,
        string headline,
        string? step = null,
        string[]? remaining = null,
        Blocker? refusal = null
    ) =>
        repository.Clusters.Reports[EtcdTestStates.Orders] = new()
        {
            Cluster = EtcdTestStates.Orders,
            Revision = revision,
            Desired = "",
            Phase = phase,
            Summary = headline,
            CurrentStep = step,
            Remaining = [.. remaining ?? []],
            Blocker = refusal,
        };

    private static void Golden(ReviewedRepository repository, string commit, string file) =>
        GoldenComments.Matches(
            file,
            Head().Replace(repository.Comment(7).Replace(commit[..8], "COMMIT", StringComparison.Ordinal), "(at HEAD)")
        );

    // The ID of the reviewed commit differs in each test run.
    [System.Text.RegularExpressions.GeneratedRegex(@"\(at [0-9a-f]{8}\)")]
    private static partial System.Text.RegularExpressions.Regex Head();
}
