using GitOpsOperator.Reconcile.Members;

namespace GitOpsOperator.Reconcile.Status;

public static class IsolationConditions
{
    public static IEnumerable<Condition> ReportKeptPorts(this NamespaceIsolation isolation, string policyName, PodSettings? pods)
    {
        if (isolation.KeptPorts is { Count: > 0 } ports && pods is not null && isolation.SelectsMembers(pods))
        {
            var message =
                $"NetworkPolicy {policyName} admits all sources to port {string.Join(" and ", ports)}, although other policies "
                + "restrict the members. To close it, list your clients and scrapers in spec.networkPolicy.clients, "
                + $"and then add the annotation {NamespaceIsolation.Annotation}=true to the NetworkPolicy";
            yield return new("Isolated", false, "KeptOpen", message);
        }
    }
}
