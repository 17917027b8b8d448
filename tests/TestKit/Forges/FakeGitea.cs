using GitOpsOperator.TestKit.GitHub;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.TestKit.Forges;

/// <summary>
/// A fake Forgejo API that is served under a path prefix and has one repository. If <see cref="ForgejoDescription"/> is available, every
/// request and response is validated against it.
/// </summary>
public sealed class FakeGitea : JsonServer, IForgeTestServer
{
    public const string Login = "gitops-bot";

    private readonly SortedDictionary<int, JsonObject> _pulls = [];
    private readonly List<(int Pull, JsonObject Comment)> _comments = [];
    private readonly List<(string Commit, string State)> _statuses = [];
    private long _ids = 1000;

    public string Kind => "gitea";

    public Uri Api => new(Root, "git/api/v1/");

    public string Repository => "acme/clusters";

    public string AcceptedToken => "5ca1ab1ecanarytokenthatmustneverbeseen02";

    public IReadOnlyList<(string Commit, string State)> CreatedStatuses => [.. _statuses];

    /// <summary>The maximum number of rows on a page, even if the client requests more.</summary>
    public int MaxRows { get; set; } = 50;

    public static async Task<FakeGitea> StartAsync()
    {
        var forge = new FakeGitea();
        await forge.ListenAsync();
        return forge;
    }

    public string HeadRef(int number) => $"refs/pull/{number}/head";

    public JsonObject Pull(int number) => _pulls[number];

    public void Open(int number, string head, string author = "alice", bool fork = false, string target = "main") =>
        _pulls[number] = new()
        {
            ["id"] = number + 9000,
            ["number"] = number,
            ["state"] = "open",
            ["title"] = $"WIP: proposal {number}",
            ["draft"] = true,
            ["is_locked"] = false,
            ["merged"] = false,
            ["merged_at"] = null,
            ["merge_commit_sha"] = null,
            ["flow"] = 0,
            ["user"] = new JsonObject { ["id"] = 7, ["login"] = author },
            ["head"] = Branch("proposal", head, fork ? 2 : 1),
            ["base"] = Branch(target, new('1', 40), 1),
        };

    /// <summary>
    /// Opens a pull request as <c>git push origin HEAD:refs/for/main</c> does. Any user with read access can run that command.
    /// </summary>
    public void OpenWithoutBranch(int number, string head, string author)
    {
        Open(number, head, author);
        _pulls[number]["flow"] = 1;
        _pulls[number]["head"]!["label"] = "";
        _pulls[number]["head"]!["ref"] = HeadRef(number);
    }

    public void Merge(int number, string commit)
    {
        var pull = _pulls[number];
        (pull["state"], pull["merged"], pull["merged_at"], pull["merge_commit_sha"]) = ("closed", true, "2026-01-02T03:04:05Z", commit);
    }

    public IReadOnlyList<string> OwnComments(int number) =>
        [
            .. _comments
                .Where(entry => entry.Pull == number && entry.Comment["user"]!["login"]!.GetValue<string>() == Login)
                .Select(entry => entry.Comment["body"]!.GetValue<string>()),
        ];

    public JsonObject AddComment(int number, string author, string body)
    {
        var id = ++_ids;
        var comment = new JsonObject
        {
            ["id"] = id,
            ["body"] = body,
            ["html_url"] = $"{Root}git/{Repository}/pulls/{number}#issuecomment-{id}",
            ["user"] = new JsonObject { ["id"] = 8, ["login"] = author },
        };
        _comments.Add((number, comment));
        return comment;
    }

    protected override FakeGitHubResponse Respond(HttpRequest request, JsonObject body)
    {
        if (!request.Path.StartsWithSegments("/git/api/v1", out var path))
        {
            Faults.Enqueue($"{request.Path} is not below the API's root");
            return Refuse(404, "not found");
        }

        if (request.Headers.Authorization != $"token {AcceptedToken}")
        {
            return Refuse(401, "invalid username, password or token");
        }

        var response = Route(request, path.Value!.Trim('/').Split('/'), body);
        foreach (var error in ForgejoDescription.Value?.Faults(request, path.Value!, body, response) ?? [])
        {
            Faults.Enqueue($"{request.Method} {path}: {error}");
        }

        return response;
    }

    private FakeGitHubResponse Route(HttpRequest request, string[] path, JsonObject body)
    {
        switch (request.Method, path)
        {
            case ("GET", ["user"]):
                return Json(200, new JsonObject { ["id"] = 8, ["login"] = Login });
            case ("GET", ["repos", "acme", "clusters", "pulls"]):
                return Page(request, [.. _pulls.Values.Where(pull => $"{pull["state"]}" == request.Query["state"])]);
            case ("GET", ["repos", "acme", "clusters", "pulls", var number]):
                return _pulls.TryGetValue(Number(number), out var pull) ? Json(200, pull.DeepClone()) : NotFound();
            case ("GET", ["repos", "acme", "clusters", "issues", var number, "comments"]) when number != "comments":
                return Json(
                    200,
                    new JsonArray([.. _comments.Where(entry => entry.Pull == Number(number)).Select(entry => entry.Comment.DeepClone())])
                );
            case ("POST", ["repos", "acme", "clusters", "issues", var number, "comments"]):
                return _pulls[Number(number)]["is_locked"]!.GetValue<bool>()
                    ? Refuse(403, "You cannot comment on a locked issue.")
                    : Json(201, AddComment(Number(number), Login, $"{body["body"]}").DeepClone());
            case ("GET" or "PATCH", ["repos", "acme", "clusters", "issues", "comments", var id]):
                if (_comments.Find(entry => $"{entry.Comment["id"]}" == id).Comment is not { } comment)
                {
                    return NotFound();
                }

                comment["body"] = request.Method == "PATCH" ? $"{body["body"]}" : $"{comment["body"]}";
                return Json(200, comment.DeepClone());
            case ("POST", ["repos", "acme", "clusters", "statuses", var commit]):
                _statuses.Add((commit, $"{body["state"]}"));
                return Json(
                    201,
                    new JsonObject
                    {
                        ["id"] = ++_ids,
                        ["status"] = $"{body["state"]}",
                        ["context"] = $"{body["context"]}",
                    }
                );
            default:
                Faults.Enqueue($"{request.Method} {request.Path} is not part of this stand-in");
                return NotFound();
        }
    }

    private FakeGitHubResponse Page(HttpRequest request, List<JsonObject> all)
    {
        var rows = Math.Min(MaxRows, Number(request.Query["limit"].ToString()));
        var page = Number(request.Query["page"].ToString());
        var pageRows = new JsonArray([.. all.Skip((page - 1) * rows).Take(rows).Select(row => row.DeepClone())]);
        return Json(200, pageRows) with { Headers = new() { ["X-Total-Count"] = $"{all.Count}" } };
    }

    private static JsonObject Branch(string name, string commit, int repository) =>
        new()
        {
            ["label"] = name,
            ["ref"] = name,
            ["sha"] = commit,
            ["repo_id"] = repository,
            ["repo"] = new JsonObject { ["id"] = repository },
        };

    private static FakeGitHubResponse NotFound() => Refuse(404, "The target couldn't be found.");

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);
}
