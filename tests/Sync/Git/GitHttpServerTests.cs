namespace GitOpsOperator.Sync.Tests.Git;

[Tier(Tier.Long)]
public sealed class GitHttpServerTests : IDisposable
{
    private readonly TestRepository _repository = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _repository.Dispose();

    [Fact]
    [Tier(Tier.Test)]
    public async Task Git_client_can_clone_push_and_send_compressed_requests()
    {
        _repository.Commit("one", ("a.yaml", "1"));
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root, Token = () => "t" }, Token);
        var url = new UriBuilder(new Uri(server.Address, "repo.git")) { UserName = "git", Password = "t" }.ToString();
        var clone = _repository.Folder("clone");
        _repository.Git(_repository.Root, "clone", "--quiet", url, clone);
        for (var commit = 0; commit < 40; commit++)
        {
            _repository.Git(clone, "commit", "--quiet", "--allow-empty", "-m", $"commit {commit}");
        }

        // The file is larger than http.postBuffer, so Git uses chunked transfer encoding.
        File.WriteAllBytes(Path.Combine(clone, "large"), Noise(3_000_000));
        _repository.Git(clone, "add", "--all");
        _repository.Git(clone, "commit", "--quiet", "-m", "large");
        _repository.Git(clone, "push", "--quiet", "origin", "HEAD:main");
        Assert.Equal(_repository.Git(clone, "rev-parse", "HEAD"), _repository.Git(_repository.Bare, "rev-parse", "main"));

        // Git compresses the request body if it has to list many commits.
        _repository.Git(_repository.Bare, "commit-tree", "-m", "x", "HEAD^{tree}");
        _repository.Git(
            _repository.Bare,
            "update-ref",
            "refs/heads/main",
            _repository.Git(_repository.Bare, "commit-tree", "-p", "main", "-m", "server", "main^{tree}")
        );
        _repository.Git(clone, "fetch", "--quiet", "origin");
        Assert.Equal(_repository.Git(_repository.Bare, "rev-parse", "main"), _repository.Git(clone, "rev-parse", "origin/main"));
    }

    [Fact]
    public async Task Client_killed_during_a_push_leaves_no_branch_lock()
    {
        _repository.Commit("one", ("a.yaml", "1"));
        var hook = Path.Combine(_repository.Bare, "hooks", "reference-transaction");
        File.WriteAllText(hook, "#!/bin/sh\nif [ \"$1\" = prepared ]; then touch locked; sleep 1; fi\n");
        File.SetUnixFileMode(hook, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root }, Token);
        string[] push = ["push", "--quiet", new Uri(server.Address, "repo.git").ToString(), "HEAD:main"];
        _repository.Git(_repository.Work, "commit", "--quiet", "--allow-empty", "-m", "two");
        using (var client = Process.Start(new ProcessStartInfo("git", push) { WorkingDirectory = _repository.Work })!)
        {
            await Eventually.TrueAsync(() => File.Exists(Path.Combine(_repository.Bare, "locked")), "the branch locked", Token);
            client.Kill(entireProcessTree: true);
        }

        await Eventually.TrueAsync(
            () => !File.Exists(Path.Combine(_repository.Bare, "refs", "heads", "main.lock")),
            "the branch free",
            Token
        );
        File.Delete(hook);
        _repository.Git(_repository.Work, "commit", "--quiet", "--allow-empty", "-m", "three");
        _repository.Git(_repository.Work, push);
    }

    [Theory]
    [InlineData("/repo.git/HEAD")]
    [InlineData("/repo.git/config")]
    [InlineData("/repo.git/info/refs")]
    [InlineData("/repo.git/info/refs?service=git-evil")]
    [InlineData("/../served/repo.git/info/refs?service=git-upload-pack")]
    [InlineData("/%2e%2e/served/repo.git/info/refs?service=git-upload-pack")]
    [InlineData("/..%2fserved%2frepo.git/info/refs?service=git-upload-pack")]
    [InlineData("//repo.git/info/refs?service=git-upload-pack")]
    [InlineData("/./repo.git/../../x/info/refs?service=git-upload-pack")]
    [InlineData("/link.git/info/refs?service=git-upload-pack")]
    [InlineData("/none.git/info/refs?service=git-upload-pack")]
    [InlineData("/")]
    public async Task Requests_outside_the_Git_protocol_or_root_folder_return_404(string target)
    {
        _repository.Commit("one", ("a.yaml", "1"));
        Directory.CreateSymbolicLink(Path.Combine(_repository.Root, "link.git"), Path.Combine(_repository.Work, ".git"));
        await using var server = await GitHttpServer.StartAsync(new() { Root = _repository.Root }, Token);
        Assert.Equal("404", await StatusAsync(server, target));
        Assert.Equal("200", await StatusAsync(server, "/repo.git/info/refs?service=git-upload-pack"));
    }

    /// <summary>Sends the request over a raw socket, because HTTP clients normalize the path before they send it.</summary>
    private static async Task<string> StatusAsync(GitHttpServer server, string target)
    {
        using var client = new TcpClient();
        await client.ConnectAsync(IPAddress.Loopback, server.Address.Port, Token);
        await using var stream = client.GetStream();
        await stream.WriteAsync(Encoding.ASCII.GetBytes($"GET {target} HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n"), Token);
        using var reader = new StreamReader(stream);
        return (await reader.ReadLineAsync(Token))!.Split(' ')[1];
    }

    private static byte[] Noise(int length)
    {
        var noise = new byte[length];
        new Random(1).NextBytes(noise);
        return noise;
    }
}
