using GitOpsOperator.Drift.Cache;
using GitOpsOperator.Specs.Kubernetes;
using k8s;
using k8s.Models;

namespace GitOpsOperator.Reconcile.Members;

/// <summary>
/// Determines whether other NetworkPolicies restrict access to a cluster's members. Kubernetes admits a client if any policy does, so a
/// rule without sources in the cluster's own policy would overrule them.
/// </summary>
/// <param name="Selectors">The pod selectors of the namespace's other ingress policies, as JSON.</param>
/// <param name="OwnLabels">The labels that the operator sets on every member, as JSON.</param>
/// <param name="KeptPorts">The open ports of a policy from an earlier release, which clients may rely on. Null for other policies.</param>
public sealed record NamespaceIsolation(ValueList<string> Selectors, string OwnLabels, ValueList<int>? KeptPorts)
{
    internal const string Annotation = "gitops-operator.dev/follows-namespace";

    public static readonly NamespaceIsolation None = new([], PodSettings.EmptyJson, KeptPorts: null);

    public static NamespaceIsolation Observe(ObjectsByName<V1NetworkPolicy> policies, ObjectKey ownKey, Dictionary<string, string> labels)
    {
        var selectors =
            from entry in policies.ListByPrefix(ownKey.Namespace, "")
            where entry.Key != ownKey && entry.Value.Spec?.PolicyTypes is not ["Egress"]
            select KubernetesJson.Serialize(entry.Value.Spec?.PodSelector ?? new());
        var ownPolicy = policies.GetValueOrDefault(ownKey);
        var openPorts = (ownPolicy?.Spec?.Ingress ?? [])
            .Where(rule => rule.FromProperty is null or [])
            .SelectMany(rule => rule.Ports ?? [])
            .Select(port => int.TryParse(port.Port?.Value, CultureInfo.InvariantCulture, out var number) ? number : 0);
        var isFromEarlierRelease = ownPolicy is not null && ownPolicy.GetAnnotation(Annotation) is null;
        return new([.. selectors], KubernetesJson.Serialize(labels), isFromEarlierRelease ? [.. openPorts] : null);
    }

    public bool Restricts(int port, PodSettings pods) => KeptPorts?.Contains(port) != true && SelectsMembers(pods);

    /// <summary>Returns the peers that the cluster's policy admits to a client port, or null if it admits all sources.</summary>
    public string? ResolveClients(string? listedClients, int port, PodSettings pods) =>
        listedClients ?? (Restricts(port, pods) ? "[]" : null);

    public V1NetworkPolicy Annotate(V1NetworkPolicy policy)
    {
        policy.SetAnnotation(Annotation, KeptPorts is null ? "true" : null);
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
