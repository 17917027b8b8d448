using System.Globalization;
using GitOpsOperator.Sync.Git.Signatures;
using LibGit2Sharp;

namespace GitOpsOperator.Sync.Tests.Git;

/// <summary>Tests which revisions the mirror accepts if signatures are required. Git signs the commits with SSH keys.</summary>
[Tier(Tier.Long)]
public sealed class SignatureTests : IDisposable
{
    private readonly TestRepository _repository = new();
    private readonly GitNetwork _network = new(TimeProvider.System);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Keys => _repository.Folder("allowed");

    public void Dispose() => _repository.Dispose();

    [Fact]
    [Tier(Tier.Test)]
    public async Task Tip_is_accepted_only_if_signed_by_a_trusted_key()
    {
        await SignAsync("ours", isNamed: true);
        var good = Commit("one");
        using var mirror = Open();
        Assert.Equal(good, Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token)).Revision);

        _repository.Git(_repository.Work, "config", "commit.gpgsign", "false");
        await RefusedAsync(mirror, Commit("two"), "signature is missing", good);

        await SignAsync("theirs", isNamed: false);
        await RefusedAsync(mirror, Commit("three"), "signing key (ED25519 key SHA256:", good);

        // A trusted signature on the tip also vouches for all earlier commits.
        await SignAsync("new", isNamed: true);
        var next = Commit("four");
        Assert.Equal(next, Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token)).Revision);
        Expect.Is<PollResult.Unchanged>(await mirror.PollAsync(Token));
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Signature_copied_from_another_commit_is_rejected()
    {
        await SignAsync("ours", isNamed: true);
        var signed = Commit("one");
        var forged = _repository.GitWithInput(
            _repository.Work,
            _repository.Git(_repository.Work, "cat-file", "commit", signed) + " and more\n",
            "hash-object",
            "-t",
            "commit",
            "-w",
            "--stdin"
        );
        _repository.Git(_repository.Work, "push", "--quiet", "--force", "origin", $"{forged}:refs/heads/main");

        using var mirror = Open();

        await RefusedAsync(mirror, forged, "does not match the signed content", followed: null);
    }

    [Theory]
    [InlineData("-----BEGIN PGP SIGNATURE-----\n \n iQEz\n -----END PGP SIGNATURE-----", "verify.openPgpKeys is not set")]
    [InlineData("-----BEGIN SSH SIGNATURE-----\n AAAA\n -----END SSH SIGNATURE-----", "does not match the signed content")]
    [InlineData("-----BEGIN SSH SIGNATURE-----", "does not match the signed content")]
    public async Task Malformed_signature_is_rejected(string signature, string reason)
    {
        await SignAsync("ours", isNamed: true);
        _repository.Git(_repository.Work, "config", "commit.gpgsign", "false");
        var raw = _repository.Git(_repository.Work, "cat-file", "commit", Commit("one"));
        var forged = _repository.GitWithInput(
            _repository.Work,
            raw.Replace("\n\n", $"\ngpgsig {signature}\n\n", StringComparison.Ordinal) + "\n",
            "hash-object",
            "-t",
            "commit",
            "-w",
            "--stdin"
        );
        _repository.Git(_repository.Work, "push", "--quiet", "--force", "origin", $"{forged}:refs/heads/main");

        using var mirror = Open();

        await RefusedAsync(mirror, forged, reason, followed: null);
    }

    [Fact]
    [Tier(Tier.Test)]
    public async Task Signed_tag_authenticates_its_unsigned_commit()
    {
        await SignAsync("ours", isNamed: true);
        _repository.Git(_repository.Work, "config", "commit.gpgsign", "false");
        var commit = Commit("one");
        Tag("v1", "--sign", "Erste Fassung – für alle\n\nmit zwei Absätzen");
        using (var mirror = Open(reference: "refs/tags/v1"))
        {
            Assert.Equal(commit, Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token)).Revision);
        }

        // The mirror must verify its stored tag while the server is unavailable.
        Directory.Move(_repository.Bare, _repository.Bare + ".away");
        using var later = Open(reference: "refs/tags/v1");
        Expect.Is<PollResult.Failed>(await later.PollAsync(Token));
        Assert.Equal(commit, later.Revision);
    }

    [Fact]
    public async Task Unsigned_untrusted_or_renamed_tag_is_rejected()
    {
        await SignAsync("ours", isNamed: true);
        _repository.Git(_repository.Work, "config", "commit.gpgsign", "false");
        var commit = Commit("one");
        Tag("v1", "--sign", "Signed");
        Tag("v2", "--no-sign", "Not signed");
        await SignAsync("theirs", isNamed: false);
        Tag("v3", "--sign", "Signed by somebody");

        // A user with push access must not be able to reuse an old signed tag under a new name.
        _repository.Git(_repository.Work, "push", "--quiet", "origin", "refs/tags/v1:refs/tags/v4");
        foreach (
            var (tag, reason) in (KeyValuePair<string, string>[])
                [
                    new("v2", "signature is missing. No changes"),
                    new("v3", "signature is missing. The tag also failed verification: the signing key (ED25519 key SHA256:"),
                    new("v4", "signature is missing. No changes"),
                ]
        )
        {
            using var mirror = Open(reference: tag);
            await RefusedAsync(mirror, commit, reason, followed: null);
        }
    }

    /// <summary>The signature covers every byte of the tag, so the payload must match exactly.</summary>
    [Theory]
    [InlineData("-03:30"), InlineData("05:45"), InlineData("00:00")]
    public void Signed_tag_payload_matches_the_bytes_stored_by_Git(string zone)
    {
        var commit = Commit("one");
        using var repository = new Repository(_repository.Work);
        var createdAt = new DateTimeOffset(2026, 1, 2, 3, 4, 5, TimeSpan.Parse(zone, CultureInfo.InvariantCulture));
        var tag = repository.Tags.Add(
            "v1",
            repository.Lookup<Commit>(commit),
            new("Zoë", "zoe@example.org", createdAt),
            "Two lines\n\nof text\n-----BEGIN SSH SIGNATURE-----\nAAAA\n-----END SSH SIGNATURE-----\n"
        );

        var signature = GitSignature.FromTag(tag.Annotation)!;

        Assert.StartsWith("-----BEGIN SSH", signature.Text, StringComparison.Ordinal);
        Assert.Equal(_repository.Git(_repository.Work, "cat-file", "tag", "v1"), (signature.Payload + signature.Text).TrimEnd());
    }

    /// <summary>A revision that was accepted before verification was enabled must not be trusted automatically.</summary>
    [Fact]
    public async Task Accepted_revision_is_verified_again_after_a_restart()
    {
        await SignAsync("ours", isNamed: true);
        var good = Commit("one");
        _repository.Git(_repository.Work, "config", "commit.gpgsign", "false");
        var bad = Commit("two");
        using (var before = Open(isChecked: false))
        {
            Assert.Equal(bad, Expect.Is<PollResult.Advanced>(await before.PollAsync(Token)).Revision);
        }

        using (var after = Open())
        {
            Assert.Null(after.Revision);
            await RefusedAsync(after, bad, "signature is missing", followed: null);
            await SignAsync("ours", isNamed: true);
            good = Commit("three");
            Expect.Is<PollResult.Advanced>(await after.PollAsync(Token));
        }

        // The mirror must verify the accepted revision while the server is unavailable.
        Directory.Move(_repository.Bare, _repository.Bare + ".away");
        using var later = Open();
        Assert.Null(later.Revision);
        Expect.Is<PollResult.Failed>(await later.PollAsync(Token));
        Assert.Equal(good, later.Revision);
    }

    /// <summary>Simulates a replaced pod, in which the mirror is empty and the accepted revision comes from Kubernetes.</summary>
    [Fact]
    public async Task Empty_mirror_restores_the_accepted_revision_while_the_tip_is_unsigned()
    {
        await SignAsync("ours", isNamed: true);
        var good = Commit("one");
        _repository.Git(_repository.Work, "config", "commit.gpgsign", "false");
        var bad = Commit("two");
        using var mirror = Open();
        mirror.SetAcceptedRevisionIfValid(good);
        Assert.Null(mirror.Revision);

        await RefusedAsync(mirror, bad, "signature is missing", good);
    }

    [Fact]
    public async Task Unreadable_key_file_is_reported_and_no_commit_is_accepted()
    {
        await SignAsync("ours", isNamed: true);
        Commit("one");
        File.Delete(Keys);
        using var mirror = Open();

        var error = Expect.Is<PollResult.Failed>(await mirror.PollAsync(Token)).Error;

        Assert.Equal(SyncErrorKind.Local, error.Kind);
        Assert.Contains(Keys, error.Message, StringComparison.Ordinal);
        Assert.Null(mirror.Revision);
    }

    private static async Task RefusedAsync(GitMirror mirror, string commit, string reason, string? followed)
    {
        var error = Expect.Is<PollResult.Failed>(await mirror.PollAsync(Token)).Error;
        Assert.Equal(SyncErrorKind.Distrusted, error.Kind);
        Assert.Contains(commit[..12], error.Message, StringComparison.Ordinal);
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
        Assert.Equal(followed, mirror.Revision);
    }

    private void Tag(string name, string sign, string message)
    {
        _repository.Git(_repository.Work, "tag", "--annotate", sign, "-m", message, name);
        _repository.Git(_repository.Work, "push", "--quiet", "origin", $"refs/tags/{name}");
    }

    private string Commit(string text) => _repository.Commit(text, ("a.yaml", $"a: {text}\n"));

    /// <summary>Configures Git to sign later commits with the named key.</summary>
    /// <param name="isNamed">Whether to add the key to the operator's trusted keys.</param>
    private async Task SignAsync(string name, bool isNamed)
    {
        var key = _repository.Folder(name);
        if (!File.Exists(key))
        {
            await SshServer.KeyAsync(key, Token);
        }

        if (isNamed)
        {
            await File.AppendAllTextAsync(
                Keys,
                $"{name}@example.org namespaces=\"git\" {await File.ReadAllTextAsync(key + ".pub", Token)}",
                Token
            );
        }

        foreach (
            var (option, value) in (KeyValuePair<string, string>[])
                [new("gpg.format", "ssh"), new("user.signingkey", key), new("commit.gpgsign", "true")]
        )
        {
            _repository.Git(_repository.Work, "config", option, value);
        }
    }

    private GitMirror Open(bool isChecked = true, string reference = "main") =>
        GitMirror.Open(
            _repository.Folder("mirror"),
            new()
            {
                Url = _repository.FileUrl,
                Ref = reference,
                KeysFile = isChecked ? Keys : null,
            },
            _network
        );
}
