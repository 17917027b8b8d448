using GitOpsOperator.Reconcile.Decisions;
using GitOpsOperator.Reconcile.Status.Health;
using GitOpsOperator.Reconcile.Status.History;
using static GitOpsOperator.Forge.Tests.ReviewedRepository;

namespace GitOpsOperator.Forge.Tests;

/// <summary>The status of an applied commit, and the comment about a failed rollout.</summary>
[Tier(Tier.Test)]
public sealed class RolloutStatusTests : IAsyncDisposable
{
    private const string File = ReviewedRepository.File;

    private static readonly Blocker Failure = new(new("update-failed"), "orders-2 does not start", "Revert the version");

    private readonly FakeTimeProvider _time = new(TimeProvider.System.GetUtcNow());
    private ReviewedRepository _repository = null!;

    public static TheoryData<string> Forges => ["github", "gitea", "gitlab"];

    [GitHubTheory]
    [MemberData(nameof(Forges))]
    public async Task Direct_push_is_pending_until_it_converges_even_across_a_restart(string kind)
    {
        await StartAsync(kind);
        var commit = await PushAsync(Document(5));
        Assert.Equal("pending", State(commit));

        var unrelated = await PushAsync("Text", "README.md");
        _repository.Forget();
        // GitLab may create its CI pipeline after the first status.
        (_repository.StandIn as FakeGitLab)?.Jobs.AddPipeline(commit, "main");
        await ReportAsync(commit, ClusterPhase.Converged);

        Assert.Equal(("success", null), (State(commit), State(unrelated)));
        Assert.DoesNotContain((_repository.StandIn as FakeGitLab)?.Jobs.All ?? [], job => job.State == "pending");
    }

    [GitHubTheory]
    [InlineData("github", "error")]
    [InlineData("gitea", "error")]
    [InlineData("gitlab", "canceled")]
    public async Task Amended_commit_neither_succeeds_nor_stays_pending(string kind, string state)
    {
        await StartAsync(kind);
        var first = await PushAsync(Document(5));
        var second = await PushAsync(Document(5).Replace("512Mi", "1Gi", StringComparison.Ordinal));

        await ReportAsync(second, ClusterPhase.Converged);

        Assert.Equal((state, "success"), (State(first), State(second)));
    }

    [GitHubTheory]
    [MemberData(nameof(Forges))]
    public async Task Failure_is_announced_once_and_remains_after_the_revert(string kind)
    {
        await StartAsync(kind);
        // A bot can merge before the operator has seen the pull request.
        var head = _repository.Propose(7, files: (File, Document(5)));
        var merge = _repository.Clusters.AppliedRevision = await _repository.MergeAsync(7);
        await ReportAsync(head, ClusterPhase.Blocked, Failure);
        Assert.Equal("pending", State(merge));
        Assert.Empty(_repository.StandIn.OwnComments(7));

        var recordBeforeComment = _repository.RolloutRecord;
        await WaitAsync(minutes: 1);
        _repository.RolloutRecord = recordBeforeComment;
        _repository.Forget();
        await _repository.PassAsync();
        await WaitAsync(minutes: 1);
        await ReportAsync(head, ClusterPhase.Progressing);
        var revert = await PushAsync(Document(3));
        await ReportAsync(revert, ClusterPhase.Converged);

        Assert.Matches("(?s)^❌ .*orders-2 does not start.*Revert the version", _repository.Comment(7));
        Assert.Equal((kind == "gitlab" ? "failed" : "failure", "success"), (State(merge), State(revert)));
    }

    [GitHubTheory]
    [InlineData("maintenance-window", "pending")]
    [InlineData("operator-stopped", "pending")]
    [InlineData("rollout-stopped", "failure")]
    [InlineData("needs-approval", "failure")]
    [InlineData(null, "failure")]
    public async Task Long_wait_fails_only_if_it_needs_a_person_and_can_still_succeed(string? rule, string state)
    {
        await StartAsync();
        var commit = await PushAsync(Document(5));
        await ReportAsync(
            commit,
            rule is null ? ClusterPhase.Progressing : ClusterPhase.Blocked,
            rule is null ? null : new(new(rule), "Cause", "Fix")
        );
        await WaitAsync(minutes: 60);
        Assert.Equal(state, State(commit));

        await ReportAsync(commit, ClusterPhase.Converged);
        Assert.Equal("success", State(commit));
    }

    [GitHubTheory]
    [InlineData(true, 0, "success")]
    [InlineData(false, 0, "failure")]
    [InlineData(false, 60, "error")]
    [InlineData(null, 0, "error")]
    public async Task Converged_commit_waits_for_the_health_checks_and_answers_only_for_new_failures(bool? isHealthy, int age, string state)
    {
        await StartAsync();
        var commit = await PushAsync(Document(5));
        var check = HealthCheck.All.First(check => !check.IsAdvisory);
        var converged = _repository.Clusters.Reports[EtcdTestStates.Orders] with { Revision = commit };
        _repository.Clusters.Reports[EtcdTestStates.Orders] = converged with { Health = [new(check, []) { IsSettling = true }] };
        await WaitAsync(minutes: 1);
        Assert.Equal("pending", State(commit));

        var result = new Condition(check.Type, isHealthy, "Reason", "Message") { Since = _time.GetUtcNow().AddMinutes(-age) };
        _repository.Clusters.Reports[EtcdTestStates.Orders] = converged with { Conditions = [result] };
        await WaitAsync(minutes: 10);
        Assert.Equal(state, State(commit));
    }

    [GitHubTheory]
    [InlineData(ClusterPhase.Blocked)]
    [InlineData(ClusterPhase.Refused)]
    public async Task Change_waits_for_the_quota_of_its_own_pull_request(ClusterPhase phase)
    {
        const string Quota = "{apiVersion: v1, kind: ResourceQuota, metadata: {name: team, namespace: default}, spec: {hard: {pods: 9}}}";
        await StartAsync();
        var head = _repository.Propose(7, files: [(File, Document(5)), ("clusters/quota.yaml", Quota)]);
        var merge = _repository.Clusters.AppliedRevision = await _repository.MergeAsync(7);

        await ReportAsync(head, phase, new(ReconcileBlockers.WriteForbidden, "exceeded quota team", "Raise it"));
        await WaitAsync(minutes: 11);
        Assert.Equal("Waiting: etcd/orders: exceeded quota team", Description(merge));
        Assert.Empty(_repository.StandIn.OwnComments(7));

        await WaitAsync(minutes: 4);
        Assert.Equal("failure", State(merge));
    }

    [GitHubTheory]
    [InlineData(ClusterPhase.Blocked)]
    [InlineData(ClusterPhase.Progressing)]
    public async Task Change_waits_for_its_volume(ClusterPhase phase)
    {
        await StartAsync();
        var commit = await PushAsync(Document(5));

        await ReportAsync(commit, phase, phase == ClusterPhase.Blocked ? Failure : null, new("data-3", false, false));
        await WaitAsync(minutes: 11);
        Assert.Equal("Waiting: etcd/orders: PVC data-3 is not bound to a volume yet", Description(commit));

        await WaitAsync(minutes: 4);
        Assert.Equal("failure", State(commit));
    }

    [GitHubFact]
    public async Task Healthy_long_task_fails_only_after_hours()
    {
        await StartAsync();
        var commit = await PushAsync(Document(5));

        await ReportAsync(commit, ClusterPhase.Progressing, wait: new(null, HasFailingPod: false, IsLongTask: true));
        await WaitAsync(minutes: 60);
        Assert.Equal("pending", State(commit));

        await WaitAsync(minutes: 60);
        Assert.Equal("failure", State(commit));
    }

    [GitHubTheory]
    [InlineData(false, "success")]
    [InlineData(true, "error")]
    public async Task Overtaken_commit_is_done_unless_the_later_commit_may_be_its_fix(bool hadFailingPod, string state)
    {
        await StartAsync();
        var growth = await PushAsync(Document(5));
        await ReportAsync(growth, ClusterPhase.Progressing, wait: new(null, hadFailingPod, IsLongTask: false));
        await ReportAsync(growth, ClusterPhase.Progressing);
        var memory = await PushAsync(Document(5).Replace("512Mi", "1Gi", StringComparison.Ordinal));

        await ReportAsync(memory, ClusterPhase.Converged);

        Assert.Equal((state, "success"), (State(growth), State(memory)));
    }

    [GitHubTheory]
    [InlineData(ClusterPhase.Converged, 5)]
    [InlineData(ClusterPhase.Progressing, 5)]
    [InlineData(ClusterPhase.Converged, 7)]
    public async Task Status_agrees_with_the_comment_if_the_next_commit_arrives_between_them(ClusterPhase phase, int laterSize)
    {
        await StartAsync();
        var head = _repository.Propose(7, files: (File, Document(5)));
        await _repository.PassAsync();
        var merge = _repository.Clusters.AppliedRevision = await _repository.MergeAsync(7);
        var later = _repository.Git.Commit("Later", (File, Document(laterSize).Replace("512Mi", "1Gi", StringComparison.Ordinal)));
        await _repository.FollowAsync();
        _repository.BeforeRolloutStatuses = () => _repository.Clusters.AppliedRevision = later;

        await ReportAsync(head, phase);
        await ReportAsync(later, ClusterPhase.Converged);

        Assert.StartsWith("**Done", _repository.Headline(7), StringComparison.Ordinal);
        Assert.Equal("success", State(merge));
    }

    [GitHubTheory]
    [InlineData(true, "success")]
    [InlineData(false, "pending")]
    public async Task Hold_of_a_later_commit_does_not_fail_the_earlier_commit(bool hasCompleted, string state)
    {
        await StartAsync();
        var growth = await PushAsync(Document(5));
        var memory = await PushAsync(Document(5).Replace("512Mi", "1Gi", StringComparison.Ordinal));

        var hold = new Blocker(ReconcileBlockers.WorseThanReviewed, "Cause", "Fix");
        await ReportAsync(memory, ClusterPhase.Blocked, hold, completedRevision: hasCompleted ? growth : null);
        await WaitAsync(minutes: 5);

        Assert.Equal((state, "failure"), (State(growth), State(memory)));
    }

    [GitHubFact]
    public async Task Manual_edit_that_is_committed_during_a_suspension_is_done_after_resuming()
    {
        static string WithEdit(string more) => Document(3, more: more).Replace("512Mi", "1Gi", StringComparison.Ordinal);
        await StartAsync();
        var suspension = await PushAsync(Document(3, more: "  suspend: true"));
        await ReportAsync(suspension, ClusterPhase.Suspended);
        var edit = await PushAsync(WithEdit("  suspend: true"));

        await ReportAsync(edit, ClusterPhase.Suspended);
        await WaitAsync(minutes: 60);
        Assert.Equal("Waiting: etcd/orders: the cluster is suspended", Description(edit));

        var resumption = await PushAsync(WithEdit(""));
        await ReportAsync(resumption, ClusterPhase.Converged);
        Assert.All([suspension, edit, resumption], commit => Assert.Equal("success", State(commit)));
    }

    [GitHubFact]
    public async Task Fix_of_another_field_gets_its_own_time_and_leaves_the_first_commit_failed()
    {
        await StartAsync();
        var broken = await PushAsync(Document(5));
        await ReportAsync(broken, ClusterPhase.Blocked, Failure);
        await WaitAsync(minutes: 15);
        var fix = await PushAsync(Document(5).Replace("512Mi", "1Gi", StringComparison.Ordinal));
        _repository.Clusters.Reports[EtcdTestStates.Orders] = _repository.Clusters.Reports[EtcdTestStates.Orders] with { Revision = fix };
        await _repository.PassAsync();
        Assert.Equal("pending", State(fix));

        await ReportAsync(fix, ClusterPhase.Converged);
        Assert.Equal(("failure", "success"), (State(broken), State(fix)));
    }

    [GitHubFact]
    public async Task Pull_request_is_not_blamed_for_another_merge_of_the_same_poll()
    {
        await StartAsync();
        var head = _repository.Propose(7, files: (File, Document(5)));
        _repository.MergeUnnoticed(7);
        _repository.Propose(8, files: ("README.md", "Text"));
        _repository.Clusters.AppliedRevision = await _repository.MergeAsync(8);

        await ReportAsync(head, ClusterPhase.Refused, Failure);

        Assert.Equal((1, 0), (_repository.StandIn.OwnComments(7).Count, _repository.StandIn.OwnComments(8).Count));
    }

    [GitHubFact]
    public async Task Invalid_commit_still_fails_after_its_correction()
    {
        await StartAsync();
        var invalid = await PushAsync(Document(0));
        var correction = await PushAsync(Document(5));
        await ReportAsync(correction, ClusterPhase.Converged);

        var status = _repository.Forge.Statuses.Single(status => status.Commit == invalid);
        Assert.Equal(("failure", "gitops-rollout/default/clusters", "success"), (status.State, status.Context, State(correction)));
        Assert.Contains("orders.yaml:6", status.Description, StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Last_commit_of_a_push_covers_the_earlier_commits()
    {
        await StartAsync();
        var first = _repository.Git.Commit("Grow", (File, Document(5)));
        var last = await PushAsync("Text", "README.md");

        await ReportAsync(first, ClusterPhase.Refused, Failure);

        Assert.Equal(("failure", "failure"), (State(first), State(last)));
    }

    [GitHubFact]
    public async Task Missing_merge_permission_is_reported_and_leaves_no_empty_pipeline_and_does_not_prevent_the_comment()
    {
        await StartAsync("gitlab");
        _repository.Forget();
        var protectedBranches = ((FakeGitLab)_repository.StandIn).Jobs.ProtectedBranches;
        protectedBranches.Add("main");
        var head = _repository.Propose(7, files: (File, Document(5)));
        var merge = _repository.Clusters.AppliedRevision = await _repository.MergeAsync(7);
        await ReportAsync(head, ClusterPhase.Refused, Failure);
        Assert.DoesNotContain(((FakeGitLab)_repository.StandIn).Jobs.Pipelines, pipeline => pipeline.Commit == merge);
        Assert.Contains("cannot merge into main", _repository.Pulls.FindError("clusters"), StringComparison.Ordinal);
        Assert.Single(_repository.StandIn.OwnComments(7));

        protectedBranches.Clear();
        await WaitAsync(minutes: 5);
        Assert.Equal(("failed", null), (State(merge), _repository.Pulls.FindError("clusters")));
    }

    [GitHubTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Merge_request_that_GitLab_rebased_gets_its_progress_and_one_failure_comment(bool restarts)
    {
        await StartAsync("gitlab");
        _repository.Propose(7, files: (File, Document(5)));
        await _repository.PassAsync();
        await PushAsync("Text", "README.md");
        var first = _repository.Git.Commit("Rebased", (File, Document(5)));
        var last = _repository.Git.Commit("Rebased", ("README.md", "More"));
        ((FakeGitLab)_repository.StandIn).FastForward(7, first, last);
        await _repository.PassAsync();
        _repository.Clusters.AppliedRevision = _repository.Git.Commit("Later", ("README.md", "Other"));
        await _repository.FollowAsync();
        if (restarts)
        {
            _repository.Forget();
        }

        await ReportAsync(first, ClusterPhase.Refused, Failure);

        Assert.Equal(2, _repository.StandIn.OwnComments(7).Count);
        Assert.All(_repository.StandIn.OwnComments(7), comment => Assert.Matches($"(?s){last[..7]}.*orders-2 does not start", comment));
    }

    [GitHubFact]
    public async Task Status_with_an_emoji_is_accepted_by_GitHub()
    {
        await StartAsync();
        var commit = await PushAsync(Document(5));

        await ReportAsync(commit, ClusterPhase.Refused, new(new("update-failed"), "alert 🔥Down is invalid", "Fix"));

        Assert.Contains("alert \uFFFDDown is invalid", Description(commit), StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Unreadable_base_commit_is_reported_and_does_not_delay_later_statuses()
    {
        await StartAsync();
        var tip = _repository.Mirror.Revision;
        _repository.RolloutRecord = $$"""{"tip":"{{tip}}","commits":[{"commit":"{{tip}}","base":"{{new string('1', 40)}}"}]}""";
        _repository.Forget();
        var commit = await PushAsync(Document(5));

        await ReportAsync(commit, ClusterPhase.Converged);

        Assert.Equal("success", State(commit));
        Assert.Contains("1111111", _repository.Pulls.FindError("clusters"), StringComparison.Ordinal);
    }

    [GitHubTheory]
    [InlineData(true, "success")]
    [InlineData(false, "failure")]
    public async Task Refusal_of_a_later_commit_does_not_fail_a_completed_commit(bool hasCompleted, string state)
    {
        await StartAsync();
        var growth = await PushAsync(Document(5));
        var memory = await PushAsync(Document(5).Replace("512Mi", "1Gi", StringComparison.Ordinal));

        await ReportAsync(memory, ClusterPhase.Refused, Failure, completedRevision: hasCompleted ? growth : null);

        Assert.Equal((state, "failure"), (State(growth), State(memory)));
    }

    public ValueTask DisposeAsync() => _repository.DisposeAsync();

    private async Task StartAsync(string kind = "github")
    {
        IForgeTestServer server = kind switch
        {
            "github" => await FakeGitHub.StartAsync(),
            "gitea" => await FakeGitea.StartAsync(),
            _ => await FakeGitLab.StartAsync(),
        };
        _repository = await ReviewedRepository.StartAsync(server, _time);
        _repository.ReportsRollouts = true;
        _repository.Forget();
        var firstCommit = _repository.Clusters.AppliedRevision = _repository.Mirror.Revision!;
        await ReportAsync(firstCommit, ClusterPhase.Converged);
        Assert.Equal("success", State(firstCommit));
    }

    private async Task<string> PushAsync(string content, string file = File)
    {
        var commit = _repository.Clusters.AppliedRevision = _repository.Git.Commit("Change", (file, content));
        await _repository.FollowAsync();
        await _repository.PassAsync();
        return commit;
    }

    private Task ReportAsync(
        string revision,
        ClusterPhase phase,
        Blocker? blocker = null,
        WaitFacts wait = default,
        string? completedRevision = null
    )
    {
        _repository.Clusters.Reports[EtcdTestStates.Orders] = ClusterReport.CreateUnobserved(EtcdTestStates.Orders, revision) with
        {
            Phase = phase,
            Blocker = blocker,
            Wait = wait,
            CompletedRevision = completedRevision,
            Since = _time.GetUtcNow(),
            BlockedSince = _time.GetUtcNow(),
            StepSince = _time.GetUtcNow(),
        };
        return _repository.PassAsync();
    }

    private Task WaitAsync(int minutes)
    {
        _time.Advance(TimeSpan.FromMinutes(minutes));
        return _repository.PassAsync();
    }

    private string Description(string commit) => _repository.Forge.Statuses.Last(status => status.Commit == commit).Description;

    private string? State(string commit) => _repository.StandIn.CreatedStatuses.LastOrDefault(status => status.Commit == commit).State;
}
