using GitOpsOperator.Reconcile.Members;
using GitOpsOperator.Reconcile.Members.Settings;

namespace GitOpsOperator.Reconcile.Status;

public static class IsolationConditions
{
    public static IEnumerable<Condition> ReportOpenPorts(
        this NamespaceIsolation isolation,
        string policyName,
        Protections protections,
        PodSettings pods,
        bool hasMetrics
    )
    {
        var overrulesOthers = isolation.KeepsPortsOpen && isolation.SelectsMembers(pods);
        const string ClientFix = " To close the client port, list your clients in spec.networkPolicy.clients.";
        const string MetricsFix =
            " To close the metrics port, admit your scrapers to it in a separate NetworkPolicy, and then add the annotation "
            + $"{NamespaceIsolation.Annotation}={NamespaceIsolation.MetricsOnly} to this one.";
        var clientFix = protections.Clients is null && (overrulesOthers || !protections.RequiresCredential) ? ClientFix : "";
        var metricsFix = overrulesOthers && hasMetrics && !isolation.ClosesMetrics ? MetricsFix : "";
        if (clientFix + metricsFix is { Length: > 0 } fixes)
        {
            var concern = overrulesOthers ? "other policies restrict the members" : "clients need no credential";
            yield return new(
                "Isolated",
                false,
                "KeptOpen",
                $"NetworkPolicy {policyName} admits all sources, although {concern}.{fixes.TrimEnd('.')}"
            );
        }
        else if (protections is { ListsClients: false, Clients: NamespaceIsolation.OwnNamespace })
        {
            yield return new("Isolated", true, "OwnNamespace", $"NetworkPolicy {policyName} {NamespaceIsolation.OwnNamespaceNote}");
        }
    }
}
