using System.Collections.Immutable;
using GitOpsOperator.Operator.Configuration;
using GitOpsOperator.Operator.Configuration.Reading;
using GitOpsOperator.Sandbox.Git;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Git.Network;
using GitOpsOperator.Sync.Git.Status;
using GitOpsOperator.TestKit.Git;

namespace GitOpsOperator.Forge.Tests;

/// <summary>Tests a repository whose only Git credentials come from the GitHub App that reviews it.</summary>
[Tier(Tier.Long)]
public sealed class GitAsAppTests : IAsyncLifetime
{
    private readonly ShortDelaySkippingClock _time = new();
    private readonly TestRepository _repository = new();
    private readonly RSA _key = RSA.Create(2048);
    private readonly GitNetwork _network;
    private FakeGitHub? _forge;
    private GitHttpServer? _server;
    private bool _mayRead = true;
    private DateTimeOffset _tokenWorksFrom;

    public GitAsAppTests() => _network = new(_time);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private FakeGitHub Forge => _forge!;

    private bool AcceptsToken => _mayRead && _time.GetUtcNow() >= _tokenWorksFrom;

    private string KeyFile => _repository.Folder("app.pem");

    public ValueTask InitializeAsync() => new(File.WriteAllTextAsync(KeyFile, _key.ExportRSAPrivateKeyPem(), Token));

    public async ValueTask DisposeAsync()
    {
        await (_server?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_forge?.DisposeAsync() ?? ValueTask.CompletedTask);
        _network.Dispose();
        _repository.Dispose();
        _key.Dispose();
    }

    [GitHubFact]
    [Tier(Tier.Test)]
    public async Task App_token_is_renewed_and_used_to_fetch_and_push_status()
    {
        var repository = await StartAsync();
        using var mirror = Open(repository);
        Assert.IsType<PollResult.Advanced>(await mirror.PollAsync(Token));
        var first = Forge.InstallationToken;
        Assert.IsType<PollResult.Unchanged>(await mirror.PollAsync(Token));
        Assert.Single(Forge.Requests);

        _time.Advance(TimeSpan.FromMinutes(56));
        Forge.TokenEnds = _time.GetUtcNow().AddHours(1);
        _repository.Commit("two", ("a.yaml", "a: 2\n"));
        var revision = Assert.IsType<PollResult.Advanced>(await mirror.PollAsync(Token)).Revision;
        Assert.NotEqual(first, Forge.InstallationToken);

        using var branch = StatusBranch.Open(
            _repository.Folder("status"),
            repository.CreateAuthenticatedRemoteOptions(_time),
            _network,
            "default"
        );
        var status = new StatusCommit
        {
            Files = ImmutableSortedDictionary<string, string>.Empty.Add("status/a.yaml", "phase: Converged\n"),
            SourceCommit = revision,
            Time = _time.GetUtcNow(),
            Subject = "status",
        };
        Assert.IsType<StatusWriteResult.Written>(await branch.WriteAsync(status, Token));
        Assert.Empty(Forge.Faults);
    }

    [GitHubFact]
    public async Task New_token_is_retried_until_the_Git_server_knows_it()
    {
        using var mirror = Open(await StartAsync());
        _tokenWorksFrom = _time.GetUtcNow().AddSeconds(4);

        Assert.IsType<PollResult.Advanced>(await mirror.PollAsync(Token));

        Assert.Single(Forge.Requests);
    }

    [GitHubFact]
    public async Task Denied_access_reports_the_permission_and_retries_later_with_a_new_token()
    {
        using var mirror = Open(await StartAsync());
        _mayRead = false;
        var error = Assert.IsType<PollResult.Failed>(await mirror.PollAsync(Token)).Error;
        var refused = Forge.InstallationToken!;
        var requests = _server!.Requests;
        Assert.Contains("authentication failed for the GitHub App 4711 (installation 1)", error.Message, StringComparison.Ordinal);
        Assert.Contains("contents: read", error.Message, StringComparison.Ordinal);
        Assert.DoesNotContain(refused, error.Message, StringComparison.Ordinal);

        _mayRead = true;
        _time.Advance(TimeSpan.FromMinutes(1));
        Assert.IsType<PollResult.Failed>(await mirror.PollAsync(Token));
        Assert.Equal(requests, _server.Requests);

        _time.Advance(TimeSpan.FromMinutes(5));
        Assert.IsType<PollResult.Advanced>(await mirror.PollAsync(Token));
        Assert.NotEqual(refused, Forge.InstallationToken);
    }

    [GitHubFact]
    public async Task Wrong_private_key_is_reported_without_contacting_the_Git_server()
    {
        using var mirror = Open(await StartAsync());
        using var other = RSA.Create(2048);
        await File.WriteAllTextAsync(KeyFile, other.ExportRSAPrivateKeyPem(), Token);

        var error = Assert.IsType<PollResult.Failed>(await mirror.PollAsync(Token)).Error;

        Assert.Equal((SyncErrorKind.Auth, 0), (error.Kind, _server!.Requests));
        Assert.Contains("privateKeyFile", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void App_token_is_not_used_for_Git_unless_configured() =>
        Assert.Null(
            Read("url: https://mirror.example/a.git", "https://api.github.com/", useForGit: false)
                .CreateAuthenticatedRemoteOptions(_time)
                .Tokens
        );

    [Theory]
    [InlineData("url: 'git@github.com:acme/clusters.git', sshKeyFile: /dev/null, knownHostsFile: /dev/null", "over HTTPS")]
    [InlineData("url: 'http://git.example/acme/clusters.git'", "over HTTPS")]
    [InlineData("url: 'https://github.com/acme/clusters.git', tokenFile: /dev/null", "cannot be combined with the repository's tokenFile")]
    public void UseForGit_is_rejected_without_HTTPS_or_with_a_token_file(string remote, string reason)
    {
        var errors = Assert.Throws<ConfigurationException>(() => Read(remote, "https://api.github.com/", useForGit: true)).Errors;

        Assert.Contains(reason, Assert.Single(errors), StringComparison.Ordinal);
    }

    [Fact]
    public void Legacy_client_ID_format_is_accepted() =>
        Assert.NotNull(Read("url: https://github.com/a/b", "https://api.github.com/", useForGit: true, "Iv1.8a61f9b3a7aba766"));

    private async Task<RepositoryConfiguration> StartAsync()
    {
        _repository.Commit("one", ("a.yaml", "a: 1\n"));
        _forge = await FakeGitHub.StartAsync();
        _forge.AppKey = _key;
        _forge.TokenEnds = _time.GetUtcNow().AddHours(1);
        _server = await GitHttpServer.StartAsync(
            new() { Root = _repository.Root, Token = () => (AcceptsToken ? Forge.InstallationToken : null) ?? "nobody's" },
            Token
        );
        return Read($"url: '{_server.Address}repo.git'", _forge.Api.AbsoluteUri, useForGit: true);
    }

    private GitMirror Open(RepositoryConfiguration repository) =>
        GitMirror.Open(_repository.Folder("mirror"), repository.CreateAuthenticatedRemoteOptions(_time), _network);

    private RepositoryConfiguration Read(string remote, string api, bool useForGit, string id = "4711")
    {
        var app = $"{{id: {id}, installation: 1, privateKeyFile: {KeyFile}, useForGit: {(useForGit ? "true" : "false")}}}";
        var file = _repository.Folder("config.yaml");
        File.WriteAllText(
            file,
            $"repositories: [{{name: clusters, {remote}, pullRequests: {{api: '{api}', repository: acme/clusters, app: {app}}}}}]"
        );
        return ConfigurationReader.Read(file, _ => null, _ => { }).Repositories.Single();
    }
}
