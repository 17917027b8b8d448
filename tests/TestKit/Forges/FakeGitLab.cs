using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using GitOpsOperator.TestKit.GitHub;
using Microsoft.AspNetCore.Http;

namespace GitOpsOperator.TestKit.Forges;

/// <summary>
/// A fake GitLab API that is served under a path prefix and has one project in nested groups. A note that contains a quick action is
/// recorded as an error. <see cref="GitLabJobs"/> stores the commit statuses.
/// </summary>
public sealed partial class FakeGitLab : JsonServer, IForgeTestServer
{
    public const string Login = "project_31_bot_5ca1ab1e";

    /// <summary>The IDs of the project and of the fork from which merge requests can be opened.</summary>
    public const long Id = 31;

    public const long ForkId = 32;

    public const string SourceBranch = "proposal";

    private readonly SortedDictionary<int, JsonObject> _requests = [];
    private readonly List<(int Request, JsonObject Note)> _notes = [];
    private readonly Dictionary<string, int> _requestsByMergedCommit = [];
    private long _ids = 1000;

    private FakeGitLab(X509Certificate2? certificate)
        : base(certificate) { }

    public string Kind => "gitlab";

    public Uri Api => new(Root, "lab/api/v4/");

    public string Repository => "acme/infra/clusters";

    public string AcceptedToken { get; set; } = "glpat-CanaryTokenThatMustNeverBeSeen0003";

    /// <summary>The user of the accepted token.</summary>
    public string User { get; set; } = Login;

    public GitLabJobs Jobs { get; } = new();

    public IReadOnlyList<(string Commit, string State)> CreatedStatuses => [.. Jobs.All.Select(job => (job.Commit, job.State))];

    /// <summary>The maximum number of rows on a page.</summary>
    public int MaxRows { get; set; } = 100;

    /// <summary>Whether the token may write to the fork.</summary>
    public bool MayWriteToFork { get; set; }

    public bool RequiresSuccessfulPipeline { get; set; }

    public bool AllowsMergeOnSkippedPipeline { get; set; }

    public static async Task<FakeGitLab> StartAsync(X509Certificate2? certificate = null)
    {
        var forge = new FakeGitLab(certificate);
        await forge.ListenAsync();
        return forge;
    }

    public string HeadRef(int number) => $"refs/merge-requests/{number}/head";

    public JsonObject Request(int number) => _requests[number];

    public void Open(int number, string head, string author = "alice", bool fork = false, string target = "main") =>
        _requests[number] = new()
        {
            ["id"] = number + 9000,
            ["iid"] = number,
            ["state"] = "opened",
            ["title"] = $"Draft: proposal {number}",
            ["draft"] = true,
            ["sha"] = head,
            ["source_branch"] = SourceBranch,
            ["target_branch"] = target,
            ["source_project_id"] = fork ? ForkId : Id,
            ["target_project_id"] = Id,
            ["merge_commit_sha"] = null,
            ["squash_commit_sha"] = null,
            ["discussion_locked"] = null,
            ["author"] = new JsonObject { ["id"] = 7, ["username"] = author },
        };

    public void Merge(int number, string commit)
    {
        FastForward(number, commit);
        _requests[number]["merge_commit_sha"] = commit;
    }

    /// <summary>Merges without a merge commit. Even if GitLab has rebased the commits, it keeps reporting the original head.</summary>
    public void FastForward(int number, params string[] commits)
    {
        _requests[number]["state"] = "merged";
        Array.ForEach(commits, commit => _requestsByMergedCommit[commit] = number);
    }

    public IReadOnlyList<string> OwnComments(int number) =>
        [
            .. _notes
                .Where(entry => entry.Request == number && $"{entry.Note["author"]!["username"]}" == User)
                .Select(entry => $"{entry.Note["body"]}"),
        ];

    public JsonObject AddNote(int number, string author, string body, bool system = false)
    {
        var note = new JsonObject
        {
            ["id"] = ++_ids,
            ["body"] = body,
            ["system"] = system,
            ["author"] = new JsonObject { ["id"] = 8, ["username"] = author },
        };
        _notes.Add((number, note));
        return note;
    }

    protected override FakeGitHubResponse Respond(HttpRequest request, JsonObject body)
    {
        if (!request.Path.StartsWithSegments("/lab/api/v4", out var path))
        {
            Faults.Enqueue($"{request.Path} is not below the API's root");
            return Refuse(404, "404 Not Found");
        }

        return request.Headers["PRIVATE-TOKEN"] == AcceptedToken
            ? Route(request, path.Value!.Trim('/').Split('/'), body)
            : Refuse(401, "401 Unauthorized");
    }

    private FakeGitHubResponse Route(HttpRequest request, string[] path, JsonObject body)
    {
        switch (request.Method, path)
        {
            case ("GET", ["user"]):
                return Json(200, new JsonObject { ["id"] = 8, ["username"] = User });
            case ("GET", ["projects", "acme%2Finfra%2Fclusters"]):
                return Json(200, new JsonObject { ["id"] = Id, ["web_url"] = $"{Root}lab/{Repository}" });
            case ("GET", ["projects", "31"]):
                var settings = new JsonObject
                {
                    ["id"] = Id,
                    ["only_allow_merge_if_pipeline_succeeds"] = RequiresSuccessfulPipeline,
                    ["allow_merge_on_skipped_pipeline"] = AllowsMergeOnSkippedPipeline,
                };
                return Json(200, settings);
            case ("GET", ["projects", "31", "pipelines"]):
                var pipelines = Jobs.Pipelines.Where(pipeline =>
                    pipeline.Project == Id && request.Query["source"].All(source => source == pipeline.Source)
                );
                return Json(200, new JsonArray([.. pipelines.Select(pipeline => pipeline.ToJson())]));
            case ("GET", ["projects", "31", "repository", "commits", var commit]):
                return Jobs.Pipelines.FirstOrDefault(pipeline => pipeline.Commit == commit)?.SourceCommit is { } parent
                    ? Json(200, new JsonObject { ["id"] = commit, ["parent_ids"] = new JsonArray(new string('0', 40), parent) })
                    : Refuse(404, "404 Commit Not Found");
            case ("GET", ["projects", "31", "merge_requests"]):
                return Page(
                    request,
                    [.. _requests.Values.Where(merge => request.Query["state"].All(state => state == $"{merge["state"]}"))]
                );
            case ("GET", ["projects", "31", "repository", "commits", var commit, "merge_requests"]):
                return Page(request, _requestsByMergedCommit.TryGetValue(commit, out var merged) ? [_requests[merged]] : []);
            case (_, ["projects", "31", "merge_requests", var number, .. var rest]):
                return _requests.TryGetValue(Number(number), out var found)
                    ? OfRequest(request, Number(number), found, rest, body)
                    : Refuse(404, "404 Not found");
            case (_, ["projects", "32", ..]) when !MayWriteToFork:
                return Refuse(request.Method == "GET" ? 404 : 403, request.Method == "GET" ? "404 Project Not Found" : "403 Forbidden");
            case ("GET", ["projects", "31" or "32", "repository", "commits", var commit, "statuses"]):
                return Json(200, new JsonArray([.. Jobs.Latest(commit, request.Query["name"].ToString()).Select(job => job.ToJson())]));
            case ("POST", ["projects", "31" or "32", "statuses", var commit]):
                return Jobs.Post(Number(path[1]), commit, User, body);
            default:
                Faults.Enqueue($"{request.Method} {request.Path} is not part of this stand-in");
                return Refuse(404, "404 Not Found");
        }
    }

    private FakeGitHubResponse OfRequest(HttpRequest request, int number, JsonObject found, string[] rest, JsonObject body)
    {
        if (body["body"] is { } text && QuickAction().Match($"{text}") is { Success: true } action)
        {
            Faults.Enqueue($"GitLab would carry out '{action.Value}'");
        }

        switch (request.Method, rest)
        {
            case ("GET", []):
                var single = found.DeepClone();
                single["head_pipeline"] = Jobs.FindHeadPipeline(number, $"{found["sha"]}")?.ToJson();
                single["user"] = new JsonObject { ["can_merge"] = !Jobs.ProtectedBranches.Contains($"{found["target_branch"]}") };
                return Json(200, single);
            case ("GET", ["pipelines"]):
                return Json(200, new JsonArray([.. Jobs.ListPipelines(number).Select(pipeline => pipeline.ToJson())]));
            case ("GET", ["notes"]):
                var notes = _notes.Where(entry => entry.Request == number).Select(entry => entry.Note);
                return Page(request, [.. request.Query["sort"] == "asc" ? notes : notes.Reverse()]);
            case ("POST", ["notes"]):
                return found["discussion_locked"]?.GetValue<bool>() == true
                    ? Refuse(403, "403 Forbidden")
                    : Json(201, AddNote(number, User, $"{body["body"]}").DeepClone());
            case ("GET" or "PUT", ["notes", var id]):
                if (_notes.Find(entry => entry.Request == number && $"{entry.Note["id"]}" == id).Note is not { } note)
                {
                    return Refuse(404, "404 Note Not Found");
                }

                if (request.Method == "PUT" && $"{note["author"]!["username"]}" != User)
                {
                    return Refuse(403, "403 Forbidden");
                }

                note["body"] = request.Method == "PUT" ? $"{body["body"]}" : $"{note["body"]}";
                return Json(200, note.DeepClone());
            default:
                Faults.Enqueue($"{request.Method} {request.Path} is not part of this stand-in");
                return Refuse(404, "404 Not Found");
        }
    }

    /// <summary>
    /// Paginates with only a Link header, as GitLab does for more than 10,000 rows. The links use the server's internal host name, which
    /// clients cannot reach.
    /// </summary>
    private FakeGitHubResponse Page(HttpRequest request, List<JsonObject> all)
    {
        var rows = Math.Min(MaxRows, Number(request.Query["per_page"].ToString()));
        var page = int.TryParse(request.Query["page"], out var at) ? at : 1;
        var response = Json(200, new JsonArray([.. all.Skip((page - 1) * rows).Take(rows).Select(row => row.DeepClone())]));
        var others = string.Join('&', request.Query.Where(entry => entry.Key != "page").Select(entry => $"{entry.Key}={entry.Value}"));
        const string self = "http://gitlab.internal/api/v4/x";
        return page * rows >= all.Count
            ? response
            : response with
            {
                Headers = new() { ["Link"] = $"<{self}?{others}&page=1>; rel=\"first\", <{self}?{others}&page={page + 1}>; rel=\"next\"" },
            };
    }

    private static int Number(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"^\s*/[a-z_]+.*$", RegexOptions.Multiline | RegexOptions.CultureInvariant)]
    private static partial Regex QuickAction();
}
