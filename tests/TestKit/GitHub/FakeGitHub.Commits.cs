using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http;
using static GitOpsOperator.TestKit.GitHub.GitHubResponses;

namespace GitOpsOperator.TestKit.GitHub;

/// <summary>Handles commit statuses and the check runs of GitHub Apps.</summary>
public sealed partial class FakeGitHub
{
    public ConcurrentQueue<(string Commit, string State, string Context, string Description)> Statuses { get; } = [];

    public GitHubCheckRuns Checks { get; }

    private FakeGitHubResponse? RouteCommitRequest(Operation operation, HttpRequest request, JsonObject body)
    {
        switch ($"{request.Method} {operation.Path}")
        {
            case "GET /repos/{owner}/{repo}/commits/{ref}/check-runs":
                return Json(200, Checks.List(operation.PathValues["ref"], request.Query["check_name"].ToString()));
            case "POST /repos/{owner}/{repo}/check-runs":
                if (AppKey is null || !Checks.MayWrite)
                {
                    return Json(403, new JsonObject { ["message"] = "Resource not accessible by integration" });
                }

                RefuseBoth(
                    Statuses.Any(reported => reported.Commit == $"{body["head_sha"]}" && reported.Context == $"{body["name"]}"),
                    body
                );
                return Json(201, Checks.Create(++_ids, "gitops", body));
            case "PATCH /repos/{owner}/{repo}/check-runs/{check_run_id}":
                return Checks.Update(operation.PathValues["check_run_id"], body) is { } run ? Json(200, run) : NotFound;
            case "GET /repos/{owner}/{repo}/commits/{ref}/status":
                return Json(200, Combined(operation.PathValues["ref"]));
            case "POST /repos/{owner}/{repo}/statuses/{sha}" when $"{body["description"]}".Any(char.IsSurrogate):
                return Json(422, new JsonObject { ["message"] = "Validation failed: Description doesn't accept 4-byte Unicode" });
            case "POST /repos/{owner}/{repo}/statuses/{sha}":
                RefuseBoth(Checks.Has(operation.PathValues["sha"], $"{body["context"]}"), body);
                Statuses.Enqueue((operation.PathValues["sha"], $"{body["state"]}", $"{body["context"]}", $"{body["description"]}"));
                var status = (JsonObject)JsonNode.Parse(_description.Example("status").GetRawText())!;
                (status["state"], status["context"], status["description"]) = (
                    $"{body["state"]}",
                    $"{body["context"]}",
                    $"{body["description"]}"
                );
                return Json(201, status);
            default:
                return null;
        }
    }

    /// <summary>
    /// Records an error if a commit has a status and a check run with the same name. Branch protection would require both to pass, but only
    /// one of them is updated.
    /// </summary>
    private void RefuseBoth(bool exists, JsonObject body)
    {
        if (exists)
        {
            Faults.Enqueue($"a commit has a status and a check run of one name: {body.ToJsonString()}");
        }
    }

    /// <summary>Returns the combined status of a commit, which contains the latest status for each context.</summary>
    private JsonObject Combined(string commit)
    {
        var combined = (JsonObject)JsonNode.Parse(_description.Example("combined-commit-status").GetRawText())!;
        var form = combined["statuses"]![0]!;
        var newest = Statuses
            .Where(status => status.Commit == commit)
            .GroupBy(status => status.Context)
            .Select(reported => reported.Last());
        combined["sha"] = commit;
        combined["statuses"] = new JsonArray([
            .. newest.Select(reported =>
            {
                var status = form.DeepClone();
                (status["state"], status["context"], status["description"]) = (reported.State, reported.Context, reported.Description);
                return status;
            }),
        ]);
        combined["total_count"] = combined["statuses"]!.AsArray().Count;
        return combined;
    }
}
