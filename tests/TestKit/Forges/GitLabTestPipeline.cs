namespace GitOpsOperator.TestKit.Forges;

/// <summary>A pipeline in <see cref="FakeGitLab"/>.</summary>
public sealed record GitLabTestPipeline(long Id, long Project, string Commit, string Ref)
{
    public string Source { get; set; } = Ref.StartsWith("refs/merge-requests/", StringComparison.Ordinal) ? "merge_request_event" : "push";

    /// <summary>The head of the source branch, if <see cref="Commit"/> is a temporary merge commit.</summary>
    public string? SourceCommit { get; set; }

    public string Status { get; set; } = "running";

    public bool HasStarted { get; set; } = true;

    internal JsonNode ToJson() =>
        new JsonObject
        {
            ["id"] = Id,
            ["project_id"] = Project,
            ["sha"] = Commit,
            ["ref"] = Ref,
            ["source"] = Source,
            ["status"] = Status,
            ["started_at"] = HasStarted ? "2026-01-01T00:00:00.000Z" : null,
        };
}
