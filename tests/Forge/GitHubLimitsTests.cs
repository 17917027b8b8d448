using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Text;
using System.Web;
using GitOpsOperator.Sync.Backoffs;
using GitOpsOperator.Sync.Forges.GitHub;

namespace GitOpsOperator.Forge.Tests;

/// <summary>Tests long lists, and the rate limits of repositories that share a token.</summary>
public sealed class GitHubLimitsTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("limits-");
    private readonly FakeTimeProvider _time = new(DateTimeOffset.UnixEpoch.AddYears(56));
    private readonly ListingServer _server = new();
    private readonly ServerBackoffs _backoffs;

    public GitHubLimitsTests() => _backoffs = new(_time);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _server.Dispose();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task Relisting_thousands_of_unchanged_pull_requests_uses_no_rate_limit()
    {
        _server.Pulls = 2050;
        var forge = Open("clusters", "one");
        await forge.ListOpenPullsAsync("main", Token);
        var counted = _server.Counted;

        var open = await forge.ListOpenPullsAsync("main", Token);

        Assert.Equal(Enumerable.Range(1, 2050), open.ListByTarget("main").Select(pull => pull.Number));
        Assert.False(open.IsTruncated);
        Assert.Equal((21, 21), (counted, _server.Counted));
        Assert.Equal(("main", "2022-11-28"), _server.Last);
    }

    [Fact]
    public async Task Endless_pull_request_list_is_truncated_and_flagged()
    {
        _server.Pulls = int.MaxValue;

        var open = await Open("clusters", "one").ListOpenPullsAsync("main", Token);

        Assert.Equal((OpenPulls.MaxRows, true), (open.ListByTarget("main").Count, open.IsTruncated));
    }

    [Theory]
    [InlineData(HttpStatusCode.TooManyRequests, ForgeErrorKind.RateLimited)]
    [InlineData(HttpStatusCode.Unauthorized, ForgeErrorKind.Auth)]
    public async Task Rate_limit_or_auth_error_pauses_all_repositories_that_share_the_token(HttpStatusCode status, ForgeErrorKind kind)
    {
        _server.Refusal = (status, "no");
        await Assert.ThrowsAsync<ForgeException>(() => Open("first", "one").ListOpenPullsAsync("main", Token));
        _server.Refusal = null;
        var second = Open("second", "one");

        _time.Advance(TimeSpan.FromSeconds(59));
        var error = await Assert.ThrowsAsync<ForgeException>(() => second.ListOpenPullsAsync("main", Token));

        Assert.Equal((kind, 1), (error.Kind, _server.Counted));
        await Open("third", "another").ListOpenPullsAsync("main", Token);
        _time.Advance(TimeSpan.FromSeconds(10));
        await second.ListOpenPullsAsync("main", Token);
    }

    [Theory]
    [InlineData(HttpStatusCode.TooManyRequests, 1)]
    [InlineData(HttpStatusCode.Unauthorized, 2)]
    public async Task Repositories_of_one_installation_share_rate_limits_but_not_key_rejections(HttpStatusCode status, int requests)
    {
        using var key = RSA.Create(2048);
        _server.Refusal = (status, "no");

        await Assert.ThrowsAsync<ForgeException>(() =>
            Open("first", key.ExportRSAPrivateKeyPem(), isApp: true).ListOpenPullsAsync("main", Token)
        );

        // A token request counts as a write, so wait for the minimum interval between writes.
        _time.Advance(TimeSpan.FromSeconds(5));
        await Assert.ThrowsAsync<ForgeException>(() =>
            Open("second", key.ExportRSAPrivateKeyPem(), isApp: true).ListOpenPullsAsync("main", Token)
        );

        Assert.Equal(requests, _server.Counted);
    }

    [Fact]
    public async Task Writes_with_the_same_token_are_throttled_across_repositories()
    {
        await Open("first", "one").PostCommentAsync(1, "a", Token);

        var waiting = Open("second", "one").PostCommentAsync(1, "b", Token);
        await Open("third", "another").PostCommentAsync(1, "c", Token);

        Assert.Equal(2, _server.Counted);
        while (!waiting.IsCompleted)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            await Task.Yield();
        }

        await waiting;
    }

    [Fact]
    public async Task Archived_repository_is_not_reported_as_a_missing_permission()
    {
        _server.Refusal = (HttpStatusCode.Forbidden, "Repository was archived so is read-only.");

        var error = await Assert.ThrowsAsync<ForgeException>(() => Open("clusters", "one").PostCommentAsync(1, "a", Token));

        Assert.Contains("Unarchive", error.Message, StringComparison.Ordinal);
    }

    private GitHubForge Open(string repository, string secret, bool isApp = false)
    {
        var file = Path.Combine(_folder.FullName, repository);
        File.WriteAllText(file, secret);
        var options = new ForgeOptions
        {
            Kind = "github",
            Api = new("https://forge.example/"),
            Repository = $"acme/{repository}",
            TokenFile = file,
            App = isApp ? new("4711", 1, file) : null,
            Backoffs = _backoffs,
        };
        return new(options, _time, _server);
    }

    /// <summary>A fake GitHub server that accepts comments and lists pull requests with only the fields that the operator reads.</summary>
    private sealed class ListingServer : HttpMessageHandler
    {
        private int _counted;

        public int Pulls { get; set; }

        public (HttpStatusCode Status, string Message)? Refusal { get; set; }

        /// <summary>The number of requests that GitHub would count against the token's rate limit.</summary>
        public int Counted => _counted;

        public (string? Branch, string Version) Last { get; private set; }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var response = Respond(request);
            response.RequestMessage = request;
            Interlocked.Add(ref _counted, response.StatusCode == HttpStatusCode.NotModified ? 0 : 1);
            return Task.FromResult(response);
        }

        private HttpResponseMessage Respond(HttpRequestMessage request)
        {
            var query = HttpUtility.ParseQueryString(request.RequestUri!.Query);
            Last = (query["base"], request.Headers.GetValues("X-GitHub-Api-Version").Single());
            if (Refusal is var (status, message))
            {
                return Json(status, $$"""{"message": "{{message}}"}""");
            }

            if (request.Method == HttpMethod.Post)
            {
                return Json(HttpStatusCode.Created, """{"id": 1, "body": "a"}""");
            }

            if (request.Headers.IfNoneMatch.Count > 0)
            {
                return new(HttpStatusCode.NotModified);
            }

            var before = (int.Parse(query["page"]!, CultureInfo.InvariantCulture) - 1) * 100;
            var rows = Enumerable.Range(before + 1, Math.Clamp(Pulls - before, 0, 100)).Select(Row);
            var page = Json(HttpStatusCode.OK, $"[{string.Join(',', rows)}]");
            page.Headers.ETag = new EntityTagHeaderValue("\"same\"");
            return page;
        }

        private static string Row(int number) =>
            $$"""{"number": {{number}}, "state": "open", "head": {"sha": "{{new string('a', 40)}}"}, "base": {"ref": "main"} }""";

        private static HttpResponseMessage Json(HttpStatusCode status, string body) =>
            new(status) { Content = new StringContent(body, Encoding.UTF8, "application/json") };
    }
}
