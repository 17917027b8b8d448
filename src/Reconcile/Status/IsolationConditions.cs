using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Members.Settings;

namespace GitOpsOperator.Reconcile.Status;

public static class IsolationConditions
{
    public static IEnumerable<Condition> ReportOpenPorts(
        this NamespaceIsolation isolation,
        string policyName,
        string? listedClients,
        PodSettings pods,
        bool hasMetrics
    )
    {
        if (!isolation.KeepsPortsOpen || !isolation.SelectsMembers(pods))
        {
            yield break;
        }

        const string ClientFix = " To close the client port, list your clients in spec.networkPolicy.clients.";
        const string MetricsFix =
            " To close the metrics port, admit your scrapers to it in a separate NetworkPolicy, and then add the annotation "
            + $"{NamespaceIsolation.Annotation}={NamespaceIsolation.MetricsOnly} to this one.";
        var clientFix = listedClients is null ? ClientFix : "";
        var metricsFix = hasMetrics && !isolation.ClosesMetrics ? MetricsFix : "";
        if (clientFix + metricsFix is { Length: > 0 } fixes)
        {
            var cause = $"NetworkPolicy {policyName} admits all sources, although other policies restrict the members.";
            yield return new("Isolated", false, "KeptOpen", cause + fixes.TrimEnd('.'));
        }
    }
}
