using System.Collections.Immutable;
using System.Net;
using GitOpsOperator.Operator.Outputs.Viewers;

namespace GitOpsOperator.Operator.Outputs.Http;

/// <summary>The addresses at which the operator listens, and what it shows there.</summary>
/// <param name="ConfigMap">Namespace and name of the one by whose annotations the operator is told things.</param>
/// <param name="Listen">Of page and metrics; null where there is to be no endpoint at all.</param>
/// <param name="ListenHealth">Of the probes; null where there is to be none.</param>
/// <param name="HasPage">Whether the page is served beside the metrics.</param>
/// <param name="PageAt">Where other replicas find page and webhooks, from where they are bound; null where they cannot.</param>
/// <param name="Viewers">Who may read the page; empty: everybody.</param>
/// <param name="Settings">
/// Writes what commands plan by, as YAML. Gets which repositories may be shown, by their names, and the namespaces of their clusters; null
/// for all.
/// </param>
/// <param name="Meters">What is counted by others than this program's own parts.</param>
internal sealed record HttpOptions(
    string OperatorId,
    string ConfigMap,
    IPEndPoint? Listen,
    IPEndPoint? ListenHealth,
    bool HasPage,
    Func<Uri, Uri?> PageAt,
    ImmutableArray<Viewer> Viewers,
    Func<Predicate<string>, IReadOnlySet<string>?, string> Settings,
    ImmutableArray<string> Meters
)
{
    /// <summary>The id that all shards of the operator have. <see cref="OperatorId"/> names the shard as well.</summary>
    public string CommonId { get; init; } = "default";

    /// <summary>The part of all clusters that this operator manages, counted from 0, and how many parts there are.</summary>
    public (int Index, int Count) Shard { get; init; } = (0, 1);

    /// <summary>The host by which people reach the page. Null if the configuration does not say.</summary>
    public string? PublicHost { get; init; }
}
