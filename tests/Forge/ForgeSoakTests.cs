using GitOpsOperator.TestKit.Runs;

namespace GitOpsOperator.Forge.Tests;

/// <summary>
/// Simulates an hour in which users open, update, edit, close and reopen pull requests. The Git provider fails at random, sometimes after
/// it has processed a request. At the end, each open pull request must have exactly one comment, which covers its latest commit.
/// </summary>
[Tier(Tier.Long)]
public sealed class ForgeSoakTests(ITestOutputHelper output)
{
    private const int Pulls = 8;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(30);

    [GitHubFact]
    public async Task Random_API_failures_lose_no_review_and_duplicate_no_comment()
    {
        var random = new Random(TestSeed.Choose());
        var time = new FakeTimeProvider(DateTimeOffset.UnixEpoch.AddYears(56));
        await using var repository = await ReviewedRepository.StartAsync(time);
        var heads = new Dictionary<int, string>();
        var failing = false;
        var lost = 0;
        var refused = 0;
        repository.Forge.Before = _ =>
        {
            if (!failing || random.Next(3) > 0)
            {
                return null;
            }

            refused++;
            return random.Next(3) switch
            {
                0 => new(500, "", []),
                1 => new(429, "", new() { ["Retry-After"] = "20" }),
                _ => new(503, "<html>maintenance</html>", []),
            };
        };
        repository.Forge.LosesResponse = request =>
        {
            var loses = failing && request.Method != "GET" && random.Next(3) == 0;
            lost += loses ? 1 : 0;
            return loses;
        };

        for (var step = 0; step < 240; step++)
        {
            TestContext.Current.CancellationToken.ThrowIfCancellationRequested();
            failing = step / 10 % 2 == 1;
            People(repository, heads, random);
            await repository.PassAsync();
            Assert.All(Enumerable.Range(1, Pulls), number =>
                Assert.True(repository.Forge.OwnComments(number).Count <= 1, $"{number} at {step}")
            );
            time.Advance(Interval);
        }

        failing = false;
        for (var step = 0; step < 60; step++)
        {
            await repository.PassAsync();
            time.Advance(Interval);
        }

        output.WriteLine($"{refused} requests refused, {lost} answers lost, {heads.Count} pull requests open");
        Assert.All(heads, pull =>
        {
            Assert.Contains($"at {pull.Value[..8]}", repository.Comment(pull.Key), StringComparison.Ordinal);
            Assert.Contains(repository.Forge.Statuses, status => status.Commit == pull.Value);
        });
    }

    private static void People(ReviewedRepository repository, Dictionary<int, string> heads, Random random)
    {
        var number = random.Next(1, Pulls + 1);
        switch (random.Next(8))
        {
            case 0 or 1:
                heads[number] = repository.Propose(
                    number,
                    files: (ReviewedRepository.File, ReviewedRepository.Document(random.Next(4, 8), more: $"# {random.Next()}"))
                );
                break;
            case 2 when heads.Remove(number):
                repository.Forge.Pulls[number]["state"] = "closed";
                break;
            case 3 when repository.Forge.CommentsBy(FakeGitHub.Login, number) is [var comment]:
                comment["body"] = $"{comment["body"]}\nedited by hand";
                break;
            case 4:
                repository.Forget();
                break;
        }
    }
}
