using GitOpsOperator.Specs.Charts;

namespace GitOpsOperator.Monitoring.Preview;

/// <summary>Finds the ports of a monitor that no selected Service or pod offers after a change.</summary>
internal static class ServiceLinks
{
    private const int MaxNameLength = 100;

    private static readonly string[] MonitorKinds = ["ServiceMonitor", "PodMonitor"];

    public static bool MayDefineMonitor(string text) => MonitorKinds.Any(text.Contains);

    /// <returns>Sentences without periods.</returns>
    public static IEnumerable<string> ListBroken(ChartRendering before, ChartRendering after) =>
        from monitor in after.Objects
        where MonitorKinds.Contains(monitor.Kind)
        from port in ListNewlyMissingPorts(monitor, before, after)
        select $"{DisplayText.EscapeAndShorten($"{monitor}", MaxNameLength)} can lose targets, because it selects no "
            + $"{(SelectsPods(monitor) ? "pod" : "Service")} with the port {DisplayText.EscapeAndShorten(port, MaxNameLength)}";

    private static bool SelectsPods(ChartObject monitor) => monitor.Kind == "PodMonitor";

    private static IEnumerable<string> ListNewlyMissingPorts(ChartObject monitor, ChartRendering before, ChartRendering after)
    {
        var oldMonitor = before.Objects.FirstOrDefault(item => item.Key == monitor.Key);
        var oldTargets = oldMonitor is null ? [] : SelectTargets(oldMonitor, before);
        var targets = SelectTargets(monitor, after);
        if (targets.Count == 0 && oldTargets.Count == 0)
        {
            // The monitor's targets are defined elsewhere.
            return [];
        }

        var alreadyMissingPorts = oldMonitor is null ? [] : ListMissingPorts(oldMonitor, oldTargets);
        return ListMissingPorts(monitor, targets).Except(alreadyMissingPorts);
    }

    /// <summary>Returns the selected Services or pod templates.</summary>
    private static List<SpecNode> SelectTargets(ChartObject monitor, ChartRendering rendering)
    {
        var labels = monitor.Root["spec"]["selector"]["matchLabels"].Fields;
        var candidates = SelectsPods(monitor)
            ? rendering.Objects.Select(item => item.Root["spec"]["template"]).Where(template => template.Exists)
            : rendering.Objects.Where(item => item is { ApiVersion: "v1", Kind: "Service" }).Select(service => service.Root);
        return [.. candidates.Where(target => labels.All(label => target["metadata"]["labels"][label.Key] == label.Value))];
    }

    private static IEnumerable<string> ListMissingPorts(ChartObject monitor, List<SpecNode> targets)
    {
        var offeredPorts = targets
            .SelectMany(target => target["spec"]["containers"].Items.Append(target["spec"]))
            .SelectMany(owner => owner["ports"].Items)
            .Select(port => port["name"].Text);
        var endpoints = monitor.Root["spec"][SelectsPods(monitor) ? "podMetricsEndpoints" : "endpoints"].Items;
        return endpoints.Select(endpoint => endpoint["port"].Text).Except(offeredPorts).OfType<string>();
    }
}
