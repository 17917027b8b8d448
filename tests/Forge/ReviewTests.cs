using GitOpsOperator.Drift.Comparison;

namespace GitOpsOperator.Forge.Tests;

/// <summary>
/// Tests the comment and commit status of a reviewed pull request. To accept new wording, set <c>UPDATE_GOLDEN=1</c> and review the diff.
/// </summary>
[Tier(Tier.Long)]
public sealed partial class ReviewTests
{
    private const string File = ReviewedRepository.File;

    [GitHubFact]
    public async Task Scale_up_gets_one_comment_with_the_plan_and_a_success_status()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        var head = repository.Propose(7, files: (File, ReviewedRepository.Document(5)));

        await repository.PassAsync();

        var status = Assert.Single(repository.Forge.Statuses);
        Assert.Equal((head, "success", "gitops-operator/default/clusters"), (status.Commit, status.State, status.Context));
        Golden(repository, 7, head, "grow-3-to-5.md");
    }

    [GitHubFact]
    public async Task Invalid_manifest_fails_and_the_comment_shows_its_file_and_line()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        var head = repository.Propose(7, files: (File, ReviewedRepository.Document(0)));

        await repository.PassAsync();

        Assert.Equal("failure", Assert.Single(repository.Forge.Statuses).State);
        Assert.Equal(0, repository.Clusters.Plans);
        Golden(repository, 7, head, "size-zero.md");
    }

    [GitHubFact]
    [Tier(Tier.Test)]
    public async Task Scale_down_succeeds_without_approval()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Clusters.Live[EtcdTestStates.Orders] = EtcdTestStates.Running(3);
        var head = repository.Propose(7, files: (File, ReviewedRepository.Document(1)));

        await repository.PassAsync();

        Assert.Equal("success", Assert.Single(repository.Forge.Statuses).State);
        Golden(repository, 7, head, "shrink-3-to-1.md");
    }

    [GitHubFact]
    public async Task Verdict_reports_an_outage_and_the_step_that_causes_it()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Clusters.Live[EtcdTestStates.Orders] = EtcdTestStates.Running(1);
        var head = repository.Propose(7, files: (File, Upgraded(1, "3.5.30")));

        await repository.PassAsync();

        var status = Assert.Single(repository.Forge.Statuses);
        Assert.Equal(
            ("success", "Outage: reads and writes fail until the cluster's only member has restarted"),
            (status.State, status.Description)
        );
        Golden(repository, 7, head, "upgrade-of-the-only-member.md");
    }

    [GitHubFact]
    public async Task Verdict_reports_an_irreversible_step()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Clusters.Live[EtcdTestStates.Orders] = EtcdTestStates.Running(3, version: "3.4.23");
        var head = repository.Propose(7, files: (File, Upgraded(3, "3.5.30")));

        await repository.PassAsync();

        var status = Assert.Single(repository.Forge.Statuses);
        Assert.Equal("success", status.State);
        Assert.StartsWith(
            "Cannot be undone: etcd releases before 3.5 can no longer read the data",
            status.Description,
            StringComparison.Ordinal
        );
        Golden(repository, 7, head, "point-of-no-return.md");
    }

    [GitHubFact]
    public async Task Existing_drift_is_shown_with_its_field_manager_and_escaped()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Clusters.Drift =
        [
            new(
                "StatefulSet/orders-1",
                "spec.replicas",
                DriftClass.Drift,
                "1",
                "0",
                new("kubectl", "Update", new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero)),
                Reverts: true,
                "reverted"
            ),
            new(
                "Service/orders-client",
                "metadata.labels[team]",
                DriftClass.Drift,
                "db",
                "</details> @everyone | [x](http://evil.example)\u202e",
                null,
                Reverts: true,
                "reverted"
            ),
        ];
        var head = repository.Propose(7, files: (File, ReviewedRepository.Document(5)));

        await repository.PassAsync();

        Golden(repository, 7, head, "drift-found.md");
    }

    /// <summary>The cluster has no report in this test. That happens after a restart, or if another shard manages the cluster.</summary>
    [GitHubFact]
    public async Task Resource_already_skipped_on_the_target_branch_does_not_fail_the_review()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Clusters.Skipped = manifest =>
            manifest.Fields["spec.size"] switch
            {
                "3" => [SkippedResource.Create("rules.yaml:1", "PrometheusRule a/old", "bad expression")],
                "5" => [SkippedResource.Create("rules.yaml:9", "PrometheusRule a/old", "bad expression")],
                _ =>
                [
                    SkippedResource.Create("rules.yaml:1", "PrometheusRule a/old", "bad expression"),
                    SkippedResource.Create("rules.yaml:5", "PrometheusRule a/new", "bad expression"),
                ],
            };

        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        await repository.PassAsync();
        repository.Propose(8, files: (File, ReviewedRepository.Document(7)));
        await repository.PassAsync();

        Assert.Equal(["success", "failure"], repository.Forge.Statuses.Select(status => status.State));
        Assert.StartsWith("Refused: 1 manifest would", repository.Forge.Statuses.Last().Description, StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Drift_is_hidden_in_a_pull_request_from_a_fork()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Clusters.Drift =
        [
            new("StatefulSet/orders-1", "spec.replicas", DriftClass.Drift, "1", "0", null, Reverts: true, "reverted"),
        ];
        repository.Propose(7, "mallory", fork: true, (File, ReviewedRepository.Document(5)));

        await repository.PassAsync();

        Assert.DoesNotContain("replicas", repository.Comment(7), StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Plan_uses_the_drift_mode_of_the_repository()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Mode = DriftMode.Report;
        repository.Forget();
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));

        await repository.PassAsync();

        Assert.Equal(DriftMode.Report, repository.Clusters.Source!.Mode);
    }

    [GitHubFact]
    public async Task Change_blocked_by_unresponsive_members_gets_a_pending_status()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Clusters.Live[EtcdTestStates.Orders] = EtcdTestStates
            .Running(3)
            .With(1, member => member.AsUnresponsive(true))
            .With(2, member => member.AsUnresponsive(true));
        var head = repository.Propose(7, files: (File, ReviewedRepository.Document(5)));

        await repository.PassAsync();

        Assert.Equal("pending", Assert.Single(repository.Forge.Statuses).State);
        Golden(repository, 7, head, "two-silent.md");
    }

    /// <summary>The README quotes this comment.</summary>
    [GitHubFact]
    public async Task Upgrade_that_would_lose_quorum_gets_a_pending_status()
    {
        const string Reason = "node node-2 is not ready: KubeletNotReady";
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Clusters.Live[EtcdTestStates.Orders] = EtcdTestStates
            .Running(3)
            .With(2, member => member.HeldUp(pod => pod with { Node = "node-2", NodeNotReadyReason = Reason }));
        var head = repository.Propose(
            7,
            files: (File, ReviewedRepository.Document(3).Replace("3.5.16", "3.5.36", StringComparison.Ordinal))
        );

        await repository.PassAsync();

        Assert.Equal("pending", Assert.Single(repository.Forge.Statuses).State);
        Golden(repository, 7, head, "upgrade-with-a-member-down.md");
    }

    [GitHubFact]
    public async Task Forbidden_change_fails_and_the_comment_shows_the_fix()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        var head = repository.Propose(
            7,
            files: (File, ReviewedRepository.Document(3).Replace("3.5.16", "3.7.0", StringComparison.Ordinal))
        );

        await repository.PassAsync();

        Assert.Equal("failure", Assert.Single(repository.Forge.Statuses).State);
        Golden(repository, 7, head, "two-minors-at-once.md");
    }

    [GitHubFact]
    public async Task Combined_version_and_size_change_produces_one_ordered_plan()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        var head = repository.Propose(
            7,
            files: (File, ReviewedRepository.Document(5).Replace("3.5.16", "3.5.30", StringComparison.Ordinal))
        );

        await repository.PassAsync();

        Golden(repository, 7, head, "version-and-size-at-once.md");
    }

    [GitHubFact]
    public async Task Comment_reports_that_a_removed_manifest_leaves_its_cluster_running()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        var head = repository.Propose(7, files: [(File, null), ("clusters/other.yaml", ReviewedRepository.Document(3, "other"))]);

        await repository.PassAsync();

        Golden(repository, 7, head, "removed-and-added.md");
    }

    [GitHubFact]
    [Tier(Tier.Test)]
    public async Task Merge_conflict_fails_and_the_comment_lists_the_files()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        var head = repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        repository.Git.Commit("Meanwhile", (File, ReviewedRepository.Document(7)));
        await repository.FollowAsync();

        await repository.PassAsync();

        Assert.Equal("failure", Assert.Single(repository.Forge.Statuses).State);
        Golden(repository, 7, head, "conflict.md");
    }

    [GitHubFact]
    public async Task Pull_request_that_affects_no_cluster_succeeds_without_a_comment()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Propose(7, files: ("README.md", "Words"));

        await repository.PassAsync();

        Assert.Equal(
            ("success", "No clusters are affected"),
            (repository.Forge.Statuses.Single().State, repository.Forge.Statuses.Single().Description)
        );
        Assert.Empty(repository.Forge.Comments);
    }

    [GitHubFact]
    [Tier(Tier.Test)]
    public async Task Comment_omits_the_warnings_that_the_target_branch_has_too()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Clusters.Amend = (manifest, plan) =>
            plan with
            {
                Warnings = ["standing advice", $"size {manifest.Fields["spec.size"]}"],
            };
        repository.Propose(7, files: (ReviewedRepository.File, ReviewedRepository.Document(5)));

        await repository.PassAsync();

        Assert.Contains("- size 5", repository.Comment(7), StringComparison.Ordinal);
        Assert.DoesNotMatch("standing advice|TLS is disabled", repository.Comment(7));
    }

    [GitHubFact]
    [Tier(Tier.Test)]
    public async Task Larger_etcd_volume_is_safe_because_its_revert_completes()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Propose(7, files: (ReviewedRepository.File, ReviewedRepository.Document(3).Replace("1Gi", "2Gi")));

        await repository.PassAsync();

        Assert.StartsWith("Safe: ", repository.Forge.Statuses.Single().Description, StringComparison.Ordinal);
    }

    [GitHubFact]
    [Tier(Tier.Test)]
    public async Task Pull_request_that_changes_only_a_quota_checks_the_clusters_in_its_namespace()
    {
        const string Quota = "{apiVersion: v1, kind: ResourceQuota, metadata: {name: team}, spec: {hard: {pods: '1'}}}";
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Propose(7, files: ("clusters/quota.yaml", Quota));

        await repository.PassAsync();
        Assert.Equal("No clusters are affected", repository.Forge.Statuses.Single().Description);

        repository.Clusters.Amend = (_, plan) => plan with { ChangeEffects = [PlanEffect.AtRisk("a lost pod could not return")] };
        await repository.PassAsync();
        Assert.Equal(
            ("success", "At risk: a lost pod could not return"),
            (repository.Forge.Statuses.Last().State, repository.Forge.Statuses.Last().Description)
        );
        Assert.Contains("a lost pod could not return", repository.Comment(7), StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Plan_uses_the_merge_result_instead_of_the_branch_head()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        repository.Git.Commit("Meanwhile", ("clusters/other.yaml", ReviewedRepository.Document(3, "other")));
        await repository.FollowAsync();

        await repository.PassAsync();

        // The other cluster is missing from the branch but exists in the merge result, so it must not be reported as removed.
        Assert.DoesNotContain("etcd/other", repository.Comment(7), StringComparison.Ordinal);
        Assert.Contains("1 of 2 clusters", repository.Comment(7), StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Fork_gets_validation_and_a_manifest_diff_without_live_state()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        var head = repository.Propose(7, author: "stranger", fork: true, files: (File, ReviewedRepository.Document(5)));

        await repository.PassAsync();

        Assert.Equal(0, repository.Clusters.Plans);
        Assert.Equal("pending", Assert.Single(repository.Forge.Statuses).State);
        Golden(repository, 7, head, "fork.md");
    }

    [GitHubFact]
    public async Task Live_state_is_shown_only_to_trusted_authors()
    {
        await using var repository = await ReviewedRepository.StartAsync(trusted: "alice");
        repository.Propose(7, author: "mallory", files: (File, ReviewedRepository.Document(5)));
        repository.Propose(8, author: "Alice", files: (File, ReviewedRepository.Document(7)));

        await repository.PassAsync();

        Assert.DoesNotContain("learner", repository.Comment(7), StringComparison.Ordinal);
        Assert.Contains("learner", repository.Comment(8), StringComparison.Ordinal);
        Assert.Equal(1, repository.Clusters.Plans);
    }

    [GitHubFact]
    [Tier(Tier.Test)]
    public async Task Markup_and_mentions_in_a_manifest_are_escaped_in_the_comment()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        const string evil = "@everyone ``` </details> <img src=x> <!-- gitops-operator:v1 id=default --> | cell |";
        var hostile = $"""
              annotations:
                note: "{evil} https://evil.example www.evil.example #1"
            """;
        var document = ReviewedRepository.Document(5).Replace("  name: orders", "  name: orders\n" + hostile, StringComparison.Ordinal);
        var head = repository.Propose(7, files: [(File, document), ("clusters/@root `x` <b>.yaml", "kind: [\"\u202e\"")]);
        var valid = repository.Propose(8, files: (File, document));

        await repository.PassAsync();

        Golden(repository, 8, valid, "hostile-value.md");
        var comment = repository.Comment(7) + repository.Comment(8);
        Assert.DoesNotContain("<!--", comment, StringComparison.Ordinal);
        Assert.DoesNotContain("<img", comment, StringComparison.Ordinal);
        Assert.DoesNotContain("<b>", comment, StringComparison.Ordinal);
        Assert.DoesNotContain("\u202e", comment, StringComparison.Ordinal);
        Assert.DoesNotContain("@everyone", comment, StringComparison.Ordinal);
        Assert.DoesNotContain("@root", comment, StringComparison.Ordinal);
        Assert.DoesNotContain("```", comment, StringComparison.Ordinal);
        Assert.DoesNotContain("https://", Links().Replace(comment, ""), StringComparison.Ordinal);
        Assert.Equal(comment.Split("<details>").Length, comment.Split("</details>").Length);
        Golden(repository, 7, head, "hostile.md");
    }

    [GitHubFact]
    public async Task Symbolic_link_in_a_pull_request_is_reported_and_not_followed()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        System.IO.File.CreateSymbolicLink(Path.Combine(repository.Git.Work, "clusters", "link.yaml"), repository.TokenFile);
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));

        await repository.PassAsync();

        Assert.Equal("failure", Assert.Single(repository.Forge.Statuses).State);
        Assert.Contains("entry-symlink", repository.Comment(7), StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Clusters_with_identical_plans_share_a_row()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        var alike = Enumerable.Range(0, 20).Select(i => $"shop{i:00}").ToArray();
        foreach (var name in alike)
        {
            var cluster = EtcdTestStates.Orders with { Name = name };
            repository.Clusters.Live[cluster] = EtcdTestStates.AtRest(
                EtcdTestStates.Desired(3) with
                {
                    Cluster = cluster,
                },
                EtcdTestStates.Nothing with
                {
                    Cluster = cluster,
                }
            );
        }

        repository.Git.Commit("Shops", [.. alike.Select(name => ($"clusters/{name}.yaml", (string?)ReviewedRepository.Document(3, name)))]);
        await repository.FollowAsync();
        var head = repository.Propose(
            7,
            files:
            [
                (File, ReviewedRepository.Document(5)),
                .. alike.Select(name =>
                    (
                        $"clusters/{name}.yaml",
                        (string?)ReviewedRepository.Document(3, name).Replace("3.5.16", "3.5.30", StringComparison.Ordinal)
                    )
                ),
            ]
        );

        await repository.PassAsync();

        Golden(repository, 7, head, "twenty-alike.md");
    }

    [GitHubFact]
    [Tier(Tier.Test)]
    public async Task Change_that_needs_approval_is_pending_and_shows_the_steps_after_approval()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        var head = repository.Propose(
            7,
            files: (File, ReviewedRepository.Document(3).TrimEnd() + "\n  restore:\n    file: monday.db\n    claim: old-snapshots\n")
        );

        await repository.PassAsync();

        var status = Assert.Single(repository.Forge.Statuses);
        Assert.Equal("pending", status.State);
        Assert.StartsWith("Needs approval: spec.restore would replace all data", status.Description, StringComparison.Ordinal);
        Assert.Contains("**After approval**", repository.Comment(7), StringComparison.Ordinal);
        Golden(repository, 7, head, "needs-approval.md");
    }

    [GitHubFact]
    public async Task Newer_observation_time_alone_does_not_update_the_comment()
    {
        var time = new FakeTimeProvider(TimeProvider.System.GetUtcNow());
        await using var repository = await ReviewedRepository.StartAsync(time);
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        await repository.PassAsync();
        var first = repository.Comment(7);

        time.Advance(TimeSpan.FromMinutes(5));
        await repository.PassAsync();

        Assert.Contains("Live state as of ", first, StringComparison.Ordinal);
        Assert.Equal(first, repository.Comment(7));
        repository.Clusters.Live[EtcdTestStates.Orders] = EtcdTestStates.Running(4);
        await repository.PassAsync();
        Assert.Contains($"{time.GetUtcNow():HH:mm} UTC", repository.Comment(7), StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Oversized_comment_shows_the_riskiest_clusters_first_and_counts_omissions()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        var many = Enumerable
            .Range(0, 200)
            .Select(i =>
                (
                    $"clusters/c{i:000}.yaml",
                    (string?)ReviewedRepository.Document(3, $"c{i:000}").Replace("512Mi", $"{512 + i}Mi", StringComparison.Ordinal)
                )
            );
        repository.Propose(7, files: [(File, ReviewedRepository.Document(1)), .. many]);

        await repository.PassAsync();

        var comment = Assert.Single(repository.Forge.CommentsBy(FakeGitHub.Login, 7))["body"]!.GetValue<string>();
        Assert.InRange(comment.Length, 50_000, 65_536);
        Assert.Matches(@"omitted for \d+ of 201 clusters", comment);
        Assert.True(comment.IndexOf("etcd/orders", StringComparison.Ordinal) < comment.IndexOf("etcd/c000", StringComparison.Ordinal));
        Assert.Equal(comment.Split("<details>").Length, comment.Split("</details>").Length);
    }

    [GitHubFact]
    public async Task Planning_failure_leaves_the_review_pending_and_hides_the_exception_message()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Clusters.BeforePlan = () => throw new InvalidOperationException("canary-in-an-exception");
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));

        await repository.PassAsync();

        Assert.Equal("pending", Assert.Single(repository.Forge.Statuses).State);
        Assert.DoesNotContain("canary", repository.Comment(7), StringComparison.Ordinal);
        Assert.Contains("InvalidOperationException", repository.Comment(7), StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Existing_errors_on_the_target_branch_are_counted_but_do_not_fail_the_review()
    {
        await using var repository = await ReviewedRepository.StartAsync();
        repository.Git.Commit("Broken before", ("clusters/old.yaml", ReviewedRepository.Document(0, "old")));
        await repository.FollowAsync();
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));

        await repository.PassAsync();

        Assert.Equal("success", Assert.Single(repository.Forge.Statuses).State);
        Assert.Contains("target branch already has 1 error", repository.Comment(7), StringComparison.Ordinal);
    }

    private static string Upgraded(int size, string version) =>
        ReviewedRepository.Document(size).Replace("3.5.16", version, StringComparison.Ordinal);

    private static void Golden(ReviewedRepository repository, int number, string head, string file) =>
        GoldenComments.Matches(file, repository.Comment(number).Replace(head[..8], "HEAD", StringComparison.Ordinal));

    /// <summary>Matches the repository links that the operator generates.</summary>
    [GeneratedRegex(@"\]\(https://github\.com/acme/clusters/blob/[0-9a-f]{40}/[^)\s]*\)", RegexOptions.CultureInvariant)]
    private static partial Regex Links();
}
