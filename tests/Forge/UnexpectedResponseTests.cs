namespace GitOpsOperator.Forge.Tests;

/// <summary>Tests unexpected responses from Gitea, GitLab and the proxies in front of them.</summary>
[Tier(Tier.Long)]
public sealed class UnexpectedResponseTests
{
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UnixEpoch.AddYears(56));

    [Theory]
    [InlineData(200, "<html>Are you a robot?</html>", "response. Check pullRequests.api")]
    [InlineData(200, "null", "response. Check pullRequests.api")]
    [InlineData(200, """{"message": 7}""", "response. Check pullRequests.api")]
    [InlineData(301, "", "has moved")]
    [InlineData(401, "no", "rejected the token")]
    [InlineData(403, """{"message":"token does not have at least one of required scope(s)"}""", "required scope(s)")]
    [InlineData(404, "<html></html>", "Check that pullRequests.repository")]
    [InlineData(423, """{"message":"archived"}""", "repository is archived")]
    [InlineData(429, "Retry later", "rate limit")]
    [InlineData(502, "<html></html>", "server error (HTTP 502)")]
    public async Task Unexpected_response_is_logged_with_its_cause_and_causes_no_writes(int status, string body, string expected)
    {
        foreach (var forge in (IForgeTestServer[])[await FakeGitea.StartAsync(), await FakeGitLab.StartAsync()])
        {
            await using var repository = await ReviewedRepository.StartAsync(forge, _time);
            repository.Propose(7, files: (ReviewedRepository.File, ReviewedRepository.Document(5)));
            var server = (JsonServer)forge;
            server.Before = _ => new FakeGitHubResponse(status, body, []);

            await repository.PassAsync();

            Assert.Contains(expected, repository.Log, StringComparison.Ordinal);
            Assert.All(server.Requests, request => Assert.StartsWith("GET", request, StringComparison.Ordinal));

            server.Before = _ => null;
            _time.Advance(TimeSpan.FromMinutes(10));
            await repository.PassAsync();
            Assert.Contains("Safe", repository.Comment(7), StringComparison.Ordinal);
        }
    }

    [Theory]
    [Tier(Tier.Long)]
    [InlineData(200, "[null]"), InlineData(404, "{}"), InlineData(500, "{}")]
    public async Task Unreadable_pull_request_does_not_stop_the_other_reviews(int closedStatus, string closedBody)
    {
        var forge = await FakeGitea.StartAsync();
        await using var repository = await ReviewedRepository.StartAsync(forge, _time);
        repository.Propose(7, files: (ReviewedRepository.File, ReviewedRepository.Document(5)));
        forge.Before = request =>
            ($"{request.Query["state"]}", $"{request.Query["page"]}") switch
            {
                ("closed", _) => new(closedStatus, closedBody, []),
                ("open", "1") => new(200, "[null]", []),
                ("open", "2") => new(200, $"[{forge.Pull(7)}]", []),
                _ => null,
            };

        await repository.PassAsync();
        _time.Advance(TimeSpan.FromSeconds(10));
        await repository.PassAsync();

        Assert.Contains("Safe", repository.Comment(7), StringComparison.Ordinal);
        Assert.Equal(1, repository.Log.AsSpan().Count("returned incompletely"));
    }
}
