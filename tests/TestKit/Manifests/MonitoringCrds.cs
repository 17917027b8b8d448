namespace GitOpsOperator.TestKit.Manifests;

/// <summary>
/// Builds CRDs for the prometheus-operator kinds. These CRDs accept any spec, so our operator must reject the objects that the upstream
/// CRDs would reject.
/// </summary>
public static class MonitoringCrds
{
    public static JsonElement Of(string kind, string? plural = null, string version = "v1") =>
        JsonSerializer.Deserialize<JsonElement>(
            $$"""
            {
              "apiVersion": "apiextensions.k8s.io/v1", "kind": "CustomResourceDefinition",
              "metadata": {"name": "{{plural ?? $"{kind.ToLowerInvariant()}s"}}.monitoring.coreos.com"},
              "spec": {
                "group": "monitoring.coreos.com", "scope": "Namespaced",
                "names": {"kind": "{{kind}}", "listKind": "{{kind}}List", "plural": "{{plural ?? $"{kind.ToLowerInvariant()}s"}}",
                  "singular": "{{kind.ToLowerInvariant()}}"},
                "versions": [{
                  "name": "{{version}}", "served": true, "storage": true, "subresources": {"status": {} },
                  "schema": {"openAPIV3Schema": {"type": "object", "properties": {
                    "spec": {"type": "object", "x-kubernetes-preserve-unknown-fields": true},
                    "status": {"type": "object", "x-kubernetes-preserve-unknown-fields": true} } } }
                }]
              }
            }
            """
        );
}
