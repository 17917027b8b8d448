using System.Net;
using GitOpsOperator.Operator.Outputs.Viewers;

namespace GitOpsOperator.Operator.Outputs.Http;

/// <param name="ConfigMap">The namespace and name of the ConfigMap whose annotations control the operator.</param>
/// <param name="Listen">The listen address for the web UI and metrics, or null to disable HTTP.</param>
/// <param name="ListenHealth">The listen address for the probes, or null to disable HTTP.</param>
/// <param name="GetPageUrl">
/// Maps the bound address to the address at which other replicas reach the web UI and webhooks. Returns null if other replicas cannot reach
/// this replica.
/// </param>
/// <param name="Viewers">The viewers who may read the web UI. If the list is empty, port forwarding needs no token.</param>
/// <param name="Settings">
/// Returns the planning settings for CLI commands, as YAML. The second argument lists the namespaces of the clusters in the viewer's
/// repositories, or is null for all namespaces.
/// </param>
/// <param name="Meters">The names of additional meters to export.</param>
internal sealed record HttpOptions(
    string OperatorId,
    string ConfigMap,
    IPEndPoint? Listen,
    IPEndPoint? ListenHealth,
    bool HasPage,
    Func<Uri, Uri?> GetPageUrl,
    ImmutableArray<Viewer> Viewers,
    Func<Viewer, IReadOnlySet<string>?, string> Settings,
    ImmutableArray<string> Meters
)
{
    /// <summary>
    /// The operator ID without a shard suffix. This ID is the same for all shards. In contrast, <see cref="OperatorId"/> includes the shard
    /// suffix.
    /// </summary>
    public string CommonId { get; init; } = "default";

    /// <summary>The zero-based index of this shard and the total number of shards.</summary>
    public (int Index, int Count) Shard { get; init; } = (0, 1);

    /// <summary>The public host name of the web UI, or null if it is not configured.</summary>
    public string? PublicHost { get; init; }
}
