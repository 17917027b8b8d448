namespace GitOpsOperator.Operator.Tests.Hostile;

/// <summary>A value that the Kubernetes client cannot parse causes an error only for the manifest that contains it.</summary>
public sealed class UnreadableManifestTests
{
    private const string Etcd = """
        apiVersion: gitops-operator.dev/v1alpha1
        kind: EtcdCluster
        metadata: {name: NAME}
        spec:
          size: 3
          version: 3.5.33
          storage: {size: 8Gi}
          podTemplate:
            spec:
              volumes: VOLUMES

        """;

    private const string Prometheus = """
        apiVersion: monitoring.coreos.com/v1
        kind: Prometheus
        metadata: {name: NAME}
        spec:
          volumes: VOLUMES

        """;

    private const string Alertmanager = """
        apiVersion: monitoring.coreos.com/v1
        kind: Alertmanager
        metadata: {name: NAME}
        spec:
          volumes: VOLUMES

        """;

    [Theory]
    [InlineData(Etcd, 10, "spec.podTemplate.spec.volumes")]
    [InlineData(Prometheus, 5, "spec.volumes")]
    [InlineData(Alertmanager, 5, "spec.volumes")]
    public void Invalid_timestamp_is_an_error_only_for_its_own_manifest(string text, int line, string field)
    {
        var state = new ManifestReader(Modules.AllKinds).Read([
            File("bad.yaml", Document(text, "bad", created: "")),
            File("good.yaml", Document(text, "good", created: "2026-12-23T00:00:00Z")),
        ]);

        Assert.Equal("good", Assert.Single(state.Manifests).Key.Name);
        var error = Assert.Single(state.Findings, finding => finding.Severity == FindingSeverity.Error);
        Assert.Equal(("bad.yaml", line, field), (error.Location.Path, error.Location.Line, error.Field));
        Assert.Contains("RFC3339", error.Message, StringComparison.Ordinal);
    }

    private static SourceFile File(string path, string text) => new(path, "", Encoding.UTF8.GetBytes(text));

    private static string Document(string text, string name, string created)
    {
        var claim =
            $"{{metadata: {{creationTimestamp: \"{created}\"}}, "
            + "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}";
        return text.Replace("NAME", name, StringComparison.Ordinal)
            .Replace("VOLUMES", $"[{{name: scratch, ephemeral: {{volumeClaimTemplate: {claim}}}}}]", StringComparison.Ordinal);
    }
}
