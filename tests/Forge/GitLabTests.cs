using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace GitOpsOperator.Forge.Tests;

[Tier(Tier.Test)]
public sealed class GitLabTests
{
    private const string Commit = "1234567890123456789012345678901234567890";

    private static readonly CommitStatus Pending = new("gitops-operator/default/clusters", CommitState.Pending, "Waits", null);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Status_is_not_duplicated_after_a_restart()
    {
        await using var forge = await FakeGitLab.StartAsync();
        forge.Open(7, Commit);
        var pipeline = forge.Jobs.AddPipeline(Commit, "proposal");
        forge.Jobs.AddPipeline(Commit, "another-branch-on-the-same-commit");
        forge.Jobs.AddPipeline(new('2', 40), "proposal");

        foreach (var state in (CommitState[])[CommitState.Pending, CommitState.Pending, CommitState.Success, CommitState.Success])
        {
            Assert.True(await SetAsync(forge, Pending with { State = state }));
        }

        var job = Assert.Single(forge.Jobs.All);
        Assert.Equal(("success", "Waits"), (job.State, job.Description));
        Assert.Equal(pipeline.Id, job.Pipeline);
        Assert.Empty(forge.Faults);
    }

    [Fact]
    public async Task Status_is_retried_after_a_conflict_with_a_concurrent_update()
    {
        await using var forge = await FakeGitLab.StartAsync();
        forge.Open(7, Commit);
        forge.Jobs.Contended = 1;

        Assert.True(await SetAsync(forge, Pending));

        Assert.Single(forge.Jobs.All);
    }

    [Fact]
    public async Task Status_is_skipped_for_a_read_only_fork_or_a_replaced_head()
    {
        await using var forge = await FakeGitLab.StartAsync();
        forge.Open(7, Commit, fork: true);
        Assert.False(await SetAsync(forge, Pending));
        forge.MayWriteToFork = true;
        Assert.True(await SetAsync(forge, Pending));
        Assert.Single(forge.Jobs.All);

        forge.Open(7, new('3', 40));
        Assert.True(await SetAsync(forge, Pending with { State = CommitState.Failure }));
        Assert.Single(forge.Jobs.All);
    }

    [Fact]
    public async Task Comment_triggers_no_quick_actions_and_reads_back_unchanged()
    {
        await using var forge = await FakeGitLab.StartAsync();
        forge.Open(7, Commit);
        var adapter = Open(forge, forge.Api);
        const string text = "<!-- mark -->\n/merge\n  /close\n/shrug a/b\n- /label ~x\n";

        var comment = await adapter.PostCommentAsync(7, text, Token);
        await adapter.EditCommentAsync(7, comment.Id, text + "/approve", Token);

        Assert.Equal(text + "/approve", (await adapter.ReadCommentAsync(7, comment.Id, Token))!.Body);
        Assert.EndsWith($"/lab/acme/infra/clusters/-/merge_requests/7#note_{comment.Id}", comment.Url, StringComparison.Ordinal);

        // The fake server records a fault for each quick action that GitLab would execute.
        Assert.Empty(forge.Faults);
    }

    [Fact]
    public async Task Own_note_is_found_among_hundreds_in_two_requests()
    {
        await using var forge = await FakeGitLab.StartAsync();
        forge.Open(7, Commit);
        for (var i = 0; i < 950; i++)
        {
            forge.AddNote(7, "talker", "added 1 commit", system: i % 2 == 0);
        }

        forge.AddNote(7, "mallory", "<!-- mark --> of another");
        var operatorNote = forge.AddNote(7, FakeGitLab.Login, "<!-- mark --> ours");

        var found = await Open(forge, forge.Api).FindCommentAsync(7, "<!-- mark", Token);

        Assert.Equal($"{operatorNote["id"]}", $"{found?.Id}");
        Assert.Equal(2, forge.Requests.Count(request => request.Contains("/notes?", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Private_CA_is_trusted_only_when_configured()
    {
        using var certificate = Certificate("127.0.0.1");
        using var another = Certificate("127.0.0.1");
        await using var forge = await FakeGitLab.StartAsync(certificate);
        forge.Open(7, Commit);
        var folder = Directory.CreateTempSubdirectory("authority-");
        try
        {
            var file = Path.Combine(folder.FullName, "ca.pem");
            var error = await Assert.ThrowsAsync<ForgeException>(() => Open(forge, forge.Api).ListOpenPullsAsync("main", Token));
            Assert.Matches("The remote certificate is invalid.*caFile", error.Message);

            await File.WriteAllTextAsync(file, another.ExportCertificatePem(), Token);
            await Assert.ThrowsAsync<ForgeException>(() => Open(forge, forge.Api, file).ListOpenPullsAsync("main", Token));

            await File.WriteAllTextAsync(file, "nothing", Token);
            await Assert.ThrowsAsync<ForgeException>(() => Open(forge, forge.Api, file).ListOpenPullsAsync("main", Token));

            await File.WriteAllTextAsync(file, certificate.ExportCertificatePem(), Token);
            Assert.Single((await Open(forge, forge.Api, file).ListOpenPullsAsync("main", Token)).ListByTarget("main"));

            // Use a host name that the certificate does not cover.
            var named = new UriBuilder(forge.Api) { Host = "localhost" }.Uri;
            await Assert.ThrowsAsync<ForgeException>(() => Open(forge, named, file).ListOpenPullsAsync("main", Token));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task<bool> SetAsync(FakeGitLab forge, CommitStatus status)
    {
        // Open a new adapter for each call, so that the result cannot depend on cached state.
        var pull = new PullRequest(7, PullRequestState.Open, Commit, "main", "alice", false, null, false);
        return await Open(forge, forge.Api).SetStatusAsync(pull, status, Token);
    }

    private static IForge Open(FakeGitLab forge, Uri api, string? authority = null)
    {
        var token = Path.Combine(Path.GetTempPath(), $"gitlab-token-{Environment.ProcessId}");
        File.WriteAllText(token, forge.AcceptedToken);
        return ForgeFactory.Open(
            new()
            {
                Kind = forge.Kind,
                Api = api,
                Repository = forge.Repository,
                TokenFile = token,
                CaFile = authority,
                MinWriteInterval = TimeSpan.Zero,
            },
            TimeProvider.System
        );
    }

    private static X509Certificate2 Certificate(string address)
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=forge", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Parse(address));
        request.CertificateExtensions.Add(names.Build());
        request.CertificateExtensions.Add(new X509BasicConstraintsExtension(true, false, 0, true));
        var now = TimeProvider.System.GetUtcNow();
        return request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
    }
}
