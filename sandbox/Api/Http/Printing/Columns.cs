namespace GitOpsOperator.Sandbox.Api.Http.Printing;

/// <summary>The table columns that Kubernetes uses for pods, nodes and events. Other built-in kinds show only the name and age.</summary>
internal static class Columns
{
    public static Column Name { get; } = Column.Field("Name", "metadata.name");

    private static readonly Column Age = new("Age", (node, now) => Ages.Since(node.Text("metadata", "creationTimestamp"), now));

    private static readonly Dictionary<string, Column[]> ByKind = new(StringComparer.Ordinal)
    {
        ["Pod"] =
        [
            Name,
            new("Ready", (node, _) => PodCells.Ready(node)),
            new("Status", (node, _) => PodCells.Status(node)),
            new("Restarts", PodCells.Restarts),
            Age,
            Column.Field("IP", "status.podIP", "<none>", wide: true),
            Column.Field("Node", "spec.nodeName", "<none>", wide: true),
            Column.Field("Nominated Node", "status.nominatedNodeName", "<none>", wide: true),
            Column.Text("Readiness Gates", node => PodCells.ReadinessGates(node), wide: true),
        ],
        ["Node"] =
        [
            Name,
            new("Status", (node, _) => Cells.NodeStatus(node)),
            Column.Text("Roles", Cells.NodeRoles),
            Age,
            Column.Field("Version", "status.nodeInfo.kubeletVersion"),
            Column.Text("Internal-IP", node => Cells.NodeAddress(node, "InternalIP"), wide: true),
            Column.Text("External-IP", node => Cells.NodeAddress(node, "ExternalIP"), wide: true),
            Column.Field("OS-Image", "status.nodeInfo.osImage", "<unknown>", wide: true),
            Column.Field("Kernel-Version", "status.nodeInfo.kernelVersion", "<unknown>", wide: true),
            Column.Field("Container-Runtime", "status.nodeInfo.containerRuntimeVersion", "<unknown>", wide: true),
        ],
        ["Event"] =
        [
            new("Last Seen", (node, now) => Ages.Since(Cells.LastSeen(node), now)),
            Column.Field("Type", "type"),
            Column.Field("Reason", "reason"),
            new("Object", (node, _) => $"{node.Text("involvedObject", "kind")?.ToLowerInvariant()}/{node.Text("involvedObject", "name")}"),
            Column.Field("Subobject", "involvedObject.fieldPath", wide: true),
            new("Source", (node, _) => Cells.EventSource(node), Wide: true),
            new("Message", (node, _) => node.Text("message")?.Trim() ?? ""),
            new("First Seen", (node, now) => Ages.Since(node.Text("firstTimestamp") ?? node.Text("eventTime"), now), Wide: true),
            Column.Number("Count", node => node.Number("series", "count") ?? node.Number("count") ?? 1, wide: true),
            Column.Field("Name", "metadata.name", wide: true),
        ],
    };

    public static Column[] Of(ResourceKind kind) => ByKind.GetValueOrDefault(kind.Definition is null ? kind.Kind : "") ?? [Name, Age];
}
