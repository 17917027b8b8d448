using System.Collections.Immutable;
using GitOpsOperator.Specs.Findings;

namespace GitOpsOperator.Forge.Tests;

/// <summary>As a GitHub App, the operator reports its verdict in a check run, and attaches each finding to its source line.</summary>
[Tier(Tier.Long)]
public sealed class CheckRunTests : IDisposable
{
    private const string File = ReviewedRepository.File;
    private const string Name = "gitops-operator/default/clusters";

    private readonly FakeTimeProvider _time = new(DateTimeOffset.UnixEpoch.AddYears(56));
    private readonly RSA _key = RSA.Create(2048);

    public void Dispose() => _key.Dispose();

    [GitHubTheory]
    [Tier(Tier.Test)]
    [InlineData(5, 0, "completed", "success")]
    [InlineData(0, 0, "completed", "failure", Traits = [Tier.Trait, Tier.Long])]
    [InlineData(1, 0, "completed", "neutral", Traits = [Tier.Trait, Tier.Long])]
    [InlineData(5, 2, "in_progress", null, Traits = [Tier.Trait, Tier.Long])]
    public async Task Pull_request_gets_one_check_run_and_no_commit_status(int size, int unresponsive, string status, string? conclusion)
    {
        await using var repository = await StartAsync();
        if (size == 1)
        {
            // The only member must restart with the proposed version, which is an outage.
            repository.Clusters.Live[EtcdTestStates.Orders] = EtcdTestStates.Running(1, version: "3.5.15");
        }

        for (var member = 1; member <= unresponsive; member++)
        {
            repository.Clusters.Live[EtcdTestStates.Orders] = repository
                .Clusters.Live[EtcdTestStates.Orders]
                .With(member, live => live.AsUnresponsive(true));
        }

        var head = repository.Propose(7, files: (File, ReviewedRepository.Document(size)));

        await repository.PassAsync();
        await repository.PassAsync();

        var run = Assert.Single(repository.Forge.Checks.All);
        Assert.Equal((head, Name, status, conclusion), (run.Commit, run.Name, run.Status, run.Conclusion));
        Assert.Equal(1, run.Requests);
        Assert.Empty(repository.Forge.Statuses);
    }

    [GitHubFact]
    public async Task Finding_is_annotated_on_its_line_as_sanitized_text()
    {
        await using var repository = await StartAsync();
        var document = ReviewedRepository.Document(5).Replace("version: 3.5.16", "version: \"\u202e@everyone\"", StringComparison.Ordinal);
        repository.Propose(7, files: (File, document));

        await repository.PassAsync();

        var run = Assert.Single(repository.Forge.Checks.All);
        Assert.All(run.Lines, line => Assert.Equal((File, 7, "failure"), (line.Path, line.Line, line.Level)));
        Assert.All(run.Lines, line => Assert.DoesNotContain("\u202e", line.Message, StringComparison.Ordinal));
        Assert.Contains(run.Lines, line => line.Message.StartsWith("spec.version: ", StringComparison.Ordinal));
        Assert.StartsWith("Errors: 2, warnings: 0.", run.Summary, StringComparison.Ordinal);
        Assert.Contains("[comment](https://github.com/", run.Summary, StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Batched_annotations_are_not_duplicated_when_a_response_is_lost()
    {
        await using var repository = await StartAsync();
        repository.Propose(
            7,
            files: [.. Enumerable.Range(0, 230).Select(i => ($"clusters/{i}.yaml", (string?)ReviewedRepository.Document(0, $"c{i}")))]
        );
        var written = 0;
        repository.Forge.LosesResponse = request =>
            request.Path.Value!.Contains("check-runs", StringComparison.Ordinal) && request.Method != "GET" && ++written is 1 or 3;

        await repository.PassAsync();
        _time.Advance(TimeSpan.FromMinutes(1));
        await repository.PassAsync();
        _time.Advance(TimeSpan.FromMinutes(2));
        await repository.PassAsync();

        var run = Assert.Single(repository.Forge.Checks.All);
        Assert.Equal((200, 200), (run.Lines.Count, run.Lines.Distinct().Count()));
        Assert.Contains("Errors: 230, warnings: 0.", run.Summary, StringComparison.Ordinal);
        Assert.Contains("200 annotations (30 omitted)", run.Summary, StringComparison.Ordinal);
    }

    [GitHubFact]
    public async Task Check_run_for_the_same_head_is_reused_after_a_restart()
    {
        await using var repository = await StartAsync();

        await repository.PassAsync();
        repository.Forget();
        await repository.PassAsync();

        Assert.Single(repository.Forge.Checks.All);
    }

    [GitHubFact]
    public async Task New_check_run_is_created_to_clear_annotations_or_return_to_pending()
    {
        await using var repository = await StartAsync();
        var forge = repository.NewForge();
        var pull = Assert.Single((await forge.ListOpenPullsAsync("main", TestContext.Current.CancellationToken)).ListByTarget("main"));
        var status = new CommitStatus(Name, CommitState.Success, "Safe", null);
        ImmutableArray<Finding> findings = [new(FindingSeverity.Warning, new(File, 3, 1), "", "Careful", "a-rule")];

        foreach (
            var reported in (CommitStatus[])
                [
                    status with
                    {
                        Findings = findings,
                    },
                    status,
                    status with
                    {
                        State = CommitState.Failure,
                    },
                    status with
                    {
                        State = CommitState.Pending,
                    },
                    status,
                    status with
                    {
                        State = CommitState.Notice,
                    },
                ]
        )
        {
            Assert.True(await forge.SetStatusAsync(pull, reported, TestContext.Current.CancellationToken));
        }

        Assert.Equal(
            [(1, "success"), (0, "failure"), (0, "neutral")],
            repository.Forge.Checks.All.Select(run => (run.Lines.Count, run.Conclusion))
        );
    }

    [GitHubFact]
    public async Task Commit_with_an_existing_status_gets_no_check_run()
    {
        await using var repository = await StartAsync();
        repository.Forge.Checks.MayWrite = false;
        await repository.PassAsync();
        var head = Assert.Single(repository.Forge.Statuses).Commit;

        repository.Forge.Checks.MayWrite = true;
        repository.Forget();
        await repository.PassAsync();
        var next = repository.Propose(7, files: (File, ReviewedRepository.Document(7)));
        await repository.PassAsync();

        Assert.All(repository.Forge.Statuses, status => Assert.Equal((head, "success"), (status.Commit, status.State)));
        Assert.Equal(next, Assert.Single(repository.Forge.Checks.All).Commit);
    }

    private Task<ReviewedRepository> StartAsync() => ReviewedRepository.StartAsAppAsync(_key, _key, _time);
}
