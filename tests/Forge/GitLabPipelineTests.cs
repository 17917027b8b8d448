using YamlDotNet.RepresentationModel;

namespace GitOpsOperator.Forge.Tests;

/// <summary>Tests that the commit status is part of the pipeline that gates the merge, and never hides a failing pipeline.</summary>
[Tier(Tier.Long)]
public sealed class GitLabPipelineTests : IAsyncLifetime
{
    private const string Branch = FakeGitLab.SourceBranch;
    private const string Detached = "refs/merge-requests/7/head";
    private const string MergedResults = "refs/merge-requests/7/merge";

    private static readonly string MergeCommit = new('4', 40);
    private static readonly string EarlierCommit = new('5', 40);

    private readonly FakeTimeProvider _time = new(TimeProvider.System.GetUtcNow());
    private FakeGitLab _gitLab = null!;
    private ReviewedRepository _repository = null!;
    private string _head = "";

    private GitLabJobs Jobs => _gitLab.Jobs;

    /// <summary>The state of the operator's job in the head pipeline, or null if that pipeline has no such job.</summary>
    private string? GatingState => Jobs.All.LastOrDefault(job => job.Pipeline == Jobs.FindHeadPipeline(7, _head)?.Id)?.State;

    public async ValueTask InitializeAsync()
    {
        _gitLab = await FakeGitLab.StartAsync();
        _repository = await ReviewedRepository.StartAsync(_gitLab, _time);
        Propose(size: 5);
    }

    public ValueTask DisposeAsync() => _repository.DisposeAsync();

    [Theory]
    [InlineData(Branch, false)]
    [InlineData(Detached, true)]
    [InlineData(MergedResults, false)]
    [InlineData("refs/merge-requests/7/train", false)]
    public async Task Status_is_added_once_to_each_new_head_pipeline(string reference, bool restarts)
    {
        Propose(size: 0);
        await _repository.PassAsync();
        Assert.Equal("failed", GatingState);

        for (var run = 0; run < 2; run++)
        {
            var pipeline = AddPipeline(reference, _head);
            if (restarts)
            {
                _repository.Forget();
            }

            await _repository.PassAsync();
            await _repository.PassAsync();
            Assert.Equal((pipeline, "failed"), (Jobs.FindHeadPipeline(7, _head), GatingState));
        }

        Assert.Equal((3, 3), (Jobs.Pipelines.Count, Jobs.All.Count));
    }

    [Theory, InlineData(Detached), InlineData(MergedResults)]
    [Tier(Tier.Test)]
    public async Task Failing_merge_request_pipeline_remains_the_head_pipeline(string reference)
    {
        var failing = AddPipeline(reference, _head);
        failing.Status = "failed";
        AddPipeline(Branch, _head).Status = "success";

        await _repository.PassAsync();

        Assert.Equal((failing, "success"), (Jobs.FindHeadPipeline(7, _head), GatingState));
    }

    [Theory, InlineData(Branch), InlineData(MergedResults)]
    public async Task Status_waits_until_CI_has_created_a_pipeline_for_the_new_commit(string reference)
    {
        AddPipeline(reference, EarlierCommit).Status = "failed";
        await _repository.PassAsync();
        Assert.Empty(Jobs.All);

        AddPipeline(Branch, _head);
        await _repository.PassAsync();
        Assert.Equal("success", GatingState);
    }

    [Theory]
    [InlineData(true, "refs/merge-requests/6/head", null)]
    [InlineData(false, "refs/merge-requests/6/head", "success")]
    [InlineData(true, "main", "success")]
    public async Task Status_does_not_replace_a_required_pipeline_that_has_not_run(bool isRequired, string otherRef, string? expected)
    {
        _gitLab.RequiresSuccessfulPipeline = isRequired;
        Jobs.AddPipeline(EarlierCommit, otherRef);
        await _repository.PassAsync();
        Assert.Equal(expected, Jobs.All.SingleOrDefault()?.State);

        AddPipeline(Detached, _head);
        await _repository.PassAsync();
        Assert.Equal("success", GatingState);
    }

    [Theory]
    [InlineData("failed", false, null)]
    [InlineData("skipped", false, null)]
    [InlineData("skipped", true, "success")]
    public async Task Pipeline_that_blocks_the_merge_without_jobs_gets_no_status(string status, bool allowsSkipped, string? expected)
    {
        var pipeline = AddPipeline(Branch, _head);
        (pipeline.Status, pipeline.HasStarted, _gitLab.AllowsMergeOnSkippedPipeline) = (status, false, allowsSkipped);
        await _repository.PassAsync();
        Assert.Equal(expected, GatingState);

        (pipeline.Status, pipeline.HasStarted) = ("running", true);
        await _repository.PassAsync();
        Assert.Equal("success", GatingState);
    }

    [Fact]
    public async Task External_pipeline_that_displaced_CI_succeeds_only_after_CI()
    {
        _gitLab.Before = request =>
        {
            if (Jobs.Pipelines.Count == 0 && request.Path.Value!.Contains("/statuses/", StringComparison.Ordinal))
            {
                AddPipeline(Detached, _head).Status = "failed";
            }

            return null;
        };
        await _repository.PassAsync();
        await _repository.PassAsync();
        Assert.Equal(("external", "pending"), (Jobs.FindHeadPipeline(7, _head)!.Source, GatingState));

        Jobs.Pipelines[0].Status = "success";
        await _repository.PassAsync();
        Assert.Equal("success", GatingState);
    }

    [Fact]
    public async Task Fork_pipeline_that_runs_in_the_target_project_gets_the_status()
    {
        _gitLab.Open(7, _head, fork: true);
        Jobs.AddPipeline(_head, Detached, FakeGitLab.ForkId);
        await _repository.PassAsync();
        Assert.Empty(Jobs.All);

        AddPipeline(Detached, _head);
        await _repository.PassAsync();
        Assert.Equal("pending", GatingState);
    }

    [Fact]
    public async Task Protected_source_branch_is_reported_with_the_required_permission()
    {
        Jobs.ProtectedBranches.Add(Branch);
        await _repository.PassAsync();
        Assert.Contains("allow the token's user to merge into that branch", _repository.Log, StringComparison.Ordinal);
        Assert.Single(_gitLab.OwnComments(7));

        Jobs.ProtectedBranches.Clear();
        _time.Advance(TimeSpan.FromMinutes(1));
        await _repository.PassAsync();
        Assert.Equal("success", GatingState);
    }

    [Fact]
    public async Task Token_of_another_user_posts_a_new_comment()
    {
        await _repository.PassAsync();
        (_gitLab.User, _gitLab.AcceptedToken) = ("second_bot", "glpat-second");
        await File.WriteAllTextAsync(_repository.TokenFile, _gitLab.AcceptedToken, TestContext.Current.CancellationToken);
        Propose(size: 7);

        await _repository.PassAsync();

        Assert.Contains("3 → 7", _repository.Comment(7), StringComparison.Ordinal);
    }

    [Fact]
    public async Task New_pipeline_gets_the_status_while_comments_fail()
    {
        _gitLab.Before = request => request.Path.Value!.EndsWith("/notes", StringComparison.Ordinal) ? new(403, "{}", []) : null;
        await _repository.PassAsync();
        AddPipeline(Detached, _head);

        await _repository.PassAsync();

        Assert.Equal("success", GatingState);
        Assert.Single(_gitLab.Requests, request => request.EndsWith(" 403", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Idle_poll_has_a_constant_cost_and_a_new_pipeline_is_still_noticed()
    {
        var heads = Enumerable.Range(8, 7).Select(number => _repository.Propose(number, files: ("README.md", $"{number}"))).ToList();
        await _repository.PassAsync();
        await _repository.PassAsync();
        _gitLab.Requests.Clear();

        await _repository.PassAsync();
        Assert.InRange(_gitLab.Requests.Count, 1, 6);

        var pipeline = Jobs.AddPipeline(heads[^1], "refs/merge-requests/14/head");
        await _repository.PassAsync();
        Assert.Contains(Jobs.All, job => job.Pipeline == pipeline.Id);
    }

    [Fact]
    public async Task New_head_is_reviewed_before_idle_merge_requests_reach_the_rate_limit()
    {
        await _repository.PassAsync();
        _repository.Propose(8, files: (ReviewedRepository.File, ReviewedRepository.Document(7)));
        _gitLab.Before = request => request.Path.Value!.EndsWith("/7", StringComparison.Ordinal) ? new(429, "{}", []) : null;

        await _repository.PassAsync();

        Assert.Single(_gitLab.OwnComments(8));
    }

    /// <summary>A global keyword in an included file would override or change the settings of the project's own jobs.</summary>
    [Fact]
    public void CI_example_defines_only_a_job_in_a_default_stage()
    {
        var example = new YamlStream();
        example.Load(new StringReader(File.ReadAllText(Checkout.File("examples", "ci", "gitlab-ci.yaml"))));

        var (name, job) = Assert.Single(((YamlMappingNode)example.Documents[0].RootNode).Children);

        Assert.Equal(("plan", "test"), ($"{name}", $"{job["stage"]}"));
    }

    private void Propose(int size) => _head = _repository.Propose(7, files: (ReviewedRepository.File, ReviewedRepository.Document(size)));

    private GitLabTestPipeline AddPipeline(string reference, string commit)
    {
        var isMerge = reference is not (Branch or Detached);
        var pipeline = Jobs.AddPipeline(isMerge ? MergeCommit : commit, reference);
        pipeline.SourceCommit = isMerge ? commit : null;
        return pipeline;
    }
}
