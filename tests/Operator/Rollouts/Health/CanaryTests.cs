using GitOpsOperator.Operator.Outputs.StatusBranch;
using GitOpsOperator.Operator.Repositories;
using GitOpsOperator.Operator.Tests.Repositories;
using GitOpsOperator.Sync;
using GitOpsOperator.Sync.Git;
using GitOpsOperator.Sync.Git.Mirror;
using GitOpsOperator.Sync.Git.Network;
using GitOpsOperator.Sync.Git.Status;

namespace GitOpsOperator.Operator.Tests.Rollouts.Health;

/// <summary>
/// Checks that a token is redacted from every output when a failing child process prints it. The tests also require the surrounding text
/// and the redaction mark, which proves that the error reached the output.
/// </summary>
[Tier(Tier.Test)]
public sealed class CanaryTests : IDisposable
{
    private const string Canary = "CanaryThatMustNotBeSeenAnywhere0815";

    private const string Before = "refused the token";
    private const string After = "of this call";

    /// <summary>
    /// A script that reads the token from the Git configuration, which is its only source, and prints it in an error message.
    /// </summary>
    private const string Babble =
        "token=$(sed -n 's/.*Basic \\(.*\\)\"/\\1/p' \"$GIT_CONFIG_GLOBAL\" | base64 -d | cut -d: -f2); "
        + $"echo \"{Before} $token {After}\" >&2; exit 1";

    private readonly TestRepository _repository = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _repository.Dispose();

    [Theory]
    [InlineData("log"), InlineData("status file"), InlineData("status commit"), InlineData("exception"), InlineData("revision")]
    public async Task Token_is_redacted_in_every_output_channel_and_the_surrounding_text_is_kept(string channel)
    {
        var reported = await ReportedAsync(channel);

        Assert.Contains($"{Before} {Redaction.Mark} {After}", reported, StringComparison.Ordinal);
        Assert.DoesNotContain(Canary, reported, StringComparison.OrdinalIgnoreCase);
    }

    private async Task<string> ReportedAsync(string channel)
    {
        var source = _repository.Commit("One cluster", ("orders.yaml", "a: 1\n"));
        var token = _repository.Folder("token");
        await File.WriteAllTextAsync(token, Canary, Token);
        var options = new RepositoryOptions { Url = _repository.FileUrl, TokenFile = token };
        var babbling = new GitNetwork(TimeProvider.System, _repository.Program(Babble));
        using var mirror = GitMirror.Open(_repository.Folder($"mirror-{Guid.NewGuid()}"), options, babbling);
        await using var clusters = new ClusterSupervisor([new RecordingDomain()], new(), new(), Shard.Unsharded, _ => { });
        var log = new RecordingLogger<RepositoryFollower>();
        var follower = FollowedRepository.Of("platform", mirror, clusters, new([new("platform", mirror.Options.Url)]), log: log);
        switch (channel)
        {
            case "log":
                await follower.SyncAsync(Token);
                return log.ToString();
            case "status file":
                await follower.SyncAsync(Token);
                return Files(follower);
            case "status commit":
                await follower.SyncAsync(Token);
                return await CommittedAsync(follower, source);
            case "exception":
                return (await Assert.ThrowsAsync<IOException>(() => follower.ReadWithoutApplyingAsync(Token))).ToString();
            default:
                // This channel reports the server's error when a user requests a revision.
                return (await mirror.FetchProposalAsync("refs/heads/feature", "7", Token)).Error!.ToString();
        }
    }

    private static string Files(RepositoryFollower follower) =>
        string.Concat(StatusTree.RenderFiles([], new(follower.Name, follower.Url) { Report = follower.Report }).Values);

    private async Task<string> CommittedAsync(RepositoryFollower follower, string source)
    {
        using var branch = StatusBranch.Open(
            _repository.Folder($"status-{Guid.NewGuid()}"),
            new RepositoryOptions { Url = _repository.FileUrl },
            new GitNetwork(TimeProvider.System),
            "default"
        );
        Assert.IsNotType<StatusWriteResult.Failed>(
            await branch.WriteAsync(
                new()
                {
                    Files = StatusTree.RenderFiles([], new(follower.Name, follower.Url) { Report = follower.Report }),
                    SourceCommit = source,
                    Time = DateTimeOffset.UnixEpoch,
                    Subject = $"status: {follower.Report.Error}",
                },
                Token
            )
        );
        return _repository.Git(_repository.Bare, "log", "-1", "-p", "gitops-status/default");
    }
}
