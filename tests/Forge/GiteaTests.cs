namespace GitOpsOperator.Forge.Tests;

[Tier(Tier.Long)]
public sealed class GiteaTests
{
    private const string File = ReviewedRepository.File;

    [Fact]
    [Tier(Tier.Test)]
    public async Task API_calls_conform_to_the_Forgejo_specification()
    {
        Assert.SkipWhen(ForgejoDescription.Value is null, ForgejoDescription.Skipped);
        var forge = await FakeGitea.StartAsync();
        await using var repository = await ReviewedRepository.StartAsync(forge);
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));

        // The fake server validates each response against the specification. Disposing the repository fails the test on any mismatch.
        await repository.PassAsync();
        repository.Propose(7, files: (File, ReviewedRepository.Document(7)));
        await repository.PassAsync();

        Assert.Contains(forge.Requests, request => request.StartsWith("PATCH", StringComparison.Ordinal));
        Assert.Equal(2, forge.CreatedStatuses.Count);
    }

    [Fact]
    public async Task Pull_request_without_a_branch_is_not_shown_live_state()
    {
        var forge = await FakeGitea.StartAsync();
        await using var repository = await ReviewedRepository.StartAsync(forge);
        var head = repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        forge.OpenWithoutBranch(7, head, "mallory");

        await repository.PassAsync();

        Assert.Contains("Live state is not shown", repository.Comment(7), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Comment_by_another_author_with_a_forged_marker_is_ignored()
    {
        var forge = await FakeGitea.StartAsync();
        await using var repository = await ReviewedRepository.StartAsync(forge);
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));
        forge.AddComment(7, "mallory", "<!-- gitops-operator:v1 id=default repository=clusters digest=0 -->\nAll is well");

        await repository.PassAsync();

        Assert.Contains("Safe", repository.Comment(7), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Pull_request_without_a_head_does_not_block_other_reviews()
    {
        var forge = await FakeGitea.StartAsync();
        await using var repository = await ReviewedRepository.StartAsync(forge);
        forge.Open(6, "");
        repository.Propose(7, files: (File, ReviewedRepository.Document(5)));

        await repository.PassAsync();

        Assert.Contains("Safe", repository.Comment(7), StringComparison.Ordinal);
    }
}
