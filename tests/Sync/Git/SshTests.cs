using System.Collections.Immutable;
using GitOpsOperator.Sync.Git.Status;

namespace GitOpsOperator.Sync.Tests.Git;

/// <summary>Tests Git over SSH against a real sshd.</summary>
[Tier(Tier.Long)]
public sealed class SshTests : IDisposable
{
    private readonly TestRepository _repository = new();
    private readonly GitNetwork _network = new(TimeProvider.System);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _repository.Dispose();

    [Fact]
    [Tier(Tier.Test)]
    public async Task SSH_key_is_used_to_fetch_and_push_status()
    {
        await using var server = await StartAsync();
        _repository.Commit("one", ("a.yaml", "a: 1\n"));
        using var mirror = Open(server);
        Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
        Expect.Is<PollResult.Unchanged>(await mirror.PollAsync(Token));
        _repository.Commit("two", ("a.yaml", "a: 2\n"));
        Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));

        using var branch = StatusBranch.Open(_repository.Folder("status"), Options(server), _network, "default");
        Expect.Is<StatusWriteResult.Written>(await branch.WriteAsync(Status(), Token));
    }

    /// <summary>Azure DevOps uses such URLs for project names that contain spaces, and decodes them on the server.</summary>
    [Fact]
    public async Task Encoded_space_in_a_path_reaches_the_server_unchanged()
    {
        await using var server = await StartAsync();
        _repository.Commit("one", ("a.yaml", "a: 1\n"));
        var spaced = Path.Combine(_repository.Root, "My%20Project");
        Directory.CreateDirectory(spaced);
        Directory.Move(_repository.Bare, Path.Combine(spaced, "repo.git"));
        using var mirror = GitMirror.Open(
            _repository.Folder("mirror"),
            Options(server) with
            {
                Url = server.GetUrl(Path.Combine(spaced, "repo.git")),
            },
            _network
        );
        Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
    }

    [Fact]
    public async Task Rejected_key_is_reported_and_a_rotated_key_is_used_immediately()
    {
        await using var server = await StartAsync();
        _repository.Commit("one", ("a.yaml", "a: 1\n"));
        using var mirror = Open(server);
        Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));

        var rotated = Path.Combine(server.Folder, "rotated");
        await SshServer.KeyAsync(rotated, Token);
        File.Copy(rotated + ".pub", Path.Combine(server.Folder, "authorized"), overwrite: true);
        var error = Error(await mirror.PollAsync(Token));
        Assert.Equal(SyncErrorKind.Auth, error.Kind);
        Assert.Contains("Permission denied (publickey", error.Message, StringComparison.Ordinal);
        Assert.Contains(server.Key, error.Message, StringComparison.Ordinal);

        // Replace the key file by renaming, as a Secret volume does.
        File.Move(rotated, server.Key, overwrite: true);
        _repository.Commit("two", ("a.yaml", "a: 2\n"));
        Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
    }

    [Fact]
    public async Task Read_only_key_is_reported_and_pauses_only_pushes()
    {
        await using var server = await StartAsync();
        _repository.Commit("one", ("a.yaml", "a: 1\n"));
        var pushes = _repository.Folder("pushes");
        var shell = _repository.Program(
            $"""
            case $SSH_ORIGINAL_COMMAND in *receive-pack*) echo push >>{pushes}; echo 'ERROR: This key is read only.' >&2; exit 1 ;; esac
            eval "$SSH_ORIGINAL_COMMAND"
            """
        );
        var authorized = Path.Combine(server.Folder, "authorized");
        await File.WriteAllTextAsync(authorized, $"command=\"{shell}\" {await File.ReadAllTextAsync(authorized, Token)}", Token);
        using var branch = StatusBranch.Open(_repository.Folder("status"), Options(server), _network, "default");

        var error = Expect.Is<StatusWriteResult.Failed>(await branch.WriteAsync(Status(), Token)).Error;
        Expect.Is<StatusWriteResult.Failed>(await branch.WriteAsync(Status(), Token));

        Assert.Equal(SyncErrorKind.Auth, error.Kind);
        Assert.Contains("This key is read only", error.Message, StringComparison.Ordinal);
        Assert.Contains("set writeBack to false", error.Message, StringComparison.Ordinal);
        Assert.Single(await File.ReadAllLinesAsync(pushes, Token));
        using var mirror = Open(server);
        Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
    }

    [Fact]
    public async Task Host_key_mismatch_is_rejected()
    {
        await using var server = await StartAsync();
        _repository.Commit("one", ("a.yaml", "a: 1\n"));
        var other = Path.Combine(server.Folder, "other");
        await SshServer.KeyAsync(other, Token);
        await File.WriteAllTextAsync(
            server.KnownHosts,
            $"[127.0.0.1]:{server.Port} {await File.ReadAllTextAsync(other + ".pub", Token)}",
            Token
        );
        using var mirror = Open(server);
        var error = Error(await mirror.PollAsync(Token));
        Assert.Equal(SyncErrorKind.Auth, error.Kind);
        Assert.Contains("Host key verification failed", error.Message, StringComparison.Ordinal);
        Assert.Contains(server.KnownHosts, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Missing_repository_and_unreachable_server_are_distinguished()
    {
        var server = await StartAsync();
        using var missing = GitMirror.Open(
            _repository.Folder("missing"),
            Options(server) with
            {
                Url = server.GetUrl("/nowhere/x.git"),
            },
            _network
        );
        var notFound = Error(await missing.PollAsync(Token));
        Assert.Equal(SyncErrorKind.NotFound, notFound.Kind);
        Assert.Contains("with ~/", notFound.Message, StringComparison.Ordinal);

        var options = Options(server);
        await server.DisposeAsync();
        using var brokenMirror = GitMirror.Open(_repository.Folder("gone"), options, _network);
        var error = Error(await brokenMirror.PollAsync(Token));
        Assert.Equal(SyncErrorKind.Unreachable, error.Kind);
        Assert.Contains("Connection refused", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Missing_SSH_client_is_reported()
    {
        var file = _repository.Folder("key");
        await File.WriteAllTextAsync(file, "", Token);
        using var network = new GitNetwork(
            TimeProvider.System,
            _repository.Program("git=$(command -v git); PATH=/nowhere exec \"$git\" \"$@\"")
        );
        var options = new RepositoryOptions
        {
            Url = $"ssh://git@{new Uri(LoopbackPorts.RefusingUrl).Authority}/repo.git",
            SshKeyFile = file,
            KnownHostsFile = file,
        };
        using var mirror = GitMirror.Open(_repository.Folder("mirror"), options, network);

        var error = Error(await mirror.PollAsync(Token));

        Assert.True(error.Kind == SyncErrorKind.Local, error.ToString());
        Assert.Contains("cannot run ssh", error.Message, StringComparison.Ordinal);
        Assert.Contains("require an SSH client", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("ssh://git@host/a.git", true)]
    [InlineData("ssh://git@host:2222/team/a.git", true)]
    [InlineData("ssh://host/a.git", false)]
    [InlineData("ssh://git:secret@host/a.git", false)]
    [InlineData("ssh://-oProxyCommand=x@host/a.git", false)]
    [InlineData("ssh://git@-oProxyCommand=x/a.git", false)]
    [InlineData("ssh://git@host/-a", false)]
    [InlineData("ssh://git@host/a'b", false)]
    [InlineData("ssh://git@host/a$(touch x)", false)]
    [InlineData("git@host:a.git", false)]
    public void Only_plain_SSH_URLs_are_allowed_and_errors_omit_passwords(string url, bool allowed)
    {
        var errors = new RepositoryOptions
        {
            Url = url,
            SshKeyFile = "/keys/ssh-privatekey",
            KnownHostsFile = "/keys/known_hosts",
        }.Validate();
        Assert.Equal(allowed, errors.Count == 0);
        Assert.DoesNotContain("secret", string.Join("; ", errors), StringComparison.Ordinal);
    }

    [Theory, InlineData(null), InlineData("relative"), InlineData("/a b"), InlineData("/a'; touch x; '")]
    public void Key_file_must_be_a_plain_absolute_path(string? file)
    {
        var errors = new RepositoryOptions
        {
            Url = "ssh://git@host/a.git",
            SshKeyFile = file,
            KnownHostsFile = "/keys/known_hosts",
        }.Validate();
        Assert.Contains("sshKeyFile", Assert.Single(errors), StringComparison.Ordinal);
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData("git@host:~/repos/x.git", "'~/repos/x.git'")]
    [InlineData("ssh://git@host/~ana/x.git", "'~ana/x.git'")]
    [InlineData("git@host:team/x.git", "'/team/x.git'")]
    public void Home_relative_path_is_sent_without_a_leading_slash(string url, string path) =>
        Assert.Equal(path, SshCommand.BuildArguments(new() { Url = RepositoryUrl.Normalize(url) })[^1]);

    private Task<SshServer> StartAsync() => SshServer.StartAsync(_repository.Folder("sshd"), Token);

    private GitMirror Open(SshServer server) => GitMirror.Open(_repository.Folder("mirror"), Options(server), _network);

    private RepositoryOptions Options(SshServer server) =>
        new()
        {
            Url = server.GetUrl(_repository.Bare),
            SshKeyFile = server.Key,
            KnownHostsFile = server.KnownHosts,
        };

    private static SyncError Error(PollResult result) => Expect.Is<PollResult.Failed>(result).Error;

    private static StatusCommit Status() =>
        new()
        {
            Files = ImmutableSortedDictionary<string, string>.Empty.Add("status/README.md", "all is well\n"),
            SourceCommit = new string('a', 40),
            Time = DateTimeOffset.UnixEpoch,
            Subject = "status: repository",
            OwnedFolders = ["status"],
        };
}
