using GitOpsOperator.Reconcile.Members.Settings;
using GitOpsOperator.Specs.Kubernetes;
using GitOpsOperator.Specs.Values;

namespace GitOpsOperator.Reconcile.Members;

/// <summary>
/// Determines which sources a cluster's NetworkPolicy admits if the manifest lists none. Kubernetes admits a client if any policy does, so
/// a rule without sources would overrule the other policies that select the members.
/// </summary>
/// <param name="Selectors">The pod selectors of the namespace's other ingress policies, as JSON.</param>
/// <param name="OwnLabels">The labels that the operator sets on every member, as JSON.</param>
public sealed record NamespaceIsolation(ValueList<string> Selectors, string OwnLabels)
{
    internal const string Annotation = "gitops-operator.dev/follows-namespace";
    internal const string MetricsOnly = "metrics";
    internal const string OwnNamespaceNote =
        "admits only its own namespace, because clients need no credential. "
        + "To admit others, list all clients in spec.networkPolicy.clients";
    private const string AllPorts = "true";
    internal const string OwnNamespace = """[{"podSelector":{}}]""";

    public static readonly NamespaceIsolation None = new([], PodSettings.EmptyJson);

    /// <summary>
    /// True for a cluster from an earlier release, whose clients may rely on its open ports. Anyone may edit or delete the policy, so the
    /// observed value counts only while the cluster has no record.
    /// </summary>
    public bool KeepsPortsOpen { get; init; }

    /// <summary>True if a user has exempted the metrics port from <see cref="KeepsPortsOpen"/>.</summary>
    public bool ClosesMetrics { get; init; }

    /// <summary>
    /// True if the cluster was created without a credential, until its members require one. A running cluster never gains this limit,
    /// because it may have clients in other namespaces. As with <see cref="KeepsPortsOpen"/>, the record overrides the observed value.
    /// </summary>
    public bool IsNamespaceOnly { get; init; }

    /// <summary>Skips the policies of other clusters, which select only their own members.</summary>
    public static NamespaceIsolation Observe(CachedKind<V1NetworkPolicy> policies, ObjectKey ownKey, Dictionary<string, string> labels)
    {
        var otherPolicies = policies
            .ListWithoutCluster(ownKey.Namespace)
            .Concat(policies.ListByCluster(ownKey.Namespace, labels[ObjectLabels.Cluster]))
            .Where(policy => policy.Name() != ownKey.Name);
        return Observe(otherPolicies, policies.Objects.GetValueOrDefault(ownKey), labels);
    }

    public static NamespaceIsolation Observe(
        IEnumerable<V1NetworkPolicy> otherPolicies,
        V1NetworkPolicy? ownPolicy,
        Dictionary<string, string> labels
    )
    {
        var selectors =
            from policy in otherPolicies
            let selector = policy.Spec?.PodSelector ?? new()
            where policy.Spec?.PolicyTypes is not ["Egress"]
            where selector.MatchLabels?.All(label => labels.GetValueOrDefault(label.Key, label.Value) == label.Value) != false
            select KubernetesJson.Serialize(selector);
        var scope = ownPolicy?.GetAnnotation(Annotation);
        return new([.. selectors.Distinct()], KubernetesJson.Serialize(labels))
        {
            KeepsPortsOpen = ownPolicy is not null && scope != AllPorts,
            ClosesMetrics = scope == MetricsOnly,
            IsNamespaceOnly = (ownPolicy?.Spec?.Ingress ?? []).SelectMany(rule => rule.FromProperty ?? []).Any(SelectsOwnNamespace),
        };
    }

    public bool Restricts(PodSettings pods) => !KeepsPortsOpen && SelectsMembers(pods);

    public bool RestrictsMetrics(PodSettings pods) => (!KeepsPortsOpen || ClosesMetrics) && SelectsMembers(pods);

    /// <summary>Returns the peers that the cluster's policy admits to a client port, or null if it admits all sources.</summary>
    /// <param name="service">The approval to publish a cluster without a credential also admits the outside clients.</param>
    public string? ResolveClients(string? listedClients, PodSettings pods, ClientServiceSettings? service)
    {
        var defaultClients = IsNamespaceOnly && service is not { HasNodePorts: true } ? OwnNamespace : null;
        return listedClients ?? (Restricts(pods) ? "[]" : defaultClients);
    }

    public static IEnumerable<string> ListCreationWarnings(Protections protections)
    {
        if (protections is { ListsClients: false, Clients: OwnNamespace })
        {
            yield return $"the cluster {OwnNamespaceNote}";
        }

        if (protections.Clients is "[]")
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

    private static bool SelectsOwnNamespace(V1NetworkPolicyPeer peer) =>
        peer is { NamespaceSelector: null, PodSelector: { MatchLabels: null or { Count: 0 }, MatchExpressions: null or [] } };

    internal bool SelectsMembers(PodSettings pods)
    {
        if (Selectors.Count == 0)
        {
            return false;
        }

        var labels = ((string[])[OwnLabels, pods.Labels])
            .SelectMany(json => KubernetesJson.Deserialize<Dictionary<string, string>>(json))
            .DistinctBy(label => label.Key);
        return Selectors.Any(selector => new LabelSelector(SpecNode.Parse(selector)).FindMismatch(labels.ToDictionary()) is null);
    }
}
