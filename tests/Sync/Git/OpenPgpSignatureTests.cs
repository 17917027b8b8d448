using Org.BouncyCastle.Bcpg;
using Org.BouncyCastle.Bcpg.OpenPgp;

namespace GitOpsOperator.Sync.Tests.Git;

/// <summary>The equivalent of <see cref="SignatureTests"/> for commits that are signed with GnuPG.</summary>
[Tier(Tier.Long)]
public sealed class OpenPgpSignatureTests : IDisposable
{
    private readonly TestRepository _repository = new();
    private readonly FakeTimeProvider _time = new(TimeProvider.System.GetUtcNow());
    private readonly GitNetwork _network;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string Home => _repository.Folder("g");

    private string Keys => _repository.Folder("keys.asc");

    public OpenPgpSignatureTests()
    {
        _network = new(_time);
        Assert.SkipUnless(
            Environment.GetEnvironmentVariable("PATH")!.Split(':').Any(folder => File.Exists(Path.Combine(folder, "gpg"))),
            "there is no gpg on this machine"
        );
        Directory.CreateDirectory(Home, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        var program = _repository.Folder("gpg");
        File.WriteAllText(program, $"#!/bin/sh\nexec gpg --homedir '{Home}' \"$@\"\n");
        File.SetUnixFileMode(program, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        Config("gpg.program", program);
    }

    public void Dispose()
    {
        if (Directory.Exists(Home))
        {
            // Otherwise, gpg-agent keeps running after the test.
            Run("gpgconf", "--homedir", Home, "--kill", "gpg-agent");
        }

        _repository.Dispose();
    }

    [Theory]
    [Tier(Tier.Test)]
    [InlineData("ed25519")]
    [InlineData("rsa3072", Traits = [Tier.Trait, Tier.Long])]
    public async Task Commit_is_accepted_only_if_signed_by_a_trusted_key_or_its_subkey(string algorithm)
    {
        var other = Generate("other", algorithm);
        var trustedKey = Generate("ours", algorithm);
        var subkey = AddSubkey(trustedKey, algorithm, "never");

        // The key file contains two consecutive armored blocks.
        await File.WriteAllTextAsync(
            Keys,
            Gpg("--export", "--armor", Generate("third", algorithm)) + Gpg("--export", "--armor", trustedKey),
            Token
        );
        using var mirror = Open();

        var firstCommit = Signed("one", $"{trustedKey}!");
        Assert.Equal(firstCommit, Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token)).Revision);
        var two = Signed("two", $"{subkey}!");
        Assert.Equal(two, Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token)).Revision);

        await RefusedAsync(mirror, Signed("three", other), $"{other[^16..]} is not listed");
        Assert.Equal(two, mirror.Revision);

        Config("commit.gpgsign", "false");
        await RefusedAsync(mirror, _repository.Commit("four", ("a.yaml", "a: 4\n")), "signature is missing");
        var five = Signed("five", trustedKey);
        await RefusedAsync(mirror, Push(Raw(five) + " and more\n"), "does not match the signed content");
        var lines = Raw(five).Split('\n').ToList();
        lines.RemoveAt(lines.FindIndex(line => line.Contains("BEGIN PGP", StringComparison.Ordinal)) + 3);
        await RefusedAsync(mirror, Push(string.Join('\n', lines) + "\n"), "does not match the signed content");

        await File.AppendAllTextAsync(Path.Combine(Home, "gpg.conf"), "digest-algo SHA1\nweak-digest MD5\n", Token);
        await RefusedAsync(mirror, Signed("six", trustedKey), "weak hash algorithm (Sha1)");
    }

    [Fact]
    public async Task Signature_by_a_revoked_key_is_rejected()
    {
        var trustedKey = Generate("ours", "ed25519");
        Signed("one", trustedKey);
        var revocation = await File.ReadAllTextAsync(Path.Combine(Home, "openpgp-revocs.d", $"{trustedKey}.rev"), Token);

        // GnuPG prefixes the revocation certificate with a colon to prevent an accidental import.
        var file = _repository.Folder("revocation");
        await File.WriteAllTextAsync(file, revocation.Replace(":-----BEGIN", "-----BEGIN", StringComparison.Ordinal), Token);
        Gpg("--import", file);
        await File.WriteAllTextAsync(Keys, Gpg("--export", "--armor", trustedKey), Token);
        using var mirror = Open();

        await RefusedAsync(mirror, _repository.Git(_repository.Work, "rev-parse", "HEAD"), "has been revoked");
    }

    /// <summary>
    /// The commit is rejected even if it is dated before the expiry, because the holder of an expired key could backdate a commit.
    /// </summary>
    [Fact]
    public async Task Signature_by_an_expired_key_is_rejected_until_the_key_is_extended()
    {
        var trustedKey = Generate("ours", "ed25519", "2d");
        await File.WriteAllTextAsync(Keys, Gpg("--export", "--armor", trustedKey), Token);
        var commit = Signed("one", trustedKey);
        using (var mirror = Open())
        {
            Assert.Equal(commit, Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token)).Revision);
        }

        _time.Advance(TimeSpan.FromDays(3));
        using var later = Open();
        await RefusedAsync(later, commit, $"{trustedKey[^16..]} expired on ");

        // Append the extended key to the file, which still contains the expired version.
        Gpg("--quick-set-expire", trustedKey, "30d");
        await File.AppendAllTextAsync(Keys, Gpg("--export", "--armor", trustedKey), Token);
        Expect.Is<PollResult.Unchanged>(await later.PollAsync(Token));
        Assert.Equal(commit, later.Revision);
    }

    [Fact]
    public async Task Expiry_on_a_revoked_user_ID_is_ignored()
    {
        var trustedKey = Generate("ours", "ed25519", "2d");
        var commit = Signed("one", trustedKey);
        Gpg("--quick-add-uid", trustedKey, "new@example.org");
        Gpg("--quick-revoke-uid", trustedKey, "ours@example.org");
        Gpg("--quick-set-expire", trustedKey, "never");

        // The export still contains the self-signature of the revoked user ID.
        await File.WriteAllTextAsync(Keys, Gpg("--export", "--armor", trustedKey), Token);
        _time.Advance(TimeSpan.FromDays(3));
        using var mirror = Open();

        Assert.Equal(commit, Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token)).Revision);
    }

    [Fact]
    public async Task Subkey_expires_and_is_revoked_independently_of_its_primary_key()
    {
        var trustedKey = Generate("ours", "ed25519");
        var ending = AddSubkey(trustedKey, "ed25519", "2d");
        var revoked = AddSubkey(trustedKey, "ed25519", "never");
        await File.WriteAllTextAsync(Keys, Gpg("--export", "--armor", trustedKey), Token);
        var firstCommit = Signed("one", $"{ending}!");
        var two = Signed("two", $"{revoked}!");
        var three = Signed("three", $"{trustedKey}!");
        foreach (var commit in (string[])[firstCommit, two, three])
        {
            Point(commit);
            using var mirror = Open();
            Assert.Equal(commit, Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token)).Revision);
        }

        _time.Advance(TimeSpan.FromDays(3));
        RevokeSecondSubkey(trustedKey);
        await File.WriteAllTextAsync(Keys, Gpg("--export", "--armor", trustedKey), Token);
        Point(firstCommit);
        using var later = Open();
        await RefusedAsync(later, firstCommit, $"{ending[^16..]} expired on ");
        Point(two);
        await RefusedAsync(later, two, $"{revoked[^16..]} has been revoked");
        Point(three);
        Assert.Equal(three, Expect.Is<PollResult.Unchanged>(await later.PollAsync(Token)).Revision);
    }

    /// <summary>GnuPG refuses to sign with such a subkey, so the test creates the signature with Bouncy Castle.</summary>
    [Fact]
    public async Task Subkey_without_the_signing_capability_is_rejected()
    {
        var trustedKey = Generate("ours", "ed25519");
        var subkey = AddSubkey(trustedKey, "ed25519", "never", "auth");
        await File.WriteAllTextAsync(Keys, Gpg("--export", "--armor", trustedKey), Token);
        var unsigned = Raw(_repository.Commit("one", ("a.yaml", "a: 1\n"))) + "\n";
        var secret = new PgpSecretKeyRing(PgpUtilities.GetDecoderStream(AsStream(Gpg("--export-secret-keys", "--armor", trustedKey))))
            .GetSecretKeys()
            .Last();
        var signing = new PgpSignatureGenerator(secret.PublicKey.Algorithm, HashAlgorithmTag.Sha256);
        signing.InitSign(PgpSignature.BinaryDocument, secret.ExtractPrivateKey([]));
        signing.Update(Encoding.UTF8.GetBytes(unsigned));
        using var text = new MemoryStream();
        using (var armor = new ArmoredOutputStream(text))
        {
            signing.Generate().Encode(armor);
        }

        var signature = Encoding
            .ASCII.GetString(text.ToArray())
            .ReplaceLineEndings("\n")
            .TrimEnd()
            .Replace("\n", "\n ", StringComparison.Ordinal);
        var commit = Push(unsigned.Insert(unsigned.IndexOf("\n\n", StringComparison.Ordinal), $"\ngpgsig {signature}"));
        using var mirror = Open();

        await RefusedAsync(mirror, commit, $"{subkey[^16..]} is a subkey without the signing capability");
    }

    /// <summary>An attacker who can modify a published key could add their own subkey.</summary>
    [Fact]
    public async Task Subkey_not_signed_by_its_primary_key_is_rejected()
    {
        var trustedKey = Generate("ours", "ed25519");
        var foreignKey = Generate("theirs", "ed25519");
        Gpg("--quick-add-key", foreignKey, "ed25519", "sign", "never");
        var foreign = Ring(foreignKey).GetPublicKeys().Last();
        using (var file = File.Create(Keys))
        using (var armor = new ArmoredOutputStream(file))
        {
            PgpPublicKeyRing.InsertPublicKey(Ring(trustedKey), foreign).Encode(armor);
        }

        using var mirror = Open();
        Signed("one", $"{trustedKey}!");
        Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));

        await RefusedAsync(mirror, Signed("two", $"{foreign.KeyId:X16}!"), "not signed by its primary key");

        PgpPublicKeyRing Ring(string key) => new(PgpUtilities.GetDecoderStream(AsStream(Gpg("--export", "--armor", key))));
    }

    [Fact]
    public async Task Key_file_without_keys_is_reported()
    {
        Signed("one", Generate("ours", "ed25519"));
        await File.WriteAllTextAsync(Keys, "nothing", Token);
        using var mirror = Open();

        var error = Expect.Is<PollResult.Failed>(await mirror.PollAsync(Token)).Error;

        Assert.Equal(SyncErrorKind.Local, error.Kind);
        Assert.Contains($"{Keys} contains no OpenPGP keys", error.Message, StringComparison.Ordinal);
    }

    private static MemoryStream AsStream(string text) => new(Encoding.ASCII.GetBytes(text));

    private static async Task RefusedAsync(GitMirror mirror, string commit, string reason)
    {
        var error = Expect.Is<PollResult.Failed>(await mirror.PollAsync(Token)).Error;
        Assert.Equal(SyncErrorKind.Distrusted, error.Kind);
        Assert.Contains(commit[..12], error.Message, StringComparison.Ordinal);
        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    private GitMirror Open() =>
        GitMirror.Open(
            _repository.Folder("mirror"),
            new()
            {
                Url = _repository.FileUrl,
                OpenPgpKeysFile = Keys,
                AllowRewrite = true,
            },
            _network
        );

    private string Signed(string text, string key)
    {
        Config("commit.gpgsign", "true");
        Config("user.signingkey", key);
        return _repository.Commit(text, ("a.yaml", $"a: {text}\n"));
    }

    private string Raw(string commit) => _repository.Git(_repository.Work, "cat-file", "commit", commit);

    private string Push(string raw)
    {
        var commit = _repository.GitWithInput(_repository.Work, raw, "hash-object", "-t", "commit", "-w", "--stdin");
        _repository.Git(_repository.Work, "push", "--quiet", "--force", "origin", $"{commit}:refs/heads/main");
        _repository.Git(_repository.Work, "reset", "--quiet", "--hard", commit);
        return commit;
    }

    private void Config(string option, string value) => _repository.Git(_repository.Work, "config", option, value);

    /// <summary>Force-pushes the branch to the given commit.</summary>
    private void Point(string commit) =>
        _repository.Git(_repository.Work, "push", "--quiet", "--force", "origin", $"{commit}:refs/heads/main");

    /// <param name="life">The key's lifetime in GnuPG syntax, such as <c>2d</c>.</param>
    /// <returns>The fingerprint of the new key.</returns>
    private string Generate(string name, string algorithm, string life = "never")
    {
        Gpg("--quick-generate-key", $"{name}@example.org", algorithm, "sign", life);
        return Fingerprints($"{name}@example.org").First();
    }

    /// <returns>The fingerprint of the new subkey.</returns>
    private string AddSubkey(string key, string algorithm, string life, string usage = "sign")
    {
        Gpg("--quick-add-key", key, algorithm, usage, life);
        return Fingerprints(key).Last();
    }

    private IEnumerable<string> Fingerprints(string key) =>
        Gpg("--list-keys", "--with-colons", key)
            .Split('\n')
            .Where(line => line.StartsWith("fpr:", StringComparison.Ordinal))
            .Select(line => line.Split(':')[9]);

    private void RevokeSecondSubkey(string key)
    {
        var responses = _repository.Folder("answers");
        File.WriteAllText(responses, "key 2\nrevkey\ny\n0\n\ny\nsave\n");
        Run(
            "sh",
            "-c",
            $"gpg --homedir '{Home}' --no-tty --pinentry-mode loopback --passphrase '' --command-fd 0 --edit-key {key} <'{responses}'"
        );
    }

    private string Gpg(params string[] arguments) =>
        Run("gpg", ["--homedir", Home, "--batch", "--pinentry-mode", "loopback", "--passphrase", "", .. arguments]);

    private static string Run(string program, params string[] arguments)
    {
        using var process = Process.Start(
            new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true, RedirectStandardError = true }
        )!;
        var errors = process.StandardError.ReadToEndAsync();
        var output = process.StandardOutput.ReadToEnd();
        process.WaitForExit();
        Assert.True(process.ExitCode == 0, $"{program} {string.Join(' ', arguments)}: {errors.GetAwaiter().GetResult()}");
        return output;
    }
}
