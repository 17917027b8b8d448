namespace GitOpsOperator.Sync.Tests.Git;

[Tier(Tier.Long)]
public sealed class NetworkFaultTests : IDisposable
{
    private readonly TestRepository _repository = new();
    private readonly GitNetwork _network = new(TimeProvider.System);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _repository.Dispose();

    [Theory]
    [Tier(Tier.Test)]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Unresponsive_server_times_out_and_the_Git_process_is_terminated(bool trickles)
    {
        await using var server = new StubServer(trickles ? StubServer.TrickleAsync : StubServer.NeverRespondAsync);
        using var mirror = Open(server.Url, timeout: TimeSpan.FromSeconds(1.5));
        var clock = Stopwatch.StartNew();

        var error = Error(await mirror.PollAsync(Token));

        Assert.Equal(SyncErrorKind.TimedOut, error.Kind);
        Assert.True(clock.Elapsed >= TimeSpan.FromSeconds(1.4), $"{clock.Elapsed}");
        Assert.False(Directory.Exists($"/proc/{_network.LastProcessId}"), "the child is still there");
        TestContext.Current.SendDiagnosticMessage("deadline 1500 ms, ended after {0} ms: {1}", clock.ElapsedMilliseconds, error.Message);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Canceled_poll_terminates_the_Git_process()
    {
        await using var server = new StubServer(StubServer.NeverRespondAsync);
        using var mirror = Open(server.Url, timeout: TimeSpan.FromMinutes(1));
        using var cancel = CancellationTokenSource.CreateLinkedTokenSource(Token);
        var poll = mirror.PollAsync(cancel.Token);
        await Until(() => server.Connections > 0);

        await cancel.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => poll);
        Assert.False(Directory.Exists($"/proc/{_network.LastProcessId}"), "the child is still there");
    }

    [Fact]
    public async Task Leftovers_of_a_killed_fetch_do_not_block_the_next_fetch()
    {
        _repository.Commit("one", ("a.yaml", "a: 1\n"));
        var mirrored = _repository.Folder("mirror");
        _repository.Git(_repository.Root, "init", "--quiet", "--bare", mirrored);
        Directory.CreateDirectory(Path.Combine(mirrored, "refs/gitops"));
        await File.WriteAllTextAsync(Path.Combine(mirrored, "refs/gitops/fetched.lock"), "", Token);
        await File.WriteAllTextAsync(Path.Combine(mirrored, "objects/pack/pack_git2_x"), "half", Token);
        using var mirror = Open(_repository.FileUrl);

        Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
        Assert.False(File.Exists(Path.Combine(mirrored, "objects/pack/pack_git2_x")));
    }

    [Fact]
    public async Task Mirror_keeps_its_revision_during_an_outage_and_catches_up_afterwards()
    {
        var first = _repository.Commit("one", ("a.yaml", "a: 1\n"));
        var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root, Port = LoopbackPorts.Free() }, Token);
        using var mirror = Open(new Uri(server.Address, "repo.git").ToString());
        Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));

        await server.DisposeAsync();
        Assert.Equal(SyncErrorKind.Unreachable, Error(await mirror.PollAsync(Token)).Kind);
        Assert.Equal(first, mirror.Revision);
        Expect.Is<RevisionFiles.Read>(mirror.ReadFiles(first));

        var second = _repository.Commit("two", ("a.yaml", "a: 2\n"));
        await using var again = await GitHttpServer.StartAsync(new() { Root = _repository.Root, Port = server.Address.Port }, Token);
        var advanced = Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
        Assert.Equal((first, second), (advanced.From, advanced.Revision));
    }

    [Fact]
    public async Task Polling_continues_after_the_server_downgrades_its_Git_protocol()
    {
        _repository.Commit("one", ("a.yaml", "a: 1\n"));
        var older = _repository.Folder("is-older");
        var git = _repository.Program($"[ ! -e '{older}' ] || unset GIT_PROTOCOL; exec git \"$@\"");
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root, GitProgram = git }, Token);
        using var mirror = Open(new Uri(server.Address, "repo.git").ToString());
        Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
        File.WriteAllText(older, "");
        var second = _repository.Commit("two", ("a.yaml", "a: 2\n"));

        // The first poll detects that the server no longer supports requests for individual refs.
        await mirror.PollAsync(Token);
        await mirror.PollAsync(Token);

        Assert.Equal(second, mirror.Revision);
    }

    public static TheoryData<string, SyncErrorKind> Nowhere =>
        new()
        {
            { $"{LoopbackPorts.RefusingUrl}/repo.git", SyncErrorKind.Unreachable },
            // The host name exceeds the length limit for a DNS label, so the lookup fails without a DNS query.
            { $"http://{new string('a', 64)}/repo.git", SyncErrorKind.Unreachable },
            { "/nowhere/repo.git", SyncErrorKind.NotFound },
        };

    [Theory, MemberData(nameof(Nowhere))]
    public async Task Unreachable_server_and_missing_repository_are_distinguished(string url, SyncErrorKind kind)
    {
        using var mirror = Open(url);
        var error = Error(await mirror.PollAsync(Token));
        Assert.True(error.Kind == kind, error.ToString());
    }

    [Theory]
    [InlineData("HTTP/1.1 500 Oops\r\nContent-Length: 0\r\n\r\n", SyncErrorKind.Busy)]
    [InlineData("HTTP/1.1 503 Later\r\nContent-Length: 4\r\nContent-Type: text/plain\r\n\r\nsoon", SyncErrorKind.Busy)]
    [InlineData("HTTP/1.1 429 Slow down\r\nRetry-After: 60\r\nContent-Length: 4\r\n\r\nslow", SyncErrorKind.Busy)]
    [InlineData("HTTP/1.1 401 No\r\nContent-Length: 0\r\n\r\n", SyncErrorKind.Auth)]
    [InlineData("HTTP/1.1 401 No\r\nWWW-Authenticate: Basic realm=\"git\"\r\nContent-Length: 4\r\n\r\nnope", SyncErrorKind.Auth)]
    [InlineData("HTTP/1.1 403 No\r\nContent-Length: 0\r\n\r\n", SyncErrorKind.Auth)]
    [InlineData("HTTP/1.1 404 No\r\nContent-Length: 0\r\n\r\n", SyncErrorKind.NotFound)]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 5\r\nContent-Type: text/html\r\n\r\nhello", SyncErrorKind.Unreachable)]
    public async Task Invalid_ref_listing_responses_are_classified_by_error_kind(string response, SyncErrorKind kind)
    {
        await using var server = new StubServer(StubServer.RespondWith(response));
        using var mirror = Open(server.Url);
        var error = Error(await mirror.PollAsync(Token));
        Assert.True(error.Kind == kind, error.ToString());
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData("")]
    [InlineData("Connection: close\r\n")]
    [InlineData("Content-Type: text/plain\r\n")]
    public async Task Unauthorized_response_without_a_content_type_is_an_authentication_error(string more)
    {
        var response = System.Text.Encoding.ASCII.GetBytes(
            $"HTTP/1.1 401 Unauthorized\r\nWWW-Authenticate: Basic realm=\"git\"\r\n{more}Content-Length: 12\r\n\r\nUnauthorized"
        );
        await using var server = new StubServer(
            async (stream, cancellationToken) =>
            {
                var buffer = new byte[4096];
                while (await stream.ReadAsync(buffer, cancellationToken) > 0)
                {
                    await stream.WriteAsync(response, cancellationToken);
                }
            }
        );
        await File.WriteAllTextAsync(_repository.Folder("token"), "wrong", Token);
        using var mirror = GitMirror.Open(
            _repository.Folder("mirror"),
            new() { Url = server.Url, TokenFile = _repository.Folder("token") },
            _network
        );

        var error = Error(await mirror.PollAsync(Token));

        Assert.True(error.Kind == SyncErrorKind.Auth, error.ToString());
        Assert.Contains("authentication failed", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain("parser", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Unavailable_server_is_reported_and_retried_with_backoff()
    {
        var time = new FakeTimeProvider();
        await using var server = new StubServer(
            StubServer.RespondWith("HTTP/1.1 503 Later\r\nRetry-After: 60\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
        );
        using var network = new GitNetwork(time);
        using var mirror = GitMirror.Open(_repository.Folder("mirror"), new() { Url = server.Url }, network);
        for (var second = 0; second < 1800; second += 5)
        {
            var message = Error(await mirror.PollAsync(Token)).Message;
            Assert.Contains("temporarily unavailable", message, StringComparison.Ordinal);
            Assert.DoesNotContain("branch protection rules", message, StringComparison.Ordinal);
            time.Advance(TimeSpan.FromSeconds(5));
        }

        // The retry delay doubles from 5 to 320 seconds, and then remains at 10 minutes.
        Assert.InRange(server.Connections, 7, 10);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Redirect_to_another_host_is_not_followed()
    {
        await using var elsewhere = new StubServer(StubServer.RespondWith("HTTP/1.1 404 No\r\nContent-Length: 0\r\n\r\n"));
        await using var server = new StubServer(
            StubServer.RespondWith(
                "HTTP/1.1 302 Found\r\nLocation: "
                    + $"{elsewhere.Url.Replace("127.0.0.1", "localhost", StringComparison.Ordinal)}"
                    + "/info/refs?service=git-upload-pack\r\nContent-Length: 0\r\n\r\n"
            )
        );
        using var mirror = Open(server.Url);

        var error = Error(await mirror.PollAsync(Token));
        Assert.True(error.Kind == SyncErrorKind.Refused, error.ToString());
        Assert.Equal(0, elsewhere.Connections);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Missing_repository_is_reported_as_not_found()
    {
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root }, Token);
        using var mirror = Open(new Uri(server.Address, "other.git").ToString());
        Assert.Equal(SyncErrorKind.NotFound, Error(await mirror.PollAsync(Token)).Kind);
    }

    [Fact]
    public async Task Fetch_over_the_size_limit_fails_and_succeeds_with_a_higher_limit()
    {
        var noise = new byte[300_000];
        new Random(1).NextBytes(noise);
        _repository.Commit("one", ("a.yaml", Convert.ToBase64String(noise)));
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root }, Token);
        var url = new Uri(server.Address, "repo.git").ToString();
        using (var small = Open(url, limits: new() { MaxFetchBytes = 50_000 }))
        {
            Assert.Equal(SyncErrorKind.TooLarge, Error(await small.PollAsync(Token)).Kind);
        }

        using var large = Open(url);
        Expect.Is<PollResult.Advanced>(await large.PollAsync(Token));
    }

    [Theory]
    [InlineData("tr '\\0' y </dev/zero | head -c 10000000; echo broken >&2; exit 3", "broken")]
    [InlineData("tr '\\0' y </dev/zero | head -c 10000000 >&2; echo >&2; echo broken >&2; exit 3", "broken")]
    public async Task Git_failure_with_excessive_output_is_reported_by_its_last_lines(string script, string part)
    {
        using var network = new GitNetwork(TimeProvider.System, _repository.Program(script));
        using var mirror = GitMirror.Open(_repository.Folder("mirror"), new() { Url = _repository.FileUrl }, network);
        Assert.Contains(part, Error(await mirror.PollAsync(Token)).Message, StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Missing_Git_error_suggests_installing_it()
    {
        using var network = new GitNetwork(TimeProvider.System, "git-that-nobody-has");
        using var mirror = GitMirror.Open(_repository.Folder("mirror"), new() { Url = _repository.FileUrl }, network);
        var error = Error(await mirror.PollAsync(Token));
        Assert.Equal(SyncErrorKind.Local, error.Kind);
        Assert.Contains("Install Git", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Mirror_folder_is_locked_against_concurrent_use()
    {
        _repository.Commit("one", ("a.yaml", "a: 1\n"));
        using var second = Open(_repository.FileUrl);
        using (var first = Open(_repository.FileUrl))
        {
            Expect.Is<PollResult.Advanced>(await first.PollAsync(Token));
            Assert.Contains("in use", Error(await second.PollAsync(Token)).Message, StringComparison.Ordinal);
        }

        Expect.Is<PollResult.Unchanged>(await second.PollAsync(Token));
    }

    private GitMirror Open(string url, TimeSpan? timeout = null, RepositoryLimits? limits = null) =>
        GitMirror.Open(
            _repository.Folder("mirror"),
            new()
            {
                Url = url,
                NetworkTimeout = timeout ?? TimeSpan.FromSeconds(30),
                Limits = limits ?? new(),
            },
            _network
        );

    private static SyncError Error(PollResult result) => Expect.Is<PollResult.Failed>(result).Error;

    private static async Task Until(Func<bool> condition)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        while (!condition())
        {
            await timer.WaitForNextTickAsync(Token);
        }
    }
}
