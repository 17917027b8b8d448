using System.Security.Cryptography;
using System.Text.RegularExpressions;

namespace GitOpsOperator.Sync.Tests.Git;

/// <summary>Runs the code that replaces Linux system calls on macOS.</summary>
[Tier(Tier.Test)]
public sealed partial class PortabilityTests : IDisposable
{
    private readonly TestRepository _repository = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _repository.Dispose();

    [Fact]
    public async Task Token_reaches_Git_through_a_private_file_that_is_deleted_afterward()
    {
        _repository.Commit("one", ("a.yaml", "a: 1\n"));
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root, Token = () => "s3cret" }, Token);
        var (tokenFile, seen) = (_repository.Folder("token"), _repository.Folder("seen"));
        await File.WriteAllTextAsync(tokenFile, "s3cret", Token);
        var git = _repository.Program($"stat -c '%a %n' \"$(dirname \"$GIT_CONFIG_GLOBAL\")\" >{seen}; exec git \"$@\"");

        Expect.Is<PollResult.Advanced>(await PollAsync(git, new() { Url = $"{server.Address}repo.git", TokenFile = tokenFile }));

        var folder = (await File.ReadAllTextAsync(seen, Token)).Trim().Split(' ', 2);
        Assert.Equal(("700", false), (folder[0], Directory.Exists(folder[1])));
    }

    [Fact]
    public async Task Fetch_size_limit_is_enforced()
    {
        _repository.Commit("one", ("large.txt", Convert.ToBase64String(RandomNumberGenerator.GetBytes(500_000))));
        var options = new RepositoryOptions
        {
            Url = _repository.FileUrl,
            Limits = new() { MaxFetchBytes = 100_000 },
        };

        var error = Expect.Is<PollResult.Failed>(await PollAsync("git", options)).Error;

        Assert.Equal(SyncErrorKind.TooLarge, error.Kind);
    }

    /// <summary>Before you add a file to this list, give it a fallback for macOS.</summary>
    [Fact]
    public void Native_calls_and_proc_files_are_used_only_where_macOS_has_a_fallback()
    {
        var files = Directory
            .EnumerateFiles(Checkout.File("src"), "*.cs", SearchOption.AllDirectories)
            .Where(file => !file.Contains("/obj/", StringComparison.Ordinal) && LinuxOnly().IsMatch(File.ReadAllText(file)))
            .Select(Path.GetFileNameWithoutExtension);

        Assert.Empty(files.Except(["OfflineProcess", "ProcessLimits", "ProcessMemory", "ProgramName", "ReadingMeter", "SecretFile"]));
    }

    private async Task<PollResult> PollAsync(string git, RepositoryOptions options)
    {
        using var network = new GitNetwork(TimeProvider.System) { Program = new(git, isLinux: false) };
        using var mirror = GitMirror.Open(_repository.Folder("mirror"), options, network);
        return await mirror.PollAsync(Token);
    }

    [GeneratedRegex("DllImport|LibraryImport|\"/(proc|sys)/")]
    private static partial Regex LinuxOnly();
}
