using System.Text.Json.Nodes;
using GitOpsOperator.TestKit.GitHub;

namespace GitOpsOperator.TestKit.Forges;

/// <summary>
/// Models commit statuses as pipeline jobs, as GitLab does in app/services/ci/create_commit_status_service.rb. If a pending or running job
/// has the same name, ref and user, a request updates that job and must be a valid state transition. Any other request creates a new job.
/// </summary>
public sealed class GitLabJobs
{
    private readonly List<GitLabJob> _all = [];
    private readonly List<(long Id, string Commit, string Ref)> _pipelines = [];

    public IReadOnlyList<GitLabJob> All => _all;

    /// <summary>The number of upcoming requests that fail with 409, as if a concurrent request were in progress.</summary>
    public int Contended { get; set; }

    public long AddPipeline(string commit, string reference)
    {
        _pipelines.Add((_pipelines.Count + 500, commit, reference));
        return _pipelines[^1].Id;
    }

    internal JsonArray PipelinesOf(string commit) =>
        [
            .. _pipelines
                .Where(pipeline => pipeline.Commit == commit)
                .Select(pipeline =>
                    (JsonNode)
                        new JsonObject
                        {
                            ["id"] = pipeline.Id,
                            ["sha"] = pipeline.Commit,
                            ["ref"] = pipeline.Ref,
                        }
                ),
        ];

    internal IEnumerable<GitLabJob> Latest(string commit, string name) =>
        _all.Where(job => job.Commit == commit && job.Name == name).TakeLast(1);

    internal StandInAnswer Post(string commit, string user, JsonObject body)
    {
        if (Contended > 0)
        {
            Contended--;
            return Refuse(409, "409 Conflict");
        }

        var name = $"{body["name"]}";
        var state = $"{body["state"]}";
        var reference = $"{body["ref"]}";
        if (reference.Length == 0 || $"{body["description"]}".Length > 255)
        {
            return Refuse(400, "ref is missing, or description is too long (maximum is 255 characters)");
        }

        var asked = body["pipeline_id"]?.GetValue<long>();
        var pipeline = _pipelines.FindLast(known => known.Commit == commit && known.Ref == reference && (asked ?? known.Id) == known.Id);
        if (pipeline == default)
        {
            if (asked is not null)
            {
                return Refuse(404, "404 References for commit Not Found");
            }

            pipeline = (AddPipeline(commit, reference), commit, reference);
        }

        var job = _all.Find(job =>
            job.Pipeline == pipeline.Id && job.Name == name && job.User == user && job.State is "pending" or "running"
        );
        if (job is not null && job.State == state)
        {
            return Refuse(
                400,
                $"Cannot transition status via :enqueue from :{state} (Reason(s): Status cannot transition via \"enqueue\")"
            );
        }

        if (job is null)
        {
            _all.Add(job = new(_all.Count + 1, pipeline.Id, commit, name, user));
        }

        job.State = state;
        job.Description = $"{body["description"]}";
        return new(201, job.ToJson().ToJsonString(), []);
    }

    private static StandInAnswer Refuse(int status, string message) =>
        new(status, new JsonObject { ["message"] = message }.ToJsonString(), []);
}

public sealed record GitLabJob(long Id, long Pipeline, string Commit, string Name, string User)
{
    public string State { get; set; } = "";

    public string Description { get; set; } = "";

    internal JsonNode ToJson() =>
        new JsonObject
        {
            ["id"] = Id,
            ["sha"] = Commit,
            ["name"] = Name,
            ["status"] = State,
            ["description"] = Description,
            ["author"] = new JsonObject { ["username"] = User },
            ["pipeline_id"] = Pipeline,
        };
}
