using System.Text.Json;
using System.Text.Json.Serialization;
using GitOpsOperator.Sync.Git.Mirror;

namespace GitOpsOperator.Operator.PullRequests.Merges;

/// <summary>A commit of the tracked branch that has no final status yet.</summary>
internal sealed record TrackedCommit([property: JsonPropertyName("commit")] string Id)
{
    /// <summary>
    /// The branch's previous tip, because the last commit of a push must cover the whole push. Null if the status covers all clusters.
    /// </summary>
    [JsonPropertyName("base")]
    public string? Base { get; set; }

    /// <summary>The pull request that was merged as this commit, or null if none is known.</summary>
    [JsonPropertyName("pull")]
    public int? PullNumber { get; set; }

    [JsonPropertyName("failed")]
    public bool HasFailed { get; set; }

    [JsonPropertyName("notified")]
    public bool IsNotified { get; set; }
}

/// <summary>The stored state of <see cref="RolloutStatuses"/>, which prevents a status from staying pending after a restart.</summary>
/// <param name="Tip">The newest commit that has been examined, or null before the first poll.</param>
/// <param name="Commits">The unfinished commits, oldest first.</param>
internal sealed record TrackedCommits(
    [property: JsonPropertyName("tip")] string? Tip,
    [property: JsonPropertyName("commits")] ImmutableList<TrackedCommit> Commits
)
{
    /// <summary>Each commit must be rendered, so only the newest commits of a large push get their own status.</summary>
    private const int MaxCommitsPerPoll = 10;

    private static readonly TrackedCommits None = new(Tip: null, []);
    private static readonly JsonSerializerOptions Json = new()
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    public static TrackedCommits Parse(string? record)
    {
        try
        {
            return JsonSerializer.Deserialize<TrackedCommits>(record ?? "null", Json) ?? None;
        }
        catch (JsonException)
        {
            // As with a missing record, reporting starts again at the newest commit.
            return None;
        }
    }

    public string Serialize() => JsonSerializer.Serialize(this, Json);

    public TrackedCommits AdvanceTo(string newTip, GitMirror mirror)
    {
        if (newTip == Tip)
        {
            return this;
        }

        if (Tip is not null && !mirror.RevisionContainsCommit(newTip, Tip))
        {
            // A force push can undo a change to any cluster.
            return new(newTip, [.. Commits.UnionBy([new TrackedCommit(newTip)], commit => commit.Id)]);
        }

        var start = Tip ?? mirror.FindParent(newTip);
        bool IsNew(string commit) => start is null || (commit != start && mirror.RevisionContainsCommit(commit, start));
        Stack<TrackedCommit> newCommits = [];
        for (
            var commit = newTip;
            commit is not null && IsNew(commit) && newCommits.Count < MaxCommitsPerPoll;
            commit = mirror.FindParent(commit)
        )
        {
            newCommits.Push(new(commit) { Base = start });
        }

        return new(newTip, [.. Commits.UnionBy(newCommits, commit => commit.Id)]);
    }
}
