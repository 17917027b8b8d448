using GitOpsOperator.Domains.Etcd.Spec;

namespace GitOpsOperator.TestKit.Manifests;

/// <summary>Generates <c>EtcdCluster</c> manifests from the JSON schema that is published for editors.</summary>
public static class EtcdManifests
{
    private const string Usual = """
        apiVersion: gitops-operator.dev/v1alpha1
        kind: EtcdCluster
        metadata: {name: orders}
        spec: {size: 3, version: 3.5.33, storage: {size: 8Gi}}
        """;

    private const string WithTls = """
        apiVersion: gitops-operator.dev/v1alpha1
        kind: EtcdCluster
        metadata: {name: orders}
        spec: {size: 3, version: 3.5.33, storage: {size: 8Gi}, tls: {}}
        """;

    private static readonly Dictionary<string, string> TypesOfKubernetes = new(StringComparer.Ordinal)
    {
        ["spec.affinity"] = "Affinity",
        ["spec.tolerations"] = "Toleration",
        ["spec.topologySpreadConstraints"] = "TopologySpreadConstraint",
        ["spec.podTemplate.spec"] = "PodTemplateSpec",
        ["spec.networkPolicy.clients"] = "NetworkPolicyPeer",
    };

    private static readonly ManifestFields Fields = ManifestFields.FromSchema(
        JsonNode.Parse(File.ReadAllText(Checkout.File("src", "Domains", "Etcd", "Spec", "document.schema.json")))!,
        TypesOfKubernetes
    );

    public static ManifestGenerator Generator() =>
        new([new EtcdClusterKind()], Fields, Usual, WithTls) { Example = ManifestText.Parse(EtcdManifestWithEverything.Text) };
}
