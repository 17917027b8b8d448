using System.Collections.Concurrent;

namespace GitOpsOperator.TestKit.GitHub;

/// <summary>
/// Models the check runs of a repository. As on GitHub, annotations can only be appended, and a completed run cannot be restarted.
/// </summary>
/// <param name="description">The API specification, whose examples serve as response templates.</param>
public sealed class GitHubCheckRuns(OpenApiDescription description, ConcurrentQueue<string> faults)
{
    private readonly List<CheckRunOfApp> _runs = [];

    /// <summary>Whether the GitHub App has permission to write check runs.</summary>
    public bool MayWrite { get; set; } = true;

    /// <summary>All check runs in order of creation.</summary>
    public IReadOnlyList<CheckRunOfApp> All => _runs;

    public bool Has(string commit, string name) => _runs.Exists(run => run.Commit == commit && run.Name == name);

    /// <summary>Returns the latest check run for each App and name, as GitHub does.</summary>
    public JsonObject List(string commit, string name)
    {
        var found = _runs
            .Where(run => run.Commit == commit && (name.Length == 0 || run.Name == name))
            .GroupBy(run => (run.App, run.Name))
            .Select(runs => runs.Last())
            .ToArray();
        return new() { ["total_count"] = found.Length, ["check_runs"] = new JsonArray([.. found.Select(Show)]) };
    }

    public JsonObject Create(int id, string app, JsonObject body)
    {
        var run = new CheckRunOfApp(id, app, $"{body["head_sha"]}", $"{body["name"]}", $"{body["external_id"]}");
        _runs.Add(run);
        return Change(run, body);
    }

    /// <returns>The updated check run, or null if the ID is unknown.</returns>
    public JsonObject? Update(string id, JsonObject body) => _runs.Find(run => $"{run.Id}" == id) is { } run ? Change(run, body) : null;

    private JsonObject Change(CheckRunOfApp run, JsonObject body)
    {
        var conclusion = body["conclusion"]?.GetValue<string>();
        if (run.Conclusion is not null && conclusion is null)
        {
            faults.Enqueue($"the check run {run.Id} was completed, and is not any more");
        }

        run.Conclusion = conclusion;
        run.Status = conclusion is null ? $"{body["status"]}" : "completed";
        run.Title = $"{body["output"]!["title"]}";
        run.Summary = $"{body["output"]!["summary"]}";
        run.Requests++;
        run.Lines.AddRange(
            (body["output"]!["annotations"]?.AsArray() ?? []).Select(line =>
                ($"{line!["path"]}", line["start_line"]!.GetValue<int>(), $"{line["annotation_level"]}", $"{line["message"]}")
            )
        );
        return Show(run);
    }

    private JsonObject Show(CheckRunOfApp run)
    {
        var json = (JsonObject)JsonNode.Parse(description.Example("check-run").GetRawText())!;
        (json["id"], json["head_sha"], json["name"], json["external_id"]) = (run.Id, run.Commit, run.Name, run.ExternalId);
        (json["status"], json["conclusion"], json["app"]!["slug"]) = (run.Status, run.Conclusion, run.App);
        (json["output"]!["title"], json["output"]!["summary"]) = (run.Title, run.Summary);
        json["output"]!["annotations_count"] = run.Lines.Count;
        return json;
    }
}

/// <param name="App">The GitHub App that created the check run.</param>
public sealed record CheckRunOfApp(int Id, string App, string Commit, string Name, string ExternalId)
{
    public string Status { get; set; } = "";

    /// <summary>The conclusion, or null until the check run is completed.</summary>
    public string? Conclusion { get; set; }

    public string Title { get; set; } = "";

    public string Summary { get; set; } = "";

    public List<(string Path, int Line, string Level, string Message)> Lines { get; } = [];

    /// <summary>The number of requests that created or updated the check run.</summary>
    public int Requests { get; set; }
}
