using System.Text.Json.Nodes;

namespace GitOpsOperator.Sandbox.Api.Http.Printing;

/// <summary>Computes the table cells that are derived from several fields.</summary>
internal static class Cells
{
    public static string NodeStatus(JsonObject node)
    {
        var ready = node.Items("status", "conditions").FirstOrDefault(condition => condition.Text("type") == "Ready").Text("status");
        return (
                ready switch
                {
                    "True" => "Ready",
                    "False" => "NotReady",
                    _ => "Unknown",
                }
            ) + (node.Flag("spec", "unschedulable") ? ",SchedulingDisabled" : "");
    }

    public static string NodeRoles(JsonObject node)
    {
        const string Prefix = "node-role.kubernetes.io/";
        return string.Join(
            ',',
            (node.At("metadata", "labels") as JsonObject ?? [])
                .Where(label => label.Key.StartsWith(Prefix, StringComparison.Ordinal))
                .Select(label => label.Key[Prefix.Length..])
                .Order(StringComparer.Ordinal)
        );
    }

    public static string? NodeAddress(JsonObject node, string type) =>
        node.Items("status", "addresses").FirstOrDefault(address => address.Text("type") == type).Text("address");

    public static string? LastSeen(JsonObject @event) =>
        @event.Text("series", "lastObservedTime")
        ?? @event.Text("lastTimestamp")
        ?? @event.Text("eventTime")
        ?? @event.Text("firstTimestamp");

    public static string EventSource(JsonObject @event)
    {
        var parts = new[]
        {
            @event.Text("source", "component") ?? @event.Text("reportingComponent"),
            @event.Text("source", "host") ?? @event.Text("reportingInstance"),
        };
        return string.Join(", ", parts.Where(part => !string.IsNullOrEmpty(part)));
    }
}
