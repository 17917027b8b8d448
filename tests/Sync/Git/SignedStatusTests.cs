using System.Collections.Immutable;
using GitOpsOperator.Sync.Git.Status;

namespace GitOpsOperator.Sync.Tests.Git;

/// <summary>Pushes status commits to a server that accepts only signed commits. The server verifies the signatures with Git.</summary>
public sealed class SignedStatusTests : IDisposable
{
    private const string Branch = "gitops-status/default";

    private readonly TestRepository _repository = new();
    private readonly GitNetwork _network = new(TimeProvider.System);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Key => _repository.Folder("key");

    public void Dispose()
    {
        _network.Dispose();
        _repository.Dispose();
    }

    [Fact]
    public async Task Status_commits_are_signed_before_and_after_a_key_rotation()
    {
        DemandSignatures();
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root }, Token);
        var url = $"{server.Address}repo.git";
        using (var unsigned = Open(url, keyFile: ""))
        {
            Assert.Equal(SyncErrorKind.Refused, Expect.Is<StatusWriteResult.Failed>(await WriteAsync(unsigned, "one")).Error.Kind);
        }

        await NewKeyAsync();
        using (var first = Open(url, Key))
        {
            Expect.Is<StatusWriteResult.Written>(await WriteAsync(first, "one"));
            Expect.Is<StatusWriteResult.Written>(await WriteAsync(first, "3 → 5"));
        }

        await NewKeyAsync();
        using var second = Open(url, Key);
        Expect.Is<StatusWriteResult.Unchanged>(await WriteAsync(second, "3 → 5"));
        var last = Expect.Is<StatusWriteResult.Written>(await WriteAsync(second, "three"));

        Bare("verify-commit", last.Commit);
        Assert.Equal(
            "G Björn bot@example.org three\nG Björn bot@example.org 3 → 5\nG Björn bot@example.org one",
            Bare("log", "--format=%G? %cn %ce %s", Branch)
        );
    }

    [Theory]
    [Tier(Tier.Long)]
    [InlineData("missing"), InlineData("no key"), InlineData("public"), InlineData("passphrase")]
    public async Task Unusable_signing_key_is_reported_and_blocks_pushes_until_replaced(string kind)
    {
        await SpoilKeyAsync(kind);
        using var branch = Open(_repository.FileUrl, Key);

        var error = Expect.Is<StatusWriteResult.Failed>(await WriteAsync(branch, "one")).Error;

        Assert.Contains($"cannot sign with the key in {Key} (", error.Message, StringComparison.Ordinal);
        Assert.Contains("statusAuthor.signingKeyFile", error.Message, StringComparison.Ordinal);
        Assert.Equal("", Bare("for-each-ref"));
        await NewKeyAsync();
        Bare("verify-commit", Expect.Is<StatusWriteResult.Written>(await WriteAsync(branch, "one")).Commit);
    }

    [Theory]
    [InlineData("", "a@example.org", "", "statusAuthor.name")]
    [InlineData("a", "<a@example.org>", "", "statusAuthor.email")]
    [InlineData("a\nb", "a@example.org", "", "statusAuthor.name")]
    [InlineData("a", "a@example.org", "key", "statusAuthor.signingKeyFile")]
    public void Invalid_status_author_is_rejected(string name, string email, string key, string option)
    {
        var author = new StatusAuthor
        {
            Name = name,
            Email = email,
            SigningKeyFile = key,
        };

        var errors = new RepositoryOptions { Url = "/x", StatusAuthor = author }.Validate();

        Assert.StartsWith(option, Assert.Single(errors), StringComparison.Ordinal);
    }

    private void DemandSignatures() =>
        File.Move(
            _repository.Program("read -r old new ref; git verify-commit \"$new\""),
            Path.Combine(Directory.CreateDirectory(Path.Combine(_repository.Bare, "hooks")).FullName, "pre-receive")
        );

    /// <summary>
    /// Creates a key and registers it with the server. The public key file is deleted, because a mounted Secret contains only the private
    /// key.
    /// </summary>
    private async Task NewKeyAsync()
    {
        File.Delete(Key);
        await SshServer.KeyAsync(Key, Token);
        var allowed = _repository.Folder("allowed");
        await File.AppendAllTextAsync(allowed, $"bot@example.org {await File.ReadAllTextAsync(Key + ".pub", Token)}", Token);
        File.Delete(Key + ".pub");
        Bare("config", "gpg.ssh.allowedSignersFile", allowed);
    }

    private async Task SpoilKeyAsync(string kind)
    {
        await SshServer.KeyAsync(Key, Token);
        var publicKey = await File.ReadAllTextAsync(Key + ".pub", Token);
        File.Delete(Key + ".pub");
        switch (kind)
        {
            case "missing":
                File.Delete(Key);
                break;
            case "passphrase":
                _repository.Git(_repository.Work, "-c", $"alias.lock=!ssh-keygen -q -p -P '' -N a-passphrase -f {Key}", "lock");
                break;
            default:
                await File.WriteAllTextAsync(Key, kind == "public" ? publicKey : kind, Token);
                break;
        }
    }

    private StatusBranch Open(string url, string keyFile)
    {
        var author = new StatusAuthor
        {
            Name = "Björn",
            Email = "bot@example.org",
            SigningKeyFile = keyFile,
        };
        var folder = _repository.Folder($"status-{Guid.NewGuid()}");
        return StatusBranch.Open(folder, new() { Url = url, StatusAuthor = author }, _network, "default");
    }

    private string Bare(params string[] arguments) => _repository.Git(_repository.Bare, arguments);

    private static Task<StatusWriteResult> WriteAsync(StatusBranch branch, string text) =>
        branch.WriteAsync(
            new()
            {
                Files = ImmutableSortedDictionary<string, string>.Empty.Add("status/a.yaml", text),
                SourceCommit = new('a', 40),
                Time = DateTimeOffset.FromUnixTimeSeconds(1_700_000_000),
                Subject = text,
            },
            Token
        );
}
