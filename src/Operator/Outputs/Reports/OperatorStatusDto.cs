using System.Text.Json;
using System.Text.Json.Serialization;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Sync.Git;
using YamlDotNet.Serialization;

namespace GitOpsOperator.Operator.Outputs.Reports;

/// <summary>The response to <c>GET /api/status</c>, which describes the operator, its repositories and its clusters.</summary>
internal sealed class OperatorStatusDto
{
    /// <summary>The version of this format. Adding a field does not change the version.</summary>
    public const int CurrentVersion = 1;

    /// <summary>The serializer options. Null values are omitted, because most clusters have no findings or drift.</summary>
    public static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public int Version { get; set; } = CurrentVersion;

    /// <summary>The time of the response, according to the operator's clock.</summary>
    public string? Time { get; set; }

    public OperatorReplicaDto? Operator { get; set; }

    public List<RepositoryStatusDto>? Repositories { get; set; }

    public List<ClusterReportDto>? Clusters { get; set; }

    [JsonIgnore, YamlIgnore]
    public IEnumerable<ClusterReport> Reports => (Clusters ?? []).Select(cluster => cluster.ToReport()).OfType<ClusterReport>();

    /// <summary>
    /// The parsed <see cref="Time"/>. Clients calculate ages from this value, because their clocks may differ from the operator's clock.
    /// </summary>
    [JsonIgnore, YamlIgnore]
    public DateTimeOffset Timestamp => DriftTime.Parse(Time) ?? DateTimeOffset.UnixEpoch;
}

internal sealed class OperatorReplicaDto
{
    public string? Id { get; set; }

    public string? Version { get; set; }

    /// <summary>The version of the protocol between the CLI and the operator. The CLI rejects any version but its own.</summary>
    public int Protocol { get; set; }

    /// <summary>The start time of the operator process.</summary>
    public string? Started { get; set; }

    /// <summary>Whether this replica is active. A standby has no data about repositories or clusters.</summary>
    public bool IsActive { get; set; }

    /// <summary>The name of the active replica, or null if no leader is elected or known.</summary>
    public string? Leader { get; set; }

    /// <summary>The reason why a user stopped the operator, or null if it is not stopped.</summary>
    public string? Stopped { get; set; }

    /// <summary>The namespace and name of the ConfigMap whose annotations stop the operator or request a reconcile.</summary>
    public string? ConfigMap { get; set; }

    /// <summary>The most recent reconcile request, or null if no request has been made.</summary>
    public ReconcileRequestDto? Request { get; set; }
}

/// <summary>The result of a request to reconcile immediately.</summary>
internal sealed class ReconcileRequestDto
{
    /// <summary>The value of the annotation that triggered the reconcile request.</summary>
    public string? Value { get; set; }

    /// <summary>The names of the repositories that were polled.</summary>
    public List<string>? Repositories { get; set; }

    /// <summary>The reason why the request failed, or null if it did not fail.</summary>
    public string? Error { get; set; }

    /// <summary>True if the request is still in progress, otherwise null.</summary>
    public bool? GoesOn { get; set; }
}

internal sealed class RepositoryStatusDto
{
    public string? Name { get; set; }

    public string? Url { get; set; }

    public string? Revision { get; set; }

    /// <summary>
    /// True if the commit in the <c>revision</c> query parameter has been applied. Only the applied revision's latest 1,000 commits are
    /// searched. Null if the request did not specify a commit.
    /// </summary>
    public bool? HasRevision { get; set; }

    /// <summary>The time of the last successful poll.</summary>
    public string? Polled { get; set; }

    /// <summary>The current sync error, or null if the repository is in sync.</summary>
    public string? Error { get; set; }

    /// <summary>The name of a <see cref="SyncErrorKind"/>. Null unless <see cref="Error"/> describes a failed poll.</summary>
    public string? ErrorKind { get; set; }

    [JsonIgnore, YamlIgnore]
    public bool IsRewritten => ErrorKind == nameof(SyncErrorKind.Rewritten);

    /// <summary>True if the YAML files are read as plain manifests. Null if the folder is rendered with Kustomize.</summary>
    public bool? ReadPlain { get; set; }

    /// <summary>The error that prevents writing the status branch, or null if writes succeed.</summary>
    public string? StatusError { get; set; }

    /// <summary>The error that prevents posting a comment or a commit status, or null if all were posted.</summary>
    public string? PullRequestError { get; set; }

    public List<string>? Findings { get; set; }

    /// <summary>The fields of each entry in <see cref="Findings"/>.</summary>
    public List<RepositoryFindingDto>? FindingDetails { get; set; }

    /// <summary>The progress of the commit that is being rolled out in waves, or null if no rollout is in progress.</summary>
    public RolloutReportDto? Rollout { get; set; }

    public IEnumerable<(string Text, Finding Finding)> ListFindings() =>
        (FindingDetails ?? []).Select(detail => (detail.Text, detail.ToFinding()));
}

internal sealed class RolloutReportDto
{
    public string? Revision { get; set; }

    public string? Summary { get; set; }

    /// <summary>The reason why the rollout stopped and how to resume it, or null if the rollout is running.</summary>
    public string? Stopped { get; set; }

    public List<WaveReport>? Waves { get; set; }

    public static RolloutReportDto? FromReport(RolloutReport? rollout)
    {
        if (rollout is null)
        {
            return null;
        }

        return new()
        {
            Revision = rollout.Revision,
            Summary = rollout.Summary,
            Stopped = rollout.Stopped,
            Waves = [.. rollout.Waves],
        };
    }
}
