using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using System.Net.Http.Json;
using System.Text;
using System.Text.Json.Nodes;

namespace GitOpsOperator.TestKit.Forges;

/// <summary>
/// A real Gitea server with one repository. scripts/binaries.sh fetches it. Tests must open pull requests in numerical order.
/// </summary>
public sealed class GiteaServer : IForgeTestServer
{
    public const string Skipped = "Gitea is missing. To download it, run scripts/binaries.sh gitea";

    /// <summary>The maximum number of rows on a page.</summary>
    public const int MaxRows = 3;

    private const string Owner = "acme";
    private const string Login = "gitops-bot";
    private const string Password = "not-a-secret-1";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("gitea-");
    private readonly StringBuilder _log = new();
    private readonly List<string> _heads = [];
    private readonly HttpClient _http;
    private readonly Uri _root;
    private readonly Process _process;

    private GiteaServer()
    {
        _root = new(string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{LoopbackPorts.Free()}/"));
        _http = new() { BaseAddress = Api };
        File.WriteAllText(
            Configuration,
            $"""
            I_AM_BEING_UNSAFE_RUNNING_AS_ROOT = true
            WORK_PATH = {_folder.FullName}
            [server]
            HTTP_ADDR = 127.0.0.1
            HTTP_PORT = {_root.Port}
            ROOT_URL = {_root}
            OFFLINE_MODE = true
            DISABLE_SSH = true
            [database]
            DB_TYPE = sqlite3
            PATH = {_folder.FullName}/gitea.db
            [security]
            INSTALL_LOCK = true
            PASSWORD_HASH_ALGO = pbkdf2$1$50
            [api]
            MAX_RESPONSE_ITEMS = {MaxRows}
            [log]
            MODE = console
            LEVEL = Warn
            """
        );
        _process = Start("web");
    }

    public static bool IsInstalled => File.Exists(Program);

    public string Kind => "gitea";

    public Uri Api => new(_root, "api/v1/");

    public string Repository => $"{Owner}/clusters";

    public string AcceptedToken { get; private set; } = "";

    /// <summary>This queue is always empty, because a real server's responses are not validated.</summary>
    public ConcurrentQueue<string> Faults { get; } = [];

    public (string Read, string Write)? Remote =>
        ($"{_root}{Repository}.git", $"http://{Owner}:{Password}@{_root.Authority}/{Repository}.git");

    /// <summary>The repository URL with the credentials of a user who has read-only access.</summary>
    public string RemoteOfMallory => $"http://mallory:{Password}@{_root.Authority}/{Repository}.git";

    public IReadOnlyList<(string Commit, string State)> CreatedStatuses =>
        [
            .. _heads.SelectMany(head =>
                SendRequest(HttpMethod.Get, $"repos/{Repository}/statuses/{head}?sort=oldest")!
                    .AsArray()
                    .Select(status => (head, status!["status"]!.GetValue<string>()))
            ),
        ];

    private static string Program => Checkout.File(".cache", "gitea", "gitea");

    private string Configuration => Path.Combine(_folder.FullName, "app.ini");

    public static async Task<GiteaServer> StartAsync(CancellationToken cancellationToken)
    {
        var server = new GiteaServer();
        try
        {
            await Eventually.SucceedsAsync(
                async () => (await server._http.GetAsync("version", cancellationToken)).EnsureSuccessStatusCode(),
                () => server.Log,
                cancellationToken
            );
            await server.FillAsync(cancellationToken);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>
    /// Returns the source branch of a pull request. Gitea creates the pull request's own ref, so tests push to the branch.
    /// </summary>
    public string HeadRef(int number) => $"refs/heads/proposal-{number}";

    public void Open(int number, string head, string author = "alice", bool fork = false, string target = "main")
    {
        _heads.Add(head);
        if (Try(HttpMethod.Get, $"repos/{Repository}/pulls/{number}").Status == HttpStatusCode.NotFound)
        {
            // Gitea processes pushes asynchronously. Until then, it treats the repository as empty and rejects pull requests with a 404.
            Until(() => !SendRequest(HttpMethod.Get, $"repos/{Repository}")!["empty"]!.GetValue<bool>());
            UntilBranchExists(Owner, target);
            UntilBranchExists(Owner, $"proposal-{number}");
            if (fork)
            {
                SendRequest(HttpMethod.Post, $"repos/{Repository}/forks", new { }, author);
                UntilBranchExists(author, $"proposal-{number}");
            }

            var from = fork ? $"{author}:proposal-{number}" : $"proposal-{number}";
            var pull = SendRequest(
                HttpMethod.Post,
                $"repos/{Repository}/pulls",
                new
                {
                    head = from,
                    @base = target,
                    title = $"Proposal {number}",
                },
                author
            );
            Assert.Equal(number, pull!["number"]!.GetValue<int>());
        }

        // Gitea updates pull requests asynchronously after a push.
        Until(() => SendRequest(HttpMethod.Get, $"repos/{Repository}/pulls/{number}")!["head"]!["sha"]!.GetValue<string>() == head);
    }

    public void Merge(int number, string commit) =>
        SendRequest(HttpMethod.Post, $"repos/{Repository}/pulls/{number}/merge", new { Do = "manually-merged", MergeCommitID = commit });

    /// <summary>Lets Gitea merge the pull request with a method such as <c>rebase</c>.</summary>
    public void MergeBy(int number, string method) =>
        Until(() => Try(HttpMethod.Post, $"repos/{Repository}/pulls/{number}/merge", new { Do = method }).Status == HttpStatusCode.OK);

    public IReadOnlyList<string> OwnComments(int number) =>
        [
            .. Comments(number)
                .Where(comment => comment["user"]!["login"]!.GetValue<string>() == Login)
                .Select(comment => comment["body"]!.GetValue<string>()),
        ];

    /// <summary>Returns the time at which the operator's comment was last updated, as reported by Gitea.</summary>
    public string CommentWritten(int number) => Assert.Single(Comments(number))["updated_at"]!.GetValue<string>();

    public void Comment(int number, string author, string body) =>
        SendRequest(HttpMethod.Post, $"repos/{Repository}/issues/{number}/comments", new { body }, author);

    public void SetClosed(int number, bool closed) =>
        SendRequest(HttpMethod.Patch, $"repos/{Repository}/pulls/{number}", new { state = closed ? "closed" : "open" });

    public void SetLocked(int number, bool locked) =>
        SendRequest(locked ? HttpMethod.Put : HttpMethod.Delete, $"repos/{Repository}/issues/{number}/lock", locked ? new { } : null);

    public async ValueTask DisposeAsync()
    {
        _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync(CancellationToken.None);
        _process.Dispose();
        _http.Dispose();
        _folder.Delete(recursive: true);
    }

    private string Log
    {
        get
        {
            lock (_log)
            {
                return _log.ToString();
            }
        }
    }

    /// <summary>Creates the users, the repository and the operator's token. The token has only the documented scopes.</summary>
    private async Task FillAsync(CancellationToken cancellationToken)
    {
        using (
            var created = Start(
                "admin",
                "user",
                "create",
                "--admin",
                $"--username={Owner}",
                $"--password={Password}",
                $"--email={Owner}@example.com",
                "--must-change-password=false"
            )
        )
        {
            await created.WaitForExitAsync(cancellationToken);
            Assert.True(created.ExitCode == 0, Log);
        }

        foreach (var login in (string[])["alice", "mallory", Login])
        {
            SendRequest(
                HttpMethod.Post,
                "admin/users",
                new
                {
                    username = login,
                    password = Password,
                    email = $"{login}@example.com",
                    must_change_password = false,
                }
            );
        }

        SendRequest(HttpMethod.Post, "user/repos", new { name = "clusters", default_branch = "main" });
        SendRequest(
            HttpMethod.Patch,
            $"repos/{Repository}",
            new
            {
                has_pull_requests = true,
                allow_manual_merge = true,
                allow_fast_forward_only_merge = true,
            }
        );
        foreach (var login in (string[])["alice", Login])
        {
            SendRequest(HttpMethod.Put, $"repos/{Repository}/collaborators/{login}", new { permission = "write" });
        }

        var scopes = (string[])["read:user", "write:issue", "write:repository"];
        AcceptedToken = SendRequest(HttpMethod.Post, $"users/{Login}/tokens", new { name = "operator", scopes }, Login)![
            "sha1"
        ]!.GetValue<string>();
    }

    private IEnumerable<JsonNode> Comments(int number) =>
        Try(HttpMethod.Get, $"repos/{Repository}/issues/{number}/comments") is (HttpStatusCode.OK, var comments)
            ? JsonNode.Parse(comments)!.AsArray().Select(comment => comment!)
            : [];

    private Process Start(params string[] arguments)
    {
        var start = new ProcessStartInfo(Program, ["--config", Configuration, .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };

        // Gitea reads the Git configuration from its home directory.
        start.Environment["HOME"] = _folder.FullName;
        start.Environment["GITEA_WORK_DIR"] = _folder.FullName;
        var process = Process.Start(start)!;
        process.OutputDataReceived += Keep;
        process.ErrorDataReceived += Keep;
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return process;
    }

    private void Keep(object sender, DataReceivedEventArgs line)
    {
        lock (_log)
        {
            _log.AppendLine(line.Data);
        }
    }

    private void UntilBranchExists(string owner, string branch) =>
        Until(() => Try(HttpMethod.Get, $"repos/{owner}/clusters/branches/{branch}").Status == HttpStatusCode.OK);

    private void Until(Func<bool> condition) =>
        Eventually
            .TrueAsync(condition, () => $"Gitea did not reach the expected state\n{Log}", TestContext.Current.CancellationToken)
            .GetAwaiter()
            .GetResult();

    private JsonNode? SendRequest(HttpMethod method, string path, object? body = null, string? author = null)
    {
        var (status, text) = Try(method, path, body, author);
        Assert.True((int)status < 300, $"{method} {path}: {(int)status} {text}\n{Log}");
        return text.Length == 0 ? null : JsonNode.Parse(text);
    }

    private (HttpStatusCode Status, string Text) Try(HttpMethod method, string path, object? body = null, string? author = null)
    {
        var account = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{author ?? Owner}:{Password}"));
        using var request = new HttpRequestMessage(method, path) { Content = body is null ? null : JsonContent.Create(body) };
        request.Headers.Authorization = new AuthenticationHeaderValue("Basic", account);
        using var response = _http.Send(request);
        using var reader = new StreamReader(response.Content.ReadAsStream());
        return (response.StatusCode, reader.ReadToEnd());
    }
}
