using System.Collections.Immutable;
using GitOpsOperator.Operator.ChangeControl;
using GitOpsOperator.Operator.Outputs.StatusBranch;
using GitOpsOperator.Operator.State;
using GitOpsOperator.OperatorKit.Page;
using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Plans;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Cli.Tests.Control;

/// <summary>
/// Without a configuration file, <c>plan</c> and <c>diff</c> succeed only if the operator confirms that all clusters match Git.
/// </summary>
public sealed class OperatorConfirmationTests
{
    private const string Commit = "3f2a1bc9d8e7f60514233241506f7e8d9cab1f23";

    private static readonly ClusterKey First = new("etcd", "default", "team-000");

    /// <summary>A healthy operator with one cluster and two repositories.</summary>
    private readonly PageSample _sample = new(healthy: 0);

    /// <summary>The clusters for which the operator has no plan.</summary>
    private readonly HashSet<ClusterKey> _withoutPlan = [];

    private ImmutableArray<string> _skipped = [];

    private Blocker? _stop;

    public OperatorConfirmationTests()
    {
        _sample.State.Clusters.MarkFullyListedAndUpdateOrphans("platform", releasedClusters: [], orphans: []);
        _sample.Add("platform", PageSample.Converged("team-000", 0));
        foreach (var name in (string[])["platform", "teams"])
        {
            SetRepository(name, new(name, Commit, null, []));
        }
    }

    [Fact]
    public async Task Plan_and_diff_succeed_if_all_clusters_are_observed_and_converged() =>
        await ExpectAsync(ExitCode.Success, ExitCode.Success);

    [Fact]
    public async Task Unreadable_repository_is_reported_as_an_error()
    {
        SetRepository("teams", new("teams", Commit, "the server does not answer", []));
        await ExpectAsync(ExitCode.Error, ExitCode.Error, "repository teams: the server does not answer");
    }

    [Fact]
    public async Task Repository_not_read_since_startup_is_reported_as_an_error()
    {
        _sample.State.Repositories.PublishPollResult(new("teams", "/srv/git/teams.git"));
        await ExpectAsync(ExitCode.Error, ExitCode.Error, "repository teams: not read by the operator yet");
    }

    [Fact]
    public async Task Cluster_that_was_never_reconciled_is_reported_as_an_error()
    {
        var next = new ClusterKey("etcd", "default", "next");
        _withoutPlan.Add(next);
        _sample.State.Clusters.MarkManagedAndRemoveOldReports("platform", next);
        await ExpectAsync(ExitCode.Error, ExitCode.Error, "etcd/next: the operator has not reconciled the cluster yet");
    }

    [Fact]
    public async Task Cluster_that_cannot_be_observed_is_reported_with_the_cause()
    {
        _withoutPlan.Add(First);
        _sample.Add("platform", PageSample.Converged("team-000", 0).WithFailure(new IOException("no route to host")));
        await ExpectAsync(ExitCode.Error, ExitCode.Error, "etcd/team-000: the operator cannot observe the cluster: no route to host");
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Cluster_not_reconciled_since_the_latest_commit_is_reported_as_an_error()
    {
        _sample.State.Clusters.MarkReportPending(First);
        await ExpectAsync(
            ExitCode.Error,
            ExitCode.Error,
            "etcd/team-000: the operator has not reconciled the cluster since the latest change"
        );
    }

    [Fact]
    public async Task Commit_waiting_for_a_rollout_wave_is_reported_as_progressing()
    {
        var rollout = new RolloutReport(Commit, [new("canary", 1, 1, 0, 0, false), new("rest", 2, 0, 0, 0, false)]);
        SetRepository("teams", new("teams", Commit, null, []) { Rollout = rollout });
        await ExpectAsync(
            ExitCode.Progressing,
            ExitCode.Progressing,
            $"repository teams: 2 clusters have not received commit {Commit} yet: wave 1 of 2 (canary): 0 of 3 clusters done"
        );
    }

    [Fact]
    public async Task Invalid_manifest_blocks_plan_and_diff_but_an_orphan_does_not()
    {
        var orphan = new ClusterKey("etcd", "default", "orphan");
        _withoutPlan.Add(orphan);
        _sample.Add("platform", ClusterReport.CreateOrphaned(orphan));
        await ExpectAsync(ExitCode.Success, ExitCode.Success);

        var broken = new ClusterKey("etcd", "default", "broken");
        _withoutPlan.Add(broken);
        var finding = new Finding(FindingSeverity.Error, new("broken.yaml", 1, 1), "spec.size", "is no number", "size", broken);
        SetRepository("platform", new("platform", Commit, null, [finding]));
        await ExpectAsync(ExitCode.Blocked, ExitCode.Blocked);
    }

    /// <summary>For example, Prometheus rejects a rule and the cluster converges without that rule.</summary>
    [Fact]
    public async Task Skipped_selected_resource_blocks_plan_and_diff()
    {
        const string SkipMessage = "rules.yaml:1: PrometheusRule a/b is left out: bad expression";
        _sample.Add("platform", PageSample.Converged("team-000", 0) with { Skipped = [new(SkipMessage)] });
        _skipped = [SkipMessage];

        await ExpectAsync(ExitCode.Blocked, ExitCode.Blocked);
    }

    [Fact]
    public async Task Missing_approval_blocks_plan_but_not_diff()
    {
        _stop = new(ChangeControlBlockers.TooManyChanged, "data would be lost", "Approve it") { Approval = "0123456789ab" };

        await ExpectAsync(ExitCode.Blocked, ExitCode.Success);
    }

    [Theory]
    [InlineData(ClusterPhase.Refused, "version-downgrade")]
    [InlineData(ClusterPhase.Blocked, "needs-approval")]
    public async Task Diff_reports_a_rejected_change_with_its_rule_and_exits_as_blocked(ClusterPhase phase, string rule)
    {
        var refused = PageSample.Converged("team-000", 0) with
        {
            Phase = phase,
            Blocker = new(new(rule), "3.4 does not start on this data", "Put the version back"),
        };
        _sample.Add("platform", refused);
        await using var page = await ServedPage.StartWithAsync(new RecordingDomain(), _sample);
        using var running = new OperatorShards(new("default/default", page.Address, "", null, TimeProvider.System));

        var compared = await QueryAsync(running, new() { IsDiff = true });

        Assert.StartsWith($"etcd/team-000: the latest change was refused [{rule}]", Assert.Single(compared.ListProblems(Verdict.Blocked)));
        Assert.Contains($"[{rule}]", Print(compared, "json"), StringComparison.Ordinal);
        Assert.Equal(ExitCode.Blocked, ExitCodes.From(compared.Verdict));
    }

    /// <summary>The cluster has no drift, but it does not match Git yet.</summary>
    [Fact]
    public async Task Diff_reports_a_progressing_cluster_as_not_yet_in_sync()
    {
        var changing = PageSample.Converged("team-000", 0) with { Phase = ClusterPhase.Progressing, CurrentStep = "restart team-000-1" };
        _sample.Add("platform", changing);
        await using var page = await ServedPage.StartWithAsync(new RecordingDomain(), _sample);
        using var running = new OperatorShards(new("default/default", page.Address, "", null, TimeProvider.System));

        var compared = await QueryAsync(running, new() { IsDiff = true });

        Assert.Equal(["etcd/team-000: not yet in sync: restart team-000-1"], compared.ListProblems(Verdict.Waiting));
        Assert.StartsWith(
            "etcd/team-000: no drift found. Changes from the manifest may be pending",
            Assert.Single(compared.Clusters).Text,
            StringComparison.Ordinal
        );
        Assert.Equal(ExitCode.Progressing, ExitCodes.From(compared.Verdict));
        Assert.EndsWith(
            "No drift was found. Changes from the manifest may be pending.\n\nProblems found: 1 item not yet in sync.",
            Print(compared, "markdown"),
            StringComparison.Ordinal
        );
        Assert.Contains("restart team-000-1", Print(compared, "json"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true, "Problems found: 2 clusters with drift, 1 item not yet in sync.")]
    [InlineData(false, "Problems found: 1 item not yet in sync.")]
    public void Summary_of_a_diff_counts_the_clusters_with_drift(bool isDiff, string summary)
    {
        var cluster = new ClusterResult(Verdict.Changes, "differences", "", "{}");
        var results = new CommandResult
        {
            IsDiff = isDiff,
            Clusters = { cluster, cluster },
            Problems = { new(Verdict.Waiting, "stopped") },
        };

        Assert.EndsWith(summary, Print(results, "text"), StringComparison.Ordinal);
    }

    [Fact]
    public void Text_output_reports_problems_even_without_cluster_results()
    {
        var finding = new Finding(FindingSeverity.Error, new("broken.yaml", 1, 1), "spec.size", "is no number", "size");
        var results = new CommandResult { Findings = { finding }, SkippedCheckNotes = { "Not checked: a limit." } };

        Assert.Equal("Not checked: a limit.\n\nProblems found: 1 error in the manifests.", Print(results, "text"));
    }

    [Fact]
    public async Task Only_the_verbose_text_of_a_plan_contains_the_details_of_the_fault_analysis()
    {
        const string Conclusion = "No single fault causes an outage";
        const string Detail = "12 of 12 states serve clients";
        var plan = NothingToDo(First) with { Faults = new(Conclusion, [Detail], States: 12, Served: 12, Complete: true) };
        var domain = new RecordingDomain { Plans = _ => plan };
        await using var page = await ServedPage.StartWithAsync(domain, _sample);
        using var running = new OperatorShards(new("default/default", page.Address, "", null, TimeProvider.System));

        var planned = await QueryAsync(running, new());

        var result = Assert.Single(planned.Clusters);
        Assert.Contains(Conclusion, result.Text, StringComparison.Ordinal);
        Assert.DoesNotContain(Detail, result.Text, StringComparison.Ordinal);
        Assert.Contains(Detail, Print(await QueryAsync(running, new() { IsVerbose = true }), "text"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Plan_that_cannot_be_computed_is_listed_as_not_checked()
    {
        var unknown = NothingToDo(First) with { Verdict = PlanVerdict.Unknown };
        await using var page = await ServedPage.StartWithAsync(new RecordingDomain { Plans = _ => unknown }, _sample);
        using var running = new OperatorShards(new("default/default", page.Address, "", null, TimeProvider.System));

        var planned = await QueryAsync(running, new());

        Assert.Equal(["etcd/team-000: cannot compute the plan"], planned.ListProblems(Verdict.Unknown));
        Assert.EndsWith("Problems found: 1 item not checked.", Print(planned, "text"), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("###[error] ##vso[task.complete]"), InlineData("a\u200db\u202e\U000e0041"), InlineData("\e[2J\"\\\n::error::x")]
    public async Task Status_in_YAML_preserves_the_text_that_it_disarms(string text)
    {
        _sample.Add("platform", PageSample.Converged("team-000", 0) with { Summary = text });
        await using var page = await ServedPage.StartAsync(_sample);
        await using var output = new StringWriter();

        await CommandLine.RunAsync(
            ["status", $"{First}", "-o", "yaml", "--server", $"{page.Address}"],
            Modules.Create,
            new() { Output = output }
        );

        Assert.Equal(text, StatusFiles.ParseReport(output.ToString())?.Summary);
        Assert.DoesNotMatch(@"(?m)\e|\p{Cf}|##\w*\[|^\s*::", output.ToString());
    }

    [Theory]
    [InlineData("etcd/default/team-000", "etcd/team-000: matches")]
    [InlineData("etcd/shop/other", "unknown cluster etcd/shop/other")]
    public async Task Diff_reports_only_the_named_cluster(string cluster, string expected)
    {
        _sample.Add("platform", PageSample.Converged("team-001", 1));
        await using var page = await ServedPage.StartWithAsync(new RecordingDomain(), _sample);
        await using var output = new StringWriter();

        await CommandLine.RunAsync(
            ["diff", cluster, "--server", $"{page.Address}"],
            Modules.Create,
            new() { Output = output, Error = output }
        );

        Assert.Contains(expected, $"{output}", StringComparison.Ordinal);
        Assert.DoesNotContain("team-001:", $"{output}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("diff"), InlineData("status"), InlineData("explain")]
    public async Task Command_shows_an_observation_that_it_has_requested_for_only_the_named_cluster(string command)
    {
        _sample.Add("platform", PageSample.Converged("team-001", 1));
        List<ClusterKey> refreshed = [];
        Task RefreshAsync(ClusterKey cluster)
        {
            refreshed.Add(cluster);
            _sample.Add(
                "platform",
                PageSample.Converged("team-000", 0) with
                {
                    Phase = ClusterPhase.Progressing,
                    CurrentStep = "a new step",
                }
            );
            return Task.CompletedTask;
        }

        await using var page = await ServedPage.StartWithAsync(new RecordingDomain { Refreshes = RefreshAsync }, _sample);
        await using var output = new StringWriter();

        await CommandLine.RunAsync(
            [command, $"{First}", "--server", $"{page.Address}"],
            Modules.Create,
            new() { Output = output, Error = output }
        );

        Assert.Equal([First], refreshed);
        Assert.Contains("a new step", $"{output}", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true), InlineData(false)]
    public async Task Earlier_observation_of_a_busy_cluster_is_no_success(bool isDiff)
    {
        var domain = new RecordingDomain { Plans = NothingToDo, Refreshes = _ => new TaskCompletionSource().Task };
        await using var page = await ServedPage.StartWithAsync(domain, _sample);
        using var running = new OperatorShards(new("default/default", page.Address, "", null, TimeProvider.System));

        var query = QueryAsync(running, new() { IsDiff = isDiff });
        await Eventually.TrueAsync(
            () =>
            {
                _sample.Time.Advance(TimeSpan.FromSeconds(10));
                return query.IsCompleted;
            },
            "the operator stops waiting",
            TestContext.Current.CancellationToken
        );
        var result = await query;

        Assert.Empty(result.Clusters);
        Assert.StartsWith("etcd/team-000: the operator is busy", Assert.Single(ListUnsettled(result)), StringComparison.Ordinal);
        Assert.Equal(ExitCode.Progressing, ExitCodes.From(result.Verdict));
    }

    [Theory]
    [InlineData("etcd/team-000", ExitCode.Success), InlineData("etcd/other", ExitCode.Blocked), InlineData(null, ExitCode.Blocked)]
    public async Task Diff_of_one_cluster_ignores_the_errors_of_others(string? cluster, ExitCode expected)
    {
        var error = new Finding(FindingSeverity.Error, new("other.yaml", 1, 1), "spec.size", "is no number", "size")
        {
            Subject = First with { Name = "other" },
        };
        SetRepository("platform", _sample.State.Repositories["platform"].Report with { Findings = [error] });
        await using var page = await ServedPage.StartWithAsync(new RecordingDomain(), _sample);
        using var running = new OperatorShards(new("default/default", page.Address, "", null, TimeProvider.System));

        var result = await QueryAsync(running, new() { IsDiff = true, Selection = ClusterSelection.Parse(cluster, null) });

        Assert.Equal((expected, expected == ExitCode.Success ? 0 : 1), (ExitCodes.From(result.Verdict), result.Findings.Count));
    }

    private static async Task<CommandResult> QueryAsync(OperatorShards running, CommandResult result)
    {
        await OperatorQueries.PollGitAndAddResultsAsync(running, result, TestContext.Current.CancellationToken);
        return result;
    }

    private static IEnumerable<string> ListUnsettled(CommandResult result) =>
        result.ListProblems(Verdict.Unknown).Concat(result.ListProblems(Verdict.Waiting));

    /// <returns>The standard output, without the final line break.</returns>
    private static string Print(CommandResult result, string format)
    {
        using var output = new StringWriter();
        ResultPrinter.Print(result, format, new(new() { Output = output, Error = TextWriter.Null }));
        return output.ToString().TrimEnd('\n');
    }

    private void SetRepository(string name, RepositoryReport report) =>
        _sample.State.Repositories.PublishPollResult(
            _sample.State.Repositories[name] with
            {
                IsPolled = true,
                LastPolled = _sample.Time.GetTimestamp(),
                Report = report,
            }
        );

    private async Task ExpectAsync(ExitCode plan, ExitCode diff, params string[] named)
    {
        var domain = new RecordingDomain { Plans = cluster => _withoutPlan.Contains(cluster) ? null : NothingToDo(cluster) };
        await using var page = await ServedPage.StartWithAsync(domain, _sample);
        using var running = new OperatorShards(new("default/default", page.Address, "", null, TimeProvider.System));

        var planned = await QueryAsync(running, new());
        var compared = await QueryAsync(running, new() { IsDiff = true });

        Assert.Equal(named, ListUnsettled(planned));
        Assert.Equal(named, ListUnsettled(compared));
        Assert.Equal((plan, diff), (ExitCodes.From(planned.Verdict), ExitCodes.From(compared.Verdict)));

        // A user who reads only standard output must not see "No changes" as the last line after a failure.
        var lastLine = Print(planned, "text").TrimEnd().Split('\n')[^1];
        Assert.False(plan is ExitCode.Error or ExitCode.Blocked && lastLine.StartsWith("No changes", StringComparison.Ordinal), lastLine);
    }

    private PlanForecast NothingToDo(ClusterKey cluster)
    {
        var verdict = _stop is null ? PlanVerdict.NothingToDo : PlanVerdict.Waits;
        return new(cluster, "", Commit, [], [], default, [], verdict, _stop)
        {
            Noun = "member",
            Skipped = [.. _skipped.Select(message => new SkippedResource(message))],
        };
    }
}
