using GitOpsOperator.Specs.Kubernetes;

namespace GitOpsOperator.Reconcile.Members;

/// <summary>Builds the rules of a cluster's NetworkPolicy.</summary>
public static class IngressRules
{
    public static V1NetworkPolicyPeer CreateOperatorPeer(string? operatorNamespace)
    {
        var peer = SelectPods(new() { [ObjectLabels.Application] = ObjectLabels.FieldManager });
        peer.NamespaceSelector = new();
        if (operatorNamespace is { Length: > 0 } namespaceName)
        {
            peer.NamespaceSelector.MatchLabels = new Dictionary<string, string> { [NamespaceLabels.Name] = namespaceName };
        }

        return peer;
    }

    public static V1NetworkPolicyPeer[] ParsePeers(string clients) => KubernetesJson.Deserialize<V1NetworkPolicyPeer[]>(clients);

    public static V1NetworkPolicyPeer SelectPods(Dictionary<string, string> labels) =>
        new() { PodSelector = new V1LabelSelector { MatchLabels = labels } };

    /// <param name="sources">The allowed sources, or null to allow all sources.</param>
    public static V1NetworkPolicyIngressRule AllowPort(int port, V1NetworkPolicyPeer[]? sources) =>
        new() { Ports = [new V1NetworkPolicyPort { Port = port, Protocol = "TCP" }], FromProperty = sources };
}
