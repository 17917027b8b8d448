using System.Collections.Concurrent;
using System.Security.Cryptography;
using GitOpsOperator.TestKit.Forges;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;
using static GitOpsOperator.TestKit.GitHub.GitHubResponses;

namespace GitOpsOperator.TestKit.GitHub;

/// <summary>
/// A fake GitHub API for one repository, served over HTTP on the loopback interface. Every request and response is validated against
/// GitHub's OpenAPI description. Violations and requests for unimplemented routes are recorded in <see cref="Faults"/> and fail the test.
/// </summary>
public sealed partial class FakeGitHub : IForgeTestServer
{
    public const string Token = "ghp_CanaryTokenThatMustNeverBeSeen0001";
    public const string Login = "gitops-bot";

    private readonly WebApplication _app;
    private readonly OpenApiDescription _description = PublishedDescription.Value;
    private readonly GitHubPayloads _payloads = new(PublishedDescription.Value);
    private readonly Lock _lock = new();
    private int _ids = 1000;

    private FakeGitHub()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(System.Net.IPAddress.Loopback, 0));
        _app = builder.Build();
        _app.Run(HandleAsync);
        Checks = new(_description, Faults);
    }

    public string Kind => "github";

    public Uri Api => new(_app.Urls.Single() + "/");

    public string Repository => "acme/clusters";

    public string AcceptedToken => Token;

    public IReadOnlyList<(string Commit, string State)> CreatedStatuses => [.. Statuses.Select(status => (status.Commit, status.State))];

    /// <summary>The violations of the OpenAPI description.</summary>
    public ConcurrentQueue<string> Faults { get; } = [];

    /// <summary>All requests in order, formatted as METHOD PATH?QUERY STATUS.</summary>
    public ConcurrentQueue<string> Requests { get; } = [];

    public SortedDictionary<int, JsonObject> Pulls { get; } = [];

    public List<JsonObject> Comments { get; } = [];

    /// <summary>Every comment body that was written through the API, including bodies that a later edit replaced.</summary>
    public ConcurrentQueue<(int Number, string Body)> Written { get; } = [];

    /// <summary>The branches of the merge queue, mapped to their commits.</summary>
    public ConcurrentDictionary<string, string> Queue { get; } = [];

    /// <summary>The key of the GitHub App, or null if the operator authenticates with a token.</summary>
    public RSA? AppKey { get; set; }

    /// <summary>The most recently issued installation token, or null if no token has been issued.</summary>
    public string? InstallationToken { get; set; }

    public DateTimeOffset TokenEnds { get; set; }

    /// <summary>
    /// A hook that runs before each request is handled. If the hook returns a response, the server sends that response instead. The hook
    /// runs outside the lock, so it can modify the server's state.
    /// </summary>
    public Func<HttpRequest, FakeGitHubResponse?> Before { get; set; } = _ => null;

    /// <summary>Selects requests that take effect but return 502, as if a proxy had timed out.</summary>
    public Func<HttpRequest, bool> LosesResponse { get; set; } = _ => false;

    public static async Task<FakeGitHub> StartAsync()
    {
        var forge = new FakeGitHub();
        await forge._app.StartAsync();
        return forge;
    }

    public string HeadRef(int number) => $"refs/pull/{number}/head";

    public IReadOnlyList<string> OwnComments(int number) =>
        [.. CommentsBy(Login, number).Select(comment => comment["body"]!.GetValue<string>())];

    /// <summary>Returns the comments that a user has posted on a pull request.</summary>
    public List<JsonObject> CommentsBy(string login, int number)
    {
        lock (_lock)
        {
            return [.. Comments.Where(comment => comment["user"]!["login"]!.GetValue<string>() == login && Number(comment) == number)];
        }
    }

    public void Open(int number, string head, string author = "alice", bool fork = false, string target = "main")
    {
        lock (_lock)
        {
            Pulls[number] = _payloads.PullRequest(number, head, author, fork, target);
        }
    }

    public void Merge(int number, string commit)
    {
        lock (_lock)
        {
            var pull = Pulls[number];
            pull["state"] = "closed";
            pull["merged"] = true;
            pull["merged_at"] = "2026-01-02T03:04:05Z";
            pull["merge_commit_sha"] = commit;
        }
    }

    public JsonObject AddComment(int number, string author, string body)
    {
        lock (_lock)
        {
            var comment = (JsonObject)JsonNode.Parse(_description.Example("issue-comment").GetRawText())!;
            var id = ++_ids;
            comment["id"] = id;
            comment["user"]!["login"] = author;
            comment["body"] = body;
            comment["html_url"] = $"https://github.com/acme/clusters/pull/{number}#issuecomment-{id}";
            comment["issue_url"] = $"https://api.github.com/repos/acme/clusters/issues/{number}";
            Comments.Add(comment);
            return comment;
        }
    }

    public async ValueTask DisposeAsync() => await _app.DisposeAsync();

    private static int Number(JsonObject comment) =>
        int.Parse(comment["issue_url"]!.GetValue<string>().Split('/')[^1], CultureInfo.InvariantCulture);

    private async Task HandleAsync(HttpContext context)
    {
        using var reader = new StreamReader(context.Request.Body);
        var body = await reader.ReadToEndAsync();
        FakeGitHubResponse response;
        try
        {
            response = Before(context.Request) ?? Respond(context.Request, body);
            if (LosesResponse(context.Request))
            {
                response = new(502, "<html>Bad Gateway</html>", []);
            }
        }
#pragma warning disable CA1031 // Any exception must fail the test that sent the request.
        catch (Exception exception)
#pragma warning restore CA1031
        {
            response = ReportError($"{context.Request.Method} {context.Request.Path}: {exception}", 500);
        }

        Requests.Enqueue($"{context.Request.Method} {context.Request.Path}{context.Request.QueryString} {response.Status}");
        context.Response.StatusCode = response.Status;
        foreach (var (name, value) in response.Headers)
        {
            context.Response.Headers[name] = value;
        }

        if (response.Body.Length > 0)
        {
            context.Response.ContentType = "application/json; charset=utf-8";
            await context.Response.WriteAsync(response.Body, context.RequestAborted);
        }
    }

    private FakeGitHubResponse Respond(HttpRequest request, string body)
    {
        if (_description.Find(request.Method, request.Path) is not { } operation)
        {
            return ReportError($"{request.Method} {request.Path} is not described", 404);
        }

        if (!IsAuthorized(request))
        {
            return Checked(operation, new(401, """{"message":"Bad credentials"}""", []));
        }

        if (request.Headers.UserAgent.Count == 0)
        {
            return ReportError("GitHub refuses requests without User-Agent", 403);
        }

        if (_description.RequestFaults(operation, request.Query, body) is { Count: > 0 } faults)
        {
            return ReportError(string.Join("; ", faults), 422);
        }

        lock (_lock)
        {
            var response = Route(operation, request, body.Length > 0 ? (JsonObject)JsonNode.Parse(body)! : []);
            return response is null
                ? ReportError($"{request.Method} {operation.Path} is not part of this stand-in", 404)
                : Checked(operation, Tagged(request, response));
        }
    }

    private FakeGitHubResponse? Route(Operation operation, HttpRequest request, JsonObject body)
    {
        var number = int.Parse(
            operation.PathValues.GetValueOrDefault("pull_number") ?? operation.PathValues.GetValueOrDefault("issue_number") ?? "0",
            CultureInfo.InvariantCulture
        );
        switch ($"{request.Method} {operation.Path}")
        {
            case "GET /app":
                var integration = (JsonObject)JsonNode.Parse(_description.Example("integration").GetRawText())!;
                integration["slug"] = "gitops";
                return Json(200, integration);
            case "POST /app/installations/{installation_id}/access_tokens":
                InstallationToken = $"ghs_installation{++_ids}";
                return Json(
                    201,
                    new JsonObject
                    {
                        ["token"] = InstallationToken,
                        ["expires_at"] = $"{TokenEnds:O}",
                        ["permissions"] = new JsonObject { ["issues"] = "write" },
                    }
                );
            case "GET /user":
                return Json(200, _payloads.User(Login));
            case "GET /repos/{owner}/{repo}/git/matching-refs/{ref}":
                return Json(
                    200,
                    new JsonArray([
                        .. Queue
                            .Where(entry => entry.Key.StartsWith($"refs/{operation.PathValues["ref"]}", StringComparison.Ordinal))
                            .Select(entry => _payloads.GitRef(entry.Key, entry.Value)),
                    ])
                );
            case "GET /repos/{owner}/{repo}/pulls":
                var state = request.Query["state"].ToString();
                return Page(
                    Api,
                    request,
                    [
                        .. Pulls
                            .Values.Where(pull => state is "" or "all" || pull["state"]!.GetValue<string>() == state)
                            .Select(_payloads.Summarize),
                    ]
                );
            case "GET /repos/{owner}/{repo}/pulls/{pull_number}":
                return Pulls.TryGetValue(number, out var pull) ? Json(200, pull) : NotFound;
            case "GET /repos/{owner}/{repo}/issues/{issue_number}/comments":
                return Page(Api, request, [.. Comments.Where(comment => Number(comment) == number)]);
            case "POST /repos/{owner}/{repo}/issues/{issue_number}/comments":
                if (!Pulls.ContainsKey(number))
                {
                    return NotFound;
                }

                var written = body["body"]!.GetValue<string>();
                Written.Enqueue((number, written));
                return Json(201, AddComment(number, AppKey is null ? Login : "gitops[bot]", written));
            case "GET /repos/{owner}/{repo}/issues/comments/{comment_id}":
                return Comments.FirstOrDefault(comment => comment["id"]!.ToString() == operation.PathValues["comment_id"]) is { } read
                    ? Json(200, read)
                    : NotFound;
            case "PATCH /repos/{owner}/{repo}/issues/comments/{comment_id}":
                var edited = Comments.FirstOrDefault(comment => comment["id"]!.ToString() == operation.PathValues["comment_id"]);
                if (edited is null)
                {
                    return NotFound;
                }

                edited["body"] = body["body"]!.GetValue<string>();
                Written.Enqueue((Number(edited), edited["body"]!.GetValue<string>()));
                return Json(200, edited);
            default:
                return RouteCommitRequest(operation, request, body);
        }
    }

    /// <summary>
    /// Checks the Authorization header. For a GitHub App, the /app routes require a JWT that is signed with the App's key. All other routes
    /// require the installation token.
    /// </summary>
    private bool IsAuthorized(HttpRequest request)
    {
        var authorization = request.Headers.Authorization.ToString();
        if (AppKey is null)
        {
            return authorization == $"Token {Token}";
        }

        if (!request.Path.StartsWithSegments("/app"))
        {
            return InstallationToken is not null && authorization == $"Token {InstallationToken}";
        }

        return authorization.StartsWith("Bearer ", StringComparison.Ordinal)
            && authorization["Bearer ".Length..].Split('.') is [var header, var claims, var signature]
            && AppKey.VerifyData(
                Encoding.ASCII.GetBytes($"{header}.{claims}"),
                System.Buffers.Text.Base64Url.DecodeFromChars(signature),
                HashAlgorithmName.SHA256,
                RSASignaturePadding.Pkcs1
            )
            && JsonNode.Parse(System.Buffers.Text.Base64Url.DecodeFromChars(claims)) is { } stated
            && $"{stated["iss"]}" == "4711"
            && stated["exp"]!.GetValue<long>() - stated["iat"]!.GetValue<long>() <= 600;
    }

    private FakeGitHubResponse Checked(Operation operation, FakeGitHubResponse response)
    {
        foreach (var error in response.Status == 304 ? [] : _description.ResponseFaults(operation, response.Status, response.Body))
        {
            Faults.Enqueue($"the stand-in's own answer: {error}");
        }

        return response;
    }

    private FakeGitHubResponse ReportError(string description, int status)
    {
        Faults.Enqueue(description);
        return new(status, new JsonObject { ["message"] = description }.ToJsonString(), []);
    }
}

public sealed record FakeGitHubResponse(int Status, string Body, Dictionary<string, string> Headers);
