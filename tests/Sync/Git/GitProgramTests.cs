using GitOpsOperator.Specs.Processes;

namespace GitOpsOperator.Sync.Tests.Git;

/// <summary>Tests how the operator locates the Git executable, isolates it from the host and classifies its errors.</summary>
public sealed class GitProgramTests : IDisposable
{
    private readonly TestRepository _repository = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _repository.Dispose();

    [Fact]
    public async Task Git_executable_in_the_current_directory_is_not_used()
    {
        var name = $"git-{Guid.NewGuid():N}";
        File.Move(_repository.Program("exec git \"$@\""), Path.GetFullPath(name));
        try
        {
            Assert.Contains($"cannot start {name}", (await FailAsync(name)).Message, StringComparison.Ordinal);
        }
        finally
        {
            File.Delete(name);
        }
    }

    [Fact]
    public async Task Outdated_Git_version_is_reported()
    {
        var error = await FailAsync(_repository.Program("echo git version 2.25.1"));

        Assert.Equal(SyncErrorKind.Local, error.Kind);
        Assert.Contains("2.25 is too old. Install Git 2.32", error.Message, StringComparison.Ordinal);
    }

    /// <summary>Otherwise, curl would send credentials from a <c>.netrc</c> file in the user's home directory.</summary>
    [Fact]
    public async Task Git_runs_with_the_mirror_as_its_home_directory()
    {
        var home = _repository.Folder("home");

        await FailAsync(_repository.Program($"printf %s \"$HOME\" >{home}; exit 1"));

        Assert.Equal(_repository.Folder("mirror"), await File.ReadAllTextAsync(home, Token));
    }

    /// <summary>A process that runs as root could accidentally raise an existing limit.</summary>
    [Fact]
    public async Task Process_limits_disable_core_dumps_and_keep_lower_existing_limits()
    {
        string[] script = ["-c", "ulimit -d 1000000; echo ready; read -r line; cat /proc/$$/limits"];
        var shell = new ProcessStartInfo("sh", script) { RedirectStandardInput = true, RedirectStandardOutput = true };
        using var process = Process.Start(shell)!;
        Assert.Equal("ready", await process.StandardOutput.ReadLineAsync(Token));

        ProcessLimits.Set(process.Id, maxMemoryBytes: 2_000_000_000, maxFileBytes: 5_000);

        await process.StandardInput.WriteLineAsync("go");
        var limits = await process.StandardOutput.ReadToEndAsync(Token);
        Assert.Matches("Max data size +1024000000 +1024000000 ", limits);
        Assert.Matches("Max file size +5000 +5000 ", limits);
        Assert.Matches("Max core file size +0 +0 ", limits);
    }

    [Theory]
    [InlineData("fatal: unable to access 'https://h/proxy.git/': The requested URL returned error: 403", SyncErrorKind.Auth)]
    [InlineData("remote: No proxy\nfatal: unable to access 'https://h/a/': The requested URL returned error: 403", SyncErrorKind.Auth)]
    [InlineData("remote: error: cannot lock ref\nerror: RPC failed; The requested URL returned error: 503", SyncErrorKind.Busy)]
    [InlineData("remote: fatal: Out of memory\nfatal: early EOF", SyncErrorKind.Unreachable)]
    [InlineData("fatal: unable to access 'https://h/quota/': Could not resolve host: h", SyncErrorKind.Unreachable)]
    [InlineData("fatal: https://h/quota/info/refs not valid: is this a git repository?", SyncErrorKind.Unreachable)]
    [InlineData("remote: Repository not found.\nfatal: repository 'https://h/a/' not found", SyncErrorKind.NotFound)]
    [InlineData("git: 'remote-http' is not a git command. See 'git --help'.", SyncErrorKind.Local)]
    public void Error_classification_is_not_misled_by_remote_messages_or_URLs(string output, SyncErrorKind kind)
    {
        var reply = GitNetworkErrors.ToReply(output, isSsh: false, new());
        Assert.Equal((kind, false), (reply.Error, reply.MayBeCorruption));
    }

    [Theory]
    [InlineData("ERROR: The key you are authenticating with has been marked as read only.", SyncErrorKind.Auth, "read only")]
    [InlineData(
        "remote: ===\nremote: This deploy key cannot write.\nremote: ===\nremote: ===\nremote: ===",
        SyncErrorKind.Auth,
        "deploy key"
    )]
    [InlineData("FATAL: W any proxy ana DENIED by fallthru", SyncErrorKind.Auth, "DENIED")]
    [InlineData("remote: The project you were looking for could not be found.", SyncErrorKind.NotFound, "could not be found")]
    [InlineData("remote: TF401019: The Git repository with name or identifier a does not exist", SyncErrorKind.NotFound, "TF401019")]
    [InlineData("remote: ERROR: Internal API unreachable", SyncErrorKind.Busy, "Internal API")]
    [InlineData("remote: ERROR: The git server, Gitaly, is not available at this time.", SyncErrorKind.Busy, "Gitaly")]
    [InlineData("fatal: remote error: GitLab is currently unable to handle this request due to load", SyncErrorKind.Busy, "load")]
    [InlineData("remote: Maintenance until noon", SyncErrorKind.Busy, "Maintenance")]
    [InlineData("ssh: connect to host h port 22: Network is unreachable", SyncErrorKind.Unreachable, "Network")]
    [InlineData("Unable to negotiate with h port 22: no matching host key type found.", SyncErrorKind.Unreachable, "negotiate")]
    [InlineData("Welcome\nConnection to h closed by remote host.", SyncErrorKind.Unreachable, "closed")]
    [InlineData("", SyncErrorKind.Unreachable, "")]
    public void SSH_refusal_is_distinguished_from_a_connection_failure(string output, SyncErrorKind kind, string reason)
    {
        var reply = GitNetworkErrors.ToReply($"{output}\nfatal: Could not read from remote repository.\n", isSsh: true, new());

        Assert.Equal(kind, reply.Error);
        Assert.Contains(reason, reply.Message, StringComparison.Ordinal);
    }

    /// <summary>These settings are the defaults of Git 3.0.</summary>
    [Fact]
    [Tier(Tier.Test)]
    public async Task Fetch_works_if_Git_does_not_discover_bare_repositories()
    {
        _repository.Commit("one", ("a.yaml", "a: 1\n"));
        const string defaults = "-c safe.bareRepository=explicit -c init.defaultObjectFormat=sha256 -c init.defaultRefFormat=reftable";
        using var network = new GitNetwork(TimeProvider.System, _repository.Program($"exec git {defaults} \"$@\""));
        using var mirror = GitMirror.Open(_repository.Folder("mirror"), new() { Url = _repository.FileUrl }, network);

        Expect.Is<PollResult.Advanced>(await mirror.PollAsync(Token));
    }

    private async Task<SyncError> FailAsync(string program)
    {
        using var network = new GitNetwork(TimeProvider.System, program);
        using var mirror = GitMirror.Open(_repository.Folder("mirror"), new() { Url = _repository.FileUrl }, network);
        return Expect.Is<PollResult.Failed>(await mirror.PollAsync(Token)).Error;
    }
}
