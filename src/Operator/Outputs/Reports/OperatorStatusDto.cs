using System.Text.Json;
using System.Text.Json.Serialization;
using GitOpsOperator.Drift.Comparison;
using GitOpsOperator.Operator.State;
using GitOpsOperator.Reconcile.Reporting;
using YamlDotNet.Serialization;

namespace GitOpsOperator.Operator.Outputs.Reports;

/// <summary>All that an operator knows, as it tells whoever asks: <c>GET /api/status</c>.</summary>
internal sealed class OperatorStatusDto
{
    /// <summary>The version of this format. A new field does not change it.</summary>
    public const int CurrentVersion = 1;

    /// <summary>Not what is empty: most clusters have neither findings nor drift.</summary>
    public static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Encoder = System.Text.Encodings.Web.JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public int Version { get; set; } = CurrentVersion;

    /// <summary>When it was said, by the operator's clock.</summary>
    public string? Time { get; set; }

    public OperatorReplicaDto? Operator { get; set; }

    public List<RepositoryStatusDto>? Repositories { get; set; }

    public List<ClusterReportDto>? Clusters { get; set; }

    [JsonIgnore, YamlIgnore]
    public IEnumerable<ClusterReport> Reports => (Clusters ?? []).Select(cluster => cluster.Read()).OfType<ClusterReport>();

    /// <summary><see cref="Time"/>, from which ages count: clocks differ.</summary>
    [JsonIgnore, YamlIgnore]
    public DateTimeOffset At => DriftTime.Read(Time) ?? DateTimeOffset.UnixEpoch;
}

internal sealed class OperatorReplicaDto
{
    public string? Id { get; set; }

    public string? Version { get; set; }

    /// <summary>When this process was started.</summary>
    public string? Started { get; set; }

    /// <summary>Whether this replica is the active one. A standby knows neither repositories nor clusters.</summary>
    public bool IsActive { get; set; }

    /// <summary>The replica that is active; null where none is elected, or none is known.</summary>
    public string? Leader { get; set; }

    /// <summary>Why it changes nothing, where somebody has stopped it.</summary>
    public string? Stopped { get; set; }

    /// <summary>Namespace and name of the ConfigMap by whose annotations it is stopped and asked to reconcile.</summary>
    public string? ConfigMap { get; set; }

    /// <summary>The last request to reconcile now; null before the first.</summary>
    public ReconcileRequestDto? Request { get; set; }
}

/// <summary>What came of a request to reconcile now.</summary>
internal sealed class ReconcileRequestDto
{
    /// <summary>As it stood in the annotation.</summary>
    public string? Value { get; set; }

    /// <summary>Names of those that were polled.</summary>
    public List<string>? Repositories { get; set; }

    /// <summary>Why it was not carried out; null where it was.</summary>
    public string? Error { get; set; }

    /// <summary>True where it is still being carried out.</summary>
    public bool? GoesOn { get; set; }
}

internal sealed class RepositoryStatusDto
{
    public string? Name { get; set; }

    public string? Url { get; set; }

    public string? Revision { get; set; }

    /// <summary>
    /// Whether the revision that the clusters follow holds the commit that was asked for, among its newest thousand; null where none was.
    /// </summary>
    public bool? HasRevision { get; set; }

    /// <summary>When it was last polled without an error.</summary>
    public string? Polled { get; set; }

    /// <summary>Why it cannot be followed now; null while it can.</summary>
    public string? Error { get; set; }

    /// <summary>True if every YAML file is read as it is. Null if the folder is rendered.</summary>
    public bool? ReadPlain { get; set; }

    /// <summary>Why its status is not written back; null while it is.</summary>
    public string? StatusError { get; set; }

    public List<string>? Findings { get; set; }

    /// <summary>Null where no commit is being rolled out in waves.</summary>
    public RolloutReportDto? Rollout { get; set; }
}

/// <summary>A commit that clusters follow in waves.</summary>
internal sealed class RolloutReportDto
{
    public string? Revision { get; set; }

    public string? Summary { get; set; }

    /// <summary>Why no further cluster begins, and what to do; null while it goes on.</summary>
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
