using GitOpsOperator.Reconcile.Members.Settings;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Reconcile.Members;

/// <summary>
/// Determines whether other NetworkPolicies restrict access to a cluster's members. Kubernetes admits a client if any policy does, so a
/// rule without sources in the cluster's own policy would overrule them.
/// </summary>
/// <param name="Selectors">The pod selectors of the namespace's other ingress policies, as JSON.</param>
/// <param name="OwnLabels">The labels that the operator sets on every member, as JSON.</param>
public sealed record NamespaceIsolation(ValueList<string> Selectors, string OwnLabels)
{
    internal const string Annotation = "gitops-operator.dev/follows-namespace";
    internal const string MetricsOnly = "metrics";
    private const string AllPorts = "true";

    public static readonly NamespaceIsolation None = new([], PodSettings.EmptyJson);

    /// <summary>
    /// True for a cluster from an earlier release, whose clients may rely on its open ports. Anyone may edit or delete the policy, so the
    /// observed value counts only while the cluster has no record.
    /// </summary>
    public bool KeepsPortsOpen { get; init; }

    /// <summary>True if a user has exempted the metrics port from <see cref="KeepsPortsOpen"/>.</summary>
    public bool ClosesMetrics { get; init; }

    public static NamespaceIsolation Observe(ObjectsByName<V1NetworkPolicy> policies, ObjectKey ownKey, Dictionary<string, string> labels)
    {
        var selectors =
            from entry in policies.ListByPrefix(ownKey.Namespace, "")
            where entry.Key != ownKey && entry.Value.Spec?.PolicyTypes is not ["Egress"]
            select KubernetesJson.Serialize(entry.Value.Spec?.PodSelector ?? new());
        var ownPolicy = policies.GetValueOrDefault(ownKey);
        var scope = ownPolicy?.GetAnnotation(Annotation);
        return new([.. selectors], KubernetesJson.Serialize(labels))
        {
            KeepsPortsOpen = ownPolicy is not null && scope != AllPorts,
            ClosesMetrics = scope == MetricsOnly,
        };
    }

    public bool Restricts(PodSettings pods) => !KeepsPortsOpen && SelectsMembers(pods);

    public bool RestrictsMetrics(PodSettings pods) => (!KeepsPortsOpen || ClosesMetrics) && SelectsMembers(pods);

    /// <summary>Returns the peers that the cluster's policy admits to a client port, or null if it admits all sources.</summary>
    public string? ResolveClients(string? listedClients, PodSettings pods) => listedClients ?? (Restricts(pods) ? "[]" : null);

    public IEnumerable<string> ListCreationWarnings(string? listedClients, PodSettings pods)
    {
        if (ResolveClients(listedClients, pods) is "[]")
        {
            yield return "the cluster's NetworkPolicy admits no client or scraper. Unless your own policies admit them, "
                + "list the clients in spec.networkPolicy.clients, and add a NetworkPolicy for the metrics port";
        }
    }

    public V1NetworkPolicy Annotate(V1NetworkPolicy policy)
    {
        var requestedScope = ClosesMetrics ? MetricsOnly : null;
        policy.SetAnnotation(Annotation, KeepsPortsOpen ? requestedScope : AllPorts);
        return policy;
    }

    internal bool SelectsMembers(PodSettings pods)
    {
        var labels = ((string[])[OwnLabels, pods.Labels])
            .SelectMany(json => KubernetesJson.Deserialize<Dictionary<string, string>>(json))
            .DistinctBy(label => label.Key);
        return Selectors.Any(selector => new LabelSelector(SpecNode.Parse(selector)).FindMismatch(labels.ToDictionary()) is null);
    }
}
