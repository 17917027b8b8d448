namespace GitOpsOperator.Operator.Tests.Repositories;

/// <summary>Two clusters in the same namespace must never use the same Kubernetes object, regardless of their names.</summary>
public sealed class SharedNameTests
{
    private const string Tls = ", tls: {}";

    [Theory]
    [InlineData("prometheus-main", "", "Prometheus", "main-0", "")]
    [InlineData("prometheus-main", "", "Prometheus", "main-70", "")]
    [InlineData("prometheus-main-shard", "", "Prometheus", "main", "spec: {shards: 2}")]
    [InlineData("alertmanager-main", "", "Alertmanager", "main-1", "")]
    [InlineData("prometheus-main", Tls, "Prometheus", "main-ca", "")]
    [InlineData("prometheus", Tls, "Prometheus", "tls-3", "")]
    public void Clusters_with_colliding_object_names_are_both_rejected(string etcd, string spec, string kind, string name, string other)
    {
        var state = Read(etcd, spec, kind, name, other);

        Assert.Empty(state.Manifests);
        var errors = state.Findings.Where(finding => finding.Severity == FindingSeverity.Error).ToArray();
        Assert.Equal(["metadata.name", "metadata.name"], errors.Select(finding => finding.Field));
        Assert.All(errors, finding => Assert.Contains("Rename one of the two", finding.Message, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("prometheus-main", "", "Prometheus", "main", "")]
    [InlineData("prometheus-main-shard", "", "Prometheus", "main", "spec: {shards: 1}")]
    [InlineData("prometheus-main", "", "Prometheus", "main-ca", "")]
    [InlineData("main", Tls, "Prometheus", "main", "")]
    [InlineData("alertmanager", Tls, "Alertmanager", "main", "")]
    public void Clusters_without_colliding_object_names_are_both_accepted(
        string etcd,
        string spec,
        string kind,
        string name,
        string other
    ) => Assert.Equal(2, Read(etcd, spec, kind, name, other).Manifests.Length);

    private static DesiredState Read(string etcd, string spec, string kind, string name, string other) =>
        new ManifestReader(Modules.AllKinds).Read([
            new(
                "clusters.yaml",
                "0",
                Encoding.UTF8.GetBytes(
                    $"""
                    apiVersion: gitops-operator.dev/v1alpha1
                    kind: EtcdCluster
                    metadata: {"{"}name: {etcd}{"}"}
                    spec: {"{"}size: 1, version: 3.5.33, storage: {"{"}size: 1Gi{"}"}{spec}{"}"}
                    ---
                    apiVersion: monitoring.coreos.com/v1
                    kind: {kind}
                    metadata: {"{"}name: "{name}"{"}"}
                    {(other.Length == 0 ? "spec: {}" : other)}
                    """
                )
            ),
        ]);
}
