using k8s.Autorest;

namespace GitOpsOperator.Drift.Cache;

/// <summary>
/// Reads a node from the API server when a pod on that node is unresponsive. Nodes are not watched, because they update their status
/// constantly. A node watch would cost more than all of the operator's other watches combined.
/// </summary>
/// <param name="canReadNodes">True if the operator has permission to read nodes. A namespace-scoped operator lacks this permission.</param>
public sealed class NodeStates(IKubernetes client, bool canReadNodes = true)
{
    /// <summary>
    /// The label that holds a node's zone (https://kubernetes.io/docs/reference/labels-annotations-taints/#topologykubernetesiozone).
    /// </summary>
    public const string ZoneLabel = "topology.kubernetes.io/zone";

    /// <summary>
    /// Checks whether a node is ready, which means that the node can run and terminate pods. A node that cannot be read does not count as
    /// ready. See https://kubernetes.io/docs/reference/node/node-status/ for the node conditions.
    /// </summary>
    public async Task<NodeState> ReadAsync(string name, CancellationToken cancellationToken)
    {
        if (!canReadNodes)
        {
            return new($"cannot check node {name}: a namespace-scoped operator cannot read nodes");
        }

        try
        {
            var node = await client.CoreV1.ReadNodeAsync(name, cancellationToken: cancellationToken);
            return EvaluateReadiness(node);
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.NotFound)
        {
            return new($"node {name} no longer exists");
        }
        catch (HttpOperationException exception) when (exception.Response.StatusCode == HttpStatusCode.Forbidden)
        {
            return new($"cannot check node {name}: the operator does not have permission to get nodes");
        }
        catch (Exception exception) when (exception is HttpOperationException or HttpRequestException)
        {
            return new($"cannot check node {name}: {exception.Message}");
        }
    }

    /// <summary>Reads the zone of a node. Returns null if the node has no zone label or cannot be read.</summary>
    public async Task<string?> ReadZoneAsync(string name, CancellationToken cancellationToken)
    {
        if (!canReadNodes)
        {
            return null;
        }

        try
        {
            var node = await client.CoreV1.ReadNodeAsync(name, cancellationToken: cancellationToken);
            return node.GetLabel(ZoneLabel);
        }
        catch (Exception exception) when (exception is HttpOperationException or HttpRequestException)
        {
            return null;
        }
    }

    internal static NodeState EvaluateReadiness(V1Node node)
    {
        var readyCondition = node.Status?.Conditions?.FirstOrDefault(condition => condition.Type == "Ready");
        return ToNodeState(node, readyCondition) with { Uid = node.Metadata.Uid };
    }

    private static NodeState ToNodeState(V1Node node, V1NodeCondition? readyCondition) =>
        readyCondition switch
        {
            { Status: "True" } => new(NotReadyReason: null, readyCondition.LastTransitionTime),
            null => new($"node {node.Metadata.Name} has never reported a Ready condition"),
            { LastTransitionTime: { } since } => new(
                $"node {node.Metadata.Name} has not been ready since {since.ToUniversalTime():yyyy-MM-dd HH:mm} UTC: "
                    + readyCondition.Reason,
                since
            ),
            _ => new($"node {node.Metadata.Name} is not ready: {readyCondition.Reason}"),
        };
}

/// <param name="NotReadyReason">
/// The reason why the node is not ready or could not be checked. The text has no trailing period. Null if the node is ready.
/// </param>
/// <param name="Since">
/// The time when the node's readiness last changed, according to the node's clock. The time is used only to distinguish one outage from
/// another, never to measure durations.
/// </param>
public readonly record struct NodeState(string? NotReadyReason, DateTime? Since = null)
{
    /// <summary>The UID of the node, or null if the node could not be read.</summary>
    public string? Uid { get; init; }

    /// <summary>An identifier for the node's current outage, or null if the node is ready or could not be read.</summary>
    public string? Outage =>
        this is { NotReadyReason: not null, Uid: { } uid, Since: { } since }
            ? string.Create(CultureInfo.InvariantCulture, $"{uid} {since:O}")
            : null;
}
