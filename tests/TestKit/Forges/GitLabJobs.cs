using GitOpsOperator.TestKit.GitHub;

namespace GitOpsOperator.TestKit.Forges;

/// <summary>
/// Models commit statuses as pipeline jobs, as GitLab does in app/services/ci/create_commit_status_service.rb. If a pending or running job
/// has the same name, ref and user, a request updates that job and must be a valid state transition. Any other request creates a new job.
/// </summary>
public sealed class GitLabJobs
{
    private readonly List<GitLabJob> _all = [];
    private readonly List<GitLabTestPipeline> _pipelines = [];
    private GitLabTestPipeline? _forcedHead;

    public IReadOnlyList<GitLabJob> All => _all;

    /// <summary>The number of upcoming requests that fail with 409, as if a concurrent request were in progress.</summary>
    public int Contended { get; set; }

    public IReadOnlyList<GitLabTestPipeline> Pipelines => _pipelines;

    /// <summary>The branches that the token's user cannot merge into.</summary>
    public HashSet<string> ProtectedBranches { get; } = [];

    public GitLabTestPipeline AddPipeline(string commit, string reference, long project = FakeGitLab.Id)
    {
        _forcedHead = null;
        _pipelines.Add(new(_pipelines.Count + 500, project, commit, reference));
        return _pipelines[^1];
    }

    /// <summary>Returns the pipeline that gates the merge, or the pipeline of an earlier commit if the given commit has none.</summary>
    public GitLabTestPipeline? FindHeadPipeline(int number, string commit) =>
        ListPipelines(number)
            .OrderByDescending(pipeline => pipeline.Commit == commit || pipeline.SourceCommit == commit)
            .ThenByDescending(pipeline => pipeline == _forcedHead)
            .FirstOrDefault();

    internal IEnumerable<GitLabTestPipeline> ListPipelines(int number) =>
        _pipelines
            .Where(pipeline =>
                pipeline.Ref == FakeGitLab.SourceBranch
                || pipeline.Ref.StartsWith($"refs/merge-requests/{number}/", StringComparison.Ordinal)
            )
            .OrderByDescending(pipeline => (pipeline.Source == "merge_request_event", pipeline.Id));

    /// <summary>Returns the latest job of each pipeline. Like GitLab before version 17.8, this method cannot filter by pipeline.</summary>
    internal IEnumerable<GitLabJob> Latest(string commit, string name) =>
        _all.Where(job => job.Commit == commit && job.Name == name).GroupBy(job => job.Pipeline).Select(jobs => jobs.Last());

    internal FakeGitHubResponse Post(long project, string commit, string user, JsonObject body)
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

        // The states and parameters of GitLab's API description for POST /projects/:id/statuses/:sha.
        var hasUnknownField = body.Any(field =>
            field.Key is not ("state" or "ref" or "name" or "target_url" or "description" or "pipeline_id")
        );
        if (hasUnknownField || state is not ("pending" or "running" or "success" or "failed" or "canceled"))
        {
            return Refuse(400, "unknown parameter, or state does not have a valid value");
        }

        var requestedId = body["pipeline_id"]?.GetValue<long>();
        var pipeline = _pipelines.FindLast(known =>
            (known.Project, known.Commit, known.Ref) == (project, commit, reference) && (requestedId ?? known.Id) == known.Id
        );
        if (pipeline is null)
        {
            if (requestedId is not null)
            {
                return Refuse(404, "404 Pipeline for pipeline_id, sha and ref Not Found");
            }

            pipeline = AddPipeline(commit, reference, project);
            pipeline.Source = "external";
        }

        // GitLab checks the permission only after it has saved the pipeline.
        if (ProtectedBranches.Contains(reference))
        {
            return Refuse(403, "403 Forbidden");
        }

        // Like older GitLab versions, make any pipeline of the source branch the head pipeline when it receives a status.
        _forcedHead = reference == FakeGitLab.SourceBranch ? pipeline : _forcedHead;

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

    private static FakeGitHubResponse Refuse(int status, string message) =>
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
