using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Security.Cryptography;
using GitOpsOperator.Sync.Git.Status;

namespace GitOpsOperator.Sync.Tests.Git;

public sealed class CredentialTests : IDisposable
{
    /// <summary>A token with characters that change when they are escaped.</summary>
    private const string Canary = "canary+Tok/en=4711";

    private readonly TestRepository _repository = new();
    private readonly GitNetwork _network = new(TimeProvider.System);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string TokenFile => _repository.Folder("token");

    public void Dispose() => _repository.Dispose();

    [Fact]
    public async Task Rotated_token_is_used_immediately()
    {
        var accepted = "first";
        _repository.Commit("one", ("a.yaml", "a: 1\n"));
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root, Token = () => accepted }, Token);
        using var mirror = Open(Url(server), TokenFile);

        await File.WriteAllTextAsync(TokenFile, "first\n", Token);
        Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
        Expect.Is<PollResult.Unchanged>(await mirror.PollAsync(Token));

        accepted = "second";
        Assert.Equal(SyncErrorKind.Auth, Error(await mirror.PollAsync(Token)).Kind);

        await File.WriteAllTextAsync(TokenFile, "second", Token);
        _repository.Commit("two", ("a.yaml", "a: 2\n"));
        Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
    }

    [Fact]
    public async Task Status_is_pushed_with_the_token()
    {
        await File.WriteAllTextAsync(TokenFile, Canary, Token);
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root, Token = () => Canary }, Token);
        using var branch = StatusBranch.Open(
            _repository.Folder("status"),
            new() { Url = Url(server), TokenFile = TokenFile },
            _network,
            "default"
        );
        Expect.Is<StatusWriteResult.Written>(await branch.WriteAsync(Status(), Token));
    }

    /// <summary>Without a token, the operator can fetch a public repository but cannot push its status.</summary>
    [Fact]
    [Tier(Tier.Long)]
    public async Task Rejected_push_does_not_block_fetching_and_is_not_retried_immediately()
    {
        var pushes = _repository.Folder("pushes");
        var readOnly = _repository.Program(
            $"case \"$QUERY_STRING\" in *receive-pack) echo one >>{pushes}; printf 'Status: 403 Forbidden\\r\\n\\r\\n';; "
                + "*) exec git \"$@\";; esac"
        );
        _repository.Commit("one", ("a.yaml", "a: 1\n"));
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root, GitProgram = readOnly }, Token);
        using var mirror = Open(Url(server), null);
        using var branch = StatusBranch.Open(_repository.Folder("status"), new() { Url = Url(server) }, _network, "default");
        for (var commit = 0; commit < 3; commit++)
        {
            Assert.Equal(SyncErrorKind.Auth, Expect.Is<StatusWriteResult.Failed>(await branch.WriteAsync(Status(), Token)).Error.Kind);
            Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
            _repository.Commit("next", ("a.yaml", $"b: {commit}\n"));
        }

        Assert.Equal("one\n", await File.ReadAllTextAsync(pushes, Token));
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Archived_repository_is_not_reported_as_invalid_credentials()
    {
        var archived = _repository.Program(
            "case \"$QUERY_STRING\" in *receive-pack) printf 'Status: 403 Forbidden\\r\\nContent-Type: text/plain\\r\\n\\r\\n"
                + "This repository was archived so it is read-only.';; *) exec git \"$@\";; esac"
        );
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root, GitProgram = archived }, Token);
        using var branch = StatusBranch.Open(_repository.Folder("status"), new() { Url = Url(server) }, _network, "default");

        var error = Expect.Is<StatusWriteResult.Failed>(await branch.WriteAsync(Status(), Token)).Error;

        Assert.Contains("Unarchive the repository, or set writeBack to false", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Missing_token_error_suggests_setting_tokenFile()
    {
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root, Token = () => "x" }, Token);
        using var mirror = Open(Url(server), null);
        var error = Error(await mirror.PollAsync(Token));
        Assert.Equal(SyncErrorKind.Auth, error.Kind);
        Assert.Contains("Set username and tokenFile", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [Tier(Tier.Long)]
    [InlineData(null, "Cannot read the token file")]
    [InlineData("\n", "is empty")]
    [InlineData("one\ntwo", "more than one line")]
    public async Task Unusable_token_file_is_reported_with_its_path(string? content, string part)
    {
        if (content is not null)
        {
            await File.WriteAllTextAsync(TokenFile, content, Token);
        }

        using var mirror = Open(_repository.FileUrl, TokenFile);
        var error = Error(await mirror.PollAsync(Token));
        Assert.Equal(SyncErrorKind.Auth, error.Kind);
        Assert.Contains(part, error.Message, StringComparison.Ordinal);
        Assert.Contains(TokenFile, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Token_never_leaks_into_messages_arguments_environment_or_files()
    {
        await File.WriteAllTextAsync(TokenFile, Canary, Token);
        var basic = Convert.ToBase64String(Encoding.UTF8.GetBytes($"git:{Canary}"));
        var messages = new List<string>();

        // This server echoes the token in the reason phrase, a header and the body.
        await using var echo = new StubServer(
            StubServer.RespondWith(
                $"HTTP/1.1 400 {Canary} {basic}\r\nX: {Canary}\r\nContent-Type: text/plain\r\nContent-Length: "
                    + $"{Canary.Length}\r\n\r\n{Canary}"
            )
        );
        // This server redirects to a URL that contains the token.
        await using var redirecting = new StubServer(
            StubServer.RespondWith(
                "HTTP/1.1 302 Found\r\nLocation: "
                    + $"http://git:{Uri.EscapeDataString(Canary)}"
                    + $"@{new Uri(LoopbackPorts.RefusingUrl).Authority}/repo.git/info/refs?service=git-upload-pack\r\n"
                    + "Content-Length: 0\r\n\r\n"
            )
        );
        await using var refusing = await GitHttpServer.StartAsync(new() { Root = _repository.Root, Token = () => "other" }, Token);
        _repository.Commit("one", ("a.yaml", Convert.ToBase64String(RandomNumberGenerator.GetBytes(100_000))));
        await using var good = await GitHttpServer.StartAsync(new() { Root = _repository.Root }, Token);
        await using var unresponsive = new StubServer(
            new UnreliableGitProxy(good.Address) { Length = 20_000, StaysOpen = true }.CarryAsync
        );
        foreach (var url in (string[])[echo.Url, redirecting.Url, Url(refusing), unresponsive.Url, $"{LoopbackPorts.RefusingUrl}/x.git"])
        {
            using var mirror = Open(url, TokenFile, TimeSpan.FromSeconds(2));
            var poll = mirror.PollAsync(Token);
            if (url == unresponsive.Url)
            {
                await Until(() => _network.LastProcessId > 0);
                messages.Add(await File.ReadAllTextAsync($"/proc/{_network.LastProcessId}/cmdline", Token));
                messages.Add(await File.ReadAllTextAsync($"/proc/{_network.LastProcessId}/environ", Token));
            }

            messages.Add(Error(await poll).ToString());
        }

        // This Git process prints the token and then fails.
        var babbling = new GitNetwork(TimeProvider.System, _repository.Program("cat \"$GIT_CONFIG_GLOBAL\" >&2; exit 1"));
        using (var mirror = GitMirror.Open(_repository.Folder("mirror"), Options(Url(good), TokenFile), babbling))
        {
            messages.Add(Error(await mirror.PollAsync(Token)).ToString());
        }

        // Also check the files that remain on disk.
        messages.AddRange(
            Directory
                .EnumerateFiles(_repository.Folder("mirror"), "*", SearchOption.AllDirectories)
                .Where(file => !file.EndsWith(".lock", StringComparison.Ordinal))
                .Select(File.ReadAllText)
        );

        foreach (var text in messages)
        {
            foreach (
                var form in (string[])
                    [
                        Canary,
                        "Tok/en",
                        Uri.EscapeDataString(Canary),
                        basic.TrimEnd('='),
                        Convert.ToBase64String(Encoding.UTF8.GetBytes(Canary)).TrimEnd('='),
                    ]
            )
            {
                Assert.DoesNotContain(form, text, StringComparison.OrdinalIgnoreCase);
            }
        }

        Assert.Contains(messages, message => message.Contains(Redaction.Mark, StringComparison.Ordinal));
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Private_CA_is_trusted_only_when_configured()
    {
        using var certificate = SelfSignedCertificate.Create();
        var authority = _repository.Folder("ca.pem");
        await File.WriteAllTextAsync(authority, certificate.ExportCertificatePem(), Token);
        _repository.Commit("one", ("a.yaml", "a: 1\n"));
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root, Certificate = certificate }, Token);
        Assert.Equal("https", server.Address.Scheme);
        using (var mirror = Open(Url(server), null))
        {
            var error = Error(await mirror.PollAsync(Token));
            Assert.True(error.Kind == SyncErrorKind.Unreachable, error.ToString());
            Assert.Matches("The remote certificate .*caFile", error.Message);
        }

        var relative = Path.GetRelativePath(Environment.CurrentDirectory, authority);
        using var trusting = GitMirror.Open(_repository.Folder("mirror"), new() { Url = Url(server), CaFile = relative }, _network);
        Expect.Is<PollResult.Advanced>(await trusting.PollAsync(Token));
    }

    [Fact]
    [Tier(Tier.Long)]
    public async Task Renewed_CA_is_loaded_without_a_restart()
    {
        using var former = SelfSignedCertificate.Create();
        using var certificate = SelfSignedCertificate.Create();
        var authority = _repository.Folder("ca.pem");
        await File.WriteAllTextAsync(authority, former.ExportCertificatePem(), Token);
        _repository.Commit("one", ("a.yaml", "a: 1\n"));
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root, Certificate = certificate }, Token);
        using var mirror = GitMirror.Open(_repository.Folder("mirror"), new() { Url = Url(server), CaFile = authority }, _network);
        Assert.Equal(SyncErrorKind.Unreachable, Error(await mirror.PollAsync(Token)).Kind);

        await File.WriteAllTextAsync(authority, certificate.ExportCertificatePem(), Token);
        Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
    }

    /// <summary>Servers lock out accounts and IP addresses after repeated authentication failures.</summary>
    [Fact]
    [Tier(Tier.Long)]
    public async Task Rejected_token_is_retried_only_after_a_delay_or_a_token_change()
    {
        var time = new FakeTimeProvider();
        using var network = new GitNetwork(time);
        await File.WriteAllTextAsync(TokenFile, "expired", Token);
        _repository.Commit("one", ("a.yaml", "a: 1\n"));
        var logins = 0;
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root, Token = Valid }, Token);
        using var mirror = GitMirror.Open(_repository.Folder("mirror"), Options(Url(server), TokenFile), network);
        for (var poll = 0; poll < 9; poll++)
        {
            Assert.Equal(SyncErrorKind.Auth, Error(await mirror.PollAsync(Token)).Kind);
            time.Advance(TimeSpan.FromSeconds(30));
        }

        Assert.Equal(1, logins);
        time.Advance(TimeSpan.FromSeconds(30));
        Assert.Equal(SyncErrorKind.Auth, Error(await mirror.PollAsync(Token)).Kind);
        Assert.Equal(2, logins);

        await File.WriteAllTextAsync(TokenFile, "valid", Token);
        Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));

        string Valid()
        {
            Interlocked.Increment(ref logins);
            return "valid";
        }
    }

    /// <summary>An attacker on the network can read a token that is sent over plain HTTP.</summary>
    [Fact]
    [Tier(Tier.Long)]
    public async Task Same_host_redirect_to_HTTPS_is_followed_and_the_token_is_sent_only_there()
    {
        using var certificate = SelfSignedCertificate.Create();
        await File.WriteAllTextAsync(_repository.Folder("ca.pem"), certificate.ExportCertificatePem(), Token);
        await File.WriteAllTextAsync(TokenFile, Canary, Token);
        _repository.Commit("one", ("a.yaml", "a: 1\n"));
        await using var encrypted = await GitHttpServer.StartAsync(
            new()
            {
                Root = _repository.Root,
                Token = () => Canary,
                Certificate = certificate,
            },
            Token
        );
        var heads = new ConcurrentQueue<string>();
        var response = $"HTTP/1.1 301 Moved\r\nLocation: {Url(encrypted)}/info/refs?service=git-upload-pack\r\nContent-Length: 0\r\n\r\n";
        await using var plain = new StubServer(
            async (stream, cancellationToken) =>
            {
                var buffer = new byte[4096];
                while (await stream.ReadAsync(buffer, cancellationToken) is > 0 and var length)
                {
                    heads.Enqueue(Encoding.ASCII.GetString(buffer, 0, length));
                    await stream.WriteAsync(Encoding.ASCII.GetBytes(response), cancellationToken);
                }
            }
        );
        var options = Options(plain.Url, TokenFile) with { CaFile = _repository.Folder("ca.pem") };
        using var branch = StatusBranch.Open(_repository.Folder("status"), options, _network, "default");
        using var mirror = GitMirror.Open(_repository.Folder("mirror"), options, _network);

        Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
        Expect.Is<StatusWriteResult.Written>(await branch.WriteAsync(Status(), Token));

        Assert.NotEmpty(heads);
        Assert.DoesNotContain(heads, head => head.Contains("Authorization", StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>Rate limits apply to each token. If the server specifies no retry time, the operator waits one minute.</summary>
    [Fact]
    [Tier(Tier.Long)]
    public async Task Rate_limit_pauses_all_repositories_that_share_the_token()
    {
        var time = new FakeTimeProvider();
        using var network = new GitNetwork(time);
        await File.WriteAllTextAsync(TokenFile, "one", Token);
        await File.WriteAllTextAsync(_repository.Folder("other"), "another", Token);
        await using var server = new StubServer(
            StubServer.RespondWith("HTTP/1.1 429 No\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
        );
        foreach (var (name, token, calls) in ((string, string, int)[])[("a", "token", 1), ("b", "token", 1), ("c", "other", 2)])
        {
            var url = server.Url.Replace("repo", name, StringComparison.Ordinal);
            using var mirror = GitMirror.Open(_repository.Folder(name), Options(url, _repository.Folder(token)), network);
            Assert.Equal(SyncErrorKind.Busy, Error(await mirror.PollAsync(Token)).Kind);
            Assert.Equal(calls, server.Connections);
            time.Advance(TimeSpan.FromSeconds(20));
        }
    }

    private GitMirror Open(string url, string? tokenFile, TimeSpan? timeout = null) =>
        GitMirror.Open(
            _repository.Folder("mirror"),
            Options(url, tokenFile) with
            {
                NetworkTimeout = timeout ?? TimeSpan.FromSeconds(30),
            },
            _network
        );

    private static RepositoryOptions Options(string url, string? tokenFile) => new() { Url = url, TokenFile = tokenFile };

    private static string Url(GitHttpServer server) => new Uri(server.Address, "repo.git").ToString();

    private static SyncError Error(PollResult result) => Expect.Is<PollResult.Failed>(result).Error;

    private static StatusCommit Status() =>
        new()
        {
            Files = ImmutableSortedDictionary<string, string>.Empty.Add("status/a.yaml", "a"),
            SourceCommit = new('a', 40),
            Time = DateTimeOffset.UnixEpoch,
            Subject = "status",
        };

    private static async Task Until(Func<bool> condition)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(10));
        while (!condition())
        {
            await timer.WaitForNextTickAsync(Token);
        }
    }
}
