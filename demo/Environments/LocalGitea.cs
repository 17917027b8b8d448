using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using GitOpsOperator.Sandbox.Cli;
using GitOpsOperator.Sandbox.Launch;

namespace GitOpsOperator.Demo.Environments;

/// <summary>A real Gitea server on loopback, with one repository and an account for the operator.</summary>
public sealed class LocalGitea : IAsyncDisposable
{
    public const string Owner = "acme";
    public const string OperatorLogin = "gitops-bot";
    public const string Repository = $"{Owner}/clusters";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("gitea-");
    private readonly ReservedPort _port = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly BackgroundProgram _server;

    private LocalGitea(int maxRows)
    {
        File.WriteAllText(
            GetPath("app.ini"),
            $"""
            I_AM_BEING_UNSAFE_RUNNING_AS_ROOT = true
            WORK_PATH = {_folder.FullName}
            [server]
            HTTP_ADDR = 127.0.0.1
            HTTP_PORT = {Root.Port}
            ROOT_URL = {Root}
            OFFLINE_MODE = true
            DISABLE_SSH = true
            [database]
            DB_TYPE = sqlite3
            PATH = {GetPath("gitea.db")}
            [security]
            INSTALL_LOCK = true
            PASSWORD_HASH_ALGO = pbkdf2$1$50
            [service]
            DISABLE_REGISTRATION = true
            [cron.update_checker]
            ENABLED = false
            [api]
            MAX_RESPONSE_ITEMS = {maxRows}
            [log]
            MODE = console
            LEVEL = Warn
            """
        );
        _server = BackgroundProgram.Start(CreateCommand("web"), GetPath("gitea.log"));
    }

    public static string Program => SandboxBinaries.FindInCache("gitea/gitea");

    public Uri Root => new($"http://127.0.0.1:{_port.Number}/");

    public Uri Api => new(Root, "api/v1/");

    public string WebUrl => $"{Root}{Repository}";

    /// <summary>The password of every user.</summary>
    public string Password { get; } = RandomNumberGenerator.GetHexString(12, lowercase: true);

    /// <summary>The file with the operator's token, which has only the documented scopes.</summary>
    public string TokenFile => GetPath("token");

    public string BareRepository => GetPath($"data/gitea-repositories/{Repository}.git");

    private string Log => File.ReadAllText(GetPath("gitea.log"));

    /// <param name="maxRows">The maximum number of rows on a page of the API.</param>
    public static async Task<LocalGitea> StartAsync(int maxRows, CancellationToken cancellationToken)
    {
        if (!File.Exists(Program))
        {
            throw new DemoFailedException("Gitea is missing. To download it, run scripts/binaries.sh gitea");
        }

        var gitea = new LocalGitea(maxRows);
        try
        {
            await gitea.UntilAsync("the server", gitea.IsListening, cancellationToken);
            await gitea.CreateRepositoryAsync(cancellationToken);
            return gitea;
        }
        catch
        {
            await gitea.DisposeAsync();
            throw;
        }
    }

    public string GetRemote(string login) => $"http://{login}:{Password}@{Root.Authority}/{Repository}.git";

    public void AddUser(string login, bool canWrite)
    {
        Send(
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
        if (canWrite)
        {
            Send(HttpMethod.Put, $"repos/{Repository}/collaborators/{login}", new { permission = "write" });
        }
    }

    /// <summary>Returns the pull request's number. Gitea returns 404 until it has processed the push.</summary>
    public async Task<int> OpenPullAsync(
        string branch,
        string title,
        string author,
        CancellationToken cancellationToken,
        string target = "main"
    )
    {
        var response = await RetryAsync(
            $"repos/{Repository}/pulls",
            new
            {
                head = branch,
                @base = target,
                title,
            },
            author,
            cancellationToken
        );
        return (int)JsonNode.Parse(response)!["number"]!;
    }

    /// <summary>Merges with a method such as <c>rebase</c>, once Gitea has checked for conflicts. Returns the merge commit.</summary>
    public async Task<string> MergeAsync(int number, string method, CancellationToken cancellationToken)
    {
        await RetryAsync($"repos/{Repository}/pulls/{number}/merge", new { Do = method }, Owner, cancellationToken);
        return $"{Send(HttpMethod.Get, $"repos/{Repository}/pulls/{number}")!["merge_commit_sha"]}";
    }

    public IEnumerable<JsonNode> ListOperatorComments(int number) =>
        TrySend(HttpMethod.Get, $"repos/{Repository}/issues/{number}/comments") is (HttpStatusCode.OK, var comments)
            ? JsonNode.Parse(comments)!.AsArray().OfType<JsonNode>().Where(comment => $"{comment["user"]!["login"]}" == OperatorLogin)
            : [];

    /// <summary>Returns every status that the commit has had, oldest first.</summary>
    public IEnumerable<(string Name, string State, string Description)> ListStatuses(string commit) =>
        Send(HttpMethod.Get, $"repos/{Repository}/statuses/{commit}")!
            .AsArray()
            .OrderBy(status => (long)status!["id"]!)
            .Select(status => ($"{status!["context"]}", $"{status["status"]}", $"{status["description"]}"));

    /// <returns>The description of the status.</returns>
    public async Task<string> UntilStatusAsync(string commit, string name, string state, CancellationToken cancellationToken)
    {
        (string Name, string State, string Description) ReadLatest() => ListStatuses(commit).LastOrDefault(status => status.Name == name);
        await UntilAsync($"{name} to report {state} on {commit}", () => ReadLatest().State == state, cancellationToken);
        return ReadLatest().Description;
    }

    public async Task UntilAsync(string expected, Func<bool> condition, CancellationToken cancellationToken)
    {
        using var deadline = new CancellationTokenSource(TimeSpan.FromMinutes(6));
        while (!condition())
        {
            if (deadline.IsCancellationRequested || !_server.Running)
            {
                throw new DemoFailedException($"Timed out waiting for {expected}. Gitea's log:\n{Log}");
            }

            await Task.Delay(400, cancellationToken);
        }
    }

    public JsonNode? Send(HttpMethod method, string path, object? body = null, string author = Owner)
    {
        var (status, text) = TrySend(method, path, body, author);
        if ((int)status >= 300)
        {
            throw new DemoFailedException($"Gitea rejected {method} {path}: {(int)status} {text}\n{Log}");
        }

        return text.Length == 0 ? null : JsonNode.Parse(text);
    }

    public (HttpStatusCode Status, string Text) TrySend(HttpMethod method, string path, object? body = null, string author = Owner)
    {
        using var request = new HttpRequestMessage(method, new Uri(Api, path)) { Content = body is null ? null : JsonContent.Create(body) };
        request.Headers.Authorization = new("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{author}:{Password}")));
        using var response = _http.Send(request);
        using var reader = new StreamReader(response.Content.ReadAsStream());
        return (response.StatusCode, reader.ReadToEnd());
    }

    public async ValueTask DisposeAsync()
    {
        await _server.KillAsync();
        await _server.DisposeAsync();
        _http.Dispose();
        _port.Dispose();
        _folder.Delete(recursive: true);
    }

    private async Task<string> RetryAsync(string path, object body, string author, CancellationToken cancellationToken)
    {
        (HttpStatusCode Status, string Text) response = (default, "");
        await UntilAsync(
            $"Gitea to accept POST {path}",
            () => (response = TrySend(HttpMethod.Post, path, body, author)).Status < HttpStatusCode.MultipleChoices,
            cancellationToken
        );
        return response.Text;
    }

    private bool IsListening()
    {
        try
        {
            return TrySend(HttpMethod.Get, "version").Status < HttpStatusCode.InternalServerError;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    private async Task CreateRepositoryAsync(CancellationToken cancellationToken)
    {
        string[] account =
        [
            $"--username={Owner}",
            $"--password={Password}",
            $"--email={Owner}@example.com",
            "--must-change-password=false",
        ];
        await ProgramRun.OutputAsync(CreateCommand(["admin", "user", "create", "--admin", .. account]), null, cancellationToken);
        Send(HttpMethod.Post, "user/repos", new { name = "clusters", default_branch = "main" });
        Send(
            HttpMethod.Patch,
            $"repos/{Repository}",
            new
            {
                has_pull_requests = true,
                allow_manual_merge = true,
                allow_fast_forward_only_merge = true,
            }
        );
        AddUser(OperatorLogin, canWrite: true);
        string[] scopes = ["read:user", "write:issue", "write:repository"];
        var token = Send(HttpMethod.Post, $"users/{OperatorLogin}/tokens", new { name = "operator", scopes }, OperatorLogin)!;
        await File.WriteAllTextAsync(TokenFile, $"{token["sha1"]}", cancellationToken);
    }

    /// <summary>Gitea reads the Git configuration from its home directory.</summary>
    private string[] CreateCommand(params string[] arguments) =>
        ["env", $"HOME={_folder.FullName}", $"GITEA_WORK_DIR={_folder.FullName}", Program, "--config", GetPath("app.ini"), .. arguments];

    private string GetPath(string name) => Path.Combine(_folder.FullName, name);
}
